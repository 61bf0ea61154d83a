package io.quorate.tools.bench;

import com.google.protobuf.ByteString;
import io.quorate.base.EtcdError.Code;
import io.quorate.client.ClientException;
import io.quorate.client.wire.GrpcChannel;
import io.quorate.client.wire.GrpcStream;
import io.quorate.client.wire.RpcMethods;
import io.quorate.platform.process.HostCommand;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.DefragmentRequest;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.HashKVRequest;
import io.quorate.proto.etcd.MemberAddRequest;
import io.quorate.proto.etcd.MemberRemoveRequest;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.SnapshotRequest;
import io.quorate.proto.etcd.SnapshotResponse;
import io.quorate.proto.etcd.StatusResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.LongStream;

/** The steps of {@link LargeStoreScenario} on one cluster. Each blocks until it is complete. */
final class LargeStore implements AutoCloseable {
  /** The steps after the load, in their order. */
  static final List<String> STEPS =
      List.of(
          "get",
          "count",
          "list",
          "compact",
          "snapshot",
          "backup",
          "defragment",
          "join",
          "lag",
          "hash",
          "restart",
          "delete");

  static final int VALUE_BYTES_MAX = 1 << 20;

  private static final int LOADERS = 16;
  private static final int TXN_BYTES_MAX = 256 * 1024;
  private static final int TXN_PUTS_MAX = 128;
  private static final int GETS = 10_000;
  private static final int PAGE_KEYS = 500;
  private static final int CHUNKS_IN_FLIGHT_MAX = 64;
  private static final Duration CAUGHT_UP_WITHIN = Duration.ofMillis(100);

  /** One key in this many is written twice, so that a compaction has something to remove. */
  private static final int REWRITTEN_IN = 10;

  /** A prime above every number of keys, so its multiples visit each key once. */
  private static final long SCATTERED = 2_654_435_761L;

  private static final ByteString FIRST = ByteString.copyFromUtf8(Loads.OBJECTS);
  private static final ByteString END = ByteString.copyFromUtf8(Loads.OBJECTS + "~");

  private final MeasuredCluster cluster;
  private final Scenario.Collector collector;
  private final int keys;
  private final int valueBytes;
  private final boolean isCompressible;
  private final Connections connections;
  private final GrpcChannel channel;
  private int absent;

  LargeStore(
      MeasuredCluster cluster,
      Scenario.Collector collector,
      int keys,
      int valueBytes,
      boolean isCompressible) {
    this.isCompressible = isCompressible;
    this.cluster = cluster;
    this.collector = collector;
    this.keys = keys;
    this.valueBytes = valueBytes;
    this.connections = new Connections(List.of(cluster.clientSettings(0, Scenario.STEP_WITHIN)), 1);
    this.channel = connections.of(0).channel();
  }

  /** Writes all keys in a scattered order, and then some of them again. */
  void load() throws IOException {
    long total = (long) keys + keys / REWRITTEN_IN;
    int perTxn = Math.max(1, Math.min(Math.min(keys, TXN_PUTS_MAX), TXN_BYTES_MAX / valueBytes));
    AtomicLong next = new AtomicLong();
    Load txns =
        Loads.calls(to -> {
          long first = next.getAndAdd(perTxn);
          List<PutRequest> puts =
              LongStream.range(first, Math.min(total, first + perTxn))
                  .mapToObj(i -> put(i * SCATTERED % keys))
                  .toList();
          return to.call(RpcMethods.TXN, Loads.txn(puts), Function.identity());
        });
    txns.run(connections, LOADERS, (int) ((total + perTxn - 1) / perTxn), collector);
  }

  /** Gives a random key a new value. */
  CompletionStage<?> update(GrpcChannel to) {
    return to.call(
        RpcMethods.PUT, put(ThreadLocalRandom.current().nextInt(keys)), Function.identity());
  }

