package io.quorate.core.statemachine;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.CodedEnum;
import io.quorate.base.FormatVersions;
import io.quorate.core.auth.AuthChange;
import io.quorate.core.auth.AuthInfo;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Encodes commands for log entries: a format version, the keyspace, the id of the proposal, the
 * kind, the body. The log outlives the program that wrote it, so codes and layouts never change; a
 * new layout gets a new version.
 */
public final class CommandCodec {
  private static final int KEYSPACE = 0;

  /** Not {@code values()}, which makes a copy for each entry of the log. */
  private static final Kind[] KINDS = Kind.values();

  /** The offset of the kind in a command without a client. */
  private static final int KIND_AT = 2 + Long.BYTES;

  /** The room to reserve for a part of a command that has no value. */
  private static final int SMALL_BYTES = 128;

  /** The room to reserve for a put beyond its key and value. */
  private static final int PUT_BYTES = 20;

  /** How deep transactions may nest; protobuf has the same limit for messages. */
  private static final int DEPTH_MAX = 100;

  /**
   * A command, and the proposal that it came from.
   *
   * @param proposalId the id that the proposer waits for
   * @param client whom the command acts for; null if authentication was disabled, or for a client
   *     that has not logged in
   * @param requester who must be root for the command to take effect
   * @param command the command
   * @param checksum CRC-32C of the bytes that it came from
   */
  public record DecodedCommand(
      long proposalId,
      @Nullable AuthInfo client,
      Requester requester,
      StateMachineCommand command,
      int checksum) {
    /** A command that names no requester. */
    public DecodedCommand(
        long proposalId, @Nullable AuthInfo client, StateMachineCommand command, int checksum) {
      this(proposalId, client, Requester.MEMBER, command, checksum);
    }
  }

  /** The codes of the commands in the log, which never change. */
  private enum Kind implements CodedEnum {
    WRITE(1),
    COMPACT(2),
    LEASE_GRANT(3),
    LEASE_REVOKE(4),
    LEASE_CHECKPOINT(5),
    ALARM(6),
    PUBLISH(7),
    AUTH(8),
    LOGIN(9),
    CLUSTER_VERSION(16),
    DOWNGRADE(17),
    FIRST_PUBLISH(18),
    TIME(19);

    private final int code;

    Kind(int code) {
      this.code = code;
    }

    @Override
    public int code() {
      return code;
    }
  }

  /** The codes of the operations on keys. */
  private enum OpKind implements CodedEnum {
    RANGE(0),
    PUT(1),
    DELETE_RANGE(2),
    TXN(3),
    COMPRESSED_PUT(4);

    private final int code;

    OpKind(int code) {
      this.code = code;
    }

    @Override
    public int code() {
      return code;
    }
  }

  private CommandCodec() {}

