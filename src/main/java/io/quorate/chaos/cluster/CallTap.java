package io.quorate.chaos.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import io.quorate.proto.etcd.Compare;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.DeleteRangeResponse;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseGrantResponse;
import io.quorate.proto.etcd.LeaseKeepAliveRequest;
import io.quorate.proto.etcd.LeaseKeepAliveResponse;
import io.quorate.proto.etcd.LeaseRevokeRequest;
import io.quorate.proto.etcd.LeaseRevokeResponse;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.PutResponse;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.TxnResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the gRPC calls on one connection of a client. It also replaces the members' addresses in
 * member lists, so that a client which follows them stays behind its own proxies. Not thread-safe.
 */
final class CallTap {
  /** Larger messages are not decoded. */
  static final int MESSAGE_BYTES_MAX = 64 * 1024;

  /** The oldest of more calls counts as unanswered. */
  static final int OPEN_CALLS_MAX = 10_000;

  private static final int PREFIX_BYTES = 5;
  private static final String KEEP_ALIVE = "Lease/LeaseKeepAlive";
  private static final String MEMBER_LIST = "Cluster/MemberList";
  private static final Map<String, List<Parser<? extends MessageLite>>> PARSERS =
      Map.of(
          "KV/Range",
          List.of(RangeRequest.parser(), RangeResponse.parser()),
          "KV/Put",
          List.of(PutRequest.parser(), PutResponse.parser()),
          "KV/DeleteRange",
          List.of(DeleteRangeRequest.parser(), DeleteRangeResponse.parser()),
          "KV/Txn",
          List.of(TxnRequest.parser(), TxnResponse.parser()),
          "Lease/LeaseGrant",
          List.of(LeaseGrantRequest.parser(), LeaseGrantResponse.parser()),
          "Lease/LeaseRevoke",
          List.of(LeaseRevokeRequest.parser(), LeaseRevokeResponse.parser()),
          KEEP_ALIVE,
          List.of(LeaseKeepAliveRequest.parser(), LeaseKeepAliveResponse.parser()));

  private final String instance;
  private final Map<String, String> addresses;
  private final Consumer<ObservedCall> observer;
  private final Gate gate;
  private final Direction requests = new Direction();
  private final Direction responses = new Direction();
  private final ByteBuf preface = Http2CodecUtil.connectionPrefaceBuf();
  private final LinkedHashMap<Integer, Call> open = new LinkedHashMap<>();
  private boolean isOpaque;

  /** The connection's part in the isolation of an instance. */
  interface Gate {
    /** The bytes that are being read complete a request that puts a key without a lease. */
    void onWrite();

    /** Whether these bytes will be held back. */
    boolean isHeld();
  }

  private static final class Direction {
    final DefaultHttp2HeadersDecoder headers = new DefaultHttp2HeadersDecoder(false);

    /** At most one incomplete frame between calls. */
    final ByteBuf unread = Unpooled.buffer();
  }

  private static final class Call {
    final String method;
    final long sentNanos = System.nanoTime();
    final Messages sent = new Messages();
    final Messages received = new Messages();
    @Nullable MessageLite request;
    @Nullable MessageLite response;
    boolean hasArguments;
    boolean isLate;

    Call(String method) {
      this.method = method;
    }
  }

  /** Joins the DATA frames of one direction of a call. */
  private static final class Messages {
    private final ByteBuf unread = Unpooled.buffer(0);
    private boolean isSkipped;

    List<byte[]> add(ByteBuf data) {
      List<byte[]> complete = new ArrayList<>();
      if (!isSkipped) {
        unread.discardReadBytes().writeBytes(data, data.readerIndex(), data.readableBytes());
      }
      while (!isSkipped && unread.readableBytes() >= PREFIX_BYTES) {
        long length = unread.getUnsignedInt(unread.readerIndex() + 1);
        isSkipped = length > MESSAGE_BYTES_MAX;
        if (isSkipped || unread.readableBytes() < PREFIX_BYTES + length) {
          break;
        }
        complete.add(ByteBufUtil.getBytes(unread.skipBytes(PREFIX_BYTES).readSlice((int) length)));
      }
      return complete;
    }
  }

  /**
   * @param addresses the replacement, of equal length, for each address that members advertise
   */
  CallTap(
      String instance, Map<String, String> addresses, Consumer<ObservedCall> observer, Gate gate) {
    this.gate = gate;
    this.instance = instance;
    this.addresses = addresses;
    this.observer = observer;
  }

  /** Reads the next bytes of the client. */
  void onRequest(byte[] bytes) {
    if (!isOpaque) {
      ByteBuf unread = requests.unread.discardReadBytes().writeBytes(bytes);
      while (preface.isReadable() && unread.isReadable() && !isOpaque) {
        if (preface.readByte() != unread.readByte()) {
          giveUp();
        }
      }
      readFrames(requests, true);
    }
  }

