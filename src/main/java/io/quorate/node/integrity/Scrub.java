package io.quorate.node.integrity;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.Revision;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads the whole store in small steps, again and again, to find corruption while other members can
 * still repair it: first the keys, then the revisions. It verifies the checksum of each row. It
 * also compares digests of revisions with other members, since a row may be wrong together with its
 * checksum. It stays at a finding until that is gone.
 *
 * <p>Pure; {@link ScrubRunner} is its shell. One step is:
 *
 * <pre>
 * question = scrub.read(view, checkpoint)
 * answers  = other.answer(itsView, itsCheckpoint, question), of each other member that replies
 * verdict  = scrub.judge(answers, voters)
 * </pre>
 *
 * <p>One step at a time. Any thread may call {@link #answer} and {@link #finding}.
 */
public final class Scrub {
  /**
   * How often a step is compared: other members may have to write the rows first, or to finish a
   * compaction.
   */
  static final int TRIES_MAX = 15;

  private static final ScrubStep.Position FIRST = new ScrubStep.Keys(Bytes.EMPTY);

  /**
   * The checkpoint that a view shows. Members have equal rows where the same compaction has
   * finished.
   *
   * @param revision its newest revision; rows above it belong to an unfinished one
   * @param compacted its compact revision
   * @param settled whether that compaction has removed all obsolete rows
   */
  public record Checkpoint(long revision, long compacted, boolean settled) {}

  /**
   * Asks another member to read the same step.
   *
   * @param last the last revision to read; the checkpoint of that member must contain it
   * @param compacted the revision of the last compaction, which must have finished there, too
   */
  public record StepRequest(ScrubStep.Position from, Revision last, long compacted) {
    Bytes encode() {
      ByteWriter out = new ByteWriter(64).putLong(compacted);
      out.putLong(last.main()).putInt(last.sub());
      if (from instanceof ScrubStep.Keys keys) {
        return out.put(true).putBytes(keys.from()).toBytes();
      }
      Revision after = ((ScrubStep.Revisions) from).after();
      return out.put(false).putLong(after.main()).putInt(after.sub()).toBytes();
    }

    static StepRequest decode(Bytes bytes) {
      ByteReader in = new ByteReader(bytes);
      long compacted = in.getLong();
      Revision last = new Revision(in.getLong(), in.getInt());
      ScrubStep.Position from =
          in.getBoolean()
              ? new ScrubStep.Keys(in.getBytes())
              : new ScrubStep.Revisions(new Revision(in.getLong(), in.getInt()));
      return new StepRequest(from, last, compacted);
    }
  }

  private final long self;
  private final boolean mayRebuild;
  private ScrubStep.Position place = FIRST;
  // Repeated steps keep it, so that other members can catch up with it.
  private Revision limit = Revision.START;
  private int tries;
  private volatile @Nullable ScrubStep step;

  /**
   * A scrub of the store of member {@code self}.
   *
   * @param mayRebuild false if the derived tables have just been rebuilt: doing that again would
   *     not help
   */
  public Scrub(long self, boolean mayRebuild) {
    this.self = self;
    this.mayRebuild = mayRebuild;
  }

  /** Reads the next step. Returns what to ask the other members; null if there is nothing. */
  public @Nullable StepRequest read(DiskView view, Checkpoint checkpoint) {
    if (tries == 0 || limit.main() > checkpoint.revision()) {
      limit = new Revision(checkpoint.revision(), Integer.MAX_VALUE);
    }
    ScrubStep read = ScrubStep.read(view, place, limit);
    step = read;
    if (read.finding() != null) {
      // Also during a compaction, which may be waiting for the repair of this very row.
      return new StepRequest(read.end(), limit, checkpoint.compacted());
    }
    if (!checkpoint.settled() || !needsOthers(read)) {
      return null;
    }
    Revision last = read.more() ? ((ScrubStep.Revisions) read.end()).after() : limit;
    return new StepRequest(place, last, checkpoint.compacted());
  }

  /** What this member answers to the {@code question} of another one; null if it cannot tell. */
  public @Nullable DigestReply answer(DiskView view, Checkpoint checkpoint, StepRequest question) {
    if (finding() != null) {
      return new DigestReply.Damaged();
    }
    boolean comparable =
        checkpoint.settled()
            && checkpoint.compacted() == question.compacted()
            && checkpoint.revision() >= question.last().main();
    return comparable ? answerOf(ScrubStep.read(view, question.from(), question.last())) : null;
  }

  /**
   * Ends the step that was read.
   *
   * @param others the answers of other members, by id; empty if there was no question
   * @param voters all voters, whether they have answered or not
   */
  public Verdict judge(Map<Long, DigestReply> others, Set<Long> voters) {
    ScrubStep read = Objects.requireNonNull(step, "no step was read");
    Map<Long, DigestReply> answers = new TreeMap<>(others);
    answers.put(self, answerOf(read));
    tries = Math.min(tries + 1, TRIES_MAX);
    ScrubStep.Finding finding = read.finding();
    if (finding != null) {
      return finding.derived() && mayRebuild
          ? Verdict.ofDerived(self, answers, voters, tries < TRIES_MAX)
          : Verdict.of(self, answers, voters);
    }
    Verdict verdict = needsOthers(read) ? Verdict.of(self, answers, voters) : Verdict.SOUND;
    if (verdict != Verdict.ASK_AGAIN || tries == TRIES_MAX) {
      advance(read);
    }
    return verdict;
  }

  /** The finding of the last step; null if it had none. */
  public ScrubStep.@Nullable Finding finding() {
    ScrubStep read = step;
    return read == null ? null : read.finding();
  }

  /** Whether the next step begins a new pass over the store. */
  public boolean isBetweenPasses() {
    return tries == 0 && place.equals(FIRST);
  }

  /** The revision up to which this pass has read; 0 while it reads the keys. */
  long revisionReached() {
    return place instanceof ScrubStep.Revisions at ? at.after().main() : 0;
  }

  private static boolean needsOthers(ScrubStep read) {
    return read.finding() != null
        || (read.end() instanceof ScrubStep.Revisions end && !end.after().equals(Revision.START));
  }

  private static DigestReply answerOf(ScrubStep read) {
    return read.finding() == null
        ? new DigestReply.Sound(read.digest())
        : new DigestReply.Damaged();
  }

  private void advance(ScrubStep read) {
    tries = 0;
    if (read.more()) {
      place = read.end();
    } else {
      place = place instanceof ScrubStep.Keys ? new ScrubStep.Revisions(Revision.START) : FIRST;
    }
  }
}
