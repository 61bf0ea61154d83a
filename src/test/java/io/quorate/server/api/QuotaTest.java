package io.quorate.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.typesafe.config.ConfigFactory;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.quorate.core.statemachine.AutoCompaction;
import io.quorate.net.grpc.CallMetrics;
import io.quorate.net.grpc.GrpcLimits;
import io.quorate.net.grpc.TestCall;
import io.quorate.net.grpc.TestServer;
import io.quorate.node.Node;
import io.quorate.node.SingleNode;
import io.quorate.node.config.NodeSettings;
import io.quorate.node.space.NoSpaceReport;
import io.quorate.platform.files.Volume;
import io.quorate.proto.etcd.AlarmMember;
import io.quorate.proto.etcd.AlarmRequest;
import io.quorate.proto.etcd.AlarmResponse;
import io.quorate.proto.etcd.AlarmType;
import io.quorate.proto.etcd.AuthRoleAddRequest;
import io.quorate.proto.etcd.AuthRoleDeleteRequest;
import io.quorate.proto.etcd.AuthRoleGrantPermissionRequest;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.Permission;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.StatusResponse;
import io.quorate.proto.own.TopResponse;
import io.quorate.server.login.TestLogins;
import io.quorate.testkit.Stages;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** A complete member with a small quota, tested through its port. */
@Tag("slow")
class QuotaTest {
  private static final long QUOTA_BYTES = 53_248;
  private static final long MEMBER = SingleNode.ID;
  private static final AlarmMember NOSPACE =
      AlarmMember.newBuilder().setMemberID(MEMBER).setAlarm(AlarmType.NOSPACE).build();
  private static final String NO_SPACE = "etcdserver: mvcc: database space exceeded";
  @TempDir Path folder;
  private Node node;
  private TestServer server;
  private ManagedChannel channel;

  private void start(long quotaBytes, Volume disk, AutoCompaction.Policy compaction)
      throws IOException {
    node =
        Node.start(
            SingleNode.settings(
                folder, new NodeSettings.Space(quotaBytes, any -> disk, compaction)),
            ConfigFactory.defaultOverrides());
    server =
        new TestServer(
            EtcdServices.of(
                node,
                new EtcdServices.Logins(
                    TestLogins.tokens(Duration.ofMinutes(5)), TestLogins.passwords(), false),
                new HealthService(),
                "3.7.3",
                128,
                1 << 20,
                GrpcLimits.defaults(),
                new CallMetrics(false),
                limit -> TopResponse.newBuilder()));
    channel = server.channel();
    await().until(node.state()::isLeader);
  }

  private void start() throws IOException {
    start(QUOTA_BYTES, Volume.UNKNOWN, AutoCompaction.Policy.OFF);
  }

  @AfterEach
  void stop() {
    server.close();
    Stages.get(node.stop());
  }

  private Status call(String method, MessageLite request) {
    return TestCall.unary(channel, "etcdserverpb." + method, request.toByteArray()).status();
  }

