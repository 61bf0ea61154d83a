package io.quorate.node.etcdformat;

import static io.quorate.node.commands.ProtoBytes.bytes;
import static io.quorate.node.commands.ProtoBytes.string;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.base.Bytes;
import io.quorate.base.CodedEnum;
import io.quorate.core.auth.Permission;
import io.quorate.core.auth.Role;
import io.quorate.core.auth.User;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.statemachine.Alarm;
import io.quorate.core.statemachine.ReplicatedLease;
import io.quorate.proto.etcd.AlarmMember;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.proto.etcd.UserAddOptions;
import io.quorate.proto.files.StoredLease;
import io.quorate.proto.files.StoredRole;
import io.quorate.proto.files.StoredUser;

/**
 * Decodes and encodes the values in the buckets of etcd's store; see server/storage/schema. A
 * malformed one is an {@link InvalidProtocolBufferException} or an {@link
 * IllegalArgumentException}.
 */
final class BackendCodec {
  private BackendCodec() {}

  /** A revision in bucket {@code key}, written at {@code main}. */
  static MvccKeyValue keyValue(Bytes value, long main, boolean tombstone)
      throws InvalidProtocolBufferException {
    KeyValue kv = KeyValue.parseFrom(value.unsafeArray());
    Bytes key = bytes(kv.getKey());
    if (tombstone) {
      return MvccKeyValue.tombstone(key, main);
    }
    if (kv.getModRevision() != main || kv.getVersion() < 1) {
      throw new IllegalArgumentException(
          "revision %d has version %d of revision %d"
              .formatted(main, kv.getVersion(), kv.getModRevision()));
    }
    return new MvccKeyValue(
        key, kv.getCreateRevision(), main, kv.getVersion(), bytes(kv.getValue()), kv.getLease());
  }

  /** A lease in bucket {@code lease}. */
  static ReplicatedLease lease(Bytes value) throws InvalidProtocolBufferException {
    StoredLease lease = StoredLease.parseFrom(value.unsafeArray());
    return new ReplicatedLease(lease.getId(), lease.getTtl(), lease.getRemainingTtl());
  }

  /** Omits the checkpoint: by default etcd never clears one, and renews a lease only that far. */
  static Bytes encode(ReplicatedLease lease) {
    StoredLease.Builder stored = StoredLease.newBuilder().setId(lease.id()).setTtl(lease.ttl());
    return bytes(stored.build().toByteString());
  }

  /** An alarm, which is a key in bucket {@code alarm}. */
  static Alarm alarm(Bytes key) throws InvalidProtocolBufferException {
    AlarmMember alarm = AlarmMember.parseFrom(key.unsafeArray());
    return new Alarm(
        alarm.getMemberID(), CodedEnum.ofCode(Alarm.Type.values(), alarm.getAlarmValue()));
  }

  static Bytes encode(Alarm alarm) {
    return bytes(
        AlarmMember.newBuilder()
            .setMemberID(alarm.member())
            .setAlarmValue(alarm.type().code())
            .build()
            .toByteString());
  }

  /** A user in bucket {@code authUsers}. */
  static User user(Bytes value) throws InvalidProtocolBufferException {
    StoredUser user = StoredUser.parseFrom(value.unsafeArray());
    return new User(
        name(user.getName()),
        new User.Password(bytes(user.getPasswordHash()), user.getOptions().getNoPassword()),
        user.getRolesList().stream().map(BackendCodec::name).sorted().toList());
  }

  static Bytes encode(User user) {
    StoredUser.Builder stored =
        StoredUser.newBuilder()
            .setName(ByteString.copyFromUtf8(user.name()))
            .setPasswordHash(string(user.password().hash()))
            .setOptions(UserAddOptions.newBuilder().setNoPassword(user.password().disabled()));
    // etcd finds a role by a binary search of the bytes.
    user.roles().stream().map(Bytes::utf8).sorted().forEach(role -> stored.addRoles(string(role)));
    return bytes(stored.build().toByteString());
  }

  /** A role in bucket {@code authRoles}. */
  static Role role(Bytes value) throws InvalidProtocolBufferException {
    StoredRole role = StoredRole.parseFrom(value.unsafeArray());
    return new Role(
        name(role.getName()),
        role.getPermissionsList().stream().map(BackendCodec::permission).toList());
  }

  static Bytes encode(Role role) {
    StoredRole.Builder stored = StoredRole.newBuilder();
    for (Permission permission : role.permissions()) {
      stored
          .addPermissionsBuilder()
          .setPermTypeValue(permission.type().code())
          .setKey(string(permission.key()))
          .setRangeEnd(string(permission.rangeEnd()));
    }
    return bytes(stored.setName(ByteString.copyFromUtf8(role.name())).build().toByteString());
  }

  private static Permission permission(io.quorate.proto.etcd.Permission permission) {
    return new Permission(
        CodedEnum.ofCode(Permission.Type.values(), permission.getPermTypeValue()),
        bytes(permission.getKey()),
        bytes(permission.getRangeEnd()));
  }

  /** Up to 3.6 etcd stores any bytes as a name. Decoding would rename such users, or merge them. */
  private static String name(ByteString name) {
    if (!name.isValidUtf8()) {
      throw new IllegalArgumentException(
          "the name of user or role " + bytes(name) + " is not UTF-8: delete it in etcd");
    }
    return name.toStringUtf8();
  }
}
