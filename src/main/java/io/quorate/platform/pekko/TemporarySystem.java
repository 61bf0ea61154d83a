package io.quorate.platform.pekko;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * An actor system for a phase in which the member's own does not run, such as discovery or joining.
 * It starts at its first use, since most starts of a member never need it, and serves all requests
 * of that phase. Thread-safe.
 */
public final class TemporarySystem implements Supplier<ActorSystem>, AutoCloseable {
  /** How long {@link #close} waits for the threads. */
  private static final Duration TERMINATION_MAX = Duration.ofSeconds(1);

  private final String name;
  private final Supplier<Config> config;
  private @Nullable ActorSystem system;

  /** A system with the whole configuration that {@code config} returns. */
  public TemporarySystem(String name, Supplier<Config> config) {
    this.name = name;
    this.config = config;
  }

  @Override
  public synchronized ActorSystem get() {
    if (system == null) {
      system = ActorSystem.create(name, config.get());
    }
    return system;
  }

  /** Terminates the system if it has started. Blocks. */
  @Override
  public void close() {
    ActorSystem started;
    synchronized (this) {
      started = system;
    }
    if (started != null) {
      started.terminate();
      started
          .getWhenTerminated()
          .thenRun(() -> {})
          .toCompletableFuture()
          .completeOnTimeout(null, TERMINATION_MAX.toMillis(), TimeUnit.MILLISECONDS)
          .join();
    }
  }
}
