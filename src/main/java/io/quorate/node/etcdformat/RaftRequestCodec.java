package io.quorate.node.etcdformat;

import static io.quorate.node.commands.AuthRequests.change;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.base.Bytes;
import io.quorate.base.CodedEnum;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.core.auth.AuthChange;
import io.quorate.core.auth.AuthInfo;
import io.quorate.core.auth.User;
import io.quorate.core.statemachine.Alarm;
import io.quorate.core.statemachine.CommandCodec.DecodedCommand;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.core.statemachine.StateMachineCommand.ChangeAuth;
import io.quorate.core.statemachine.StateMachineCommand.LeaseCheckpoints.RemainingTtl;
import io.quorate.core.statemachine.StateMachineCommand.Write;
import io.quorate.node.commands.AuthRequests;
import io.quorate.node.commands.KvRequests;
import io.quorate.proto.etcd.AlarmRequest;
import io.quorate.proto.etcd.AuthUserAddRequest;
import io.quorate.proto.etcd.AuthUserChangePasswordRequest;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.files.WalRequest;
import java.util.Collections;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns a request in etcd's log, {@code InternalRaftRequest}, into the command with the same
 * effect. Requests that only change the former cluster, or nothing, have none: versions, attributes
 * of members, logins and reads.
 */
final class RaftRequestCodec {
  /** The errors of requests that etcd writes to its log, and refuses when it applies them. */
  private static final Set<String> REFUSED_BY_ETCD =
      Set.of(EtcdError.PERMISSION_NOT_GIVEN.text(), AuthRequests.noPassword().text());

  private RaftRequestCodec() {}

  /**
   * The command of an entry; null if it has none.
   *
   * @throws IllegalArgumentException if it is no request of etcd 3.5 to 3.7, or would have another
   *     effect here
   */
  static @Nullable DecodedCommand decode(Bytes entry) {
    try {
      return decodeRequest(entry);
    } catch (EtcdException refused) {
      if (REFUSED_BY_ETCD.contains(refused.text())) {
        return null;
      }
      throw unsupported("a request that only etcd accepts (" + refused.text() + ")");
    } catch (InvalidProtocolBufferException e) {
      // etcd 3.5 and older had another store for the cluster version and the attributes of members.
      // etcd skips its requests since 3.7.4.
      if (LegacyRequest.isOfMetadata(entry)) {
        return null;
      }
      throw unsupported("an entry that is not a v3 request");
    }
  }

  private static @Nullable DecodedCommand decodeRequest(Bytes entry)
      throws InvalidProtocolBufferException {
    WalRequest request = WalRequest.parseFrom(entry.unsafeArray());
    if (request.hasV2Method()) {
      throw new InvalidProtocolBufferException("another kind of request");
    }
    Set<Integer> unknown = request.getUnknownFields().asMap().keySet();
    if (!unknown.isEmpty()) {
      throw new IllegalArgumentException("it has the unknown request " + Collections.min(unknown));
    }
    String name = request.getClient().getName().toStringUtf8();
    AuthInfo client =
        name.isEmpty() ? null : new AuthInfo(name, request.getClient().getAuthRevision());
    StateMachineCommand command = command(request);
    return command == null ? null : new DecodedCommand(0, client, command, 0);
  }

  private static @Nullable StateMachineCommand command(WalRequest request) {
    return switch (request.getRequestCase()) {
      case PUT -> new Write(KvRequests.put(request.getPut()));
      case DELETE_RANGE -> new Write(KvRequests.delete(request.getDeleteRange()));
      case TXN -> txn(request.getTxn());
      case COMPACTION -> new StateMachineCommand.Compact(request.getCompaction().getRevision());
      case LEASE_GRANT ->
          new StateMachineCommand.LeaseGrant(
              request.getLeaseGrant().getID(), request.getLeaseGrant().getTTL());
      case LEASE_REVOKE -> new StateMachineCommand.LeaseRevoke(request.getLeaseRevoke().getID());
      case ALARM -> alarm(request.getAlarm());
      case CHECKPOINTS ->
          new StateMachineCommand.LeaseCheckpoints(
              request.getCheckpoints().getLeasesList().stream()
                  .map(lease -> new RemainingTtl(lease.getId(), lease.getRemainingTtl()))
                  .toList());
      case AUTH_ENABLE -> new ChangeAuth(new AuthChange.Enable());
      case AUTH_DISABLE -> new ChangeAuth(new AuthChange.Disable());
      case USER_ADD -> new ChangeAuth(add(request.getUserAdd()));
      case USER_CHANGE_PASSWORD -> new ChangeAuth(password(request.getUserChangePassword()));
      case USER_DELETE -> new ChangeAuth(change(request.getUserDelete()));
      case USER_GRANT_ROLE -> new ChangeAuth(change(request.getUserGrantRole()));
      case USER_REVOKE_ROLE -> new ChangeAuth(change(request.getUserRevokeRole()));
      case ROLE_ADD -> new ChangeAuth(change(request.getRoleAdd()));
      case ROLE_DELETE -> new ChangeAuth(change(request.getRoleDelete()));
      case ROLE_GRANT_PERMISSION -> new ChangeAuth(change(request.getRoleGrantPermission()));
      case ROLE_REVOKE_PERMISSION -> new ChangeAuth(change(request.getRoleRevokePermission()));
      case REQUEST_NOT_SET -> null;
    };
  }

  private static StateMachineCommand txn(TxnRequest txn) {
    if (readsNegativeRevision(txn)) {
      throw unsupported("a transaction that reads at a negative revision");
    }
    return new Write(KvRequests.txn(txn, Long.MAX_VALUE));
  }

  /** etcd mostly refuses such a transaction as compacted; Quorate would apply its writes. */
  private static boolean readsNegativeRevision(TxnRequest txn) {
    return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
        .anyMatch(op ->
            op.getRequestRange().getRevision() < 0
                || (op.hasRequestTxn() && readsNegativeRevision(op.getRequestTxn())));
  }

  private static @Nullable StateMachineCommand alarm(AlarmRequest request) {
    if (request.getAction() == AlarmRequest.AlarmAction.GET) {
      return null;
    }
    return StateMachineCommand.ChangeAlarm.of(
        request.getAction() == AlarmRequest.AlarmAction.ACTIVATE,
        new Alarm(
            request.getMemberID(), CodedEnum.ofCode(Alarm.Type.values(), request.getAlarmValue())));
  }

  private static AuthChange add(AuthUserAddRequest user) {
    return new AuthChange.UserAdd(
        user.getName(),
        user.getOptions().getNoPassword()
            ? User.Password.DISABLED
            : User.Password.ofHash(hash(user.getPassword(), user.getHashedPassword())));
  }

  private static AuthChange password(AuthUserChangePasswordRequest user) {
    return new AuthChange.UserChangePassword(
        user.getName(), hash(user.getPassword(), user.getHashedPassword()));
  }

  /** Hashing a password here would give each imported member another salt. */
  private static Bytes hash(String password, String hashed) {
    if (hashed.isEmpty() && !password.isEmpty()) {
      throw unsupported("a password that is not hashed, as etcd 3.4 and older write it");
    }
    return AuthRequests.hash(hashed);
  }

  static IllegalArgumentException unsupported(String what) {
    return new IllegalArgumentException(
        "its log has " + what + ": start etcd and stop it gracefully, or import a snapshot");
  }
}
