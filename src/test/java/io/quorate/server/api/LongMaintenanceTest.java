package io.quorate.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.quorate.net.grpc.GrpcLimits;
import io.quorate.net.grpc.HttpRoutes;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.TestCall;
import io.quorate.net.grpc.TestServer;
import io.quorate.net.http.ConnectionPolicy;
import io.quorate.node.Node;
import io.quorate.node.store.CompactionHold;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.KV;
import io.quorate.proto.etcd.Maintenance;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.server.api.common.CallQueue;
import io.quorate.server.api.kv.KvService;
import io.quorate.testkit.MetricsPages;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Calls whose time grows with the store. Here they wait for a compaction that a read delays. */
class LongMaintenanceTest {
  private static final GrpcLimits ONE_MILLISECOND =
      new GrpcLimits(1024, 1024, 2, Duration.ofMillis(1), ConnectionPolicy.DEFAULT);
  private static final byte[] EMPTY = new byte[0];

  @TempDir Path dir;
  private final List<TestCall> calls = new ArrayList<>();

  private static TestServer serve(Node node) {
    MethodTable.Builder table = MethodTable.builder();
    KvService.addTo(table, new KvService.Shared(node, TestClients.withoutUsers(), 128, 1024));
    MaintenanceService.of(node, TestClients.withoutUsers(), "3.7.3", new CallQueue(node.threads()))
        .addTo(table, node.threads().system());
    table.unary("t.T", "Silent", (context, array, offset, length, reply) -> {});
    return new TestServer(table.build(), HttpRoutes.NONE, ONE_MILLISECOND);
  }

  /** Begins a compaction, which waits for the returned hold. */
  private CompactionHold.Hold delayCompaction(TestMember member, ManagedChannel channel) {
    PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build();
    member.call(TestMember.NOBODY, "KV/Put", put);
    member.call(TestMember.NOBODY, "KV/Put", put);
    CompactionHold.Hold read = member.node().readAccess().holds().take(1);
    CompactionRequest compact =
        CompactionRequest.newBuilder().setRevision(3).setPhysical(true).build();
    calls.add(TestCall.unary(channel, KV.name + "/Compact", compact.toByteArray()));
    await()
        .until(() -> !member.node().maintenance().whenCompacted().toCompletableFuture().isDone());
    return read;
  }

  @Test
  void outlastTheLimitOfOtherCalls() throws IOException {
    try (TestMember member = new TestMember(dir);
        TestServer server = serve(member.node())) {
      ManagedChannel channel = server.channel();
      CompactionHold.Hold read = delayCompaction(member, channel);
      for (String method : List.of("Defragment", "Hash", "HashKV")) {
        calls.add(TestCall.unary(channel, Maintenance.name + "/" + method, EMPTY));
      }
      Status other = TestCall.unary(channel, "t.T/Silent", EMPTY).status();
      assertThat(other.getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
      assertThat(calls).noneMatch(TestCall::isOver);

      read.close();
      assertThat(calls).extracting(call -> call.status().getCode()).containsOnly(Status.Code.OK);
    }
  }

  @Test
  void cancelledHashesAreNotComputed() throws IOException {
    try (TestMember member = new TestMember(dir);
        TestServer server = serve(member.node())) {
      ManagedChannel channel = server.channel();
      CompactionHold.Hold read = delayCompaction(member, channel);
      for (int i = 0; i < 10; i++) {
        calls.add(TestCall.unary(channel, Maintenance.name + "/HashKV", EMPTY));
      }
      await().until(() -> server.server().pendingCalls() == calls.size());
      calls.forEach(TestCall::cancel);
      await().until(() -> server.server().pendingCalls() == 0);

      read.close();
      TestCall.unary(channel, Maintenance.name + "/HashKV", EMPTY).only();
      assertThat(MetricsPages.page(member.node().metrics()))
          .containsPattern("hash_rev_duration_seconds_count [123]\n");
    }
  }
}
