package io.quorate.node.lease;

import io.quorate.base.Bytes;
import io.quorate.core.auth.AuthInfo;
import io.quorate.core.statemachine.CommandResponse;
import io.quorate.core.statemachine.StateMachineCommand;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What leases need of their member. Any thread; nothing blocks. Stages fail with an {@link
 * io.quorate.base.EtcdException} that a client may see.
 */
public interface LeasePort {
  /**
   * Proposes a command on leases, on any member. Completes when it is applied here and {@link
   * LeaseActor} has heard of it.
   *
   * @param client whom it acts for; null for the member itself, or if nobody has logged in
   */
  CompletionStage<CommandResponse> propose(@Nullable AuthInfo client, StateMachineCommand command);

  /**
   * Like {@link #propose}, but fails unless this member leads {@code term}: for decisions that only
   * that leader can make.
   */
  CompletionStage<CommandResponse> proposeAsLeader(StateMachineCommand command, long term);

  /**
   * Completes when everything that is committed now is applied and {@link LeaseActor} has heard of
   * it.
   */
  CompletionStage<Void> awaitApplied();

  /**
   * Whether this member leads and is the only member. Then no other one can have replaced it, and
   * {@link #confirmLeadership} is not needed.
   */
  boolean leadsAlone();

  /** Asks a quorum whether this member still leads; true if it led after the call. */
  CompletionStage<Boolean> confirmLeadership();

  /**
   * Renews a lease at the leader, which is another member or still unknown. Retries until the
   * request times out. The result is its TTL in seconds, 0 if the lease does not exist.
   */
  CompletionStage<Long> renewAtLeader(long id);

  /** There are so many {@code leases} now. */
  void counted(int leases);

  /** The number of leases, as of a moment ago. */
  int count();

  /** This member has renewed a lease, as leader. */
  default void renewed() {}

  /** A lease has expired on this member, as leader. */
  default void expired() {}

  /** Asks the leader for the TTL of a lease, with retries as in {@link #renewAtLeader}. */
  CompletionStage<LeaseTimeToLive> timeToLiveAtLeader(long id, boolean keys);

  /** The keys that are attached to leases. A check fails with the first error that it throws. */
  interface Keys {
    /** Those of a lease in order; none if it does not exist. Fails if they exceed the memory. */
    CompletionStage<List<Bytes>> list(long id);

    /** Passes each key of a lease to {@code check} if that is quick, or else returns false. */
    CompletionStage<Boolean> checkIfFew(long id, Consumer<Bytes> check);

    /** Passes each key of the leases to {@code check}. */
    CompletionStage<Void> check(List<Long> ids, Consumer<Bytes> check);
  }

  /** The keys of this member's store. */
  Keys keys();

  /** Proposes a command of this member; completes when it is committed, before it is applied. */
  CompletionStage<?> commit(StateMachineCommand command);

  /** An index up to which the {@link LeaseActor} was told of all changes. */
  long appliedIndex();
}
