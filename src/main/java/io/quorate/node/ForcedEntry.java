package io.quorate.node;

import io.quorate.base.Ancestry;
import io.quorate.base.Ancestry.Cause;
import io.quorate.base.ClusterFormat;
import io.quorate.base.Membership;
import io.quorate.core.raft.ConfChange;
import io.quorate.core.statemachine.ForkRequest;
import io.quorate.core.statemachine.MemberChange;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.node.config.Forcing;
import io.quorate.node.config.Host;
import io.quorate.node.config.NodeSettings;
import io.quorate.storage.journal.LogContent;
import io.quorate.storage.journal.LogFiles;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The log entry with which a member continues its cluster alone. It also begins a timeline, so that
 * both happen or neither, and again whenever the log is replayed.
 */
final class ForcedEntry {
  private ForcedEntry() {}

  /**
   * The entry for this start, if it is forced. Blocks.
   *
   * @param raiseFormat makes earlier releases refuse the data directory, durably
   */
  static Optional<ConfChange> of(
      NodeSettings settings,
      StoreMeta store,
      Host host,
      Instant now,
      Consumer<ClusterFormat> raiseFormat)
      throws IOException {
    Forcing forcing = settings.cluster().forcing();
    if (forcing == Forcing.NONE) {
      return Optional.empty();
    }
    MemberChange change = MemberChange.keepOnly(settings.self());
    LogContent log = LogFiles.open(settings.journalDir()).content(0);
    boolean isSole = isSoleVoter(settings, store, log);
    if (forcing != Forcing.FLAG || !isSole) {
      long committed = Math.max(log.hardState().commit(), store.appliedIndex());
      raiseFormat.accept(ClusterFormat.FORKS);
      long byClock = Math.max(ForkRequest.NO_SKIP + 1, Ancestry.firstRevisionAt(now));
      change =
          change.with(
              new ForkRequest(
                  1 + host.random(Long.MAX_VALUE),
                  settings.cluster().id(),
                  forcing == Forcing.FLAG ? ForkRequest.NO_SKIP : byClock,
                  now,
                  forcing == Forcing.REPAIR ? Cause.REPAIR : Cause.FORCED_CLUSTER,
                  isSole ? 0 : Math.max(0, log.lastIndex() - committed)));
    }
    return Optional.of(ConfChange.forced(settings.self().id(), change.encode()));
  }

  /**
   * Whether no write can have been committed without this member. A change that it has not applied
   * adds at most one voter, which is no majority.
   */
  private static boolean isSoleVoter(NodeSettings settings, StoreMeta store, LogContent log) {
    Membership logged = log.members();
    Membership last =
        logged != null && log.membersIndex() > store.appliedIndex() ? logged : store.membership();
    return last.outgoing().isEmpty() && last.voters().equals(Set.of(settings.self().id()));
  }
}
