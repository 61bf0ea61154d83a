package io.quorate.server.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.quorate.base.WaitLimit;
import io.quorate.net.grpc.TestCall;
import io.quorate.node.etcdformat.bbolt.EtcdFiles;
import io.quorate.platform.threads.Daemons;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.DefragmentRequest;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.StatusRequest;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.testkit.BulkData;
import io.quorate.testkit.EtcdClient;
import io.quorate.testkit.GrpcCalls;
import io.quorate.testkit.ProgramRunner;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import io.quorate.testkit.SmallVolume;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Members whose data directory is a small volume, in a mount namespace of its own. */
@Tag("member")
class SmallVolumeIT {
  private static final String WAITS = "no space left on device; waiting for room";
  private static final List<String> FLAGS = List.of(BulkData.TXN_OPS_FLAG);

  @TempDir Path folder;
  private final List<ServerProcess> servers = new ArrayList<>();
  private SmallVolume volume;
  private Path ballast;

  @AfterEach
  void stop() {
    servers.forEach(ServerProcess::close);
    if (volume != null) {
      volume.close();
    }
  }

  /** Starts a cluster, and returns its one member with a volume of {@code mib}. */
  private ServerProcess start(int members, int mib) throws IOException {
    servers.addAll(ServerProcess.cluster(members, Servers.underTest(), folder, FLAGS));
    volume = new SmallVolume(servers.get(0).dataDir(), mib);
    ballast = volume.path().resolve("ballast");
    servers.set(0, servers.get(0).withCommand(volume.enter(Servers.underTest())));
    ServerProcess.startAll(servers);
    return servers.get(0);
  }

  /** In rounds, since XFS and btrfs find more room after a sync. */
  private void fillTheVolume() throws IOException {
    byte[] page = new byte[4096];
    try (FileOutputStream out = new FileOutputStream(ballast.toFile())) {
      for (int round = 0; round < 4; round++) {
        assertThatThrownBy(
                () -> {
                  while (true) {
                    out.write(page);
                  }
                })
            .isInstanceOf(IOException.class);
        out.getFD().sync();
      }
    }
  }

  private static void write(ServerProcess server, BulkData data) {
    try (EtcdClient client = new EtcdClient(server.endpoint())) {
      data.write(client);
    }
  }

  private static void awaitWaits(ServerProcess server, int times) {
    await()
        .atMost(WaitLimit.MAX)
        .until(() -> Files.readString(server.logFile()).split(WAITS, -1).length > times);
    assertThat(server.isAlive()).isTrue();
  }

  private static void awaitCount(ServerProcess server, BulkData data, long keys) {
    await().atMost(WaitLimit.MAX).ignoreExceptions().until(() -> data.countAt(server) == keys);
  }

  @ParameterizedTest
  @CsvSource({"200, 1", "256, 150", "300, 400"})
  void takesWritesAndADefragmentation(int mib, int valuesOf100Kb) throws IOException {
    ServerProcess server = start(1, mib);
    write(server, new BulkData("/a/", valuesOf100Kb, 0, 100_000, 0));
    try (EtcdClient client = new EtcdClient(server.endpoint())) {
      client.call(EtcdClient.DEFRAGMENT, DefragmentRequest.getDefaultInstance());
      new BulkData("/b/", 1, 0, 1, 0).write(client);
      assertThat(client.call(EtcdClient.STATUS, StatusRequest.getDefaultInstance()).getErrorsList())
          .isEmpty();
    }
  }

  @Test
  void aWriterAtFullSpeedLeavesRoomToDeleteCompactAndDefragment() throws Exception {
    ServerProcess server = start(1, 200);
    BulkData data = new BulkData("/a/", 4_000, 0, 50_000, 0);
    try (EtcdClient client = new EtcdClient(server.endpoint())) {
      assertThatThrownBy(() -> data.write(client)).hasMessageContaining("database space exceeded");
      assertThat(data.countAt(server)).isGreaterThan(500);
      Path saved = folder.resolve("saved.db");
      assertThat(ctl(server, "snapshot", "save", saved.toString())).contains("Snapshot saved");
      assertThat(EtcdFiles.bucket(saved, "key")).hasSize((int) data.countAt(server));
      DeleteRangeRequest all =
          DeleteRangeRequest.newBuilder().setKey(data.from()).setRangeEnd(data.end()).build();
      long revision = client.call(EtcdClient.DELETE, all).getHeader().getRevision();
      client.call(EtcdClient.COMPACT, CompactionRequest.newBuilder().setRevision(revision).build());
      client.call(EtcdClient.DEFRAGMENT, DefragmentRequest.getDefaultInstance());
    }
    assertThat(Files.readString(server.logFile())).doesNotContain(WAITS);
  }

