package io.quorate.chaos.availability;

import com.google.protobuf.ByteString;
import io.quorate.base.SeededRandom;
import io.quorate.chaos.cluster.FaultyDisk;
import io.quorate.chaos.cluster.MemberProcess;
import io.quorate.chaos.cluster.Network;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.DefragmentRequest;
import io.quorate.proto.etcd.MoveLeaderRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.StatusRequest;
import io.quorate.proto.etcd.StatusResponse;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/** Injects an {@link Outage}, and heals it when it is closed. */
final class Injection implements Closeable {
  private static final Duration SYNC = Duration.ofMillis(400);
  private static final Duration SYNC_GAP = Duration.ofMillis(20);

  /** Lets the process {@code $0} run for a twentieth of the time, while the harness lives. */
  private static final String THROTTLE =
      "while kill -0 $PPID && kill -STOP $0; do sleep 0.19; kill -CONT $0; sleep 0.01; done";

  private static final ByteString VALUE =
      ByteString.copyFrom(new SeededRandom(0).nextBytes(20_000));

  /** 8 MB: more than a store has free inside its file, and the size of an unread response. */
  private static final int BALLAST_KEYS = 400;

  /**
   * More entries than etcd keeps for a follower, and more bytes than a new leader of Quorate has.
   */
  private static final int BACKLOG_KEYS = 20_000;

  private static final int UNREAD_RESPONSES = 100;

  private final TrialCluster cluster;
  private final MemberProcess victim;
  private final MemberProcess other;
  private final Deque<Closeable> cures = new ArrayDeque<>();
  private final String marker = UUID.randomUUID().toString();

  Injection(TrialCluster cluster, MemberProcess victim) {
    this.cluster = cluster;
    this.victim = victim;
    this.other = cluster.others(victim).get(0);
  }

  /** Does what must not be measured. */
  void prepare(Outage outage) throws IOException {
    switch (outage) {
      case HEAP -> cluster.write(other, "ballast/", BALLAST_KEYS, VALUE);
      case DAMAGE -> {
        cluster.write(victim, "damaged/", 1, ByteString.copyFromUtf8(marker));
        defragment();
      }
      case SNAPSHOT -> {
        victim.kill();
        cluster.write(other, "backlog/", BACKLOG_KEYS, VALUE);
        changeLeader();
      }
      default -> {}
    }
  }

  void begin(Outage outage) throws IOException {
    Network network = cluster.network();
    cures.push(network::heal);
    cures.push(victim.disk()::thaw);
    switch (outage) {
      case DISK_FULL -> {
        cures.push(victim.disk()::drain);
        victim.disk().fill();
        cluster.write(other, "ballast/", BALLAST_KEYS, VALUE);
      }
      case DISK_SLOW ->
          victim.disk().slow(SYNC, SYNC_GAP, (int) FaultyDisk.STALL_MAX.dividedBy(SYNC));
      case DISK_HUNG -> victim.disk().freeze(FaultyDisk.STALL_MAX);
      case DISK_FAILED -> {
        victim.disk().failWrites();
        cures.push(victim.disk()::repair);
      }
      case KILL -> victim.kill();
      case PAUSE -> {
        victim.pause();
        cures.push(victim::resume);
      }
      case PARTITION -> bothWays(victim, network::block);
      case ONE_WAY -> cluster.others(victim).forEach(to -> network.block(victim.name(), to.name()));
      case BYTES_LOST -> bothWays(victim, network::discard);
      case BLACK_HOLE -> cluster.members().forEach(each -> bothWays(each, network::discard));
      case CPU -> throttle();
      case HEAP -> leaveResponsesUnread();
      case DESCRIPTORS -> leakConnections();
      case DAMAGE -> damage();
      case RESTART -> {
        victim.terminate();
        victim.launch();
      }
      case RESTART_ALL -> {
        for (MemberProcess member : cluster.members()) {
          member.kill();
        }
        cluster.launchStopped();
      }
      case SNAPSHOT -> victim.start();
      case DEFRAGMENT -> defragment();
    }
  }

  private void bothWays(MemberProcess member, BiConsumer<String, String> fault) {
    for (MemberProcess peer : cluster.others(member)) {
      fault.accept(member.name(), peer.name());
      fault.accept(peer.name(), member.name());
    }
  }

  private void throttle() throws IOException {
    Process shell = new ProcessBuilder("sh", "-c", THROTTLE, Long.toString(victim.pid())).start();
    cures.push(victim::resume);
    cures.push(() -> shell.destroyForcibly().onExit().join());
  }

  private void leaveResponsesUnread() throws IOException {
    PlainClient client = cluster.connect(List.of(victim));
    cures.push(client::close);
    for (int i = 0; i < UNREAD_RESPONSES; i++) {
      var stream = new PlainStream<>(RpcMethods.RANGE, below("ballast"), response -> {});
      client.schedule(
          Duration.ZERO,
          () -> {
            client.start(stream);
            stream.stopReading();
          });
    }
  }

  private void leakConnections() throws IOException {
    URI endpoint = URI.create(victim.directEndpoint());
    for (int i = 0; i < TrialCluster.DESCRIPTORS_MAX; i++) {
      SocketChannel socket = SocketChannel.open();
      cures.push(socket);
      socket.configureBlocking(false);
      socket.connect(new InetSocketAddress(endpoint.getHost(), endpoint.getPort()));
    }
  }

  /** Restarts the member with a damaged value, and waits until it serves that key again. */
  private void damage() throws IOException {
    victim.terminate();
    victim.damage(marker);
    victim.start();
    try (PlainClient client = cluster.connect(List.of(victim))) {
      BooleanSupplier reads =
          () ->
              client
                  .call(RpcMethods.RANGE, below("damaged"), CallLog.SLOW)
                  .handle((response, failure) -> failure == null)
                  .join();
      if (!TrialCluster.await(MemberProcess.READY_WITHIN, reads)) {
        throw new IOException(victim.name() + " has not repaired its store\n" + victim.logTail());
      }
    }
  }

  /** The former leader may have kept the whole backlog for the victim. */
  private void changeLeader() throws IOException {
    List<MemberProcess> running = cluster.others(victim);
    List<StatusResponse> all = new ArrayList<>();
    for (MemberProcess member : running) {
      all.add(cluster.call(member, RpcMethods.STATUS, StatusRequest.getDefaultInstance()));
    }
    int leader = all.get(0).getLeader() == all.get(0).getHeader().getMemberId() ? 0 : 1;
    long next = all.get(1 - leader).getHeader().getMemberId();
    MoveLeaderRequest move = MoveLeaderRequest.newBuilder().setTargetID(next).build();
    var _ = cluster.call(running.get(leader), RpcMethods.MOVE_LEADER, move);
  }

  private void defragment() throws IOException {
    var _ = cluster.call(victim, RpcMethods.DEFRAGMENT, DefragmentRequest.getDefaultInstance());
  }

  private static RangeRequest below(String folder) {
    return RangeRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(folder + "/"))
        .setRangeEnd(ByteString.copyFromUtf8(folder + "0"))
        .build();
  }

  @Override
  public void close() throws IOException {
    while (!cures.isEmpty()) {
      cures.pop().close();
    }
  }
}
