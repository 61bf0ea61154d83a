package io.quorate.node.config;

import com.typesafe.config.Config;
import io.quorate.net.peer.LinkListener;
import io.quorate.net.peer.PeerNetwork;
import io.quorate.net.peer.PeerTransport;
import io.quorate.platform.os.CurrentProcess;
import io.quorate.platform.pekko.ApplicationConf;
import io.quorate.platform.time.Clock;
import java.io.IOException;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Adapter;

/**
 * What a member takes from its process: time, random numbers, threads and the network. It uses no
 * other source of them, so the simulator can run it deterministically. Thread-safe.
 */
public interface Host {
  /** The process that this code runs in. */
  Host PROCESS = new Host() {};

  /** The clock. */
  default Clock clock() {
    return Clock.SYSTEM;
  }

  /** A random number from 0 to below {@code bound}. */
  default long random(long bound) {
    return ThreadLocalRandom.current().nextLong(bound);
  }

  /** See {@link CurrentProcess#majorFaults}. */
  default long majorFaults() {
    return CurrentProcess.majorFaults();
  }

  /** The sizes of batches and buffers. */
  default NodeLimits limits() {
    return NodeLimits.DEFAULT;
  }

  /** Starts the actor system, which has all threads and timers of the member. */
  default ActorSystem<?> startSystem(Behavior<?> guardian, Config overrides) {
    return ActorSystem.create(
        guardian, "quorate", ApplicationConf.resolve(overrides, "quorate-node.conf"));
  }

  /** Listens for other members; see {@link PeerTransport#bind}. */
  default PeerNetwork bind(
      ActorSystem<?> system, PeerTransport.Settings settings, LinkListener listener)
      throws IOException {
    return PeerTransport.bind(Adapter.toClassic(system), settings, listener);
  }
}
