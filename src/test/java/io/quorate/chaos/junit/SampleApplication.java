package io.quorate.chaos.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.WaitLimit;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Range;
import io.quorate.client.Watch;
import io.quorate.client.WatchSignal;
import io.quorate.client.recipe.Mutex;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** A small application that takes ten steps per second, with or without one bug. */
abstract class SampleApplication {
  final String name;
  final boolean hasBug;
  final Client client;
  private final ScheduledExecutorService steps = Executors.newSingleThreadScheduledExecutor();
  private final CompletableFuture<Void> crashed = new CompletableFuture<>();

  private SampleApplication(List<String> endpoints, boolean hasBug) {
    this.name = (hasBug ? "faulty-" : "correct-") + getClass().getSimpleName();
    this.hasBug = hasBug;
    this.client = Client.at(endpoints).withoutConnectionLog().open().namespace(name + "/");
  }

  static List<SampleApplication> all(List<String> endpoints) {
    return Stream.of(true, false)
        .flatMap(bug ->
            Stream.of(
                new Leader(endpoints, bug), new Orders(endpoints, bug), new Mirror(endpoints, bug)))
        .toList();
  }

  abstract void step();

  /** What the application's test would assert after the faults. */
  abstract boolean isConsistent();

  void start() {
    var unused = steps.scheduleWithFixedDelay(this::tryStep, 0, 100, TimeUnit.MILLISECONDS);
  }

  private void tryStep() {
    try {
      step();
    } catch (ClientException e) {
      // The next step tries again.
    } catch (RuntimeException e) {
      crashed.completeExceptionally(e);
    }
  }

  boolean stopAndVerify() throws InterruptedException {
    steps.shutdown();
    assertThat(steps.awaitTermination(WaitLimit.MAX.toSeconds(), TimeUnit.SECONDS)).isTrue();
    assertThat(crashed).isNotDone();
    await().ignoreExceptionsInstanceOf(ClientException.class).untilAsserted(this::step);
    return isConsistent();
  }

  void close() {
    steps.shutdownNow();
    client.close();
  }

  /** Two workers, of which only the holder of a lock may work. The bug ignores its loss. */
  private static final class Leader extends SampleApplication {
    private final AtomicInteger idle = new AtomicInteger(2);
    private final AtomicInteger working = new AtomicInteger();
    private volatile Optional<Mutex.Held> latest = Optional.empty();
    private volatile boolean hasOverlapped;

    Leader(List<String> endpoints, boolean hasBug) {
      super(endpoints, hasBug);
    }

    @Override
    void step() {
      if (idle.get() > 0) {
        idle.decrementAndGet();
        Mutex.of(client, "job", Duration.ofSeconds(10))
            .acquire()
            .thenCompose(this::work)
            .whenComplete((ended, failure) -> idle.incrementAndGet());
      }
    }

    private CompletionStage<Void> work(Mutex.Held held) {
      hasOverlapped |= working.incrementAndGet() > 1;
      latest = Optional.of(held);
      return hasBug ? new CompletableFuture<>() : held.lost().thenRun(working::decrementAndGet);
    }

    @Override
    boolean isConsistent() {
      await()
          .until(() -> {
            step();
            return hasOverlapped || latest.filter(Mutex.Held::isHeld).isPresent();
          });
      return !hasOverlapped;
    }
  }

  /** Stores each order once. The bug repeats an ambiguous write under a new key. */
  private static final class Orders extends SampleApplication {
    private int taken;

    Orders(List<String> endpoints, boolean hasBug) {
      super(endpoints, hasBug);
    }

    @Override
    void step() {
      client.blocking().put("orders/" + (hasBug ? UUID.randomUUID() : taken), "order " + taken);
      taken++;
    }

    @Override
    boolean isConsistent() {
      return client.blocking().range(Range.prefix("orders/")).kvs().size() == taken;
    }
  }

  /** Mirrors keys with a watch. The bug does not list them again after {@code Compacted}. */
  private static final class Mirror extends SampleApplication {
    private final Set<String> keys = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Throwable> ended = new CompletableFuture<>();
    private int written;

    Mirror(List<String> endpoints, boolean hasBug) {
      super(endpoints, hasBug);
      Watch watch = Watch.prefix("keys/");
      client.watch(
          hasBug
              ? watch.at(client.blocking().range(Range.prefix("keys/")).revision())
              : watch.withList(),
          this::apply,
          ended::complete);
    }

    private void apply(WatchSignal signal) {
      if (signal instanceof WatchSignal.Listing listing) {
        listing.kvs().forEach(kv -> keys.add(kv.keyText()));
      }
      signal.changes().forEach(change -> keys.add(change.kv().keyText()));
    }

    @Override
    void step() {
      client.blocking().put("keys/" + written, "");
      written++;
    }

    @Override
    boolean isConsistent() {
      await()
          .until(() ->
              keys.size() == written || ended.getNow(null) instanceof ClientException.Compacted);
      return keys.size() == written;
    }
  }
}
