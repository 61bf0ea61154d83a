package io.quorate.core.statemachine;

import io.quorate.base.Ancestry;
import io.quorate.core.auth.AuthChange;
import io.quorate.core.auth.AuthInfo;
import io.quorate.core.auth.AuthState;
import java.util.function.Supplier;

/** What an entry changed besides keys, members and alarms. */
public sealed interface StateChange {
  /** Lease {@code id} was granted for {@code ttl} seconds. */
  record LeaseGranted(long id, long ttl) implements StateChange {}

  /** Lease {@code id} was revoked. */
  record LeaseRevoked(long id) implements StateChange {}

  /**
   * A new leader gives lease {@code id} only {@code remainingTtl} seconds; 0 for all of its TTL.
   */
  record LeaseCheckpointed(long id, long remainingTtl) implements StateChange {}

  /**
   * The store was compacted.
   *
   * @param previous the compact revision until then, or {@link
   *     io.quorate.core.mvcc.KvStore#NEVER_COMPACTED}
   * @param revision the compact revision from then on
   */
  record Compacted(long previous, long revision) implements StateChange {}

  /** A timeline has begun. If it has skipped revisions, a {@link Compacted} follows. */
  record Forked(Ancestry.Fork fork) implements StateChange {}

  /**
   * Users, roles or authentication have changed.
   *
   * @param latest returns them as of the last applied entry, on the thread that applies. Each state
   *     has its own map of all users, so a batch must not keep one for each entry
   */
  record AuthChanged(AuthChange change, Supplier<AuthState> latest) implements StateChange {}

  /**
   * A user has logged in, perhaps at another member.
   *
   * @param tokenPrefix the random part of its token, or empty
   * @param index the index of the login's entry
   */
  record LoggedIn(String tokenPrefix, long index, AuthInfo user) implements StateChange {
    /** Keeps the token out of logs. */
    @Override
    public String toString() {
      return "LoggedIn[user=" + user.username() + "]";
    }
  }
}
