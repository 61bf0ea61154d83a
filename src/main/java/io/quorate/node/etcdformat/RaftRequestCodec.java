package io.quorate.node.etcdformat;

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
import io.quorate.core.statemachine.StateMachineCommand.LeaseCheckpoints.RemainingTtl;
import io.quorate.node.commands.AuthRequests;
import io.quorate.node.commands.KvRequests;
import io.quorate.proto.etcd.AlarmRequest;
import io.quorate.proto.etcd.AuthUserAddRequest;
import io.quorate.proto.etcd.AuthUserChangePasswordRequest;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseRevokeRequest;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.TxnRequest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns a request in etcd's log, {@code InternalRaftRequest}, into the command with the same
 * effect. Requests that only change the former cluster, or nothing, have none: versions, attributes
 * of members, logins and reads.
 */
final class RaftRequestCodec {
  private static final int HEADER = 100;

  /** The method in requests of the store that etcd 3.5 and older had besides. */
  private static final int LEGACY_METHOD = 2;

  /** Reads, logins, and changes of the former cluster. */
  private static final Set<Integer> WITHOUT_EFFECT =
      Set.of(3, 1012, 1013, 1102, 1106, 1107, 1202, 1300, 1301, 1302, 9900);

  /** The fields of changes without a password, and the methods that ask for them. */
  private static final Map<Integer, String> AUTH_CHANGES =
      Map.ofEntries(
          Map.entry(1000, "AuthEnable"),
          Map.entry(1011, "AuthDisable"),
          Map.entry(1101, "UserDelete"),
          Map.entry(1104, "UserGrantRole"),
          Map.entry(1105, "UserRevokeRole"),
          Map.entry(1200, "RoleAdd"),
          Map.entry(1201, "RoleDelete"),
          Map.entry(1203, "RoleGrantPermission"),
          Map.entry(1204, "RoleRevokePermission"));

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
    AuthInfo client = null;
    StateMachineCommand command = null;
    Fields fields = new Fields(entry);
    while (fields.next()) {
      if (fields.number() == 1) {
        fields.skip();
      } else if (fields.number() == LEGACY_METHOD) {
        throw new InvalidProtocolBufferException("another kind of request");
      } else if (fields.number() == HEADER) {
        client = client(fields.bytes());
      } else {
        command = command(fields.number(), fields.bytes());
      }
    }
    return command == null ? null : new DecodedCommand(0, client, command, 0);
  }

  private static @Nullable AuthInfo client(Bytes header) throws InvalidProtocolBufferException {
    String name = "";
    long revision = 0;
    Fields fields = new Fields(header);
    while (fields.next()) {
      switch (fields.number()) {
        case 2 -> name = fields.bytes().utf8();
        case 3 -> revision = fields.varint();
        default -> fields.skip();
      }
    }
    return name.isEmpty() ? null : new AuthInfo(name, revision);
  }

  private static @Nullable StateMachineCommand command(int field, Bytes request)
      throws InvalidProtocolBufferException {
    byte[] bytes = request.unsafeArray();
    return switch (field) {
      case 4 -> new StateMachineCommand.Write(KvRequests.put(PutRequest.parseFrom(bytes)));
      case 5 ->
          new StateMachineCommand.Write(KvRequests.delete(DeleteRangeRequest.parseFrom(bytes)));
      case 6 -> {
        TxnRequest txn = TxnRequest.parseFrom(bytes);
        if (readsNegativeRevision(txn)) {
          throw unsupported("a transaction that reads at a negative revision");
        }
        yield new StateMachineCommand.Write(KvRequests.txn(txn, Long.MAX_VALUE));
      }
      case 7 -> new StateMachineCommand.Compact(CompactionRequest.parseFrom(bytes).getRevision());
      case 8 -> {
        LeaseGrantRequest grant = LeaseGrantRequest.parseFrom(bytes);
        yield new StateMachineCommand.LeaseGrant(grant.getID(), grant.getTTL());
      }
      case 9 -> new StateMachineCommand.LeaseRevoke(LeaseRevokeRequest.parseFrom(bytes).getID());
      case 10 -> alarm(AlarmRequest.parseFrom(bytes));
      case 11 -> checkpoints(request);
      default -> otherCommand(field, bytes);
    };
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

  private static StateMachineCommand checkpoints(Bytes request)
      throws InvalidProtocolBufferException {
    List<RemainingTtl> all = new ArrayList<>();
    Fields leases = new Fields(request);
    while (leases.next()) {
      long id = 0;
      long seconds = 0;
      Fields lease = new Fields(leases.bytes());
      while (lease.next()) {
        switch (lease.number()) {
          case 1 -> id = lease.varint();
          case 2 -> seconds = lease.varint();
          default -> lease.skip();
        }
      }
      all.add(new RemainingTtl(id, seconds));
    }
    return new StateMachineCommand.LeaseCheckpoints(all);
  }

  private static @Nullable StateMachineCommand otherCommand(int field, byte[] request)
      throws InvalidProtocolBufferException {
    String method = AUTH_CHANGES.get(field);
    if (method != null) {
      AuthRequests.Parser parser = AuthRequests.CHANGES.get(method);
      return new StateMachineCommand.ChangeAuth(
          Objects.requireNonNull(parser).parse(ByteBuffer.wrap(request)));
    }
    return switch (field) {
      case 1100 -> {
        AuthUserAddRequest add = AuthUserAddRequest.parseFrom(request);
        User.Password password =
            add.getOptions().getNoPassword()
                ? User.Password.DISABLED
                : User.Password.ofHash(hash(add.getPassword(), add.getHashedPassword()));
        yield new StateMachineCommand.ChangeAuth(new AuthChange.UserAdd(add.getName(), password));
      }
      case 1103 -> {
        AuthUserChangePasswordRequest change = AuthUserChangePasswordRequest.parseFrom(request);
        yield new StateMachineCommand.ChangeAuth(
            new AuthChange.UserChangePassword(
                change.getName(), hash(change.getPassword(), change.getHashedPassword())));
      }
      default -> {
        if (!WITHOUT_EFFECT.contains(field)) {
          throw new IllegalArgumentException("it has the unknown request " + field);
        }
        yield null;
      }
    };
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
