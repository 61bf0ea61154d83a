package io.quorate.core.statemachine;

import io.quorate.core.auth.AuthInfo;
import io.quorate.core.mvcc.PairMeter;
import io.quorate.core.mvcc.WrittenRevision;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The entry that the {@link StateMachine} is applying, and what it has changed so far. */
final class EntryInProgress {
  final long index;
  final long term;
  final long proposalId;
  // Whom the entry acts for, and the meter of a client who waits for its response at this member.
  final @Nullable AuthInfo client;
  final @Nullable PairMeter meter;
  WrittenRevision written = WrittenRevision.NONE;
  List<StateChange> changes = List.of();

  EntryInProgress(
      long index,
      long term,
      long proposalId,
      @Nullable AuthInfo client,
      @Nullable PairMeter meter) {
    this.index = index;
    this.term = term;
    this.proposalId = proposalId;
    this.client = client;
    this.meter = meter;
  }
}
