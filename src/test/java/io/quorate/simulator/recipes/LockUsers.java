package io.quorate.simulator.recipes;

import io.quorate.client.LeaseState;
import io.quorate.client.recipe.DistributedLock;
import io.quorate.client.recipe.DistributedReadWriteLock;
import io.quorate.client.recipe.DistributedSemaphore;
import io.quorate.client.recipe.Mutex;
import io.quorate.simulator.SimFault;
import io.quorate.simulator.recipes.Holders.Holder;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Acquires a mutex, a semaphore or a read-write lock in each way, and holds it for a moment. */
final class LockUsers implements Users {
  private static final int REQUESTS_MAX = 3;
  private static final int PERMITS = 2;

  enum Kind {
    MUTEX,
    SEMAPHORE,
    READ_WRITE
  }

  private final Scene scene;
  private final Kind kind;
  private final String name;
  private final Holders holders;

  LockUsers(Scene scene, Kind kind) {
    this.scene = scene;
    this.kind = kind;
    this.name = Scene.ROOT + kind;
    this.holders = new Holders(scene);
  }

  @Override
  public void act(Program program) {
    if (program.pending.stream().filter(what -> what.endsWith(name)).count() < REQUESTS_MAX) {
      new Request(program).begin();
    }
  }

  private final class Request {
    private final Program program;
    private final boolean isShared;
    private final boolean reads = kind == Kind.READ_WRITE && scene.random.chance(600);
    private boolean isReleased;

    Request(Program program) {
      this.program = program;
      this.isShared = program.drawsSession();
    }

    private DistributedLock lock() {
      return switch (kind) {
        case MUTEX ->
            isShared
                ? Mutex.of(program.session, name)
                : Mutex.of(program.client, name, program.ttl);
        case SEMAPHORE ->
            isShared
                ? DistributedSemaphore.of(program.session, name, PERMITS)
                : DistributedSemaphore.of(program.client, name, PERMITS, program.ttl);
        case READ_WRITE -> {
          DistributedReadWriteLock both =
              isShared
                  ? DistributedReadWriteLock.of(program.session, name)
                  : DistributedReadWriteLock.of(program.client, name, program.ttl);
          yield reads ? both.readLock() : both.writeLock();
        }
      };
    }

    void begin() {
      DistributedLock lock = lock();
      Duration limit = Duration.ofNanos(1 + scene.upTo(scene.oneOf(20, 3_000)));
      switch (scene.random.nextInt(5)) {
        case 0 ->
            program.onSuccess("acquire " + name, program.impatient(lock.acquire()), this::use);
        case 1 ->
            program.onSuccess(
                "timed acquire " + name, program.impatient(lock.acquire(limit)), this::use);
        case 2 ->
            program.onSuccess(
                "tryAcquire " + name,
                program.impatient(lock.tryAcquire()),
                held -> held.ifPresent(this::use));
        case 3 -> program.expect("withLock " + name, program.impatient(lock.withLock(this::work)));
        default ->
            program.expect(
                "timed withLock " + name, program.impatient(lock.withLock(limit, this::work)));
      }
    }

    private void use(Mutex.Held held) {
      hold(held).thenRun(() -> program.expect("release " + name, held.release()));
    }

    private CompletionStage<Boolean> work(Mutex.Held held) {
      scene.mayThrow(100);
      return hold(held).whenComplete((_, _) -> scene.mayThrow(100));
    }

    private CompletionStage<Boolean> hold(Mutex.Held held) {
      int permits = reads ? Integer.MAX_VALUE : kind == Kind.SEMAPHORE ? PERMITS : 1;
      holders.add(new Holder(program, permits, held.key(), held.fence(), held::isHeld));
      if (isShared) {
        program.follow(held.lease());
      }
      held.lost().thenAccept(how -> checkLoss(held, how));
      CompletableFuture<Boolean> done = new CompletableFuture<>();
      program.expect("holding " + name, done);
      program.process.later(
          scene.upTo(scene.strikes(SimFault.HUNG_CODE, 30) ? 6_000 : 200),
          () -> {
            isReleased = true;
            done.complete(true);
          });
      return done;
    }

    private void checkLoss(Mutex.Held held, LeaseState.Lost how) {
      scene.check(
          isReleased
              || !program.isRunning()
              || !held.lease().isHeld()
              || scene.isTampered(held.key()),
          "%s loses %s while its lease is held: %s",
          program,
          held.key(),
          how);
    }
  }
}
