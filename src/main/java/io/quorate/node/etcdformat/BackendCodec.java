package io.quorate.node.etcdformat;

import static io.quorate.node.commands.ProtoBytes.bytes;
import static io.quorate.node.commands.ProtoBytes.string;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.base.ByteWriter;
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
import java.util.ArrayList;
import java.util.List;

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
    long id = 0;
    long ttl = 0;
    long remaining = 0;
    Fields fields = new Fields(value);
    while (fields.next()) {
      switch (fields.number()) {
        case 1 -> id = fields.varint();
        case 2 -> ttl = fields.varint();
        case 3 -> remaining = fields.varint();
        default -> fields.skip();
      }
    }
    return new ReplicatedLease(id, ttl, remaining);
  }

  /** Omits the checkpoint: by default etcd never clears one, and renews a lease only that far. */
  static Bytes encode(ReplicatedLease lease) {
    return new ByteWriter(32)
        .put(0x08)
        .putVarLong(lease.id())
        .put(0x10)
        .putVarLong(lease.ttl())
        .toBytes();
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
    String name = "";
    Bytes hash = Bytes.EMPTY;
    boolean noPassword = false;
    List<String> roles = new ArrayList<>();
    Fields fields = new Fields(value);
    while (fields.next()) {
      switch (fields.number()) {
        case 1 -> name = name(fields.bytes());
        case 2 -> hash = fields.bytes();
        case 3 -> roles.add(name(fields.bytes()));
        case 4 -> noPassword = noPassword(fields.bytes());
        default -> fields.skip();
      }
    }
    roles.sort(null);
    return new User(name, new User.Password(hash, noPassword), roles);
  }

  static Bytes encode(User user) {
    ByteWriter out = new ByteWriter(128).put(0x0a).putText(user.name());
    if (!user.password().hash().isEmpty()) {
      out.put(0x12).putBytes(user.password().hash());
    }
    // etcd finds a role by a binary search of the bytes.
    user.roles().stream().map(Bytes::utf8).sorted().forEach(role -> out.put(0x1a).putBytes(role));
    UserAddOptions options =
        UserAddOptions.newBuilder().setNoPassword(user.password().disabled()).build();
    return out.put(0x22).putBytes(bytes(options.toByteString())).toBytes();
  }

  private static boolean noPassword(Bytes options) throws InvalidProtocolBufferException {
    return UserAddOptions.parseFrom(options.unsafeArray()).getNoPassword();
  }

  /** A role in bucket {@code authRoles}. */
  static Role role(Bytes value) throws InvalidProtocolBufferException {
    String name = "";
    List<Permission> permissions = new ArrayList<>();
    Fields fields = new Fields(value);
    while (fields.next()) {
      switch (fields.number()) {
        case 1 -> name = name(fields.bytes());
        case 2 -> permissions.add(permission(fields.bytes()));
        default -> fields.skip();
      }
    }
    return new Role(name, permissions);
  }

  static Bytes encode(Role role) {
    ByteWriter out = new ByteWriter(128).put(0x0a).putText(role.name());
    for (Permission permission : role.permissions()) {
      out.put(0x12)
          .putBytes(
              bytes(
                  io.quorate.proto.etcd.Permission.newBuilder()
                      .setPermTypeValue(permission.type().code())
                      .setKey(string(permission.key()))
                      .setRangeEnd(string(permission.rangeEnd()))
                      .build()
                      .toByteString()));
    }
    return out.toBytes();
  }

  private static Permission permission(Bytes value) throws InvalidProtocolBufferException {
    io.quorate.proto.etcd.Permission permission =
        io.quorate.proto.etcd.Permission.parseFrom(value.unsafeArray());
    return new Permission(
        CodedEnum.ofCode(Permission.Type.values(), permission.getPermTypeValue()),
        bytes(permission.getKey()),
        bytes(permission.getRangeEnd()));
  }

  /** Up to 3.6 etcd stores any bytes as a name. Decoding would rename such users, or merge them. */
  private static String name(Bytes name) {
    String text = name.utf8();
    if (!Bytes.utf8(text).equals(name)) {
      throw new IllegalArgumentException(
          "the name of user or role " + name + " is not UTF-8: delete it in etcd");
    }
    return text;
  }
}
