package io.quorate.proto;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.grpc.GrpcProtocol.GrpcProtocolReader;
import org.apache.pekko.grpc.ProtobufSerializer;
import org.apache.pekko.grpc.javadsl.GoogleProtobufSerializer;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.stream.Materializer;

/**
 * Decodes a complete request on the calling thread, without copying its keys and values. The build
 * makes the generated handlers call this instead of {@code GrpcMarshalling.unmarshal}, which
 * materializes a stream for each call and so doubles its CPU time.
 */
public final class StrictRequest {
  /** gRPC's prefix of a message: a flag for compression, and the length. */
  private static final int PREFIX_BYTES = 5;

  private StrictRequest() {}

  /** The message of {@code entity}. The transport has deframed and decompressed it. */
  public static <T extends Message> CompletionStage<T> unmarshal(
      HttpEntity entity,
      ProtobufSerializer<T> serializer,
      Materializer unusedMaterializer,
      GrpcProtocolReader unusedReader) {
    try {
      byte[] framed = ((HttpEntity.Strict) entity).getData().toArrayUnsafe();
      return CompletableFuture.completedFuture(((Serializer<T>) serializer).parseInPlace(framed));
    } catch (InvalidProtocolBufferException | RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Replaces the serializer of the generated services, which hides its parser. */
  public static final class Serializer<T extends Message> extends GoogleProtobufSerializer<T> {
    private final Parser<T> parser;

    public Serializer(Parser<T> parser) {
      super(parser);
      this.parser = parser;
    }

    private T parseInPlace(byte[] framed) throws InvalidProtocolBufferException {
      CodedInputStream in =
          UnsafeByteOperations.unsafeWrap(framed, PREFIX_BYTES, framed.length - PREFIX_BYTES)
              .newCodedInput();
      in.enableAliasing(true);
      T message = parser.parseFrom(in);
      in.checkLastTagWas(0);
      return message;
    }
  }
}
