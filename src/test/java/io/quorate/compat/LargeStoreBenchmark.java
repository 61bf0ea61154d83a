package io.quorate.compat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.DefragmentRequest;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.MemberAddRequest;
import io.quorate.proto.etcd.MemberUpdateRequest;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.SnapshotRequest;
import io.quorate.proto.etcd.StatusRequest;
import io.quorate.proto.etcd.StatusResponse;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.testkit.EtcdClient;
import io.quorate.testkit.GrpcCalls;
import io.quorate.testkit.OpenLoopWriter;
import io.quorate.testkit.OpenLoopWriter.Latencies;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import org.awaitility.Awaitility;

/**
 * Fills a member, and then does everything that touches a whole store while clients write at a
 * fixed rate. With {@code QUORATE_PEERS} it does the same with etcd. {@code bench/large} runs it;
 * it prints the seconds of each step, and what the step does to the latency of writes.
 */
public final class LargeStoreBenchmark {
  private static final int LOADING_MAX = 16;
  private static final int TXN_BYTES = 256 * 1024;
  private static final int TXN_OPERATIONS_MAX = 128;
  private static final int WRITES_PER_SECOND = 1000;
  private static final int GETS = 10_000;
  private static final int PAGE_KEYS = 500;
  private static final int LEASES = 100_000;
  private static final int LEASE_SECONDS = 60;
  private static final Duration BEFORE = Duration.ofSeconds(20);
  private static final Duration CONNECTING = Duration.ofSeconds(1);
  private static final Duration WITHIN = Duration.ofHours(1);
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  /** A prime above every number of keys, so its multiples visit each key once. */
  private static final long SCATTERED = 2_654_435_761L;

  private static final long SORTED = 1;

  private final String label;
  private final List<String> command;
  private final Path folder;
  private final int keys;
  private final int valueBytes;
  private final ServerProcess server;
  private final ServerProcess joining;
  private final EtcdClient client;
  private double before = Double.NaN;

  private LargeStoreBenchmark(
      String label, List<String> command, Path folder, int keys, int valueBytes)
      throws IOException {
    List<String> flags = List.of("--quota-backend-bytes", Long.toString(1L << 40));
    List<ServerProcess> both = ServerProcess.cluster(2, command, folder, flags);
    this.label = label;
    this.command = command;
    this.folder = folder;
    this.keys = keys;
    this.valueBytes = valueBytes;
    this.server =
        both.get(0).withFlags(List.of("--initial-cluster", "m1=" + both.get(0).peerUrl()));
    this.joining = both.get(1).withFlags(List.of("--initial-cluster-state", "existing"));
    this.client = new EtcdClient(server.endpoint());
  }

  /** What the command line can name. */
  private interface Step {
    void run() throws Exception;
  }

  /** The measured part of a step, which returns what to print about it. */
  private interface Work {
    String run() throws Exception;
  }

  /**
   * Runs the steps on each server.
   *
   * @param args the number of keys, the bytes of a value, the folder that keeps the data
   *     directories, and the steps, separated by commas
   */
  public static void main(String[] args) throws Exception {
    int keys = Integer.parseInt(args[0]);
    int valueBytes = Integer.parseInt(args[1]);
    Path folder = Files.createDirectories(Path.of(args[2]));
    List<String> steps = List.of(args[3].split(",", -1));
    run("ours", Servers.underTest(), folder, keys, valueBytes, steps);
    if (Servers.etcd().isPresent()) {
      run("etcd", Servers.etcd().get(), folder, keys, valueBytes, steps);
    } else {
      Servers.printSkipped("the same with etcd", "QUORATE_PEERS is not set");
    }
  }

  private static void run(
      String label, List<String> command, Path folder, int keys, int valueBytes, List<String> steps)
      throws Exception {
    Path own = Files.createDirectories(folder.resolve(label));
    LargeStoreBenchmark benchmark = new LargeStoreBenchmark(label, command, own, keys, valueBytes);
    try {
      benchmark.run(steps);
    } finally {
      benchmark.client.close();
      benchmark.server.close();
      benchmark.joining.close();
    }
  }

