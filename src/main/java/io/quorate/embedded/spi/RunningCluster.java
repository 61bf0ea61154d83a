package io.quorate.embedded.spi;

import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** A started cluster. The methods are documented at their namesakes in the API. */
public interface RunningCluster extends AutoCloseable {
  /** Starts clusters with options of type {@code O}. */
  interface Starter<O> {
    RunningCluster start(O options);
  }

  /** One of the members. */
  interface Member {
    String name();

    URI endpoint();

    boolean isRunning();

    boolean isLeader();

    Optional<Throwable> failure();

    void start();

    CompletionStage<Void> startAsync();

    void stop();

    void kill();
  }

  List<Member> members();

  @Override
  void close();
}