  private PutRequest put(long number) {
    // With a single size, the results would depend on whether it shrinks to just below a page.
    int spread = isCompressible ? Math.min(valueBytes / 2, VALUE_BYTES_MAX - valueBytes) : 0;
    int bytes = valueBytes + ThreadLocalRandom.current().nextInt(-spread, spread + 1);
    return PutRequest.newBuilder()
        .setKey(Loads.objectKey(number))
        .setValue(ByteString.copyFrom(Loads.noise(bytes, isCompressible)))
        .build();
  }

  /** A backup needs the launcher of Quorate, and a member can be absent only from a majority. */
  boolean supports(String step) {
    return switch (step) {
      case "backup" -> cluster.server().program().command().indexOf("serve") == 1;
      case "lag" -> cluster.spare() >= 3;
      default -> true;
    };
  }

  /** Runs one of the {@link #STEPS}. */
  void run(String step) throws IOException {
    switch (step) {
      case "get" ->
          Loads.calls(this::getRandom).run(connections, 1, Math.min(keys, GETS), collector);
      case "count" -> count();
      case "list" -> list();
      case "compact" -> compact();
      case "snapshot" -> snapshot();
      case "backup" -> backUp();
      case "defragment" ->
          collector.call(channel, RpcMethods.DEFRAGMENT, DefragmentRequest.getDefaultInstance());
      case "join" -> join();
      case "lag" -> catchUp(absent);
      case "hash" -> compareHashes();
      case "restart" -> restart();
      case "delete" -> delete();
      default -> throw new IllegalArgumentException("no step " + step);
    }
  }

  private CompletionStage<?> getRandom(GrpcChannel from) {
    ByteString key = Loads.objectKey(ThreadLocalRandom.current().nextInt(keys));
    RangeRequest get = RangeRequest.newBuilder().setKey(key).build();
    return from.call(RpcMethods.RANGE, get, answer -> Loads.checked(answer, 1));
  }

  private void count() throws IOException {
    RangeRequest all =
        RangeRequest.newBuilder().setKey(FIRST).setRangeEnd(END).setCountOnly(true).build();
    expectAllKeys("counted", collector.call(channel, RpcMethods.RANGE, all).getCount());
  }

  /** Lists all keys at one revision, in pages, as an API server of Kubernetes does. */
  private void list() throws IOException {
    RangeRequest.Builder next = RangeRequest.newBuilder().setKey(FIRST).setRangeEnd(END);
    next.setLimit(PAGE_KEYS).setRevision(revision(channel));
    long listed = 0;
    while (true) {
      RangeResponse page = collector.call(channel, RpcMethods.RANGE, next.build());
      listed += page.getKvsCount();
      if (!page.getMore()) {
        break;
      }
      ByteString last = page.getKvs(page.getKvsCount() - 1).getKey();
      next.setKey(last.concat(ByteString.copyFrom(new byte[1])));
    }
    expectAllKeys("listed", listed);
  }

  private void expectAllKeys(String verb, long found) throws IOException {
    if (found != keys) {
      throw new IOException("it has " + verb + " " + found + " keys instead of " + keys);
    }
  }

  private long revision(GrpcChannel member) throws IOException {
    return collector.status(member).getHeader().getRevision();
  }

  private void compact() throws IOException {
    CompactionRequest request =
        CompactionRequest.newBuilder().setRevision(revision(channel)).setPhysical(true).build();
    collector.call(channel, RpcMethods.COMPACT, request);
  }

  private void snapshot() throws IOException {
    Download download = new Download();
    channel.open(channel.stream(RpcMethods.SNAPSHOT, download));
    Load.await(download.ended, collector);
  }

  private void backUp() throws IOException {
    String launcher = cluster.server().program().command().get(0);
    List<String> line = new ArrayList<>(List.of(launcher, "utl", "backup"));
    line.addAll(cluster.toolFlags());
    line.add("--target=" + Files.createDirectory(cluster.folder().resolve("backup")));
    line.add("--work-dir=" + cluster.folder());
    HostCommand.run(Scenario.STEP_WITHIN, line);
  }

