package io.quorate.simulator.check;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.base.SeededRandom;
import io.quorate.core.auth.AuthChange;
import io.quorate.core.auth.AuthInfo;
import io.quorate.core.auth.Permission;
import io.quorate.core.auth.Role;
import io.quorate.core.auth.User;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.statemachine.Requester;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.simulator.SimRequest;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The plain model of who may change what, with authentication enabled. There are two users: root,
 * and a guest with at most two permissions, for all keys and for those from "a" to "l".
 */
public final class RightsModel {
  public static final String GUEST = "guest";

  private static final User.Password PASSWORD = User.Password.ofHash(Bytes.utf8("hash"));
  private static final Permission ALL =
      new Permission(Permission.Type.READWRITE, Permission.OPEN_END, Permission.OPEN_END);
  private static final Permission SOME =
      new Permission(Permission.Type.READWRITE, Bytes.utf8("a"), Bytes.utf8("l"));

  /** What the store of a new cluster has applied. */
  public static final List<AuthChange> SETUP =
      List.of(
          new AuthChange.UserAdd(User.ROOT, PASSWORD),
          new AuthChange.UserGrantRole(User.ROOT, Role.ROOT),
          new AuthChange.UserAdd(GUEST, PASSWORD),
          new AuthChange.RoleAdd(GUEST),
          new AuthChange.UserGrantRole(GUEST, GUEST),
          new AuthChange.RoleGrantPermission(GUEST, SOME),
          new AuthChange.Enable());

  private final LongFunction<List<Bytes>> keysOfLease;
  private final Map<Bytes, Permission> permissions = new TreeMap<>(Map.of(SOME.key(), SOME));
  // It begins at 1, and each step of the setup but the last one raises it.
  private long revision = SETUP.size();

  RightsModel(LongFunction<List<Bytes>> keysOfLease) {
    this.keysOfLease = keysOfLease;
  }

  /** Grants, changes or revokes one of the two permissions. */
  public static AuthChange anyChange(SeededRandom random) {
    Permission range = random.chance(500) ? ALL : SOME;
    if (random.chance(250)) {
      return new AuthChange.RoleRevokePermission(GUEST, range.key(), range.rangeEnd());
    }
    Permission.Type type = Permission.Type.values()[random.nextInt(3)];
    return new AuthChange.RoleGrantPermission(
        GUEST, new Permission(type, range.key(), range.rangeEnd()));
  }

  /** Applies {@code proposal} to the rights; throws the error with which it must be refused. */
  public void apply(SimRequest.Proposal proposal) {
    AuthInfo login = proposal.login();
    StateMachineCommand command = proposal.command();
    if (proposal.requester() instanceof Requester.Client) {
      checkRoot(login);
    } else if (command instanceof StateMachineCommand.ChangeAuth change) {
      checkRoot(login);
      change(change.change());
    } else if (command instanceof StateMachineCommand.Write write) {
      check(login, write.op());
    } else if (command instanceof StateMachineCommand.LeaseRevoke revoke) {
      checkLease(login, revoke.id());
    }
  }

  private void change(AuthChange change) {
    if (change instanceof AuthChange.RoleGrantPermission grant) {
      permissions.put(grant.permission().key(), grant.permission());
    } else {
      Bytes key = ((AuthChange.RoleRevokePermission) change).key();
      require(permissions.remove(key) != null, EtcdError.PERMISSION_NOT_GRANTED);
    }
    revision++;
  }

  private void check(@Nullable AuthInfo login, KvOp op) {
    if (op instanceof KvOp.Range range) {
      check(login, Permission.Type.READ, range.keys());
    } else if (op instanceof KvOp.Put put) {
      checkWrite(login, KeyRange.single(put.key()), put.prevKv());
      checkLease(login, put.lease());
    } else if (op instanceof KvOp.DeleteRange delete) {
      checkWrite(login, delete.keys(), delete.prevKv());
    } else if (op instanceof KvOp.Txn txn) {
      txn.compares().forEach(compare -> check(login, Permission.Type.READ, compare.keys()));
      txn.success().forEach(each -> check(login, each));
      txn.failure().forEach(each -> check(login, each));
    }
  }

  private void checkWrite(@Nullable AuthInfo login, KeyRange keys, boolean readsPrevious) {
    check(login, Permission.Type.WRITE, keys);
    if (readsPrevious) {
      check(login, Permission.Type.READ, keys);
    }
  }

  private void checkLease(@Nullable AuthInfo login, long lease) {
    if (!isRoot(login)) {
      for (Bytes key : keysOfLease.apply(lease)) {
        check(login, Permission.Type.WRITE, KeyRange.single(key));
      }
    }
  }

  private void check(@Nullable AuthInfo login, Permission.Type type, KeyRange keys) {
    require(login != null, EtcdError.USER_EMPTY);
    require(login.revision() >= revision, EtcdError.AUTH_OLD_REVISION);
    require(
        isRoot(login) || permissions.values().stream().anyMatch(each -> allows(each, type, keys)),
        EtcdError.PERMISSION_DENIED);
  }

  private static boolean allows(Permission permission, Permission.Type type, KeyRange keys) {
    KeyRange granted = KeyRange.ofRequest(permission.key(), permission.rangeEnd());
    return (permission.type() == type || permission.type() == Permission.Type.READWRITE)
        && granted.contains(keys.from())
        && (granted.to() == null || (keys.to() != null && keys.to().compareTo(granted.to()) <= 0));
  }

  private static void checkRoot(@Nullable AuthInfo login) {
    require(login != null, EtcdError.USER_EMPTY);
    require(isRoot(login), EtcdError.PERMISSION_DENIED);
  }

  private static boolean isRoot(@Nullable AuthInfo login) {
    return login != null && login.username().equals(User.ROOT);
  }

  private static void require(boolean holds, EtcdError otherwise) {
    if (!holds) {
      throw otherwise.exception();
    }
  }
}
