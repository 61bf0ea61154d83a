package io.quorate.core.statemachine;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.core.auth.AuthInfo;
import io.quorate.core.auth.AuthState;
import org.jspecify.annotations.Nullable;

/**
 * Who has asked for a change that members make by themselves, too, but among clients only root: a
 * compaction, an alarm, a downgrade, or a change of the members. A client that has not logged in is
 * a requester like any other, so its entry cannot pass for that of a member.
 */
public sealed interface Requester {
  /** The requester of every entry that names none. */
  Requester MEMBER = new Member();

  /** A member, which needs no rights. */
  record Member() implements Requester {
    @Override
    public void checkRoot(AuthState auth) {}
  }

  /**
   * A client.
   *
   * @param login its user; null if it has not logged in, or while authentication is disabled
   */
  record Client(@Nullable AuthInfo login) implements Requester {
    @Override
    public void checkRoot(AuthState auth) {
      auth.checkRoot(login);
    }

    /** Appends this to {@code out}. */
    public void writeTo(ByteWriter out) {
      out.put(login != null);
      if (login != null) {
        out.putText(login.username()).putVarLong(login.revision());
      }
    }

    /** Reads what {@link #writeTo} has written. */
    public static Client read(ByteReader in) {
      return new Client(in.getBoolean() ? new AuthInfo(in.getText(), in.getVarLong()) : null);
    }
  }

  /** Refuses a client that does not have the role root in {@code auth}. */
  void checkRoot(AuthState auth);
}
