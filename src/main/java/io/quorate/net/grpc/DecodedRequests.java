package io.quorate.net.grpc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.WireFormat;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.platform.heap.HeapClaim;
import io.quorate.platform.heap.HeapUse;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An interceptor that charges the objects of a request to the heap account before anybody decodes
 * it. A field of two bytes can become objects of a hundred times that size.
 */
public final class DecodedRequests implements MethodTable.Interceptor {
  /** Newer clients may send fields that this version does not know, but not so many. */
  static final int UNKNOWN_FIELDS_MAX = 10_000;

  /** What a nested message takes, with its copy in the store's terms, rounded up. */
  static final int MESSAGE_BYTES = 192;

  /** The same for an unknown field, which protobuf keeps in five lists. */
  static final int UNKNOWN_BYTES = 256;

  /** The same for an element of a repeated string or number. */
  static final int ELEMENT_BYTES = 64;

  /** The same for each byte of packed numbers. */
  private static final int PACKED_BYTES = 8;

  /** The decoder refuses anything deeper. */
  private static final int DEPTH_MAX = 100;

  private final Map<String, Descriptor> requests = new HashMap<>();

  /** An interceptor for the services of {@code files}; it passes other methods on. */
  public DecodedRequests(List<FileDescriptor> files) {
    for (FileDescriptor file : files) {
      for (var service : file.getServices()) {
        for (var method : service.getMethods()) {
          requests.put("/" + service.getFullName() + "/" + method.getName(), method.getInputType());
        }
      }
    }
  }

  @Override
  public UnaryHandler unary(String path, UnaryHandler next) {
    Descriptor type = requests.get(path);
    if (type == null) {
      return next;
    }
    EtcdError hopeless =
        type.getName().equals("TxnRequest") ? EtcdError.TOO_MANY_OPS : EtcdError.REQUEST_TOO_LARGE;
    return (context, array, offset, length, reply) -> {
      reply.reserveForRequest(objectsBytes(type, array, offset, length), hopeless);
      next.call(context, array, offset, length, reply);
    };
  }

  @Override
  public StreamMethod stream(String path, StreamMethod next) {
    Descriptor type = requests.get(path);
    return type == null
        ? next
        : (context, out) -> new Stream(type, context, out).serve(next, context);
  }

  /** A stream decodes one request at a time, so it keeps room for its largest one. */
  private static final class Stream extends ObservedStream {
    private final Descriptor type;
    private final HeapClaim largest;

    Stream(Descriptor type, RequestContext context, ResponseStream out) {
      super(out);
      this.type = type;
      this.largest = context.holder().claim(HeapUse.REQUESTS);
    }

    @Override
    protected void received(byte[] message) {
      // The state of a stream covers a usual request.
      long bytes = objectsBytes(type, message, 0, message.length) - 2 * MESSAGE_BYTES;
      largest.reserve(Math.max(0, bytes - largest.bytes()), EtcdError.REQUEST_TOO_LARGE);
    }

    @Override
    protected void sent(FramedMessage part) {}

    @Override
    protected void ended(GrpcStatus status) {
      largest.close();
    }
  }

  /**
   * The heap that a decoded message takes besides the content of its fields.
   *
   * @throws EtcdException RESOURCE_EXHAUSTED if it has too many unknown fields, and
   *     INVALID_ARGUMENT if it is too deep
   */
  static long objectsBytes(Descriptor type, byte[] array, int offset, int length) {
    Scan scan = new Scan(CodedInputStream.newInstance(array, offset, length));
    try {
      scan.fields(type, 0);
    } catch (IOException malformed) {
      // The decoder gets no further than this, and has the error for the client.
    }
    return scan.bytes;
  }

  private static final class Scan {
    private final CodedInputStream in;
    private long bytes;
    private int unknownFields;

    Scan(CodedInputStream in) {
      this.in = in;
    }

    /** Reads to the end of a message, or of a group if {@code type} is null. */
    void fields(@Nullable Descriptor type, int depth) throws IOException {
      if (depth > DEPTH_MAX) {
        throw new IOException("too deep");
      }
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        int wire = WireFormat.getTagWireType(tag);
        if (wire == WireFormat.WIRETYPE_END_GROUP) {
          return;
        }
        FieldDescriptor field =
            type == null ? null : type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
        if (field != null && wire == field.getLiteType().getWireType()) {
          known(field, tag, depth);
        } else if (field != null
            && field.isPackable()
            && wire == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
          int length = in.readRawVarint32();
          in.skipRawBytes(length);
          // An unknown value of an enumeration is kept as a number, too.
          bytes += (long) PACKED_BYTES * length;
        } else {
          unknown(tag, depth);
        }
      }
    }

    private void known(FieldDescriptor field, int tag, int depth) throws IOException {
      if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
        if (depth == DEPTH_MAX) {
          throw new EtcdException(
              EtcdError.Code.INVALID_ARGUMENT,
              "etcdserver: the request is nested more than " + DEPTH_MAX + " messages deep");
        }
        bytes += MESSAGE_BYTES;
        int outer = in.pushLimit(in.readRawVarint32());
        fields(field.getMessageType(), depth + 1);
        in.popLimit(outer);
      } else {
        bytes += field.isRepeated() ? ELEMENT_BYTES : 0;
        in.skipField(tag);
      }
    }

    private void unknown(int tag, int depth) throws IOException {
      if (++unknownFields > UNKNOWN_FIELDS_MAX) {
        throw new EtcdException(
            EtcdError.Code.RESOURCE_EXHAUSTED,
            "etcdserver: the request has more than " + UNKNOWN_FIELDS_MAX + " unknown fields");
      }
      bytes += UNKNOWN_BYTES;
      if (WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_START_GROUP) {
        fields(null, depth + 1);
      } else {
        in.skipField(tag);
      }
    }
  }
}
