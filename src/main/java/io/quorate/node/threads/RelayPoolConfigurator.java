package io.quorate.node.threads;

import com.typesafe.config.Config;
import io.quorate.platform.threads.Cores;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadFactory;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;
import org.apache.pekko.dispatch.MonitorableThreadFactory;
import scala.concurrent.ExecutionContext;

/**
 * Makes a {@link RelayPool} the executor of a dispatcher. The dispatcher's section names this class
 * as {@code executor}. Its section {@code relay-pool} sets the number of running threads with the
 * settings of Pekko's own pools: {@code parallelism-min}, {@code -factor} (of the {@link Cores})
 * and {@code -max}. The threads of {@code pollers} and {@code spare} are added to these.
 *
 * <p>With {@code relay-pool.of} the dispatcher runs its tasks in the pool of another dispatcher,
 * which must be in use already. {@code as} says whether they are tasks of its {@linkplain
 * RelayPool#poller poller}, {@linkplain RelayPool#timely timely} or {@linkplain RelayPool#urgent
 * urgent} ones.
 */
public final class RelayPoolConfigurator extends ExecutorServiceConfigurator {
  /** The pools by actor system and dispatcher. */
  private static final Map<Key, RelayPool> POOLS = new ConcurrentHashMap<>();

  /** That of heartbeats by default, so that both timers share their wake-ups. */
  private static final Duration RESCUE_INTERVAL = Duration.ofMillis(100);

  private record Key(DispatcherPrerequisites system, String id) {}

  private final DispatcherPrerequisites system;
  private final Config settings;

  /** Called by Pekko with the dispatcher's section. */
  public RelayPoolConfigurator(Config config, DispatcherPrerequisites prerequisites) {
    super(config, prerequisites);
    system = prerequisites;
    settings = config.getConfig("relay-pool");
  }

  @Override
  public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threads) {
    ThreadFactory named =
        threads instanceof MonitorableThreadFactory monitorable
            ? monitorable.withName(monitorable.name() + "-" + id)
            : threads;
    return new ExecutorServiceFactory() {
      @Override
      public ExecutorService createExecutorService() {
        return settings.hasPath("of") ? view(settings.getString("of")) : pool(id, named);
      }
    };
  }

  private RelayPool pool(String id, ThreadFactory threads) {
    int scaled =
        (int) Math.ceil(Cores.OF_PROCESS.count() * settings.getDouble("parallelism-factor"));
    int workers =
        Math.min(
            Math.max(scaled, settings.getInt("parallelism-min")),
            settings.getInt("parallelism-max"));
    Key key = new Key(system, id);
    Cancellable timer = scheduleRescue(key);
    RelayPool pool =
        new RelayPool(
            workers + settings.getInt("pollers"),
            settings.getInt("spare"),
            threads,
            System::nanoTime,
            () -> {
              timer.cancel();
              POOLS.remove(key);
            });
    POOLS.put(key, pool);
    return pool;
  }

  private Cancellable scheduleRescue(Key key) {
    Runnable rescue = () -> Optional.ofNullable(POOLS.get(key)).ifPresent(RelayPool::rescue);
    try {
      return system
          .scheduler()
          .scheduleWithFixedDelay(
              RESCUE_INTERVAL,
              RESCUE_INTERVAL,
              rescue,
              ExecutionContext.fromExecutor(Runnable::run));
    } catch (IllegalStateException terminated) {
      // Pekko creates a short-lived pool for a task that arrives after the end of its system.
      return Cancellable.alreadyCancelled();
    }
  }

  private ExecutorService view(String id) {
    RelayPool pool = POOLS.get(new Key(system, id));
    if (pool == null) {
      throw new IllegalStateException("dispatcher " + id + " has no pool");
    }
    String as = settings.getString("as");
    return switch (as) {
      case "poller" -> pool.poller();
      case "urgent" -> pool.urgent();
      case "timely" -> pool.timely();
      default -> throw new IllegalArgumentException("relay-pool.as is " + as);
    };
  }
}
