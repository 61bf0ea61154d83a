package io.quorate.server.ops.tracing;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.TestServer;
import io.quorate.net.grpc.UnaryReply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;

/** A collector of OpenTelemetry on the loopback interface, which keeps the spans that it gets. */
final class SpanCollector implements AutoCloseable {
  private static final String SERVICE = "opentelemetry.proto.collector.trace.v1.TraceService";

  /**
   * A span. Ids are in hexadecimal digits, and the parent of a root is empty.
   *
   * @param resource the attributes of its process
   * @param nanos when it began, and when it ended
   */
  record Span(
      Map<String, String> resource,
      String traceId,
      String id,
      String parent,
      String name,
      Map<String, String> attributes,
      List<Long> nanos) {
    private boolean isCall() {
      return attributes.containsKey("rpc.method");
    }
  }

  private final List<Span> spans = new CopyOnWriteArrayList<>();
  private final TestServer server =
      new TestServer(MethodTable.builder().unary(SERVICE, "Export", this::export).build());

  /** Its address, as host and port. */
  String address() {
    return "127.0.0.1:" + server.port();
  }

  /** Waits until the spans of {@code calls} calls have arrived, each after those within it. */
  List<Span> await(int calls) {
    Awaitility.await().until(() -> spans.stream().filter(Span::isCall).count() >= calls);
    return List.copyOf(spans);
  }

  /** The only one of {@code spans} that is called {@code name}. */
  static Span find(List<Span> spans, String name) {
    List<Span> found = spans.stream().filter(span -> span.name().equals(name)).toList();
    if (found.size() != 1) {
      throw new AssertionError(found.size() + " spans are called " + name + ": " + spans);
    }
    return found.get(0);
  }

  private void export(
      io.quorate.net.grpc.RequestContext context,
      byte[] array,
      int offset,
      int length,
      UnaryReply reply)
      throws InvalidProtocolBufferException {
    byte[] request = Arrays.copyOfRange(array, offset, offset + length);
    for (UnknownFieldSet process : messages(UnknownFieldSet.parseFrom(request), 1)) {
      Map<String, String> resource = attributes(messages(process, 1).get(0), 1);
      for (UnknownFieldSet scope : messages(process, 2)) {
        for (UnknownFieldSet span : messages(scope, 2)) {
          spans.add(span(resource, span));
        }
      }
    }
    reply.ok(FramedMessage.of(com.google.protobuf.Empty.getDefaultInstance()));
  }

  private static Span span(Map<String, String> resource, UnknownFieldSet span)
      throws InvalidProtocolBufferException {
    return new Span(
        resource,
        hex(span, 1),
        hex(span, 2),
        hex(span, 4),
        bytes(span, 5).toStringUtf8(),
        attributes(span, 9),
        List.of(
            span.getField(7).getFixed64List().get(0), span.getField(8).getFixed64List().get(0)));
  }

  private static Map<String, String> attributes(UnknownFieldSet message, int field)
      throws InvalidProtocolBufferException {
    Map<String, String> attributes = new TreeMap<>();
    for (UnknownFieldSet pair : messages(message, field)) {
      UnknownFieldSet value = messages(pair, 2).get(0);
      boolean isText = value.hasField(1);
      attributes.put(
          bytes(pair, 1).toStringUtf8(),
          isText
              ? bytes(value, 1).toStringUtf8()
              : String.valueOf(value.hasField(2) ? number(value, 2) : number(value, 3)));
    }
    return attributes;
  }

  private static List<UnknownFieldSet> messages(UnknownFieldSet message, int field)
      throws InvalidProtocolBufferException {
    List<UnknownFieldSet> parsed = new ArrayList<>();
    for (ByteString each : message.getField(field).getLengthDelimitedList()) {
      parsed.add(UnknownFieldSet.parseFrom(each));
    }
    return parsed;
  }

  private static ByteString bytes(UnknownFieldSet message, int field) {
    List<ByteString> values = message.getField(field).getLengthDelimitedList();
    return values.isEmpty() ? ByteString.EMPTY : values.get(0);
  }

  private static String hex(UnknownFieldSet message, int field) {
    return HexFormat.of().formatHex(bytes(message, field).toByteArray());
  }

  private static int number(UnknownFieldSet message, int field) {
    List<Long> values = message.getField(field).getVarintList();
    return values.isEmpty() ? 0 : values.get(0).intValue();
  }

  @Override
  public void close() {
    server.close();
  }
}