  /** Reads the next bytes of the member, and returns those to pass on, which are whole frames. */
  byte[] onResponse(byte[] bytes) {
    ByteBuf unread = responses.unread.discardReadBytes().writeBytes(bytes);
    readFrames(responses, false);
    if (isOpaque) {
      unread.skipBytes(unread.readableBytes());
    }
    return ByteBufUtil.getBytes(unread, 0, unread.readerIndex());
  }

  /** The connection has ended. */
  void close() {
    List.copyOf(open.keySet()).forEach(stream -> end(stream, "no response"));
  }

  private void giveUp() {
    isOpaque = true;
    close();
    observer.accept(new ObservedCall(instance, "", null, null, "", System.nanoTime(), false));
  }

  private void readFrames(Direction from, boolean isRequest) {
    ByteBuf in = from.unread;
    while (!isOpaque && in.readableBytes() >= Http2CodecUtil.FRAME_HEADER_LENGTH) {
      int length = in.getUnsignedMedium(in.readerIndex());
      if (in.readableBytes() < Http2CodecUtil.FRAME_HEADER_LENGTH + length) {
        return;
      }
      byte type = in.skipBytes(3).readByte();
      Http2Flags flags = new Http2Flags(in.readUnsignedByte());
      int stream = in.readInt();
      ByteBuf payload = in.readSlice(length);
      try {
        if (type == Http2FrameTypes.HEADERS) {
          Http2Headers headers =
              from.headers.decodeHeaders(stream, payload.skipBytes(flags.getNumPriorityBytes()));
          onHeaders(stream, headers, isRequest);
        } else if (type == Http2FrameTypes.DATA && open.containsKey(stream)) {
          onData(Objects.requireNonNull(open.get(stream)), payload, isRequest);
        } else if (type == Http2FrameTypes.RST_STREAM && !(isRequest && gate.isHeld())) {
          end(stream, isRequest ? "canceled" : "reset");
        }
      } catch (Http2Exception | IndexOutOfBoundsException e) {
        giveUp();
      }
    }
  }

  private void onHeaders(int stream, Http2Headers headers, boolean isRequest) {
    if (isRequest) {
      String path = String.valueOf(headers.path());
      open.put(stream, new Call(path.substring(path.lastIndexOf('.') + 1)));
      if (open.size() > OPEN_CALLS_MAX) {
        end(open.firstEntry().getKey(), "no response");
      }
    } else if (headers.contains("grpc-status")) {
      boolean isOk = headers.contains("grpc-status", "0");
      end(stream, isOk ? "" : String.valueOf(headers.get("grpc-message", "failed")));
    }
  }

  private void onData(Call call, ByteBuf data, boolean isRequest) {
    if (isRequest) {
      call.hasArguments |= data.readableBytes() > PREFIX_BYTES;
    } else if (call.method.equals(MEMBER_LIST)) {
      String text = data.toString(ISO_8859_1);
      for (Map.Entry<String, String> each : addresses.entrySet()) {
        text = text.replace(each.getKey(), each.getValue());
      }
      data.setCharSequence(0, text, ISO_8859_1);
    }
    List<Parser<? extends MessageLite>> parsers = PARSERS.get(call.method);
    if (parsers == null) {
      return;
    }
    for (byte[] bytes : (isRequest ? call.sent : call.received).add(data)) {
      MessageLite message = parse(parsers.get(isRequest ? 0 : 1), bytes);
      if (isRequest) {
        call.request = message;
        if (writesData(message)) {
          gate.onWrite();
        }
        call.isLate = gate.isHeld();
      } else if (call.method.equals(KEEP_ALIVE)) {
        observer.accept(
            new ObservedCall(instance, KEEP_ALIVE, null, message, "", System.nanoTime(), false));
      } else {
        call.response = message;
      }
    }
  }

  private static @Nullable MessageLite parse(Parser<? extends MessageLite> parser, byte[] bytes) {
    try {
      return parser.parseFrom(bytes);
    } catch (InvalidProtocolBufferException compressed) {
      return null;
    }
  }

  /**
   * Whether it puts a key without a lease. A compare-and-swap does not count: it is harmless when
   * late.
   */
  private static boolean writesData(@Nullable MessageLite request) {
    return switch (request) {
      case PutRequest put -> put.getLease() == 0;
      case TxnRequest txn ->
          txn.getCompareList().stream()
                  .noneMatch(compare -> compare.getTarget() == Compare.CompareTarget.MOD)
              && txn.getSuccessList().stream()
                  .anyMatch(op ->
                      writesData(op.hasRequestPut() ? op.getRequestPut() : op.getRequestTxn()));
      case null, default -> false;
    };
  }

  private void end(int stream, String error) {
    Call call = open.remove(stream);
    if (call != null && !isOfIdleClient(call)) {
      observer.accept(
          new ObservedCall(
              instance,
              call.method,
              call.request,
              call.response,
              error,
              call.sentNanos,
              call.isLate));
    }
  }

  /** The requests with which a client maintains its connections. */
  private static boolean isOfIdleClient(Call call) {
    return !call.hasArguments
        && (call.method.equals(MEMBER_LIST) || call.method.equals("Health/Watch"));
  }
}