  private Status put(String key, int valueBytes) {
    return call(
        "KV/Put",
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFrom(new byte[valueBytes]))
            .build());
  }

  /** The alarms in the response. */
  private List<AlarmMember> alarm(AlarmRequest.AlarmAction action) {
    AlarmRequest request =
        AlarmRequest.newBuilder()
            .setAction(action)
            .setMemberID(MEMBER)
            .setAlarm(AlarmType.NOSPACE)
            .build();
    byte[] answer =
        TestCall.unary(channel, "etcdserverpb.Maintenance/Alarm", request.toByteArray()).only();
    try {
      return AlarmResponse.parseFrom(answer).getAlarmsList();
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }

  private void compact(long revision) {
    Status end = call("KV/Compact", CompactionRequest.newBuilder().setRevision(revision).build());
    assertThat(end.isOk()).as("%s", end).isTrue();
  }

  private List<String> errors() {
    byte[] answer = TestCall.unary(channel, "etcdserverpb.Maintenance/Status", new byte[0]).only();
    try {
      return StatusResponse.parseFrom(answer).getErrorsList();
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }

  private void fill() {
    for (int i = 0; put("a", 5000).isOk(); i++) {
      assertThat(i).as("puts of 5000 bytes").isLessThan(20);
    }
    assertThat(errors()).hasSize(1);
  }

  private static void assertRefused(Status end) {
    assertThat(end.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    assertThat(end.getDescription()).isEqualTo(NO_SPACE);
  }

  @Test
  void anOperatorDisarmsTheAlarmOfTheQuotaAfterACompaction() throws Exception {
    start();
    fill();
    assertThat(errors()).containsExactly("memberID:" + MEMBER + " alarm:NOSPACE");
    assertRefused(put("b", 0));
    assertRefused(call("Lease/LeaseGrant", LeaseGrantRequest.newBuilder().setTTL(60).build()));
    Status deleted =
        call(
            "KV/DeleteRange",
            DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build());
    assertThat(deleted.isOk()).isTrue();
    assertThat(errors()).as("a deletion frees nothing yet").hasSize(1);
    compact(node.revision());
    await().until(() -> node.state().summary().countedBytes() < QUOTA_BYTES / 2);
    assertRefused(put("b", 0));
    assertThat(alarm(AlarmRequest.AlarmAction.DEACTIVATE)).containsExactly(NOSPACE);
    assertThat(put("b", 0).isOk()).isTrue();
    assertThat(alarm(AlarmRequest.AlarmAction.DEACTIVATE)).isEmpty();
  }

  @Test
  void logsTheLargestPrefixesAfterTheAlarm() throws Exception {
    Logger logger = (Logger) LoggerFactory.getLogger(NoSpaceReport.class);
    List<String> lines = new CopyOnWriteArrayList<>();
    AppenderBase<ILoggingEvent> log =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            lines.add(event.getFormattedMessage() + " " + event.getKeyValuePairs());
          }
        };
    log.start();
    logger.setLevel(Level.INFO);
    logger.addAppender(log);
    try {
      start();
      put("/registry/pods/a", 3000 - 16);
      put("/registry/\n\u001b\u00e9/a", 2000 - 16);
      put("/registry/jobs/a", 1000 - 16);
      put("x".repeat(200) + "/a", 500 - 202);
      put("a", 100 - 1);
      put("b/a", 1);
      assertRefused(put("/registry/pods/b", (int) QUOTA_BYTES));
      await().until(() -> lines.size() >= 2);
      assertThat(lines.get(0)).startsWith("NOSPACE alarm raised");
      assertThat(lines.get(1))
          .contains(
              "prefixes=\"/registry/ (6000 bytes), "
                  + "x".repeat(128)
                  + "... (500 bytes), keys without a prefix (100 bytes)\"",
              "within-largest=\"/registry/pods/ (3000 bytes), /registry/\\x0a\\x1b\\xc3\\xa9/"
                  + " (2000 bytes), /registry/jobs/ (1000 bytes)\"");
      compact(node.revision());
      assertThat(lines).as("while the alarm lasts").hasSize(2);
    } finally {
      logger.detachAppender(log);
    }
  }

  /** Rewrites the value of a key many times at once. */
  private List<Status> rewrite(String key, int times) {
    byte[] request =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setIgnoreValue(true)
            .build()
            .toByteArray();
    List<TestCall> calls =
        Stream.generate(() -> TestCall.unary(channel, "etcdserverpb.KV/Put", request))
            .limit(times)
            .toList();
    return calls.stream().map(TestCall::status).toList();
  }

  @Test
  void concurrentRewritesOfASmallValueAllSucceed() throws Exception {
    start();
    assertThat(put("a", 1).isOk()).isTrue();
    assertThat(rewrite("a", 100)).allMatch(Status::isOk);
  }

  @Test
  void concurrentRewritesOfALargeValueExceedTheQuotaByAtMostOne() throws Exception {
    int valueBytes = 10_000;
    start();
    assertThat(put("a", valueBytes).isOk()).isTrue();
    assertThat(rewrite("a", 100))
        .filteredOn(status -> !status.isOk())
        .isNotEmpty()
        .allSatisfy(QuotaTest::assertRefused);
    assertThat(node.state().summary().countedBytes()).isLessThan(QUOTA_BYTES + 2 * valueBytes);
  }

  @Test
  void concurrentPutsOfZerosStayWithinTheQuota() throws Exception {
    int valueBytes = 10_000;
    start();
    byte[] request =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("a"))
            .setValue(ByteString.copyFrom(new byte[valueBytes]))
            .build()
            .toByteArray();
    List<TestCall> calls =
        Stream.generate(() -> TestCall.unary(channel, "etcdserverpb.KV/Put", request))
            .limit(100)
            .toList();

    assertThat(calls.stream().map(TestCall::status))
        .filteredOn(status -> !status.isOk())
        .allSatisfy(QuotaTest::assertRefused);
    assertThat(node.state().summary().countedBytes()).isLessThan(QUOTA_BYTES);
  }

  @Test
  void compactionKeepsAnAlarmThatAUserRaised() throws Exception {
    start();
    fill();
    assertThat(alarm(AlarmRequest.AlarmAction.ACTIVATE)).containsExactly(NOSPACE);
    assertThat(node.state().summary().raised().byQuota()).isEmpty();
    compact(node.revision());
    await().until(() -> node.state().summary().countedBytes() < QUOTA_BYTES / 2);
    assertRefused(put("b", 0));
    assertThat(errors()).hasSize(1);
    assertThat(alarm(AlarmRequest.AlarmAction.DEACTIVATE)).containsExactly(NOSPACE);
    assertThat(put("b", 0).isOk()).isTrue();
  }

  /** As in etcd, they need space, but are not refused when there is none. */
  @Test
  void rolesLeaveLessSpaceForKeys() throws Exception {
    start();
    assertThat(call("Auth/RoleAdd", AuthRoleAddRequest.newBuilder().setName("r").build()).isOk())
        .isTrue();
    Permission.Builder permission =
        Permission.newBuilder().setKey(ByteString.copyFrom(new byte[(int) QUOTA_BYTES]));
    Status granted =
        call(
            "Auth/RoleGrantPermission",
            AuthRoleGrantPermissionRequest.newBuilder().setName("r").setPerm(permission).build());
    assertThat(granted.isOk()).as("%s", granted).isTrue();
    assertRefused(put("a", 0));
    await().untilAsserted(() -> assertThat(errors()).hasSize(1));
    assertThat(call("Auth/RoleAdd", AuthRoleAddRequest.newBuilder().setName("s").build()).isOk())
        .isTrue();
    Status deleted =
        call("Auth/RoleDelete", AuthRoleDeleteRequest.newBuilder().setRole("r").build());
    assertThat(deleted.isOk()).isTrue();
    assertThat(alarm(AlarmRequest.AlarmAction.DEACTIVATE)).containsExactly(NOSPACE);
    assertThat(put("a", 0).isOk()).isTrue();
  }

  @Test
  void aNearlyFullDiskRaisesTheAlarmAndKeepsPutsOutOfTheLog() throws Exception {
    start(-1, new Volume(1L << 30, 1L << 20), AutoCompaction.Policy.OFF);
    await().until(this::errors, List.of("memberID:" + MEMBER + " alarm:NOSPACE")::equals);
    assertThat(node.state().summary().raised().byQuota()).hasSize(1);
    ByteString key = ByteString.copyFromUtf8("a");
    long logged = node.state().status().commit();
    for (int i = 0; i < 20; i++) {
      assertRefused(call("KV/Put", PutRequest.newBuilder().setKey(key).build()));
    }
    // The member proposes a few entries of its own, such as the version of the cluster.
    assertThat(node.state().status().commit()).isLessThan(logged + 10);
  }

  @Test
  void autoCompactionKeepsTheStoreWithinItsQuota() throws Exception {
    start(
        QUOTA_BYTES,
        Volume.UNKNOWN,
        new AutoCompaction.Policy(AutoCompaction.Mode.PERIODIC, Duration.ofMillis(300).toNanos()));
    assertThat(put("a", 1).isOk()).isTrue();
    assertThat(put("a", 1).isOk()).isTrue();
    long revision = node.revision();
    await().until(() -> node.store().compacted() == revision);
    // In total far more than the quota, but there is always space again.
    for (int i = 0; i < 30; i++) {
      await()
          .until(() -> {
            alarm(AlarmRequest.AlarmAction.DEACTIVATE);
            return put("a", 5000).isOk();
          });
    }
  }
}
