package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.testkit.ClusterHistory;
import io.quorate.testkit.GrpcCalls;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import io.quorate.testkit.Stages;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Uses the reactive client while the leader of one or three members is killed again and again.
 * Responses are linearizable, a failed write did not happen, an acknowledged one did, every watch
 * is complete and in order, and the client reports the loss of a lease before its keys are deleted.
 *
 * <p>{@code -Dcompat.client.kills=50} sets the number of kills, {@code -Dcompat.seed} the seed.
 */
@Tag("java-client")
class ClientKillIT {
  private static final int WORKERS = 4;
  private static final int WATCHES = 3;
  private static final int LEASES = 20;
  private static final int KEYS = 5;
  private static final int OPERATIONS_A_ROUND = 300;
  private static final Duration LEASE_TTL = Duration.ofSeconds(5);
  private static final Duration WITHIN = Duration.ofSeconds(60);
  private static final String LEASE_KEY = "lease/";

  @TempDir Path folder;

  private final ClusterHistory history = new ClusterHistory();
  private final AtomicBoolean over = new AtomicBoolean();
  private final Queue<String> failed = new ConcurrentLinkedQueue<>();
  private final Queue<String> ambiguous = new ConcurrentLinkedQueue<>();
  private final Queue<String> faults = new ConcurrentLinkedQueue<>();
  private final Map<String, Lease> leases = new ConcurrentHashMap<>();

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void nothingIsLostRepeatedOrMisreportedWithQuorate(int members) throws Exception {
    run(members, Servers.underTest());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void nothingIsLostRepeatedOrMisreportedWithEtcd(int members) throws Exception {
    run(members, Servers.etcd());
  }

  private void run(int members, List<String> command) throws Exception {
    int rounds = Servers.intProperty("compat.client.kills", 2);
    int seed = Servers.intProperty("compat.seed", 1);
    List<ServerProcess> servers = ServerProcess.cluster(members, command, folder, List.of());
    try {
      ServerProcess.startAll(servers);
      List<String> urls = servers.stream().map(ServerProcess::clientUrl).toList();
      try (Client client = Client.at(urls).callTimeout(Duration.ofSeconds(5)).open()) {
        for (int i = 0; i < WATCHES; i++) {
          String name = "w" + i;
          client.watch(Watch.of(Interval.all()).at(1)).subscribe(new WatchRecorder(name));
        }
        Mirror mirror = new Mirror();
        client.watch(Watch.of(Interval.all()).withList()).subscribe(mirror);
        List<Thread> workers = begin(client, seed);
        for (int round = 1; round <= rounds; round++) {
          kill(servers, round, client);
        }
        over.set(true);
        for (Thread worker : workers) {
          worker.join();
        }
        check(client, mirror);
        long lost = lost();
        servers.forEach(ServerProcess::kill);
        long killed = System.nanoTime();
        leases.values().forEach(lease -> awaitLoss(lease, killed));
        System.out.println(
            "leader kills of "
                + members
                + " "
                + command.get(0).replaceAll(".*/", "")
                + ": "
                + rounds
                + ", "
                + history.summary()
                + ", "
                + ambiguous.size()
                + " writes ambiguous, "
                + failed.size()
                + " failed, "
                + lost
                + " of "
                + leases.size()
                + " leases lost");
      }
    } catch (RuntimeException | AssertionError e) {
      StringBuilder logs = new StringBuilder();
      servers.forEach(each -> logs.append(each.endpoint()).append("\n").append(each.logTail()));
      throw new AssertionError(e.getMessage() + "\n" + logs, e);
    } finally {
      over.set(true);
      servers.forEach(ServerProcess::close);
    }
  }

  /**
   * Without members no lease is held beyond its TTL. {@link LeaseRenewerTest} checks in virtual
   * time that the loss is also reported by then.
   */
  private static void awaitLoss(Lease lease, long killedNanos) {
    Awaitility.await()
        .until(() -> {
          boolean isExpired = System.nanoTime() - killedNanos >= LEASE_TTL.toNanos();
          boolean isHeld = lease.isHeld();
          assertThat(isExpired && isHeld).as("held after its TTL").isFalse();
          return !isHeld;
        });
    LeaseState.Lost lost = Stages.get(lease.lost());
    assertThat(lost.reason()).isIn(LeaseState.Reason.UNRENEWED, LeaseState.Reason.GONE);
  }

  /** Repeats a call while the cluster recovers from a kill. */
  private static <T> T whenAvailable(Supplier<CompletionStage<T>> call) {
    return Awaitility.await()
        .ignoreExceptionsMatching(e -> e.getCause() instanceof ClientException.Unavailable)
        .until(() -> call.get().toCompletableFuture().join(), any -> true);
  }

  private List<Thread> begin(Client client, int seed) {
    List<Thread> workers = new ArrayList<>();
    for (int i = 0; i < WORKERS; i++) {
      Random random = new Random(seed * 100L + i);
      String name = "c" + i;
      Thread worker = new Thread(() -> work(client, name, random), name);
      worker.start();
      workers.add(worker);
    }
    return workers;
  }

  private void kill(List<ServerProcess> servers, int round, Client client) {
    awaitOperations("round " + round, OPERATIONS_A_ROUND);
    for (int i = leases.size(); i < LEASES; i++) {
      putWithLease(client, LEASE_KEY + round + "-" + i);
    }
    ServerProcess leader = GrpcCalls.leader(servers);
    leader.kill();
    if (servers.size() > 1) {
      awaitOperations("without it in round " + round, OPERATIONS_A_ROUND / 3);
    }
    leader.start();
  }

  private void awaitOperations(String what, int more) {
    int target = history.size() + more;
    Awaitility.await(what).atMost(WITHIN).until(() -> history.size() >= target);
  }

  /** Puts a key with a lease. The lease is recorded first, so that a watch finds it. */
  private void putWithLease(Client client, String key) {
    Lease lease = whenAvailable(() -> client.lease(LEASE_TTL));
    leases.put(key, lease);
    write(client, Put.of(key, key).withLease(lease.id()));
  }

  private void work(Client client, String name, Random random) {
    for (int i = 0; !over.get(); i++) {
      String key = "k" + random.nextInt(KEYS);
      if (random.nextBoolean()) {
        write(client, Put.of(key, name + "-" + i));
      } else {
        read(client, key);
      }
    }
  }

  private void write(Client client, Put put) {
    String value = put.value().utf8();
    long begin = System.nanoTime();
    try {
      long revision = client.put(put).toCompletableFuture().join().revision();
      history.addWrite(begin, revision, put.key().utf8(), value);
    } catch (CompletionException e) {
      if (e.getCause() instanceof ClientException.Ambiguous) {
        ambiguous.add(value);
      } else if (e.getCause() instanceof ClientException) {
        failed.add(value);
      } else {
        faults.add("a write ended with " + e.getCause());
      }
    }
  }

  private void read(Client client, String key) {
    long begin = System.nanoTime();
    try {
      RangeResult found = client.range(Range.of(key)).toCompletableFuture().join();
      String value = found.first().map(KeyValue::valueText).orElse(null);
      history.addRead(begin, found.revision(), key, value);
    } catch (CompletionException e) {
      if (!(e.getCause() instanceof ClientException.Unavailable)) {
        faults.add("a read ended with " + e.getCause());
      }
    }
  }

  private long lost() {
    return leases.values().stream().filter(lease -> !lease.isHeld()).count();
  }

  private void check(Client client, Mirror mirror) {
    RangeResult all = whenAvailable(() -> client.range(Range.of(Interval.all())));
    Awaitility.await("watches up to " + all.revision())
        .atMost(WITHIN)
        .until(() -> mirror.revision >= all.revision() && watchedTo() >= all.revision());
    assertThat(faults).isEmpty();
    history.verify();
    assertThat(failed)
        .as("writes that failed but happened")
        .doesNotContainAnyElementsOf(history.writtenValues());
    checkMirror(client, mirror);
    Map<Bytes, KeyValue> state = byKey(all);
    leases.forEach((key, lease) -> {
      boolean isThere = state.containsKey(Bytes.utf8(key));
      boolean wasWritten = history.writtenValues().contains(key);
      assertThat(isThere || !wasWritten || !lease.isHeld()).as(key).isTrue();
    });
  }

  /** Compares at the revision of the mirror, since lost leases may still expire. */
  private static void checkMirror(Client client, Mirror mirror) {
    Map<Bytes, KeyValue> mirrored;
    long revision;
    synchronized (mirror) {
      mirrored = new TreeMap<>(mirror.state);
      revision = mirror.revision;
    }
    RangeResult stored = whenAvailable(() -> client.range(Range.of(Interval.all()).at(revision)));
    assertThat(mirrored).as("listed, then watched").isEqualTo(byKey(stored));
  }

  private static Map<Bytes, KeyValue> byKey(RangeResult range) {
    Map<Bytes, KeyValue> keys = new TreeMap<>();
    range.kvs().forEach(kv -> keys.put(kv.key(), kv));
    return keys;
  }

  private long watchedTo() {
    long least = Long.MAX_VALUE;
    for (int i = 0; i < WATCHES; i++) {
      least = Math.min(least, history.watchedRevision("w" + i));
    }
    return least;
  }

  /** A subscriber of a watch that requests one signal at a time. */
  private abstract class HistorySubscriber implements Flow.Subscriber<WatchSignal> {
    private Flow.@Nullable Subscription subscription;

    @Override
    public void onSubscribe(Flow.Subscription given) {
      subscription = given;
      given.request(1);
    }

    abstract void receive(WatchSignal signal);

    @Override
    public void onNext(WatchSignal signal) {
      receive(signal);
      if (subscription != null) {
        subscription.request(1);
      }
    }

    @Override
    public void onError(Throwable failure) {
      if (!(failure instanceof ClientException.Closed)) {
        faults.add("a watch ended with " + failure);
      }
    }

    @Override
    public void onComplete() {
      faults.add("a watch is complete");
    }
  }

  private final class WatchRecorder extends HistorySubscriber {
    private final String name;

    WatchRecorder(String name) {
      this.name = name;
    }

    @Override
    void receive(WatchSignal signal) {
      if (signal instanceof WatchSignal.Changes changes) {
        changes.changes().forEach(change -> history.addEvents(name, change));
        changes.changes().forEach(this::checkLease);
      }
    }

    /** The client must have reported the loss of a lease before its key is deleted. */
    private void checkLease(Change change) {
      Lease lease = leases.get(change.key().utf8());
      if (lease != null && change.isDelete() && lease.isHeld()) {
        faults.add(change.key() + " is deleted, but the client holds its lease");
      }
    }
  }

  private final class Mirror extends HistorySubscriber {
    private final Map<Bytes, KeyValue> state = new ConcurrentHashMap<>();
    private volatile long revision;

    @Override
    synchronized void receive(WatchSignal signal) {
      if (signal instanceof WatchSignal.Listing listing) {
        if (listing.isFirst()) {
          state.clear();
        }
        listing.kvs().forEach(kv -> state.put(kv.key(), kv));
      } else if (signal instanceof WatchSignal.Changes changes) {
        for (Change change : changes.changes()) {
          if (change.isDelete()) {
            state.remove(change.key());
          } else {
            state.put(change.key(), change.kv());
          }
        }
      }
      revision = signal.revision();
    }
  }
}
