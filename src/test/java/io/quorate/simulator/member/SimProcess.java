package io.quorate.simulator.member;

import com.typesafe.config.Config;
import io.quorate.net.peer.LinkListener;
import io.quorate.net.peer.PeerNetwork;
import io.quorate.net.peer.PeerTransport;
import io.quorate.node.config.Host;
import io.quorate.node.config.NodeLimits;
import io.quorate.node.threads.Dispatchers;
import io.quorate.platform.time.Clock;
import io.quorate.simulator.SimLog;
import io.quorate.simulator.SwarmConfig;
import io.quorate.simulator.VirtualTime;
import io.quorate.simulator.World;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.jspecify.annotations.Nullable;
import scala.Function0;
import scala.concurrent.BlockContext;
import scala.concurrent.CanAwait;

/**
 * One process of a member, in virtual time. Each of its tasks runs after a random delay, which
 * orders its actors and stands for the time that they take. It can end, pause, and have a clock
 * that is too fast or too slow.
 */
public final class SimProcess implements Host, Clock {
  private static final int QUICK_MICROS = 30;

  /** The actors that wait for the disk. */
  private static final Set<String> WRITERS = Set.of("quorate.journal", "checkpointer");

  private final SimMachine member;
  private final World world;
  private final VirtualTime time;
  private final NodeLimits limits;
  private final LongSupplier unixMillis;
  private final Deque<Runnable> held = new ArrayDeque<>();
  private @Nullable SimPeers peers;
  private boolean booting;
  private boolean up = true;
  private boolean paused;
  private double drift = 1;
  private double clockNanos;
  private long clockSince;
  private long applyingNanos;

  SimProcess(SimMachine member, NodeLimits limits, LongSupplier unixMillis) {
    this.member = member;
    this.world = member.world;
    this.time = world.time();
    this.limits = limits;
    this.unixMillis = unixMillis;
  }

  @Override
  public Clock clock() {
    return this;
  }

  @Override
  public long random(long bound) {
    return Math.floorMod(world.random().nextLong(), bound);
  }

  @Override
  public NodeLimits limits() {
    return limits;
  }

  @Override
  public ActorSystem<?> startSystem(Behavior<?> guardian, Config overrides) {
    ActorSystem<?> system = boot(() -> SimPekko.start(guardian, this));
    member.disk().journal.attachTo(system.classicSystem());
    return system;
  }

  /** Starts a part of Pekko, and runs its first tasks at once, since a thread waits for them. */
  <T> T boot(Supplier<T> part) {
    Runnable drain =
        () -> {
          while (!held.isEmpty()) {
            held.remove().run();
          }
        };
    BlockContext draining =
        new BlockContext() {
          @Override
          public <R> R blockOn(Function0<R> wait, CanAwait permission) {
            drain.run();
            return wait.apply();
          }
        };
    booting = true;
    T started = BlockContext.withBlockContext(draining, part::get);
    drain.run();
    booting = false;
    return started;
  }

  @Override
  public PeerNetwork bind(
      ActorSystem<?> system, PeerTransport.Settings settings, LinkListener listener) {
    peers = new SimPeers(member, world, system, listener);
    return peers;
  }

  @Override
  public long nanoTime() {
    return (long) exactNanos();
  }

  private double exactNanos() {
    return clockNanos + (time.now() - clockSince) / drift;
  }

  @Override
  public long unixMillis() {
    return unixMillis.getAsLong();
  }

  /** The store counts as cold for about a third of the time. */
  @Override
  public long majorFaults() {
    return nanoTime() / (15 * VirtualTime.SECONDS);
  }

  @Override
  public long threadCpuNanos() {
    return 0;
  }

  @Override
  public void park(Duration duration) {
    do {
      time.block(wake -> time.after(paused ? VirtualTime.SECONDS : duration.toNanos(), wake));
    } while (paused);
    if (!up) {
      throw new CancellationException("the process has ended");
    }
  }

  public boolean isUp() {
    return up;
  }

  public boolean isPaused() {
    return paused;
  }

  /** Whether it has begun to receive a snapshot at any time. */
  public boolean hasReceivedSnapshot() {
    return peers.hasReceivedSnapshot;
  }

  void end() {
    up = false;
    paused = false;
    held.clear();
    time.forget(this);
    if (peers != null) {
      peers.close();
    }
  }

  public void pause(boolean now) {
    paused = now && up;
    while (!paused && !held.isEmpty()) {
      later(0, held.remove());
    }
  }

  /** Makes each second of this process's clock last {@code factor} seconds of virtual time. */
  public void setDrift(double factor) {
    clockNanos = exactNanos();
    clockSince = time.now();
    drift = factor;
    world.invariants().leases().clocks.set(member.id, 1 / factor);
  }

  /** The state machine has applied a batch, which delays its next one. */
  void applied(boolean withinEntry) {
    int micros = withinEntry ? world.swarm().stepMicros : world.swarm().batchMicros;
    applyingNanos = micros == 0 ? 0 : upTo(micros);
  }

  /** Queues a task of the actor or the dispatcher {@code name}. */
  void submit(String name, Runnable task) {
    if (booting) {
      held.add(task);
    } else if (isHung(name)) {
      later(VirtualTime.SECONDS, () -> submit(name, task));
    } else {
      later(WRITERS.contains(name) ? member.disk().writeNanos() : delayOf(name), task);
    }
  }

  private boolean isHung(String name) {
    return WRITERS.contains(name)
        ? member.disk().isHung
        : member.areReadersHung && name.equals(Dispatchers.READERS_PATH);
  }

  private long delayOf(String name) {
    SwarmConfig swarm = world.swarm();
    return switch (name) {
      case Dispatchers.READERS_PATH -> upTo(swarm.diskMicros());
      case "apply" -> {
        long step = applyingNanos;
        applyingNanos = 0;
        yield step + upTo(swarm.applyMicros());
      }
      case "leases", "watches" -> upTo(swarm.mailboxMicros());
      default -> upTo(QUICK_MICROS);
    };
  }

  private long upTo(int micros) {
    return random(micros * VirtualTime.MICROS);
  }

  /** Runs {@code task} after {@code nanos} by the clock of this process. */
  void schedule(long nanos, Runnable task) {
    later((long) Math.ceil(nanos * drift), task);
  }

  /** Runs {@code task} after {@code nanos} and any pause, unless the process has ended by then. */
  public void later(long nanos, Runnable task) {
    if (up) {
      time.after(nanos, () -> run(task), this);
    }
  }

  private void run(Runnable task) {
    if (paused) {
      held.add(task);
    } else if (up) {
      SimLog.enter(member.id, time.now());
      task.run();
      if (up) {
        member.afterTask();
      }
    }
  }
}
