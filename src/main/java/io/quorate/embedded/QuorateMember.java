package io.quorate.embedded;

import io.quorate.embedded.spi.RunningCluster;
import java.net.URI;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * One member of a {@link Quorate}. It can be stopped, killed and restarted, with the same ports and
 * data. All methods are thread-safe; those that block say so.
 */
public final class QuorateMember {
  private final RunningCluster.Member member;

  QuorateMember(RunningCluster.Member member) {
    this.member = member;
  }

  /** The member name. */
  public String name() {
    return member.name();
  }

  /** The client URL, such as {@code http://127.0.0.1:34567}, even if the member is stopped. */
  public URI endpoint() {
    return member.endpoint();
  }

  /** Whether the member was started and has neither been stopped nor failed since. */
  public boolean isRunning() {
    return member.isRunning();
  }

  /** Whether the member is the leader; during an election two members may report it. */
  public boolean isLeader() {
    return member.isLeader();
  }

  /** The error that stopped the member; empty while it runs, and after a stop or kill. */
  public Optional<Throwable> failure() {
    return member.failure();
  }

  /**
   * Starts the member, and blocks until it is ready, which requires a quorum. If it is already
   * running, only waits.
   *
   * @throws QuorateException if the member cannot start, or is not ready within the options'
   *     timeout; then it keeps running
   * @throws IllegalStateException if the cluster is closed
   */
  public void start() {
    member.start();
  }

  /**
   * Starts the member, and blocks only while its data is opened. Use it to start several members
   * that need each other for a quorum.
   *
   * @return completes when the member is ready; fails if it stops first
   * @throws QuorateException if the member cannot start
   * @throws IllegalStateException if the cluster is closed
   */
  public CompletionStage<Void> startAsync() {
    return member.startAsync();
  }

  /**
   * Stops the member as SIGTERM does: it transfers its leadership and ends streams with a status.
   * Blocks until its ports are free. Has no effect if it is not running.
   *
   * @throws QuorateException if it has not stopped after 15 seconds
   */
  public void stop() {
    member.stop();
  }

  /**
   * Kills the member. To others it looks like SIGKILL: it transfers no leadership, and its
   * connections just close. Acknowledged writes survive a restart. Blocks until its ports are free.
   * Has no effect if it is not running.
   *
   * @throws QuorateException if it has not stopped after 15 seconds
   */
  public void kill() {
    member.kill();
  }

  @Override
  public String toString() {
    return name() + " at " + endpoint();
  }
}