  private Map<String, Step> steps() {
    Map<String, Step> steps = new TreeMap<>();
    steps.put("load", () -> timed("load", () -> load(SCATTERED)));
    steps.put("load-sorted", () -> timed("load in the order of keys", () -> load(SORTED)));
    steps.put("get", () -> beside("get " + GETS + " keys", this::get));
    steps.put("list", () -> beside("list all in pages of " + PAGE_KEYS, this::list));
    steps.put("watch", () -> beside("watch the last tenth", this::watch));
    steps.put("leases", this::leases);
    steps.put("compact", () -> beside("compact", this::compact));
    steps.put("snapshot", () -> beside("snapshot to a client", this::snapshot));
    steps.put("backup", this::backup);
    steps.put("defragment", () -> beside("defragment", this::defragment));
    steps.put("join", () -> beside("a learner joins", this::join));
    steps.put("kill", this::kill);
    return steps;
  }

  private void run(List<String> names) throws Exception {
    Map<String, Step> steps = steps();
    if (!steps.keySet().containsAll(names)) {
      throw new IllegalArgumentException("the steps are " + steps.keySet() + ", not " + names);
    }
    timed("start", this::start);
    for (String name : names) {
      Objects.requireNonNull(steps.get(name)).run();
      size();
    }
  }

  private String start() {
    server.start(WITHIN);
    try (EtcdClient first = new EtcdClient(server.endpoint())) {
      first.call(EtcdClient.RANGE, RangeRequest.newBuilder().setKey(key(0)).build());
    }
    return "until the first answer";
  }

  private void kill() throws Exception {
    server.kill();
    timed("start after kill -9", this::start);
  }

  private void leases() throws Exception {
    measureOnlyWrites();
    grant();
    beside(LEASES + " leases end", this::expire);
  }

  private void timed(String step, Work work) throws Exception {
    long begin = System.nanoTime();
    String result = work.run();
    print(step, (System.nanoTime() - begin) / 1e9, result);
  }

  /** Measures once what the steps are compared with, after as long a time to warm up. */
  private void measureOnlyWrites() {
    if (!Double.isNaN(before)) {
      return;
    }
    try (OpenLoopWriter writer = OpenLoopWriter.start(server, WRITES_PER_SECOND)) {
      pause(BEFORE);
      writer.take();
      StealTime steal = StealTime.fromNow();
      pause(BEFORE);
      Latencies latencies = writer.take();
      before = latencies.at(0.99);
      print("only writes", BEFORE.toSeconds(), latencies + ", " + steal.share());
    }
  }

  private void beside(String step, Work work) throws Exception {
    measureOnlyWrites();
    try (OpenLoopWriter writer = OpenLoopWriter.start(server, WRITES_PER_SECOND)) {
      pause(CONNECTING);
      writer.take();
      StealTime steal = StealTime.fromNow();
      long begin = System.nanoTime();
      String result = work.run();
      double seconds = (System.nanoTime() - begin) / 1e9;
      Latencies latencies = writer.take();
      String ratio = String.format(Locale.ROOT, "p99 %.2f times", latencies.at(0.99) / before);
      String failed = writer.failed() + " failed";
      print(
          step,
          seconds,
          String.join(", ", latencies.toString(), ratio, steal.share(), failed) + "; " + result);
    }
  }

  private void print(String step, double figure, String more) {
    System.out.printf(Locale.ROOT, "%-5s %-26s %8.2f  %s%n", label, step, figure, more);
  }

  private void size() throws IOException {
    StatusResponse status = GrpcCalls.status(server);
    print(
        "store, MiB",
        status.getDbSize() >> 20,
        "in use "
            + (status.getDbSizeInUse() >> 20)
            + ", anonymous memory "
            + (server.anonymousBytes() >> 20));
  }

  private static void pause(Duration time) {
    long end = System.nanoTime() + time.toNanos();
    Awaitility.await().atMost(WITHIN).until(() -> System.nanoTime() >= end);
  }

  private static ByteString key(int i) {
    return ByteString.copyFromUtf8(String.format(Locale.ROOT, "/registry/things/object-%08x", i));
  }

