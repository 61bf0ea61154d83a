package io.quorate.node.fleet;

import com.typesafe.config.Config;
import io.quorate.net.tls.TlsContext;
import io.quorate.node.fleet.FleetView.MemberView;
import io.quorate.node.fleet.FleetView.Reach;
import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.threads.Daemons;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The fleet of one member: an actor system of its own for Pekko Cluster. It starts some time after
 * the member is ready, once there are at least two members. If it cannot start, it logs one
 * warning, and the member continues without it. Any thread; nothing blocks.
 */
public final class Fleet {
  /**
   * How long the fleet waits for an actor system to terminate. Pekko gives no limit: a stream of
   * its transport may never complete.
   */
  private static final Duration TERMINATION_LIMIT = Duration.ofSeconds(5);

  private static final Logger LOG = FieldLogger.of(Fleet.class);

  /**
   * Where a fleet listens.
   *
   * @param bindHost the address to bind
   * @param port the port; {@link #ANY_PORT}, or {@link FleetFacts#NO_PORT} for no fleet
   * @param tls the TLS context, if members use TLS with each other
   */
  public record ListenSettings(String bindHost, int port, Optional<TlsContext> tls) {
    /** The operating system chooses a free port at each start. */
    public static final int ANY_PORT = -1;

    /** No fleet. */
    public static final ListenSettings DISABLED =
        new ListenSettings("", FleetFacts.NO_PORT, Optional.empty());

    /** Whether this member has no fleet. */
    boolean isDisabled() {
      return port == FleetFacts.NO_PORT;
    }

    /** The port if it is known before the start, else 0. */
    int fixedPort() {
      return port == ANY_PORT ? 0 : port;
    }
  }

  private final FleetFacts facts;
  private final ListenSettings listen;
  private final FleetTiming timing;
  private final Config overrides;
  private volatile FleetView view;
  private @Nullable ScheduledExecutorService thread;
  private volatile @Nullable ActorSystem<Void> system;
  private volatile boolean stopped;
  private int busyChecks;

  /**
   * Creates a fleet without starting it. A fixed port is announced at once, so that others know it
   * early.
   */
  public Fleet(FleetFacts facts, ListenSettings listen, Config overrides) {
    this(facts, listen, FleetTiming.DEFAULT, overrides);
  }

  Fleet(FleetFacts facts, ListenSettings listen, FleetTiming timing, Config overrides) {
    this.overrides = overrides;
    this.facts = facts;
    this.listen = listen;
    this.timing = timing;
    this.view = FleetView.none(facts.memberId());
    facts.announce(listen.fixedPort());
  }

  /**
   * Starts the fleet after a delay, once there are at least two members. To be called when the
   * member is ready.
   */
  public synchronized void start() {
    if (listen.isDisabled() || stopped || thread != null) {
      return;
    }
    thread = Executors.newSingleThreadScheduledExecutor(Daemons.named("fleet"));
    scheduleCheck(timing.startDelay());
  }

  /**
   * The newest view of all members, corrected by what Raft knows now: its connections notice a dead
   * member long before the fleet does.
   */
  public FleetView view() {
    FleetView known = view;
    long leader = known.leader();
    boolean leads =
        leader == facts.leader() && (leader == known.self() || facts.isConnected(leader));
    return new FleetView(
        known.running(),
        known.self(),
        known.term(),
        leads ? leader : 0,
        known.members().stream().map(this::corrected).toList());
  }

  private MemberView corrected(MemberView seen) {
    long now = System.nanoTime();
    if (seen.id() == facts.memberId()) {
      return new MemberView(
          seen.id(), seen.name(), seen.address(), seen.reach(), facts.status(), now);
    }
    boolean silent =
        seen.last() == null
            ? seen.reach() != Reach.ABSENT && !facts.isConnected(seen.id())
            : now - seen.heardNanos() >= timing.livenessTimeout().toNanos()
                || !facts.isConnected(seen.id());
    Reach reach = silent ? Reach.UNREACHABLE : seen.reach();
    return new MemberView(
        seen.id(), seen.name(), seen.address(), reach, seen.last(), seen.heardNanos());
  }

