package io.quorate.simulator.member;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.quorate.platform.pekko.ApplicationConf;
import io.quorate.simulator.VirtualTime;
import io.quorate.testkit.ThreadlessExecutor;
import java.net.URL;
import java.util.Collections;
import java.util.Enumeration;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.AbstractScheduler;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;
import org.apache.pekko.dispatch.Mailbox;
import org.apache.pekko.event.LoggingAdapter;
import scala.concurrent.ExecutionContext;
import scala.concurrent.duration.FiniteDuration;

/** Actor systems without threads: their tasks and timers are events of a {@link SimProcess}. */
public final class SimPekko {
  private static final Config CONFIG =
      ApplicationConf.resolve(
          ConfigFactory.parseString(
              """
              sim { type = Dispatcher, executor = "%s" }
              quorate.node.group-dispatcher = ${sim}
              quorate.node.checkpoint-dispatcher = ${sim}
              quorate.node.reader-dispatcher = ${sim}
              quorate.node.reader-dispatcher.thread-pool-executor.fixed-pool-size = 4
              quorate.node.short-reader-dispatcher = ${sim}
              quorate.node.undo-writer-dispatcher = ${sim}
              quorate.node.undo-reader-dispatcher = ${sim}
              quorate.journal.replay-thread = ${sim}
              pekko.actor.default-dispatcher = ${sim} { throughput = 1000 }
              pekko.library-extensions = []
              pekko.actor.typed.library-extensions = []
              pekko.persistence.dispatchers.default-plugin-dispatcher = ${sim}
              pekko.scheduler.implementation = "%s"
              pekko.loggers = ["org.apache.pekko.event.Logging$StandardOutLogger"]
              pekko { use-slf4j = off, loglevel = OFF, stdout-loglevel = OFF }
              """
                  .formatted(Tasks.class.getName(), Timers.class.getName())),
          "quorate-node.conf");

  /** Hides the manifests of all jars, which Pekko would read at each start. */
  private static final ClassLoader LOADER =
      new ClassLoader(SimPekko.class.getClassLoader()) {
        @Override
        public Enumeration<URL> getResources(String name) {
          return Collections.emptyEnumeration();
        }
      };

  /** Pekko creates the scheduler by reflection. */
  private static final ThreadLocal<SimProcess> STARTING = new ThreadLocal<>();

  private SimPekko() {}

  static ActorSystem<?> start(Behavior<?> guardian, SimProcess process) {
    STARTING.set(process);
    try {
      return ActorSystem.create(
          guardian, "quorate", BootstrapSetup.create(CONFIG).withClassloader(LOADER));
    } finally {
      STARTING.remove();
    }
  }

  /** The scheduler. */
  public static final class Timers extends AbstractScheduler {
    private final SimProcess process = STARTING.get();

    public Timers(Config config, LoggingAdapter log, ThreadFactory threads) {}

    @Override
    public Cancellable scheduleOnce(
        FiniteDuration delay, Runnable task, ExecutionContext executor) {
      Timer timer = new Timer();
      process.schedule(
          delay.toNanos(),
          () -> {
            if (!timer.isCancelled()) {
              task.run();
            }
          });
      return timer;
    }

    @Override
    @SuppressWarnings("deprecation")
    public Cancellable schedule(
        FiniteDuration first, FiniteDuration interval, Runnable task, ExecutionContext executor) {
      return scheduleWithFixedDelay(first, interval, task, executor);
    }

    @Override
    public double maxFrequency() {
      return VirtualTime.SECONDS;
    }
  }

  private static final class Timer implements Cancellable {
    private final AtomicBoolean cancelled = new AtomicBoolean();

    @Override
    public boolean cancel() {
      return !cancelled.getAndSet(true);
    }

    @Override
    public boolean isCancelled() {
      return cancelled.get();
    }
  }

  /** The executor of every dispatcher. */
  public static final class Tasks extends ExecutorServiceConfigurator {
    private final SimProcess process;

    public Tasks(Config config, DispatcherPrerequisites prerequisites) {
      super(config, prerequisites);
      process = ((Timers) prerequisites.scheduler()).process;
    }

    @Override
    public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threads) {
      return () ->
          new ThreadlessExecutor(task ->
              process.submit(
                  task instanceof Mailbox box && box.actor() != null
                      ? box.actor().self().path().name()
                      : id,
                  task));
    }
  }
}
