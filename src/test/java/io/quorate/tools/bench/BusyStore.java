package io.quorate.tools.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.base.WaitLimit;
import io.quorate.client.wire.ChannelSettings;
import io.quorate.client.wire.Endpoint;
import io.quorate.client.wire.RpcMethods;
import io.quorate.client.wire.TlsSettings;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.testkit.BulkData;
import io.quorate.testkit.EtcdClient;
import io.quorate.testkit.ServerProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;

/** Fills the store of a server, and then keeps updating and compacting it. */
final class BusyStore implements AutoCloseable {
  static final int VALUE_BYTES = 10_000;
  static final BulkData PODS =
      new BulkData("/pods/", Integer.getInteger("large.keys", 200_000), 20, VALUE_BYTES, 0);
  static final int UPDATES_PER_SECOND = Integer.getInteger("large.updates", 100);
  static final int COMPACT_SECONDS = Integer.getInteger("large.compact.seconds", 5);

  private static final Load.Observer PATIENT =
      new Load.Observer() {
        @Override
        public void onPrepared() {}

        @Override
        public void onProgress(double share) {}
      };

  final PeriodicCompaction compaction;
  private final ChannelSettings member;
  private SteadyWriter updates;

  BusyStore(ServerProcess server) {
    try (EtcdClient client = new EtcdClient(server.endpoint())) {
      PODS.write(client);
    }
    member =
        new ChannelSettings(
            List.of(new Endpoint(false, MeasuredCluster.HOST, server.clientPort())),
            TlsSettings.DEFAULT,
            Optional.empty(),
            new ChannelSettings.Timeouts(WaitLimit.MAX, WaitLimit.MAX));
    compaction = new PeriodicCompaction(member, Duration.ofSeconds(COMPACT_SECONDS));
    resumeUpdates();
  }

  void resumeUpdates() {
    updates =
        new SteadyWriter(
            member,
            UPDATES_PER_SECOND,
            channel -> channel.call(RpcMethods.PUT, update(), Function.identity()));
  }

  private static PutRequest update() {
    byte[] value = new byte[VALUE_BYTES];
    ThreadLocalRandom.current().nextBytes(value);
    return PutRequest.newBuilder()
        .setKey(PODS.key(ThreadLocalRandom.current().nextInt(PODS.keys())))
        .setValue(ByteString.copyFrom(value))
        .build();
  }

  /** Updates for so many compactions more, and checks that no update has failed so far. */
  void runFor(int compactions) throws IOException {
    Duration time = Duration.ofSeconds((long) compactions * COMPACT_SECONDS);
    Scenario.sleep(time);
    SteadyWriter.Window window = updates.take(Duration.ZERO, PATIENT);
    System.out.println("updates: " + window);
    assertThat(window.failed()).as("failed updates").isZero();
  }

  void pauseUpdates() throws IOException {
    runFor(0);
    updates.close();
  }

  @Override
  public void close() {
    updates.close();
    compaction.close();
  }
}