  /** Stops without leaving Pekko Cluster: the others keep this member until Raft removes it. */
  public synchronized CompletionStage<Void> stop() {
    stopped = true;
    if (thread != null) {
      thread.shutdown();
    }
    ActorSystem<Void> running = system;
    if (running == null) {
      return CompletableFuture.completedFuture(null);
    }
    return terminate(running);
  }

  /** Terminates the system, by force if necessary, because the next one needs its port. */
  private static CompletableFuture<Void> terminate(ActorSystem<Void> system) {
    system.terminate();
    return endsInTime(system)
        .thenCompose(ended -> ended ? CompletableFuture.completedFuture(null) : abort(system));
  }

  private static CompletableFuture<Void> abort(ActorSystem<Void> system) {
    LOG.atWarn().addKeyValue("limit", TERMINATION_LIMIT).log("the fleet has not stopped in time");
    ExtendedActorSystem classic = (ExtendedActorSystem) system.classicSystem();
    classic.stop(classic.systemGuardian());
    return endsInTime(system).thenRun(() -> {});
  }

  private static CompletableFuture<Boolean> endsInTime(ActorSystem<Void> system) {
    return system
        .getWhenTerminated()
        .thenApply(done -> true)
        .toCompletableFuture()
        .completeOnTimeout(false, TERMINATION_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
  }

  private synchronized void scheduleCheck(Duration delay) {
    if (thread != null && !stopped) {
      Future<?> _ = thread.schedule(this::check, delay.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  private void check() {
    if (facts.members().size() < 2
        || (facts.isBusy() && ++busyChecks <= FleetTiming.BUSY_CHECKS_MAX)) {
      scheduleCheck(timing.checkInterval());
    } else {
      open();
    }
  }

  // No failure of the fleet may affect the member, not even a missing class.
  @SuppressWarnings("CatchingUnchecked")
  private void open() {
    try {
      ActorSystem<Void> newSystem = create();
      synchronized (this) {
        system = newSystem;
        if (stopped) {
          newSystem.terminate();
          return;
        }
      }
      LOG.atInfo()
          .addKeyValue("address", FleetActor.contact(newSystem.address()).toString())
          .addKeyValue("tls", listen.tls().isPresent())
          .log("the fleet has started");
      newSystem.getWhenTerminated().thenAccept(done -> ended(newSystem));
    } catch (Exception | LinkageError e) {
      giveUp(e);
    }
  }

  private void giveUp(Throwable failure) {
    Throwable root = failure;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    facts.announce(FleetFacts.NO_PORT);
    view = FleetView.none(facts.memberId());
    if (!stopped) {
      LOG.atWarn()
          .addKeyValue("port", listen.port())
          .addKeyValue("reason", String.valueOf(root.getMessage()))
          .log("serving without a fleet");
    }
  }

  @SuppressWarnings("ReferenceEquality") // The same instance, not an equal one.
  private void ended(ActorSystem<Void> terminated) {
    if (terminated == system) {
      giveUp(new IllegalStateException("its actor system has terminated"));
    }
  }

  private void restart() {
    ScheduledExecutorService values = thread;
    if (values != null && !stopped) {
      values.execute(() -> {
        ActorSystem<Void> previous = system;
        system = null;
        if (previous != null) {
          terminate(previous).join();
        }
        open();
      });
    }
  }

  private String host() {
    return facts.members().stream()
        .filter(member -> member.id() == facts.memberId())
        .flatMap(member -> FleetPlan.host(member).stream())
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("this member has no peer URL"));
  }

  private ActorSystem<Void> create() {
    Config config = FleetConfig.of(facts.memberId(), host(), listen, timing, overrides);
    ActorSystemSetup setup =
        ActorSystemSetup.create(BootstrapSetup.create(config), FleetEngines.setup(listen.tls()));
    String name = "fleet-" + Long.toHexString(facts.clusterId());
    FleetActor.Owner owner = new FleetActor.Owner(timing, next -> view = next, this::restart);
    Behavior<Void> guardian =
        Behaviors.setup(context -> {
          context.spawn(FleetActor.create(facts, owner), FleetActor.NAME, Props.empty());
          return Behaviors.empty();
        });
    return ActorSystem.create(guardian, name, setup);
  }
}
