package io.quorate.simulator.recipes;

import com.google.protobuf.MessageLite;
import io.quorate.client.driver.Driver;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.proto.etcd.LeaseKeepAliveRequest;
import io.quorate.proto.etcd.LeaseTimeToLiveRequest;
import io.quorate.simulator.VirtualTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The programs of a run. After a time of faults, their work must get done. Then they must be idle,
 * and their closed recipes must leave nothing behind, although the sessions go on.
 */
public final class Programs implements AutoCloseable {
  private static final int SETTLE_SECONDS_MAX = 90;
  private static final long POLL_NANOS = 250 * VirtualTime.MILLIS;
  private static final long IDLE_NANOS = 8 * VirtualTime.SECONDS;

  private final Scene scene;
  private final List<Users> users;
  private final List<Program> all = new ArrayList<>();
  private final int count;
  private boolean isClosing;

  public Programs(Scene scene) {
    this.scene = scene;
    this.count = scene.oneOf(2, 3, 4);
    int perMille = scene.oneOf(300, 600);
    this.users =
        Stream.of(
                new LockUsers(scene, LockUsers.Kind.MUTEX),
                new LockUsers(scene, LockUsers.Kind.SEMAPHORE),
                new LockUsers(scene, LockUsers.Kind.READ_WRITE),
                new ElectionUsers(scene),
                new RegistrationUsers(scene),
                new CounterUsers(scene),
                new CacheUsers(scene),
                new BarrierUsers(scene),
                new QueueUsers(scene))
            .filter(each -> scene.random.chance(each instanceof QueueUsers ? 700 : perMille))
            .toList();
  }

  /** Runs the programs for {@code seconds}, with faults. */
  public void runWithFaults(long seconds, Runnable failover) {
    scene.beginFaults();
    for (int slot = 0; slot < count; slot++) {
      start(slot);
    }
    new Troubles(scene, this, failover).start();
    scene.time.run(seconds * VirtualTime.SECONDS);
    scene.endFaults();
  }

  /** Starts a program, which may be the successor of another one. */
  void start(int slot) {
    Program program = new Program(scene, slot, "p" + all.size());
    all.add(program);
    users.forEach(each -> repeat(program, each, scene.oneOf(200, 600, 2_000)));
  }

  private void repeat(Program program, Users each, int thinkMillis) {
    program.process.later(
        scene.upTo(thinkMillis),
        () -> {
          if (program.isRunning() && !isClosing) {
            if (scene.isCalm()) {
              each.settle(program);
            } else {
              each.act(program);
            }
            repeat(program, each, thinkMillis);
          }
        });
  }

  List<Program> running() {
    return all.stream().filter(Program::isRunning).toList();
  }

  /** Checks what must happen when no fault is left, and closes the programs. */
  public void finish() {
    scene.time.run(Troubles.MILLIS_MAX * VirtualTime.MILLIS);
    await(
        "no progress after the faults",
        missing -> {
          users.forEach(each -> each.addMissing(running(), missing));
          running().forEach(program -> program.addInactive(missing));
        });
    awaitIdle(Integer.MAX_VALUE);
    users.forEach(Users::verify);
    isClosing = true;
    inEach(Program::closeRecipes);
    await("a recipe outlives its user", this::addLeftovers);
    awaitIdle(1);
    inEach(Program::closeSession);
    await("a session does not close", _ -> {});
  }

  private void inEach(Consumer<Program> step) {
    running().forEach(program -> program.process.later(0, () -> step.accept(program)));
  }

  /** Waits until all calls have completed, and {@code probe} misses nothing for a while. */
  private void await(String violation, Consumer<List<String>> probe) {
    long end = scene.time.now() + SETTLE_SECONDS_MAX * VirtualTime.SECONDS;
    for (long calm = 0; calm < VirtualTime.SECONDS; calm += POLL_NANOS) {
      scene.time.run(POLL_NANOS);
      List<String> missing = new ArrayList<>();
      probe.accept(missing);
      all.forEach(it -> it.pending.forEach(what -> missing.add(it + " waits for " + what)));
      if (!missing.isEmpty()) {
        scene.world.invariants().check(scene.time.now() < end, "%s: %s", violation, missing);
        calm = 0;
      }
    }
  }

  private void addLeftovers(List<String> missing) {
    for (KeyValue kv : scene.model.pairs(Scene.ROOT)) {
      if (kv.getLease() != 0) {
        missing.add("key " + kv.getKey().toStringUtf8());
      }
    }
    for (Program program : all) {
      Driver driver = Driver.of(program.client);
      int metered =
          driver.waiting() + Stream.of(Driver.Tally.values()).mapToInt(driver::count).sum();
      if (program.process.isUp() && (program.link.watches() > 0 || metered != 0)) {
        missing.add(
            "%s has %d watches, and its meters show %d"
                .formatted(program, program.link.watches(), metered));
      }
    }
  }

  /** Waits for an idle period, in which each program may renew {@code leasesMax} leases. */
  private void awaitIdle(int leasesMax) {
    long end = scene.time.now() + SETTLE_SECONDS_MAX * VirtualTime.SECONDS;
    List<String> busy;
    do {
      all.forEach(program -> program.link.requests.clear());
      scene.time.run(IDLE_NANOS);
      busy = all.stream().flatMap(program -> excessOf(program, leasesMax)).distinct().toList();
    } while (!busy.isEmpty() && scene.time.now() < end);
    scene.world.invariants().check(busy.isEmpty(), "idle recipes send requests: %s", busy);
  }

  /** After a write with an unknown outcome, a session lists its keys once in each TTL. */
  private static Stream<String> excessOf(Program program, int leasesMax) {
    List<MessageLite> sent = program.link.requests;
    long leases = sent.stream().filter(LeaseKeepAliveRequest.class::isInstance).distinct().count();
    return sent.stream()
        .filter(request ->
            switch (request) {
              case LeaseKeepAliveRequest _ -> leases > leasesMax;
              case LeaseTimeToLiveRequest _ ->
                  !program.link.hadDoubt
                      || Collections.frequency(sent, request)
                          > 1 + IDLE_NANOS / program.ttl.toNanos();
              default -> true;
            })
        .map(request -> request.getClass().getSimpleName() + " of " + program);
  }

  /** Ends all processes, so that their blocked threads end without an effect. */
  @Override
  public void close() {
    all.forEach(program -> program.process.end());
  }
}
