package io.quorate.core.raft;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.core.raft.progress.Progress;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Moves leadership to a voter of higher priority. Elections know nothing of priorities: this class
 * only calls {@link RaftCore#transferLeadership}, as an operator may at any time, so safety does
 * not depend on it.
 *
 * <p>A follower with a priority above 0 sends its leader an {@link Offer} twice per election
 * timeout, as long as it could lead. The leader accepts one if the priority is strictly higher than
 * its own, and the follower has kept up and offered without a gap for {@value #WAIT_TIMEOUTS_MIN}
 * election timeouts. Each transfer to a member doubles that wait, whether it failed or the member
 * lost its leadership again. Nothing is stored: a restart may change the priority. Not thread-safe.
 */
public final class LeaderPriority {
  /** How long a member must have offered before the first transfer, in election timeouts. */
  public static final int WAIT_TIMEOUTS_MIN = 5;

  /** The limit to which that wait doubles, in election timeouts. */
  public static final int WAIT_TIMEOUTS_MAX = 320;

  /** After this many election timeouts without a transfer to a member, its wait is the shortest. */
  static final int FORGET_TIMEOUTS = 2 * WAIT_TIMEOUTS_MAX;

  /** How long a member makes no offer after it was told to step down, in election timeouts. */
  public static final int ABSTAIN_TIMEOUTS = 60;

  /**
   * A follower's offer to lead.
   *
   * @param term the term of the leader that it is meant for
   * @param priority the priority of the follower
   * @param applied its applied index
   */
  public record Offer(long term, long priority, long applied) {
    /** Encodes this. */
    public Bytes encode() {
      return new ByteWriter(32).putLong(term).putLong(priority).putLong(applied).toBytes();
    }

    /** Decodes the result of {@link #encode}, and ignores what a later release has appended. */
    public static Offer decode(Bytes bytes) {
      ByteReader in = new ByteReader(bytes);
      return new Offer(in.getLong(), in.getLong(), in.getLong());
    }
  }

  /**
   * The unbroken offers of a member.
   *
   * @param offer the last one
   * @param firstTick when the first one arrived
   * @param lastTick when the last one arrived
   * @param commit the leader's commit index then, which the member must reach by its next offer
   */
  private record Streak(Offer offer, long firstTick, long lastTick, long commit) {}

  /** The wait of a member since the transfer to it at {@code tick}. */
  private record Backoff(int waitTimeouts, long tick) {}

  private final RaftCore core;
  private final long priority;
  private final long timeoutTicks;
  private final Map<Long, Streak> streaks = new TreeMap<>();
  private final Map<Long, Backoff> backoffs = new TreeMap<>();
  private long now;
  private long nextOfferTick;

  /** The priority of the member that {@code core} is; with 0 it never offers to lead. */
  public LeaderPriority(RaftCore core, long priority) {
    this.core = core;
    this.priority = priority;
    this.timeoutTicks = core.config().electionTicks();
  }

  /**
   * Advances time by one tick of the core. Returns an offer for the leader, or null. The owner
   * drops it if it knows that this member should not lead.
   */
  public @Nullable Offer tick() {
    now++;
    streaks.values().removeIf(streak -> now - streak.lastTick() > timeoutTicks);
    backoffs.values().removeIf(backoff -> now - backoff.tick() > FORGET_TIMEOUTS * timeoutTicks);
    if (priority == 0
        || now < nextOfferTick
        || core.leader() == HardState.NOBODY
        || !core.mayCampaign()) {
      return null;
    }
    nextOfferTick = now + timeoutTicks / 2;
    return new Offer(core.term(), priority, core.log().applied());
  }

  /**
   * Handles an offer of member {@code from}; returns whether a transfer to it has begun. Only an
   * offer begins one, so the member was willing a moment ago.
   */
  public boolean offered(long from, Offer offer) {
    if (!(core.role() instanceof LeaderRole leader) || offer.term() != core.term()) {
      return false;
    }
    if (!core.membership().voters().contains(from)) {
      return false;
    }
    Streak before = streaks.get(from);
    long firstTick = before != null && continues(before, from, offer) ? before.firstTick() : now;
    streaks.put(from, new Streak(offer, firstTick, now, core.log().commit()));
    int wait = waitTimeouts(from);
    if (offer.priority() <= priority
        || now - firstTick < wait * timeoutTicks
        || leader.isTransferring()
        || isChangingMembers()
        || !core.transferLeadership(from)) {
      return false;
    }
    streaks.remove(from);
    backoffs.put(from, new Backoff(Math.min(2 * wait, WAIT_TIMEOUTS_MAX), now));
    return true;
  }

  // Proposals wait during a transfer until the member has the whole log, and reads afterwards until
  // it has applied it. So it must not lag by more than the interval of its offers.
  private boolean continues(Streak streak, long from, Offer offer) {
    return streak.offer().term() == offer.term()
        && streak.offer().priority() == offer.priority()
        && Math.min(offer.applied(), matchOf(from)) >= streak.commit();
  }

  private long matchOf(long member) {
    for (Progress progress : core.progress()) {
      if (progress.id() == member) {
        return progress.match();
      }
    }
    return 0;
  }

  private int waitTimeouts(long member) {
    Backoff backoff = backoffs.get(member);
    return backoff == null ? WAIT_TIMEOUTS_MIN : backoff.waitTimeouts();
  }

  private boolean isChangingMembers() {
    return core.membership().isJoint() || core.log().hasUnappliedConfChange(core.log().last());
  }

  /** The connection to {@code member} broke: its wait begins again. */
  public void unreachable(long member) {
    streaks.remove(member);
  }

  /** This leader was told to step down, and does not ask for leadership back for a while. */
  public void abstain() {
    nextOfferTick = now + ABSTAIN_TIMEOUTS * timeoutTicks;
  }

  /**
   * Who should lead if this member stops: the member of the highest priority that offers and keeps
   * up, or {@link HardState#NOBODY}.
   */
  public long successor() {
    long best = HardState.NOBODY;
    long highest = 0;
    for (Map.Entry<Long, Streak> each : streaks.entrySet()) {
      Streak streak = each.getValue();
      if (streak.lastTick() > streak.firstTick() && streak.offer().priority() > highest) {
        best = each.getKey();
        highest = streak.offer().priority();
      }
    }
    return best;
  }
}
