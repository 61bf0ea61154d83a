package io.quorate.node.watch;

import io.quorate.core.mvcc.WrittenRevision;
import io.quorate.core.watch.RevisionEvents;
import io.quorate.node.store.CompactionHold;
import io.quorate.platform.heap.HeapClaim;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Passes new revisions to the {@link WatchActor}. Applying never waits for watches. So if the actor
 * is too far behind, or a revision is too large for memory, the actor hears only the number, and
 * watches read the events from the store. That delay is not theirs, so a hold keeps compaction from
 * overtaking them. For the thread that applies entries.
 */
public final class WatchFeed {
  private final ActorRef<WatchActor.Command> actor;
  private final long backlogBytesMax;
  private final HeapClaim backlog;
  private final CompactionHold holds;
  private final BooleanSupplier wantsPrevious;

  /** A feed that lets events of about {@code backlogBytesMax} wait for {@code actor}. */
  public WatchFeed(
      ActorRef<WatchActor.Command> actor,
      CompactionHold holds,
      HeapClaim backlog,
      long backlogBytesMax,
      BooleanSupplier wantsPrevious) {
    this.wantsPrevious = wantsPrevious;
    this.holds = holds;
    this.backlog = backlog;
    this.actor = actor;
    this.backlogBytesMax = backlogBytesMax;
  }

  /** Whether the next writes are to read previous pairs. Otherwise a watch reads them later. */
  public boolean wantsPrevious() {
    return wantsPrevious.getAsBoolean();
  }

  /** The store has written {@code revisions}, in order. */
  public void written(List<WrittenRevision> revisions) {
    if (backlog.bytes() > backlogBytesMax
        || revisions.stream().anyMatch(WrittenRevision::isLarge)) {
      CompactionHold.Hold hold = holds.take(revisions.get(0).revision() - 1);
      actor.tell(
          new WatchActor.Stored(revisions.get(revisions.size() - 1).revision(), hold::close));
      return;
    }
    List<RevisionEvents> changes = new ArrayList<>(revisions.size());
    long bytes = 0;
    for (WrittenRevision each : revisions) {
      changes.add(new RevisionEvents(each.revision(), each.events()));
      bytes += each.eventBytes();
    }
    long queued = bytes;
    backlog.add(queued);
    WatchActor.Applied applied = new WatchActor.Applied(changes, () -> backlog.release(queued));
    if (revisions.stream().allMatch(WrittenRevision::hasPrevious)) {
      actor.tell(applied);
    } else {
      // A watch that wants them may be in the mailbox already.
      CompactionHold.Hold hold = holds.take(revisions.get(0).revision() - 1);
      actor.tell(new WatchActor.AppliedWithoutPrevious(applied, hold::close));
    }
  }

  /** The store was compacted at {@code revision}. */
  public void compacted(long revision) {
    actor.tell(new WatchActor.Compacted(revision));
  }

  /** A snapshot has replaced the store, or a fork has skipped revisions. */
  public void restored(long revision, long compacted) {
    actor.tell(new WatchActor.Restored(revision, compacted));
  }
}