  /** Adds a learner, waits until it has caught up, and removes it. */
  private void join() throws IOException {
    int spare = cluster.spare();
    MemberAddRequest add =
        MemberAddRequest.newBuilder()
            .addPeerURLs(cluster.peerUrl(spare))
            .setIsLearner(true)
            .build();
    long id = collector.call(channel, RpcMethods.MEMBER_ADD, add).getMember().getID();
    catchUp(spare);
    cluster.kill(spare);
    collector.call(
        channel, RpcMethods.MEMBER_REMOVE, MemberRemoveRequest.newBuilder().setID(id).build());
  }

  /** Kills a follower that has no clients. The step {@code lag} starts it again. */
  void killFollower() throws IOException {
    try (GrpcChannel second = open(1)) {
      StatusResponse status = collector.status(second);
      absent = status.getLeader() == status.getHeader().getMemberId() ? 2 : 1;
    }
    cluster.kill(absent);
  }

  /** Starts a member, and waits until it has a revision that was the newest a moment ago. */
  private void catchUp(int member) throws IOException {
    cluster.launch(member);
    cluster.awaitListening(member, collector);
    try (GrpcChannel behind = open(member)) {
      Scenario.poll(() -> {
        long newest = revision(channel);
        Scenario.sleep(CAUGHT_UP_WITHIN);
        return revision(behind) >= newest;
      });
    }
  }

  private GrpcChannel open(int member) {
    return GrpcChannel.open(cluster.clientSettings(member, Scenario.STEP_WITHIN));
  }

  /** Asks one member after another for its hash at the same revision. */
  private void compareHashes() throws IOException {
    HashKVRequest request = HashKVRequest.newBuilder().setRevision(revision(channel)).build();
    Set<Integer> hashes = new HashSet<>();
    cluster.awaitAnswers(collector);
    for (int i = 0; i < cluster.spare(); i++) {
      try (GrpcChannel member = open(i)) {
        hashes.add(collector.call(member, RpcMethods.HASH_KV, request).getHash());
      }
    }
    if (hashes.size() > 1) {
      throw new IOException("the members' hashes differ at revision " + request.getRevision());
    }
  }

  /** Kills all members, and starts them again. */
  private void restart() throws IOException {
    for (int i = 0; i < cluster.spare(); i++) {
      cluster.kill(i);
    }
    for (int i = 0; i < cluster.spare(); i++) {
      cluster.launch(i);
    }
    cluster.awaitAnswers(collector);
  }

  /** Deletes all keys with one request, which may time out while the members apply it. */
  private void delete() throws IOException {
    DeleteRangeRequest all = DeleteRangeRequest.newBuilder().setKey(FIRST).setRangeEnd(END).build();
    try {
      collector.call(channel, RpcMethods.DELETE, all);
    } catch (IOException e) {
      if (!(e.getCause() instanceof ClientException.Ambiguous)) {
        throw e;
      }
    }
    RangeRequest any =
        RangeRequest.newBuilder().setKey(Loads.objectKey(0)).setSerializable(true).build();
    Scenario.poll(() -> collector.call(channel, RpcMethods.RANGE, any).getCount() == 0);
  }

  @Override
  public void close() {
    connections.close();
  }

  /** Receives a snapshot, and discards it. */
  private static final class Download
      extends GrpcStream.Receiver<SnapshotRequest, SnapshotResponse> {
    final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    @Override
    public void onOpen(GrpcStream<SnapshotRequest, SnapshotResponse> stream) {
      stream.send(SnapshotRequest.getDefaultInstance());
      stream.halfClose();
      stream.request(CHUNKS_IN_FLIGHT_MAX);
    }

    @Override
    public void onMessage(
        GrpcStream<SnapshotRequest, SnapshotResponse> stream, SnapshotResponse chunk) {
      stream.request(1);
    }

    @Override
    public void onEnd(
        GrpcStream<SnapshotRequest, SnapshotResponse> stream, Code code, String text) {
      if (code == Code.OK) {
        ended.complete(true);
      } else {
        ended.completeExceptionally(new IOException(text));
      }
    }
  }
}
