package io.quorate.chaos.junit;

import io.quorate.chaos.history.Fact;
import java.time.Duration;
import java.util.List;

/**
 * A cluster under faults, as a parameter of the methods of a {@link ChaosTest}.
 *
 * <p>During faults, and until {@link #rest} returns, the harness itself writes to the cluster to
 * see whether it is available. It uses only keys that begin with {@link #PREFIX}.
 *
 * <p>{@link #endpoints}, {@link #event} and {@link #done} are thread-safe. Only the thread of the
 * test may call the other methods.
 */
public interface Chaos {
  /** The prefix of the keys that the harness writes. */
  String PREFIX = "quorate.chaos/";

  /**
   * Returns the client URLs of the initial members. They point to proxies, which can hold back,
   * delay and reset connections.
   */
  List<String> endpoints();

  /**
   * Returns client URLs for one instance of the application, always the same for one name. The
   * faults can then cut it off while the others go on, and the report shows its calls, leases and
   * locks.
   */
  List<String> endpoints(String instance);

  /**
   * Adds an event of the test or of the application to the report, in the lane of {@code instance}.
   */
  void event(String instance, String text);

  /**
   * Ends the faults and waits until the cluster is healthy: all members follow one leader and have
   * applied all entries that were known to be committed. After that there are no faults, and only
   * the test writes. Further calls have no effect.
   *
   * <p>This takes some seconds, and at most some minutes.
   *
   * @throws ChaosException if the fault cannot be ended, or the cluster does not recover
   */
  void rest() throws InterruptedException;

  /**
   * Waits until some faults have taken effect since the test began.
   *
   * @param count the number of faults; each takes 2 to 9 s, or up to 40 s while leases expire, plus
   *     the recovery time
   * @param within the maximum time to wait
   * @throws ChaosException if there are fewer in that time, or no more will come
   */
  void awaitFaults(int count, Duration within) throws InterruptedException;

  /**
   * Returns the finished faults in order, with their evidence. Times are in nanoseconds since the
   * cluster was created.
   *
   * @throws ChaosException if the faults have ended with an error, so that no more will come
   */
  List<Fact.Fault> done();
}