  private static ByteString value(Random random, int bytes) {
    byte[] value = new byte[bytes];
    random.nextBytes(value);
    return ByteString.copyFrom(value);
  }

  /** Writes all keys, each {@code stride} keys after the last one, and every tenth again. */
  private String load(long stride) throws InterruptedException {
    long begin = System.nanoTime();
    put(stride, 1);
    double seconds = (System.nanoTime() - begin) / 1e9;
    put(stride, 10);
    return String.format(Locale.ROOT, "%.0f keys a second at first", keys / seconds);
  }

  private void put(long stride, int step) throws InterruptedException {
    Random random = new Random(step);
    int operations = Math.max(1, Math.min(TXN_OPERATIONS_MAX, TXN_BYTES / valueBytes));
    Semaphore permits = new Semaphore(LOADING_MAX);
    CompletableFuture<Void> failure = new CompletableFuture<>();
    for (int next = 0; next < keys && !failure.isDone(); ) {
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      for (int i = 0; i < operations && next < keys; i++, next += step) {
        PutRequest.Builder put =
            PutRequest.newBuilder()
                .setKey(key((int) (next * stride % keys)))
                .setValue(value(random, valueBytes));
        txn.addSuccess(RequestOp.newBuilder().setRequestPut(put));
      }
      permits.acquire();
      client
          .start(EtcdClient.TXN, txn.build())
          .whenComplete(
              (done, cause) -> {
                permits.release();
                if (cause != null) {
                  failure.completeExceptionally(cause);
                }
              });
    }
    permits.acquire(LOADING_MAX);
    failure.complete(null);
    failure.join();
  }

  private String get() {
    Random random = new Random(3);
    for (int i = 0; i < GETS; i++) {
      RangeRequest get = RangeRequest.newBuilder().setKey(key(random.nextInt(keys))).build();
      if (client.call(EtcdClient.RANGE, get).getKvsCount() != 1) {
        throw new IllegalStateException("a key is missing");
      }
    }
    return "one after the other";
  }

  private String list() {
    long listed = 0;
    long revision = 0;
    ByteString from = ZERO;
    while (true) {
      RangeResponse page =
          client.call(
              EtcdClient.RANGE,
              RangeRequest.newBuilder()
                  .setKey(from)
                  .setRangeEnd(ZERO)
                  .setLimit(PAGE_KEYS)
                  .setRevision(revision)
                  .build());
      revision = revision == 0 ? page.getHeader().getRevision() : revision;
      listed += page.getKvsCount();
      if (!page.getMore()) {
        return listed + " keys";
      }
      from = page.getKvs(page.getKvsCount() - 1).getKey().concat(ZERO);
    }
  }

  private long revision() {
    return client
        .call(EtcdClient.STATUS, StatusRequest.getDefaultInstance())
        .getHeader()
        .getRevision();
  }

