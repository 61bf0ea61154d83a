package io.quorate.server.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.quorate.base.WaitLimit;
import io.quorate.net.grpc.RawHttp2;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.testkit.BulkData;
import io.quorate.testkit.EtcdClient;
import io.quorate.testkit.GrpcCalls;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Calls and connections that have once handled a large message, and then wait. Together, these
 * messages exceed the heap. The circuit breaker is off, so each must be dropped or counted.
 */
@Tag("load")
class RetainedBytesIT {
  private static final int CLIENTS = 80;
  private static final int LARGE_BYTES = 1_000_000;
  private static final String JSON = "application/json";

  private final List<Socket> sockets = new ArrayList<>();
  private ServerProcess member;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of("env", "QUORATE_HEAP=64m", "QUORATE_JAVA_OPTS=-Dquorate.heap-breaker=off"));
    command.addAll(Servers.underTest());
    member = ServerProcess.start(command, folder, List.of());
  }

  @AfterEach
  void stillServes() throws IOException {
    try (ServerProcess running = member) {
      assertThat(running.isAlive()).as(running::logTail).isTrue();
      for (Socket socket : sockets) {
        socket.close();
      }
      await().ignoreExceptions().until(() -> GrpcCalls.range(running, "a", false).getCount() == 0);
    }
  }

  private void put(String key, int bytes, long lease) {
    try (EtcdClient client = new EtcdClient(member.endpoint())) {
      client.call(
          EtcdClient.PUT,
          PutRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8(key))
              .setValue(BulkData.incompressible(bytes))
              .setLease(lease)
              .build());
    }
  }

  /** Sends {@code request} on a new connection, and reads a part of the response, if any. */
  private int exchange(String request, int responseBytes) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), member.clientPort());
    sockets.add(socket);
    socket.setSoTimeout((int) WaitLimit.MAX.toMillis());
    try {
      socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
      return socket.getInputStream().readNBytes(responseBytes).length;
    } catch (SocketException refused) {
      return 0;
    }
  }

  private static String post(String path, String type, String body, int missingBytes) {
    return "POST %s HTTP/1.1\r\nHost: x\r\nContent-Type: %s\r\nContent-Length: %d\r\n\r\n%s"
        .formatted(path, type, body.length() + missingBytes, body);
  }

  private String metrics() throws IOException {
    try (InputStream page = URI.create(member.clientUrl() + "/metrics").toURL().openStream()) {
      return new String(page.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void lockWaitersKeepNoValues() throws IOException {
    try (EtcdClient client = new EtcdClient(member.endpoint())) {
      for (int id = 1; id <= 2; id++) {
        client.call(
            EtcdClient.LEASE_GRANT, LeaseGrantRequest.newBuilder().setID(id).setTTL(3600).build());
        put("l/" + id, LARGE_BYTES, id);
      }
    }
    for (int i = 1; i <= CLIENTS; i++) {
      exchange(post("/v3/lock/lock", JSON, "{\"name\":\"bA==\",\"lease\":2}", 0), 0);
      String waiting = "\netcd_debugging_mvcc_watcher_total " + i + "\n";
      await().until(() -> metrics().contains(waiting));
    }
    put("l/1", LARGE_BYTES, 1);
    put("l/1", 0, 1);
  }

  @Test
  void theGatewayKeepsNoMessageThatItHasSent() throws IOException {
    put("k", LARGE_BYTES, 0);
    WatchCreateRequest.Builder create =
        WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).setStartRevision(1);
    byte[] watch =
        RawHttp2.grpc(0, WatchRequest.newBuilder().setCreateRequest(create).build().toByteArray());
    String web =
        post(
            "/etcdserverpb.Watch/Watch",
            "application/grpc-web",
            new String(watch, StandardCharsets.ISO_8859_1),
            0);
    String json =
        post("/v3/watch", JSON, "{\"create_request\":{\"key\":\"aw==\",\"start_revision\":1}}", 0);
    String unfinished = post("/v3/kv/range", JSON, "{\"key\":\"aw==\"}", 1);
    int base64Bytes = LARGE_BYTES / 3 * 4;
    for (int i = 0; i < CLIENTS; i++) {
      assertThat(exchange(web, LARGE_BYTES)).isEqualTo(LARGE_BYTES);
      assertThat(exchange(json, base64Bytes)).isEqualTo(base64Bytes);
      assertThat(exchange(unfinished, base64Bytes)).isEqualTo(base64Bytes);
    }
  }

  @Test
  void theBuffersForLongHeadsCount() throws IOException {
    String begun = "GET /version HTTP/1.1\r\nHost: x\r\n";
    for (int i = 0; i < CLIENTS; i++) {
      exchange(begun + "a: " + " ".repeat(LARGE_BYTES) + "b\r\n\r\n", 1);
    }
    for (int i = 0; i < CLIENTS; i++) {
      exchange(begun + "a:b\r\n".repeat(LARGE_BYTES / 50), 0);
    }
    await().ignoreExceptions().until(() -> metrics().contains("quorate_heap_"));
  }

  @Test
  void refusalsThatQuoteTheRequestCount() throws IOException {
    ByteArrayOutputStream frames = new ByteArrayOutputStream();
    frames.writeBytes(RawHttp2.PREFACE);
    frames.writeBytes(RawHttp2.encode(4, 0, 0));
    // Adds a path of 3,967 bytes and the content type to the client's table, then refers to both.
    String first = "\203\206\104\177\200\036/" + "%".repeat(3964) + "/x\137\020application/grpc";
    frames.writeBytes(RawHttp2.encode(1, 5, 1, first.getBytes(StandardCharsets.ISO_8859_1)));
    byte[] again = "\203\206\277\276".getBytes(StandardCharsets.ISO_8859_1);
    for (int i = 1; i <= 10_000; i++) {
      frames.writeBytes(RawHttp2.encode(1, 5, 2 * i + 1, again));
    }
    for (int i = 0; i < 4; i++) {
      exchange(frames.toString(StandardCharsets.ISO_8859_1), 100_000);
    }
  }
}
