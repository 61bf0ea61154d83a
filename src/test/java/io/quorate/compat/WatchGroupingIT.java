package io.quorate.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.ManagedChannel;
import io.quorate.net.grpc.TestCall;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.testkit.EtcdClient;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/**
 * Streams watch the prefixes {@code a} and {@code b} during concurrent writes and expiries. All
 * their responses fit into etcd's queue of 128, so that no watch falls behind on a slow machine.
 */
@Tag("etcd")
class WatchGroupingIT {
  private static final int CLIENTS = 24;

  /** For each client a put, a transaction in both prefixes, and an expiry. */
  private static final int RESPONSES = 4 * CLIENTS;

  private static final String WATCH_A =
      "{\"create_request\":{\"key\":\"YQ==\",\"range_end\":\"Yg==\"}}";
  private static final String WATCH_B =
      "{\"create_request\":{\"key\":\"Yg==\",\"range_end\":\"Yw==\"}}";

  @TempDir Path folder;

  /** The revisions of the events of each response, including those without events. */
  private interface Responses extends Supplier<List<List<Long>>> {}

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void eachResponseHasOneRevisionAndTheyComeInOrder(boolean isEtcd) {
    List<String> command = isEtcd ? Servers.etcd() : Servers.underTest();
    HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    try (ServerProcess server = ServerProcess.start(command, folder, List.of());
        EtcdClient client = new EtcdClient(server.endpoint())) {
      ManagedChannel channel = EtcdClient.channel(server.endpoint());
      List<Responses> streams = List.of(grpc(channel), json(http, server), socket(http, server));
      await().until(() -> streams.stream().allMatch(stream -> stream.get().size() == 2));
      write(client);
      for (Responses stream : streams) {
        await().until(() -> stream.get().stream().mapToInt(List::size).sum() == RESPONSES);
        List<List<Long>> responses = stream.get().stream().skip(2).toList();
        assertThat(responses).hasSize(RESPONSES);
        assertThat(responses.stream().map(List::getFirst).toList()).isSorted();
      }
      channel.shutdownNow();
    } finally {
      http.shutdownNow();
    }
  }

  private static void write(EtcdClient client) {
    concurrently(id ->
        client
            .start(
                EtcdClient.LEASE_GRANT, LeaseGrantRequest.newBuilder().setID(id).setTTL(10).build())
            .thenCompose(_ ->
                client.start(
                    EtcdClient.PUT, put((id % 2 == 0 ? "a" : "b") + id).setLease(id).build())));
    TxnRequest both =
        TxnRequest.newBuilder()
            .addSuccess(RequestOp.newBuilder().setRequestPut(put("a")))
            .addSuccess(RequestOp.newBuilder().setRequestPut(put("b")))
            .build();
    concurrently(_ -> client.start(EtcdClient.TXN, both));
  }

  private static void concurrently(IntFunction<CompletableFuture<?>> call) {
    IntStream.rangeClosed(1, CLIENTS).mapToObj(call).toList().forEach(CompletableFuture::join);
  }

  private static PutRequest.Builder put(String key) {
    return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
  }

  private static Responses grpc(ManagedChannel channel) {
    TestCall call = TestCall.stream(channel, "etcdserverpb.Watch/Watch").read(Integer.MAX_VALUE);
    for (String keys : List.of("ab", "bc")) {
      WatchCreateRequest.Builder create =
          WatchCreateRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8(keys.substring(0, 1)))
              .setRangeEnd(ByteString.copyFromUtf8(keys.substring(1)));
      call.send(WatchRequest.newBuilder().setCreateRequest(create).build().toByteArray());
    }
    return () -> call.messages().stream().map(WatchGroupingIT::revisions).toList();
  }

  private static List<Long> revisions(byte[] response) {
    try {
      return WatchResponse.parseFrom(response).getEventsList().stream()
          .map(event -> event.getKv().getModRevision())
          .toList();
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }

  private static List<Long> revisions(String response) {
    return JsonMapper.shared().readTree(response).findValues("mod_revision").stream()
        .map(revision -> Long.valueOf(revision.asString()))
        .toList();
  }

  private static Responses json(HttpClient http, ServerProcess server) {
    List<List<Long>> responses = new CopyOnWriteArrayList<>();
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(server.clientUrl() + "/v3/watch"))
            .POST(HttpRequest.BodyPublishers.ofString(WATCH_A + WATCH_B))
            .build();
    var _ =
        http.sendAsync(request, HttpResponse.BodyHandlers.ofLines())
            .thenAcceptAsync(
                lines -> lines.body().forEach(line -> responses.add(revisions(line))),
                Thread::startVirtualThread);
    return () -> List.copyOf(responses);
  }

  private static Responses socket(HttpClient http, ServerProcess server) {
    List<List<Long>> responses = new CopyOnWriteArrayList<>();
    StringBuilder message = new StringBuilder();
    WebSocket.Listener listener =
        new WebSocket.Listener() {
          @Override
          public CompletionStage<?> onText(WebSocket socket, CharSequence part, boolean last) {
            message.append(part);
            if (last) {
              responses.add(revisions(message.toString()));
              message.setLength(0);
            }
            return WebSocket.Listener.super.onText(socket, part, last);
          }
        };
    http.newWebSocketBuilder()
        .buildAsync(URI.create("ws://" + server.endpoint() + "/v3/watch"), listener)
        .thenCompose(socket -> socket.sendText(WATCH_A, true))
        .thenCompose(socket -> socket.sendText(WATCH_B, true))
        .join();
    return () -> List.copyOf(responses);
  }
}
