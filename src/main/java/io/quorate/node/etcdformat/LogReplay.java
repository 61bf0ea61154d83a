package io.quorate.node.etcdformat;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.core.auth.AuthChange;
import io.quorate.core.auth.AuthState;
import io.quorate.core.auth.Permission;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.statemachine.AccessCheck;
import io.quorate.core.statemachine.CommandCodec.DecodedCommand;
import io.quorate.core.statemachine.QuotaCost;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.node.store.StoppedStore;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Applies the entries of etcd's WAL that its backend does not contain.
 *
 * <p>Quorate follows the rules of etcd 3.7. Earlier releases accept more, and a directory does not
 * record the patch release that wrote it. So the replay stops at a request that fails here, unless
 * it fails in every release.
 */
final class LogReplay {
  private static final Set<EtcdError> OF_ACCESS =
      EnumSet.of(EtcdError.PERMISSION_DENIED, EtcdError.USER_EMPTY, EtcdError.AUTH_OLD_REVISION);

  private static final Set<EtcdError> OF_REVISIONS =
      EnumSet.of(EtcdError.COMPACTED, EtcdError.FUTURE_REV);

  /** The errors whose conditions have not changed since 3.5.0. */
  private static final Set<EtcdError> UNCHANGED =
      EnumSet.of(
          EtcdError.CORRUPT,
          EtcdError.KEY_NOT_FOUND,
          EtcdError.LEASE_EXIST,
          EtcdError.LEASE_NOT_FOUND,
          EtcdError.LEASE_TTL_TOO_LARGE,
          EtcdError.PERMISSION_NOT_GRANTED,
          EtcdError.ROLE_ALREADY_EXIST,
          EtcdError.ROLE_EMPTY,
          EtcdError.ROLE_NOT_FOUND,
          EtcdError.ROLE_NOT_GRANTED,
          EtcdError.ROOT_ROLE_NOT_EXIST,
          EtcdError.ROOT_USER_NOT_EXIST,
          EtcdError.USER_ALREADY_EXIST,
          EtcdError.USER_NOT_FOUND);

  private final StoppedStore target;
  private final boolean hasSameRules;

  /**
   * @param hasSameRules whether etcd 3.7 wrote the WAL
   */
  LogReplay(StoppedStore target, boolean hasSameRules) {
    this.target = target;
    this.hasSameRules = hasSameRules;
  }

  /**
   * Applies the next entry.
   *
   * @throws IllegalArgumentException if it may have had another effect in etcd
   */
  void apply(EtcdLog.Entry entry) {
    DecodedCommand request = entry.normal() ? RaftRequestCodec.decode(entry.data()) : null;
    if (request == null) {
      target.apply(machine -> machine.applyNoOp(entry.index(), entry.term()));
      return;
    }
    checkSameEffect(request.command(), target.auth());
    EtcdException error =
        target.apply(machine -> machine.apply(entry.index(), entry.term(), request, null)).error();
    if (error != null && !hasSameRules && !failsInEveryRelease(request, error)) {
      throw RaftRequestCodec.unsupported(
          "a request that only some releases of etcd reject (" + error.text() + ")");
    }
  }

  private boolean failsInEveryRelease(DecodedCommand request, EtcdException error) {
    KvOp.Txn txn =
        request.command() instanceof StateMachineCommand.Write write
                && write.op() instanceof KvOp.Txn whole
            ? new KvOp.Txn(whole.compares(), checked(whole.success()), checked(whole.failure()))
            : null;
    if (isOneOf(OF_ACCESS, error)) {
      return txn == null || isDenied(new AccessCheck(target.auth(), request.client()), txn);
    } else if (isOneOf(OF_REVISIONS, error)) {
      return txn == null;
    } else if (isOneOf(Set.of(EtcdError.NO_SPACE), error)) {
      return txn == null || QuotaCost.of(txn) > 0;
    } else if (isOneOf(Set.of(EtcdError.INVALID_AUTH_MGMT), error)) {
      // Early releases grant permissions on empty ranges.
      return !(request.command() instanceof StateMachineCommand.ChangeAuth change
          && change.change() instanceof AuthChange.RoleGrantPermission);
    }
    return isOneOf(UNCHANGED, error);
  }

  /**
   * What every release checks in a transaction. That excludes nested transactions, the lease and
   * the previous value of a put, and reads, which only the member that serves the client executes.
   */
  private static List<KvOp> checked(List<KvOp> ops) {
    List<KvOp> checked = new ArrayList<>();
    for (KvOp op : ops) {
      if (op instanceof KvOp.Put put) {
        checked.add(new KvOp.Put(put.key(), put.value(), 0, false, false, false));
      } else if (op instanceof KvOp.DeleteRange) {
        checked.add(op);
      }
    }
    return checked;
  }

  private static boolean isDenied(AccessCheck access, KvOp op) {
    try {
      access.execute(op, (lease, visitor) -> {});
      return false;
    } catch (EtcdException denied) {
      return true;
    }
  }

  private static boolean isOneOf(Set<EtcdError> errors, EtcdException error) {
    return errors.stream().anyMatch(each -> each.text().equals(error.text()));
  }

  /**
   * Refuses a repeated grant that may have another effect on {@code auth} here. Of the permissions
   * that begin with one key, etcd replaces only the first, and their order is not defined.
   */
  private static void checkSameEffect(StateMachineCommand command, AuthState auth) {
    if (command instanceof StateMachineCommand.ChangeAuth change
        && change.change() instanceof AuthChange.RoleGrantPermission grant) {
      List<Bytes> ends =
          auth.roles().stream()
              .filter(role -> role.name().equals(grant.role()))
              .flatMap(role -> role.permissions().stream())
              .filter(present -> present.key().equals(grant.permission().key()))
              .map(Permission::rangeEnd)
              .toList();
      if (ends.size() > 1 && ends.contains(grant.permission().rangeEnd())) {
        throw RaftRequestCodec.unsupported(
            "a repeated grant to role " + grant.role() + " with a different effect in Quorate");
      }
    }
  }
}
