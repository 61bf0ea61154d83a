package io.quorate.node.members;

import io.quorate.base.FormatVersions;
import io.quorate.core.raft.ConfChange;
import io.quorate.core.statemachine.CommandResponse;
import io.quorate.core.statemachine.MemberChange;
import io.quorate.core.statemachine.Requester;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.node.raft.MemberState;
import io.quorate.node.raft.RaftRequests;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Proposes the changes that only root may request. The entry names its {@link Requester}, whose
 * rights are checked when it is applied. Any thread.
 *
 * <p>Earlier releases cannot read such an entry. Unless every member is known to read it, the
 * rights are checked here instead, after a linearizable read, and the entry names nobody. So old
 * and new members apply every entry alike.
 */
public final class RootRequests {
  private final MemberState state;
  private final RaftRequests requests;
  private final PeerCapabilities formats;

  RootRequests(MemberState state, RaftRequests requests, PeerCapabilities formats) {
    this.state = state;
    this.requests = requests;
    this.formats = formats;
  }

  /** Proposes {@code command}; completes when it is applied here. */
  public CompletionStage<CommandResponse> propose(
      Requester requester, StateMachineCommand command) {
    return toName(requester).thenCompose(named -> requests.proposeRequested(named, command));
  }

  /** Proposes a membership change, as {@link RaftRequests#proposeChange}. */
  CompletionStage<CommandResponse> proposeChange(
      List<ConfChange.Step> voting,
      List<MemberChange.Step> steps,
      int learnersMax,
      Requester requester) {
    return toName(requester)
        .thenCompose(named -> requests.proposeChange(voting, steps, learnersMax, named));
  }

  /** The requester that the entry names; fails if the rights are checked here, and are missing. */
  CompletionStage<Requester> toName(Requester requester) {
    if (requester instanceof Requester.Member) {
      return CompletableFuture.completedFuture(requester);
    }
    return formats
        .allRead(FormatVersions.DATA_DIR_WITH_REQUESTERS)
        .thenCompose(
            all -> all ? CompletableFuture.completedFuture(requester) : checkHere(requester));
  }

  private CompletionStage<Requester> checkHere(Requester requester) {
    return requests
        .readIndex()
        .thenApply(confirmed -> {
          requester.checkRoot(state.auth());
          return Requester.MEMBER;
        });
  }
}