  @Test
  void aDeletionThatDoesNotFitWaitsForRoomAlsoAfterARestart() throws IOException {
    ServerProcess server = start(1, 300);
    BulkData data = new BulkData("/big/", 20_000, 430, 1, 0);
    write(server, data);
    server.terminate();
    server.start();
    fillTheVolume();
    DeleteRangeRequest all =
        DeleteRangeRequest.newBuilder().setKey(data.from()).setRangeEnd(data.end()).build();
    try (EtcdClient client = new EtcdClient(server.endpoint())) {
      var unused = client.start(EtcdClient.DELETE, all);
      awaitWaits(server, 1);
    }
    server.kill();
    CompletableFuture<?> restart = Daemons.call("start", server::start);
    awaitWaits(server, 2);
    Files.delete(ballast);
    restart.join();
    // btrfs cannot overwrite the log in place, so the unacknowledged entry may not have reached it.
    if ("btrfs".equals(System.getProperty("test.fs"))) {
      assertThat(data.countAt(server)).isIn(0L, (long) data.keys());
      try (EtcdClient client = new EtcdClient(server.endpoint())) {
        client.call(EtcdClient.DELETE, all);
      }
    }
    awaitCount(server, data, 0);
  }

  @Test
  void aVoterWithAFullDiskStopsNobodyAndCatchesUp() throws Exception {
    ServerProcess full = start(3, 100);
    await().ignoreExceptions().until(() -> GrpcCalls.range(full, "k", false).hasHeader());
    ManagedChannel channel = EtcdClient.channel(full.endpoint());
    TestCall watch = watchQuietKey(channel);
    write(full, new BulkData("/before/", 1, 0, 1, 0));
    long revision = GrpcCalls.status(full).getHeader().getRevision();
    fillTheVolume();
    full.awaitLog("nearly full");
    BulkData data = new BulkData("/a/", 50, 0, 100_000, 0);
    await()
        .atMost(WaitLimit.MAX)
        .ignoreExceptions()
        .untilAsserted(() -> write(servers.get(1), data));
    awaitWaits(full, 1);

    assertThat(watch.status().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    channel.shutdownNow();
    assertThat(watch.messages()).as("its creation and its progress").hasSize(2);
    assertThat(WatchResponse.parseFrom(watch.messages().get(1)).getHeader().getRevision())
        .isGreaterThanOrEqualTo(revision);
    assertThatThrownBy(() -> GrpcCalls.range(full, "k", true)).hasMessageContaining("UNAVAILABLE");
    assertThat(ctl(full, "endpoint", "status", "-w", "fields")).contains("RaftAppliedIndex");
    assertThat(ctl(full, "doctor", "--window=1s"))
        .contains("quoratediskfull")
        .doesNotContain("quoratememberdown");

    Files.delete(ballast);
    awaitCount(full, data, data.keys());
    assertThat(Files.readString(servers.get(1).logFile())).doesNotContain("NOSPACE");
  }

  /** The file of the store exceeds a power of two, to which XFS rounds its reservation. */
  @Test
  void aVolumeThatIsLessThanHalfFullTakesADefragmentation() throws IOException {
    ServerProcess server = start(1, 800);
    write(server, new BulkData("/a/", 8_400, 0, 32_000, 0));
    try (EtcdClient client = new EtcdClient(server.endpoint())) {
      client.call(EtcdClient.DEFRAGMENT, DefragmentRequest.getDefaultInstance());
    }
  }

  private static TestCall watchQuietKey(ManagedChannel channel) {
    WatchRequest.Builder request = WatchRequest.newBuilder();
    request.getCreateRequestBuilder().setKey(ByteString.copyFromUtf8("quiet"));
    TestCall watch = TestCall.stream(channel, "etcdserverpb.Watch/Watch");
    watch.read(3).send(request.build().toByteArray());
    await().until(() -> watch.messages().size() == 1);
    return watch;
  }

  private String ctl(ServerProcess member, String... arguments) throws Exception {
    String launcher = Path.of("bin/quorate").toAbsolutePath().toString();
    List<String> command =
        new ArrayList<>(
            List.of(launcher, "ctl", "--command-timeout=1m", "--endpoints", member.endpoint()));
    command.addAll(List.of(arguments));
    return ProgramRunner.run(command, folder, folder.resolve("ctl.txt"), "", WaitLimit.MAX)
        .output();
  }
}
