package io.quorate.node;

import io.quorate.core.auth.AuthChange;
import io.quorate.core.auth.AuthState;
import io.quorate.core.statemachine.StateChange;
import io.quorate.node.raft.MemberState;
import org.jspecify.annotations.Nullable;

/** Passes on changes of users and logins, on the thread that applies entries. */
final class AuthChangeListener {
  private final MemberState state;
  private final LoginListener logins;
  private @Nullable AuthState unpublished;

  AuthChangeListener(MemberState state, LoginListener logins) {
    this.state = state;
    this.logins = logins;
  }

  void changed(StateChange.AuthChanged changed) {
    unpublished = changed.latest().get();
    AuthChange change = changed.change();
    if (change instanceof AuthChange.UserDelete deleted) {
      logins.ended(deleted.user());
    } else if (change instanceof AuthChange.UserChangePassword password) {
      logins.ended(password.user());
    } else if (change instanceof AuthChange.Disable) {
      logins.allEnded();
    }
  }

  /** Publishes the users of a batch, after the logins that it has ended are gone. */
  void batchApplied() {
    if (unpublished != null) {
      state.update(unpublished);
      unpublished = null;
    }
  }

  void loggedIn(StateChange.LoggedIn login) {
    logins.loggedIn(login.tokenPrefix(), login.index(), login.user());
  }

  /** A snapshot has replaced the state: nobody knows which logins have ended in the meantime. */
  void restored() {
    logins.allEnded();
  }
}