  private String watch() {
    long until = revision();
    // The load writes this key first, also the second time.
    RangeRequest first = RangeRequest.newBuilder().setKey(key(0)).build();
    long from = client.call(EtcdClient.RANGE, first).getKvs(0).getModRevision();
    WatchCreateRequest.Builder create =
        WatchCreateRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).setStartRevision(from);
    long[] events = new long[1];
    Predicate<WatchResponse> last =
        response -> {
          events[0] += response.getEventsCount();
          return response.getEventsCount() > 0
              && response.getEvents(response.getEventsCount() - 1).getKv().getModRevision()
                  >= until;
        };
    receive(
        EtcdClient.WATCH, WatchRequest.newBuilder().setCreateRequest(create).build(), last, false);
    return events[0] + " events";
  }

  /** Receives the messages of a stream until its end, or until one is the {@code last}. */
  private <Q extends Message, A extends Message> void receive(
      MethodDescriptor<Q, A> method, Q request, Predicate<A> last, boolean isOnlyRequest) {
    CompletableFuture<Void> end = new CompletableFuture<>();
    CompletableFuture<ClientCall<Q, A>> opened = new CompletableFuture<>();
    ClientCall<Q, A> call =
        client.open(
            method,
            new ClientCall.Listener<A>() {
              @Override
              public void onMessage(A message) {
                if (last.test(message)) {
                  end.complete(null);
                }
                opened.join().request(1);
              }

              @Override
              public void onClose(Status status, Metadata trailers) {
                if (status.isOk()) {
                  end.complete(null);
                } else {
                  end.completeExceptionally(status.asRuntimeException());
                }
              }
            });
    opened.complete(call);
    call.request(1);
    call.sendMessage(request);
    if (isOnlyRequest) {
      call.halfClose();
    }
    end.join();
    call.cancel("received", null);
  }

  /** Grants leases with one key each, and waits until the first one has ended. */
  private void grant() throws InterruptedException {
    Semaphore permits = new Semaphore(LOADING_MAX);
    for (int i = 0; i < LEASES; i++) {
      ByteString key = leaseKey(i);
      LeaseGrantRequest grant =
          LeaseGrantRequest.newBuilder().setTTL(LEASE_SECONDS).setID(i + 1).build();
      permits.acquire();
      client
          .start(EtcdClient.LEASE_GRANT, grant)
          .thenCompose(
              granted ->
                  client.start(
                      EtcdClient.PUT,
                      PutRequest.newBuilder().setKey(key).setLease(granted.getID()).build()))
          .whenComplete((done, failure) -> permits.release());
    }
    permits.acquire(LOADING_MAX);
    awaitEnd(0);
  }

  private static ByteString leaseKey(int lease) {
    return ByteString.copyFromUtf8("lease/" + lease);
  }

  private void awaitEnd(int lease) {
    RangeRequest get = RangeRequest.newBuilder().setKey(leaseKey(lease)).build();
    Awaitility.await("lease " + lease + " ends")
        .atMost(WITHIN)
        .until(() -> client.call(EtcdClient.RANGE, get).getCount() == 0);
  }

  private String expire() {
    // Counting all keys again and again would be a load of its own.
    awaitEnd(LEASES - 1);
    RangeRequest left =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("lease/"))
            .setRangeEnd(ByteString.copyFromUtf8("lease0"))
            .setCountOnly(true)
            .build();
    Awaitility.await("all leases end")
        .atMost(WITHIN)
        .until(() -> client.call(EtcdClient.RANGE, left).getCount() == 0);
    return "";
  }

  private String compact() {
    CompactionRequest request =
        CompactionRequest.newBuilder().setRevision(revision()).setPhysical(true).build();
    client.call(EtcdClient.COMPACT, request, WITHIN);
    return "";
  }

  private String snapshot() {
    long[] bytes = new long[1];
    receive(
        EtcdClient.SNAPSHOT,
        SnapshotRequest.getDefaultInstance(),
        part -> {
          bytes[0] += part.getBlob().size();
          return false;
        },
        true);
    return (bytes[0] >> 20) + " MiB";
  }

  private void backup() throws Exception {
    if (command.indexOf("serve") != 1) {
      Servers.printSkipped("backup of " + label, "its program is not bin/quorate");
      return;
    }
    try (TemporaryBackup backup = new TemporaryBackup(folder)) {
      beside("backup", () -> backup.make(command.get(0), server));
    }
  }

  private String defragment() {
    client.call(EtcdClient.DEFRAGMENT, DefragmentRequest.getDefaultInstance(), WITHIN);
    return "";
  }

  private String join() throws IOException {
    // The store of an earlier run names another port.
    MemberUpdateRequest.Builder update =
        MemberUpdateRequest.newBuilder().setID(GrpcCalls.status(server).getHeader().getMemberId());
    client.call(EtcdClient.MEMBER_UPDATE, update.addPeerURLs(server.peerUrl()).build());
    client.call(
        EtcdClient.MEMBER_ADD,
        MemberAddRequest.newBuilder().addPeerURLs(joining.peerUrl()).setIsLearner(true).build());
    joining.start(WITHIN);
    long revision = revision();
    Awaitility.await("the learner has everything")
        .atMost(WITHIN)
        .until(() -> GrpcCalls.status(joining).getHeader().getRevision() >= revision);
    long memory = joining.anonymousBytes();
    joining.close();
    return "its anonymous memory " + (memory >> 20) + " MiB";
  }
}