  private static int checksum(Bytes bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.unsafeArray(), 0, bytes.size());
    return (int) crc.getValue();
  }

  /** Encodes {@code command} as proposal {@code id}, without a client. */
  public static Bytes encode(long id, StateMachineCommand command) {
    return encode(id, null, command);
  }

  /** Encodes {@code command} of {@code client} as proposal {@code id}. */
  public static Bytes encode(long id, @Nullable AuthInfo client, StateMachineCommand command) {
    ByteWriter out = new ByteWriter(sizeHint(command));
    out.put(client == null ? FormatVersions.COMMAND : FormatVersions.COMMAND_WITH_CLIENT)
        .putVarLong(KEYSPACE)
        .putLong(id);
    if (client != null) {
      out.putText(client.username()).putVarLong(client.revision());
    }
    putCommand(out, command);
    return out.toBytes();
  }

  /** Encodes {@code command} as proposal {@code id}, which is refused unless root asked for it. */
  public static Bytes encodeRequested(long id, Requester requester, StateMachineCommand command) {
    if (!(requester instanceof Requester.Client client)) {
      return encode(id, command);
    }
    ByteWriter out = new ByteWriter(sizeHint(command));
    out.put(FormatVersions.COMMAND_WITH_REQUESTER).putVarLong(KEYSPACE).putLong(id);
    client.writeTo(out);
    putCommand(out, command);
    return out.toBytes();
  }

  private static void putCommand(ByteWriter out, StateMachineCommand command) {
    switch (command) {
      case StateMachineCommand.Write write -> putOp(out.put(Kind.WRITE.code()), write.op());
      case StateMachineCommand.Compact compact ->
          out.put(Kind.COMPACT.code()).putVarLong(compact.revision());
      case StateMachineCommand.LeaseGrant grant ->
          out.put(Kind.LEASE_GRANT.code()).putLong(grant.id()).putVarLong(grant.ttl());
      case StateMachineCommand.LeaseRevoke revoke ->
          out.put(Kind.LEASE_REVOKE.code()).putLong(revoke.id());
      case StateMachineCommand.LeaseCheckpoints(var leases) -> {
        out.put(Kind.LEASE_CHECKPOINT.code()).putVarLong(leases.size());
        leases.forEach(lease -> out.putLong(lease.id()).putVarLong(lease.seconds()));
      }
      case StateMachineCommand.ChangeAlarm(boolean raise, Alarm alarm, boolean byQuota) -> {
        out.put(Kind.ALARM.code());
        out.put(raise).putLong(alarm.member()).put(alarm.type().code()).put(byQuota);
      }
      case StateMachineCommand.Publish publish ->
          putMember(out.put(Kind.PUBLISH.code()), publish.member());
      case StateMachineCommand.FirstPublish first -> {
        putMember(out.put(Kind.FIRST_PUBLISH.code()), first.member());
        out.putLong(first.incarnation());
      }
      case StateMachineCommand.SetClusterVersion set ->
          set.version().writeTo(out.put(Kind.CLUSTER_VERSION.code()));
      case StateMachineCommand.SetDowngrade set ->
          ClusterVersion.writeOptional(out.put(Kind.DOWNGRADE.code()), set.target());
      case StateMachineCommand.SetTime set ->
          out.put(Kind.TIME.code()).putVarLong(set.unixSeconds());
      case StateMachineCommand.ChangeAuth auth -> auth.change().encode(out.put(Kind.AUTH.code()));
      case StateMachineCommand.Login login ->
          out.put(Kind.LOGIN.code()).putText(login.user()).putText(login.tokenPrefix());
    }
  }

  /** The proposal id in the data of an entry that {@link #encode} has encoded. */
  public static long proposalId(Bytes bytes) {
    ByteReader in = new ByteReader(bytes);
    in.get();
    in.getVarLong();
    return in.getLong();
  }

  /** The command in {@code bytes} if it grants or revokes a lease; others are not decoded. */
  public static @Nullable StateMachineCommand decodeIfOfLease(Bytes bytes) {
    int kind = clientKindOf(bytes);
    return kind == Kind.LEASE_GRANT.code() || kind == Kind.LEASE_REVOKE.code()
        ? decode(bytes).command()
        : null;
  }

  /** Whether the command in {@code bytes} is of a kind that can make a revision. */
  public static boolean mayWriteKeys(Bytes bytes) {
    int kind = clientKindOf(bytes);
    return kind == Kind.WRITE.code() || kind == Kind.LEASE_REVOKE.code();
  }

  /** The code of the kind of a command; 0 for one that names a requester. */
  private static int clientKindOf(Bytes bytes) {
    if (bytes.size() <= KIND_AT || bytes.at(0) > FormatVersions.COMMAND_WITH_CLIENT) {
      return 0;
    }
    ByteReader in = new ByteReader(bytes);
    int version = in.get();
    in.getVarLong();
    in.getLong();
    if (version == FormatVersions.COMMAND_WITH_CLIENT) {
      in.getBytes();
      in.getVarLong();
    }
    return in.get();
  }

  /** Decodes the data of an entry; {@link IllegalArgumentException} for anything else. */
  public static DecodedCommand decode(Bytes bytes) {
    ByteReader in = new ByteReader(bytes);
    int version = in.get();
    if (version < FormatVersions.COMMAND || version > FormatVersions.COMMAND_WITH_REQUESTER) {
      throw new IllegalArgumentException(
          "command format "
              + version
              + ", expected at most "
              + FormatVersions.COMMAND_WITH_REQUESTER);
    }
    long keyspace = in.getVarLong();
    if (keyspace != KEYSPACE) {
      throw new IllegalArgumentException("keyspace " + keyspace + ", expected " + KEYSPACE);
    }
    long id = in.getLong();
    AuthInfo client =
        version == FormatVersions.COMMAND_WITH_CLIENT
            ? new AuthInfo(in.getText(), in.getVarLong())
            : null;
    Requester requester =
        version == FormatVersions.COMMAND_WITH_REQUESTER
            ? Requester.Client.read(in)
            : Requester.MEMBER;
    StateMachineCommand command = getCommand(in);
    in.requireEnd("the command");
    return new DecodedCommand(id, client, requester, command, checksum(bytes));
  }

  private static StateMachineCommand getCommand(ByteReader in) {
    return switch (CodedEnum.ofCode(KINDS, in.get())) {
      case WRITE -> new StateMachineCommand.Write(getOp(in, 0));
      case COMPACT -> new StateMachineCommand.Compact(in.getVarLong());
      case LEASE_GRANT -> new StateMachineCommand.LeaseGrant(in.getLong(), in.getVarLong());
      case LEASE_REVOKE -> new StateMachineCommand.LeaseRevoke(in.getLong());
      case LEASE_CHECKPOINT -> new StateMachineCommand.LeaseCheckpoints(getRemaining(in));
      case ALARM ->
          new StateMachineCommand.ChangeAlarm(
              in.getBoolean(),
              new Alarm(in.getLong(), CodedEnum.ofCode(Alarm.Type.values(), in.get())),
              in.getBoolean());
      case PUBLISH -> new StateMachineCommand.Publish(getMember(in));
      case FIRST_PUBLISH -> new StateMachineCommand.FirstPublish(getMember(in), in.getLong());
      case TIME -> new StateMachineCommand.SetTime(in.getVarLong());
      case AUTH -> new StateMachineCommand.ChangeAuth(AuthChange.decode(in));
      case LOGIN -> new StateMachineCommand.Login(in.getText(), in.getText());
      case CLUSTER_VERSION -> new StateMachineCommand.SetClusterVersion(ClusterVersion.read(in));
      case DOWNGRADE -> new StateMachineCommand.SetDowngrade(ClusterVersion.readOptional(in));
    };
  }

  private static void putMember(ByteWriter out, ClusterMember member) {
    out.putLong(member.id()).putBytes(member.encode());
  }

  private static ClusterMember getMember(ByteReader in) {
    return ClusterMember.decode(in.getLong(), in.getBytes());
  }

  private static int sizeHint(StateMachineCommand command) {
    return SMALL_BYTES
        + (command instanceof StateMachineCommand.Write write ? sizeHint(write.op()) : 0);
  }

  private static int sizeHint(KvOp op) {
    return switch (op) {
      case KvOp.Put put -> PUT_BYTES + put.key().size() + put.value().stored().size();
      case KvOp.Txn txn -> {
        int bytes = SMALL_BYTES * txn.compares().size();
        for (List<KvOp> branch : List.of(txn.success(), txn.failure())) {
          for (KvOp each : branch) {
            bytes += sizeHint(each);
          }
        }
        yield bytes;
      }
      case KvOp.Range _, KvOp.DeleteRange _ -> SMALL_BYTES;
    };
  }

  private static List<StateMachineCommand.LeaseCheckpoints.RemainingTtl> getRemaining(
      ByteReader in) {
    List<StateMachineCommand.LeaseCheckpoints.RemainingTtl> leases = new ArrayList<>();
    for (int left = in.getVarInt(); left > 0; left--) {
      leases.add(
          new StateMachineCommand.LeaseCheckpoints.RemainingTtl(in.getLong(), in.getVarLong()));
    }
    return leases;
  }

  private static void putOp(ByteWriter out, KvOp op) {
    switch (op) {
      case KvOp.Range range -> putRange(out.put(OpKind.RANGE.code()), range);
      case KvOp.Put put -> {
        out.put((put.value().isCompressed() ? OpKind.COMPRESSED_PUT : OpKind.PUT).code());
        int flags =
            (put.prevKv() ? 1 : 0) | (put.ignoreValue() ? 2 : 0) | (put.ignoreLease() ? 4 : 0);
        out.putBytes(put.key()).putBytes(put.value().stored()).putVarLong(put.lease()).put(flags);
      }
      case KvOp.DeleteRange delete -> {
        putKeys(out.put(OpKind.DELETE_RANGE.code()), delete.keys());
        out.put(delete.prevKv());
      }
      case KvOp.Txn txn -> {
        out.put(OpKind.TXN.code()).putVarLong(txn.compares().size());
        txn.compares().forEach(compare -> putCompare(out, compare));
        out.putVarLong(txn.success().size());
        txn.success().forEach(each -> putOp(out, each));
        out.putVarLong(txn.failure().size());
        txn.failure().forEach(each -> putOp(out, each));
      }
    }
  }

  private static KvOp getOp(ByteReader in, int depth) {
    if (depth > DEPTH_MAX) {
      throw new IllegalArgumentException("transactions nested deeper than " + DEPTH_MAX);
    }
    OpKind kind = CodedEnum.ofCode(OpKind.values(), in.get());
    return switch (kind) {
      case RANGE -> getRange(in);
      case PUT, COMPRESSED_PUT -> {
        Bytes key = in.getBytes();
        Value value = Value.ofStored(in.getBytes(), kind == OpKind.COMPRESSED_PUT);
        long lease = in.getVarLong();
        int flags = in.getFlags(1 | 2 | 4);
        yield new KvOp.Put(key, value, lease, (flags & 1) != 0, (flags & 2) != 0, (flags & 4) != 0);
      }
      case DELETE_RANGE -> new KvOp.DeleteRange(getKeys(in), in.getBoolean());
      case TXN -> {
        List<KvOp.Compare> compares = new ArrayList<>();
        for (int left = in.getVarInt(); left > 0; left--) {
          compares.add(getCompare(in));
        }
        yield new KvOp.Txn(compares, getOps(in, depth + 1), getOps(in, depth + 1));
      }
    };
  }

  private static List<KvOp> getOps(ByteReader in, int depth) {
    List<KvOp> ops = new ArrayList<>();
    for (int left = in.getVarInt(); left > 0; left--) {
      ops.add(getOp(in, depth));
    }
    return ops;
  }

  private static void putRange(ByteWriter out, KvOp.Range range) {
    putKeys(out, range.keys());
    out.putVarLong(range.limit())
        .putVarLong(range.revision())
        .put(range.sort().order().code())
        .put(range.sort().target().code())
        .put((range.keysOnly() ? 1 : 0) | (range.countOnly() ? 2 : 0))
        .putVarLong(range.bounds().minMod())
        .putVarLong(range.bounds().maxMod())
        .putVarLong(range.bounds().minCreate())
        .putVarLong(range.bounds().maxCreate());
  }

  private static KvOp.Range getRange(ByteReader in) {
    KeyRange keys = getKeys(in);
    long limit = in.getVarLong();
    long revision = in.getVarLong();
    KvOp.Sort sort =
        new KvOp.Sort(
            CodedEnum.ofCode(KvOp.SortOrder.values(), in.get()),
            CodedEnum.ofCode(KvOp.SortTarget.values(), in.get()));
    int flags = in.getFlags(1 | 2);
    KvOp.RevisionBounds bounds =
        new KvOp.RevisionBounds(in.getVarLong(), in.getVarLong(), in.getVarLong(), in.getVarLong());
    return new KvOp.Range(keys, limit, revision, sort, (flags & 1) != 0, (flags & 2) != 0, bounds);
  }

  private static void putCompare(ByteWriter out, KvOp.Compare compare) {
    putKeys(out, compare.keys());
    out.put(compare.target().code()).put(compare.relation().code()).putVarLong(compare.number());
    putOptional(out, compare.value());
  }

  private static KvOp.Compare getCompare(ByteReader in) {
    return new KvOp.Compare(
        getKeys(in),
        CodedEnum.ofCode(KvOp.Target.values(), in.get()),
        CodedEnum.ofCode(KvOp.Relation.values(), in.get()),
        in.getVarLong(),
        getOptional(in));
  }

  private static void putKeys(ByteWriter out, KeyRange keys) {
    out.putBytes(keys.from());
    putOptional(out, keys.to());
  }

  private static KeyRange getKeys(ByteReader in) {
    return new KeyRange(in.getBytes(), getOptional(in));
  }

  private static void putOptional(ByteWriter out, @Nullable Bytes bytes) {
    out.put(bytes != null);
    if (bytes != null) {
      out.putBytes(bytes);
    }
  }

  private static @Nullable Bytes getOptional(ByteReader in) {
    return in.getBoolean() ? in.getBytes() : null;
  }
}
