package io.quorate.server.load;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.quorate.server.load.Load.Format;
import io.quorate.server.load.Load.Transport;
import io.quorate.server.load.Load.Wire;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLDecoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;

/**
 * A client that decodes the responses of one member, in any of its protocols. It reads only when it
 * is asked for a response, so flow control holds the rest back. Not thread-safe.
 */
final class WireClient implements AutoCloseable {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final ObjectMapper JSON =
      JsonMapper.builder(
              JsonFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build())
                  .build())
          .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();
  private static final Pattern WEB_STATUS =
      Pattern.compile("grpc-status:(\\d+)\r\ngrpc-message:(.*)\r\n");

  /** The responses of a call. */
  interface Responses {
    /**
     * The next one, or null at the end.
     *
     * @throws io.grpc.StatusRuntimeException if the call has failed
     * @throws IOException if the connection has failed
     */
    @Nullable Message next() throws IOException, InterruptedException;
  }

  private final int port;
  private final Wire wire;
  private final List<AutoCloseable> resources = new ArrayList<>();
  private @Nullable ManagedChannel channel;

  WireClient(Member member, Wire wire) {
    this.port = member.process.clientPort();
    this.wire = wire;
  }

  /** Sends {@code requests}, whose responses are of the type of {@code type}. */
  Responses call(Method method, List<? extends Message> requests, Message type)
      throws IOException, InterruptedException {
    boolean needsGrpc = wire.format() == Format.JSON && !method.isInGateway();
    try {
      if (wire.format() == Format.GRPC || needsGrpc) {
        return grpc(method, requests, type);
      }
      return wire.transport() == Transport.WEB_SOCKET
          ? webSocket(method, requests, type)
          : http(method, requests, type);
    } catch (ExecutionException e) {
      throw new IOException(e);
    }
  }

  private Responses grpc(Method method, List<? extends Message> requests, Message type) {
    if (channel == null) {
      ManagedChannel opened =
          NettyChannelBuilder.forAddress("127.0.0.1", port)
              .usePlaintext()
              .maxInboundMessageSize(Integer.MAX_VALUE)
              .build();
      resources.add(opened::shutdownNow);
      channel = opened;
    }
    ClientCall<Message, Message> call =
        channel.newCall(
            MethodDescriptor.<Message, Message>newBuilder()
                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                .setFullMethodName(method.path().substring(1))
                .setRequestMarshaller(ProtoUtils.marshaller((Message) requests.get(0)))
                .setResponseMarshaller(ProtoUtils.marshaller(type))
                .build(),
            CallOptions.DEFAULT);
    BlockingQueue<Object> received = new LinkedBlockingQueue<>();
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(Message message) {
            received.add(message);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            received.add(status);
          }
        },
        new Metadata());
    requests.forEach(call::sendMessage);
    call.halfClose();
    return () -> {
      call.request(1);
      Object next = received.take();
      return next instanceof Status status ? end(status) : (Message) next;
    };
  }

  private static @Nullable Message end(Status status) {
    if (!status.isOk()) {
      throw status.asRuntimeException();
    }
    return null;
  }

  private Responses http(Method method, List<? extends Message> requests, Message type)
      throws IOException, InterruptedException {
    boolean isJson = wire.format() == Format.JSON;
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    for (Message request : requests) {
      body.writeBytes(Encoding.of(request, wire));
    }
    URI uri =
        URI.create("http://127.0.0.1:" + port + (isJson ? method.gatewayPath() : method.path()));
    HttpRequest post =
        HttpRequest.newBuilder(uri)
            .header("content-type", isJson ? "application/json" : "application/grpc-web")
            .POST(publisher(body.toByteArray(), requests.get(0).getSerializedSize() % 2 == 0))
            .build();
    HttpResponse<InputStream> response = HTTP.send(post, HttpResponse.BodyHandlers.ofInputStream());
    resources.add(response.body());
    if (!isJson) {
      DataInputStream in = new DataInputStream(new BufferedInputStream(response.body()));
      return () -> webFrame(in, type);
    }
    var parser = JSON.createParser(response.body());
    return () -> {
      try {
        return parser.nextToken() == null ? null : message(JSON.readTree(parser), type);
      } catch (JacksonException e) {
        throw new IOException(e);
      }
    };
  }

  private static HttpRequest.BodyPublisher publisher(byte[] body, boolean tellsLength) {
    return tellsLength
        ? HttpRequest.BodyPublishers.ofByteArray(body)
        : HttpRequest.BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(body));
  }

  private static @Nullable Message webFrame(DataInputStream in, Message type) throws IOException {
    boolean isLast = in.readByte() != 0;
    byte[] frame = new byte[in.readInt()];
    in.readFully(frame);
    if (!isLast) {
      return type.getParserForType().parseFrom(frame);
    }
    Matcher status = WEB_STATUS.matcher(new String(frame, UTF_8));
    assertThat(status.matches()).as("the last frame has a status").isTrue();
    assertThat(in.read()).as("the end of the response").isNegative();
    return end(
        Status.fromCodeValue(Integer.parseInt(status.group(1)))
            .withDescription(URLDecoder.decode(status.group(2), UTF_8)));
  }

  private Responses webSocket(Method method, List<? extends Message> requests, Message type)
      throws IOException, InterruptedException, ExecutionException {
    Texts texts = new Texts();
    URI uri = URI.create("ws://127.0.0.1:" + port + method.gatewayPath());
    WebSocket socket = HTTP.newWebSocketBuilder().buildAsync(uri, texts).get();
    resources.add(socket::abort);
    CompletableFuture<?> sent = CompletableFuture.completedFuture(null);
    for (Message request : requests) {
      String text = Encoding.json(request);
      sent = sent.thenComposeAsync(previous -> socket.sendText(text, true));
    }
    return () -> {
      socket.request(1);
      if (!(texts.take(socket) instanceof String text)) {
        throw new IOException("the web socket was closed");
      }
      return message(JSON.readTree(text), type);
    };
  }

  /** Takes one whole message for each request of the reader. */
  private static final class Texts implements WebSocket.Listener {
    private final BlockingQueue<Object> received = new LinkedBlockingQueue<>();
    private final StringBuilder text = new StringBuilder();

    /** The JDK can miss the end of a connection, but not that a ping fails. */
    Object take(WebSocket socket) throws InterruptedException {
      while (true) {
        Object next = received.poll(1, TimeUnit.SECONDS);
        if (next != null) {
          return next;
        }
        try {
          socket.sendPing(ByteBuffer.allocate(0)).get();
        } catch (ExecutionException closed) {
          return closed;
        }
      }
    }

    @Override
    public void onOpen(WebSocket socket) {}

    @Override
    public @Nullable CompletionStage<?> onText(WebSocket socket, CharSequence part, boolean last) {
      text.append(part);
      if (last) {
        received.add(text.toString());
        text.setLength(0);
      } else {
        socket.request(1);
      }
      return null;
    }

    @Override
    public @Nullable CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
      received.add(status);
      return null;
    }

    @Override
    public void onError(WebSocket socket, Throwable error) {
      received.add(error);
    }
  }

  private static Message message(JsonNode document, Message type) {
    JsonNode status = document.has("error") ? document.get("error") : document;
    if (status.has("code")) {
      throw Status.fromCodeValue(status.get("code").intValue())
          .withDescription(status.get("message").stringValue())
          .asRuntimeException();
    }
    return parse(
        document.has("result") ? document.get("result") : document, type.newBuilderForType());
  }

  private static Message parse(JsonNode object, Message.Builder message) {
    for (Map.Entry<String, JsonNode> entry : object.properties()) {
      FieldDescriptor field = message.getDescriptorForType().findFieldByName(entry.getKey());
      if (field.isRepeated()) {
        entry
            .getValue()
            .forEach(each -> message.addRepeatedField(field, value(each, field, message)));
      } else {
        message.setField(field, value(entry.getValue(), field, message));
      }
    }
    return message.build();
  }

  private static Object value(JsonNode json, FieldDescriptor field, Message.Builder owner) {
    return switch (field.getJavaType()) {
      case MESSAGE -> parse(json, owner.newBuilderForField(field));
      case BYTE_STRING -> ByteString.copyFrom(Base64.getDecoder().decode(json.stringValue()));
      case LONG ->
          field.getType() == FieldDescriptor.Type.UINT64
              ? Long.parseUnsignedLong(json.stringValue())
              : Long.parseLong(json.stringValue());
      case ENUM -> field.getEnumType().findValueByName(json.stringValue());
      case BOOLEAN -> json.booleanValue();
      case STRING -> json.stringValue();
      default -> throw new AssertionError("no value for " + field);
    };
  }

  @Override
  public void close() throws IOException {
    for (AutoCloseable resource : resources) {
      try {
        resource.close();
      } catch (Exception e) {
        throw new IOException(e);
      }
    }
  }
}
