package io.quorate.server.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.base.EtcdError;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.DefragmentRequest;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseRevokeRequest;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.SnapshotRequest;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.testkit.BulkData;
import io.quorate.testkit.CountingWatch;
import io.quorate.testkit.EtcdClient;
import io.quorate.testkit.GrpcCalls;
import io.quorate.testkit.GrpcMethods;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three members with a heap of 64 MiB and a store of ten times that size get every call whose
 * memory could depend on the store, in its largest form. Each is answered, or refused with a text
 * that says what to change, and no member exits. The tests share the store, which they use up.
 */
@Tag("load")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SmallHeapIT {
  private static final int LARGEST_VALUE_BYTES = 1_570_000;
  private static final int TXN_OPS = 128;
  private static final Duration WITHIN = Duration.ofMinutes(10);
  private static final String APPLIED = "etcdserver: the request was applied at revision";

  private static final BulkData LARGE = new BulkData("/large/", 140, 0, LARGEST_VALUE_BYTES, 0);
  private static final BulkData LEASED = new BulkData("/leased/", 2_000, 0, 100_000, 1);
  private static final BulkData SMALL = new BulkData("/small/", 500_000, 0, 300, 2);
  private static final BulkData LONG = new BulkData("/long/", 1_000, 100_000, 10, 3);
  private static final List<BulkData> ALL = List.of(LARGE, LEASED, SMALL, LONG);

  private static List<ServerProcess> servers = List.of();
  private static EtcdClient client;

  @BeforeAll
  static void start(@TempDir Path folder) throws IOException {
    List<String> command = new ArrayList<>(List.of("env", "QUORATE_HEAP=64m"));
    command.addAll(Servers.underTest());
    // Requests have seven election time-outs, which must suffice on a slow machine.
    List<String> flags =
        List.of(BulkData.TXN_OPS_FLAG, "--election-timeout=30000", "--heartbeat-interval=1000");
    servers = ServerProcess.cluster(3, command, folder, flags);
    ServerProcess.startAll(servers);
    client = new EtcdClient(servers.get(0).endpoint());
    for (BulkData data : ALL) {
      if (data.lease() != 0) {
        call(
            EtcdClient.LEASE_GRANT,
            LeaseGrantRequest.newBuilder().setID(data.lease()).setTTL(100_000).build());
      }
      data.write(client);
    }
    assertThat(GrpcCalls.status(servers.get(0)).getDbSizeInUse()).isGreaterThan(640L << 20);
    assertThatThrownBy(SmallHeapIT::grantLeases).hasMessageContaining("too many leases");
  }

  /** Grants leases until one is refused, so that all calls meet a heap with the most of them. */
  private static void grantLeases() {
    LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setTTL(100_000).build();
    for (int round = 0; round < 1_000; round++) {
      IntStream.range(0, TXN_OPS)
          .mapToObj(i -> client.start(EtcdClient.LEASE_GRANT, grant))
          .toList()
          .forEach(CompletableFuture::join);
    }
  }

  @AfterAll
  static void stop() {
    client.close();
    servers.forEach(ServerProcess::close);
  }

  @AfterEach
  void allMembersRun() {
    assertThat(servers).as(() -> ServerProcess.logTails(servers)).allMatch(ServerProcess::isAlive);
  }

  private static <Q, A> A call(MethodDescriptor<Q, A> method, Q request) {
    return client.call(method, request, WITHIN);
  }

  private static int pairs(RangeRequest.Builder range) {
    return call(EtcdClient.RANGE, range.build()).getKvsCount();
  }

  /** The size of all messages of a streaming call. */
  private static <Q, A extends Message> long streamedBytes(
      MethodDescriptor<Q, A> method, Q request) {
    CompletableFuture<Long> bytes = new CompletableFuture<>();
    ClientCall<Q, A> call =
        client.open(
            method,
            new ClientCall.Listener<>() {
              private long sum;

              @Override
              public void onMessage(A message) {
                sum += message.getSerializedSize();
              }

              @Override
              public void onClose(Status status, Metadata trailers) {
                if (status.isOk()) {
                  bytes.complete(sum);
                } else {
                  bytes.completeExceptionally(status.asException());
                }
              }
            });
    call.request(Integer.MAX_VALUE);
    call.sendMessage(request);
    call.halfClose();
    return bytes.join();
  }

  private static TxnRequest.Builder txn(IntFunction<RequestOp.Builder> op) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    IntStream.range(0, TXN_OPS).mapToObj(op).forEach(txn::addSuccess);
    return txn;
  }

  private static RequestOp.Builder put(PutRequest.Builder put) {
    return RequestOp.newBuilder().setRequestPut(put);
  }

  private static DeleteRangeRequest.Builder deletion(BulkData data) {
    return DeleteRangeRequest.newBuilder().setKey(data.from()).setRangeEnd(data.end());
  }

  /** Waits for a write whose client may have got a time-out instead of its response. */
  private static <Q> void write(MethodDescriptor<Q, ?> method, Q request) {
    try {
      call(method, request);
    } catch (StatusRuntimeException e) {
      assertThat(e).hasMessageContaining(EtcdError.TIMEOUT.text());
    }
  }

  private static void awaitDeleted(BulkData data, CountingWatch watch) {
    await().atMost(WITHIN).until(() -> watch.events() == data.keys());
    assertThat(watch.previousBytes()).isEqualTo((long) data.keys() * data.valueBytes());
    for (ServerProcess server : servers) {
      await().atMost(WITHIN).until(() -> data.countAt(server) == 0);
    }
  }

  @Test
  @Order(1)
  void rangesByKeyReturnEverything() {
    for (BulkData data : ALL) {
      assertThat(pairs(data.range())).isEqualTo(data.keys());
      assertThat(
              pairs(data.range().setSortOrder(RangeRequest.SortOrder.DESCEND).setMinModRevision(1)))
          .isEqualTo(data.keys());
    }
    DynamicMessage everything = GrpcMethods.request("RangeStream", "key: '/' range_end: '0'");
    assertThat(streamedBytes(GrpcMethods.method("RangeStream"), everything))
        .isGreaterThan(640L << 20);
  }

  @Test
  @Order(2)
  void sortedRangesNeedALimit() {
    for (BulkData data : ALL) {
      for (int target = 1; target <= RangeRequest.SortTarget.VALUE_VALUE; target++) {
        RangeRequest.Builder sorted =
            data.range().setSortOrder(RangeRequest.SortOrder.DESCEND).setSortTargetValue(target);
        assertThatThrownBy(() -> pairs(sorted)).hasMessageContaining("set a limit");
        assertThat(pairs(sorted.setLimit(3))).isEqualTo(3);
      }
    }
  }

  @Test
  @Order(3)
  void transactionsThatReturnTooMuchSaySo() {
    TxnRequest.Builder ranges = txn(i -> RequestOp.newBuilder().setRequestRange(LARGE.range()));
    assertThatThrownBy(() -> call(EtcdClient.TXN, ranges.build()))
        .hasMessageContaining("set a limit");
    ranges.addSuccess(put(GrpcCalls.putRequest("written", "v").toBuilder()));
    assertThatThrownBy(() -> call(EtcdClient.TXN, ranges.build())).hasMessageContaining(APPLIED);
    assertThat(GrpcCalls.range(servers.get(1), "written", false).getCount()).isEqualTo(1);
  }

  @Test
  @Order(4)
  void smallRequestsMayRewriteLargeValues() {
    IntFunction<PutRequest.Builder> keep =
        i -> PutRequest.newBuilder().setKey(LARGE.key(i)).setIgnoreValue(true);
    try (CountingWatch watch =
        new CountingWatch(servers.get(1), CountingWatch.of(LARGE).setFragment(true))) {
      TxnRequest txn = txn(i -> put(keep.apply(i).setPrevKv(true))).build();
      assertThatThrownBy(() -> call(EtcdClient.TXN, txn)).hasMessageContaining(APPLIED);
      IntStream.range(0, TXN_OPS)
          .mapToObj(i -> client.start(EtcdClient.PUT, keep.apply(i).build()))
          .toList()
          .forEach(CompletableFuture::join);
      await().atMost(WITHIN).until(() -> watch.events() == 2 * TXN_OPS);
    }
  }

  @Test
  @Order(5)
  void manyOfTheLargestPutsAndGetsAtOnceAreAnsweredOrRefused() {
    ByteString value = BulkData.incompressible(LARGEST_VALUE_BYTES);
    List<CompletableFuture<?>> calls = new ArrayList<>();
    for (int i = 0; i < TXN_OPS; i++) {
      calls.add(
          client.start(
              EtcdClient.PUT,
              PutRequest.newBuilder().setKey(LARGE.key(i)).setValue(value).build()));
      calls.add(
          client.start(EtcdClient.RANGE, RangeRequest.newBuilder().setKey(LARGE.key(i)).build()));
    }
    calls.forEach(call -> call.exceptionally(refused -> null).join());
    assertThat(calls).anyMatch(call -> !call.isCompletedExceptionally());
    assertThat(GrpcCalls.range(servers.get(0), "written", false).getCount()).isEqualTo(1);
  }

  @Test
  @Order(6)
  void theKeysOfALargeLeaseAreNotListed() {
    for (ServerProcess server : servers) {
      try (EtcdClient at = new EtcdClient(server.endpoint())) {
        String method = "LeaseTimeToLive";
        DynamicMessage request = GrpcMethods.request(method, "keys: true ID: " + SMALL.lease());
        assertThatThrownBy(() -> at.call(GrpcMethods.method(method), request))
            .hasMessageContaining("omit the keys");
      }
    }
  }

  @Test
  @Order(7)
  void maintenanceAndANewStoreWork() throws IOException {
    assertThat(streamedBytes(EtcdClient.SNAPSHOT, SnapshotRequest.getDefaultInstance()))
        .isGreaterThan(640L << 20);
    // The log of a new leader does not have what this member misses, so it gets a snapshot.
    ServerProcess lagging =
        servers.stream()
            .skip(1)
            .filter(each -> each != GrpcCalls.leader(servers))
            .findFirst()
            .orElseThrow();
    lagging.kill();
    LARGE.write(client);
    LARGE.write(client);
    compact();
    call(EtcdClient.DEFRAGMENT, DefragmentRequest.getDefaultInstance());
    GrpcCalls.changeLeader(servers.stream().filter(ServerProcess::isAlive).toList());
    lagging.start(WITHIN);
    await().until(() -> allLogs().contains("sent a snapshot"));
  }

  private static String allLogs() throws IOException {
    StringBuilder logs = new StringBuilder();
    for (ServerProcess server : servers) {
      logs.append(Files.readString(server.logFile()));
    }
    return logs.toString();
  }

  private static void compact() {
    long revision = GrpcCalls.range(servers.get(0), "any", false).getHeader().getRevision();
    call(
        EtcdClient.COMPACT,
        CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
    call(EtcdClient.PUT, GrpcCalls.putRequest("after", "the compaction"));
  }

  @Test
  @Order(8)
  void aDeletionReturnsAllPairsAndReachesEveryWatchOrEndsIt() throws Exception {
    try (CountingWatch watch = new CountingWatch(servers.get(1), CountingWatch.of(LARGE));
        BufferedReader json = watchByGateway(LARGE)) {
      assertThat(json.readLine()).contains("\"created\":true");
      assertThat(call(EtcdClient.DELETE, deletion(LARGE).setPrevKv(true).build()).getPrevKvsCount())
          .isEqualTo(LARGE.keys());
      awaitDeleted(LARGE, watch);
      assertThat(json.readLine()).contains("\"canceled\":true", "watch with fragment");
    }
  }

  private static BufferedReader watchByGateway(BulkData data) throws Exception {
    Base64.Encoder base64 = Base64.getEncoder();
    String body =
        "{\"create_request\":{\"key\":\"%s\",\"range_end\":\"%s\",\"prev_kv\":true}}"
            .formatted(
                base64.encodeToString(data.from().toByteArray()),
                base64.encodeToString(data.end().toByteArray()));
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(servers.get(2).clientUrl() + "/v3/watch"))
            .version(HttpClient.Version.HTTP_1_1)
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    return new BufferedReader(
        new InputStreamReader(
            HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofInputStream())
                .body(),
            StandardCharsets.UTF_8));
  }

  @Test
  @Order(9)
  void leasesEndWithAllTheirKeys() {
    for (BulkData data : List.of(LEASED, LONG, SMALL)) {
      try (CountingWatch watch = new CountingWatch(servers.get(1), CountingWatch.of(data))) {
        write(EtcdClient.LEASE_REVOKE, LeaseRevokeRequest.newBuilder().setID(data.lease()).build());
        awaitDeleted(data, watch);
      }
    }
  }

  @Test
  @Order(10)
  void allMembersStartAgainWithTheSameState() {
    servers.forEach(ServerProcess::kill);
    ServerProcess.startAll(servers);
    client.close();
    client = new EtcdClient(servers.get(0).endpoint());
    compact();
    assertThat(servers.stream().map(GrpcCalls::hash).distinct()).hasSize(1);
  }
}
