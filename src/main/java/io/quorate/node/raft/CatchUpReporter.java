package io.quorate.node.raft;

import io.quorate.core.raft.Message;
import io.quorate.core.raft.RaftCore;
import io.quorate.core.raft.progress.Progress;
import io.quorate.core.raft.progress.ProgressState;
import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.log.ProgressMeter;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Logs how members catch up from the log: a leader by what its followers have stored, and each
 * member by what it has applied. For one thread.
 */
final class CatchUpReporter {
  private static final Logger LOG = FieldLogger.of(CatchUpReporter.class);

  /** A member is catching up if it lacks entries that were committed so long ago. */
  private static final Duration BEHIND = Duration.ofSeconds(5);

  private final Map<Long, ProgressMeter> meters = new HashMap<>();
  private long commit;
  private long earlierCommit;
  private long sampledNanos;

  CatchUpReporter(long now) {
    this.sampledNanos = now;
  }

  /** The core has handled {@code message}. One that it rejects may be followed by a snapshot. */
  void received(RaftCore raft, Message message) {
    if (message instanceof Message.Append append && append.prevIndex() <= raft.log().last()) {
      commit = Math.max(commit, append.commit());
    }
  }

  void tick(RaftCore raft, long now) {
    if (now - sampledNanos < BEHIND.toNanos()) {
      return;
    }
    commit = Math.max(commit, raft.log().commit());
    Map<Long, Long> reached = new HashMap<>();
    for (Progress follower : raft.progress()) {
      if (follower.state() instanceof ProgressState.Replicate) {
        reached.put(follower.id(), follower.match());
      }
    }
    reached.put(raft.id(), raft.log().applied());
    meters.keySet().retainAll(reached.keySet());
    reached.forEach((member, index) -> report(member, index, now));
    earlierCommit = commit;
    sampledNanos = now;
  }

  private void report(long member, long index, long now) {
    LoggingEventBuilder line = LOG.atInfo().addKeyValue("member-id", Long.toHexString(member));
    ProgressMeter meter = meters.get(member);
    if (meter == null) {
      if (index < earlierCommit) {
        meters.put(member, new ProgressMeter("entries", index, commit, now));
        line.addKeyValue("remaining-entries", commit - index).log("a member started catching up");
      }
    } else if (index >= earlierCommit) {
      meters.remove(member);
      meter.summary(line, index, now).log("a member has caught up");
    } else if (meter.isDue(now)) {
      meter.progress(line, index, commit, now).log("a member is catching up");
    }
  }
}
