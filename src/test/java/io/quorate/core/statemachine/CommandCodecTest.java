package io.quorate.core.statemachine;

import static io.quorate.core.mvcc.KvOps.deleteOf;
import static io.quorate.core.mvcc.KvOps.putOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.base.Membership;
import io.quorate.core.auth.AuthChange;
import io.quorate.core.auth.AuthInfo;
import io.quorate.core.auth.Permission;
import io.quorate.core.auth.User;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvOp;
import io.quorate.testkit.BitFlips;
import io.quorate.testkit.Script;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class CommandCodecTest {
  private static final long PROPOSAL = 0x0102030405060708L;

  static Stream<Map.Entry<String, StateMachineCommand>> commands() {
    return all().entrySet().stream();
  }

  private static Map<String, StateMachineCommand> all() {
    Map<String, StateMachineCommand> all = new LinkedHashMap<>();
    all.put("put", new StateMachineCommand.Write(putOf("key", "value", 0)));
    all.put("put-lease", new StateMachineCommand.Write(putOf("k", "", -2)));
    all.put(
        "put-flags",
        new StateMachineCommand.Write(
            new KvOp.Put(Bytes.utf8("k"), Bytes.EMPTY, 0, true, true, true)));
    all.put(
        "put-prev",
        new StateMachineCommand.Write(new KvOp.Put(Bytes.utf8("k"), v(), 0, true, false, false)));
    all.put(
        "put-keep-lease",
        new StateMachineCommand.Write(new KvOp.Put(Bytes.utf8("k"), v(), 0, false, false, true)));
    all.put("delete", new StateMachineCommand.Write(deleteOf("a")));
    all.put(
        "delete-from",
        new StateMachineCommand.Write(
            new KvOp.DeleteRange(new KeyRange(Bytes.utf8("a"), null), true)));
    all.put(
        "txn-empty", new StateMachineCommand.Write(new KvOp.Txn(List.of(), List.of(), List.of())));
    all.put("txn", new StateMachineCommand.Write(txn()));
    all.put("compact", new StateMachineCommand.Compact(300));
    all.put("grant", new StateMachineCommand.LeaseGrant(-1, 60));
    all.put("revoke", new StateMachineCommand.LeaseRevoke(Long.MIN_VALUE));
    all.put("checkpoint-none", new StateMachineCommand.LeaseCheckpoints(List.of()));
    all.put(
        "checkpoint",
        new StateMachineCommand.LeaseCheckpoints(
            List.of(
                new StateMachineCommand.LeaseCheckpoints.RemainingTtl(1, 2),
                new StateMachineCommand.LeaseCheckpoints.RemainingTtl(-3, 9_000_000_000L))));
    all.put("alarm", StateMachineCommand.ChangeAlarm.of(true, new Alarm(5, Alarm.Type.NOSPACE)));
    all.put("alarm-quota", StateMachineCommand.ChangeAlarm.byQuota(true, 5));
    all.put("disarm", StateMachineCommand.ChangeAlarm.of(false, new Alarm(-5, Alarm.Type.CORRUPT)));
    all.put(
        "publish",
        new StateMachineCommand.Publish(
            new ClusterMember(
                -7, "n\u00e4me", List.of("http://p:1", "http://q:2"), List.of(), true)));
    all.put(
        "publish-started",
        new StateMachineCommand.Publish(
            new ClusterMember(7, "", List.of(), List.of("http://c:3"), false)));
    all.put(
        "first-publish",
        new StateMachineCommand.FirstPublish(
            new ClusterMember(7, "", List.of(), List.of("http://c:3"), false), 0x1234));
    ClusterVersion target = new ClusterVersion(3, 6);
    all.put("cluster-version", new StateMachineCommand.SetClusterVersion(target));
    all.put("downgrade", new StateMachineCommand.SetDowngrade(Optional.of(target)));
    all.put("downgrade-end", new StateMachineCommand.SetDowngrade(Optional.empty()));
    all.put("login", new StateMachineCommand.Login("u", "abc"));
    all.put("time", new StateMachineCommand.SetTime(300));
    authChanges()
        .forEach((name, change) -> all.put(name, new StateMachineCommand.ChangeAuth(change)));
    return all;
  }

  private static Map<String, AuthChange> authChanges() {
    Map<String, AuthChange> all = new LinkedHashMap<>();
    all.put("auth-enable", new AuthChange.Enable());
    all.put("auth-disable", new AuthChange.Disable());
    all.put("user-add", new AuthChange.UserAdd("u", User.Password.ofHash(Bytes.utf8("hash"))));
    all.put("user-add-without-password", new AuthChange.UserAdd("u", User.Password.DISABLED));
    all.put("user-delete", new AuthChange.UserDelete("u"));
    all.put("user-change-password", new AuthChange.UserChangePassword("u", Bytes.utf8("hash")));
    all.put("user-grant-role", new AuthChange.UserGrantRole("u", "r"));
    all.put("user-revoke-role", new AuthChange.UserRevokeRole("u", "r"));
    all.put("role-add", new AuthChange.RoleAdd("r\u00f6le"));
    all.put("role-delete", new AuthChange.RoleDelete("r"));
    all.put(
        "role-grant-permission",
        new AuthChange.RoleGrantPermission(
            "r",
            new Permission(
                Permission.Type.READWRITE, Bytes.utf8("a"), Bytes.wrap(new byte[] {0}))));
    all.put("role-revoke-permission", new AuthChange.RoleRevokePermission("r", v(), Bytes.EMPTY));
    return all;
  }

  private static Bytes v() {
    return Bytes.utf8("v");
  }

  private static KvOp.Txn txn() {
    List<KvOp.Compare> compares = new ArrayList<>();
    for (KvOp.Target target : KvOp.Target.values()) {
      KvOp.Relation relation = KvOp.Relation.values()[target.code() % 4];
      boolean value = target == KvOp.Target.VALUE;
      compares.add(
          new KvOp.Compare(
              KeyRange.single(v()), target, relation, value ? 0 : 5, value ? v() : null));
    }
    KvOp.Range range =
        new KvOp.Range(
            new KeyRange(Bytes.utf8("a"), Bytes.utf8("b")),
            10,
            -1,
            new KvOp.Sort(KvOp.SortOrder.DESCEND, KvOp.SortTarget.MOD),
            true,
            false,
            new KvOp.RevisionBounds(1, 200, 3, 40_000));
    KvOp.Range count =
        new KvOp.Range(
            new KeyRange(Bytes.utf8("a"), null),
            0,
            0,
            KvOp.Sort.NONE,
            false,
            true,
            KvOp.RevisionBounds.NONE);
    KvOp.Txn nested = new KvOp.Txn(List.of(), List.of(putOf("n", "1", 1)), List.of(count));
    return new KvOp.Txn(
        compares,
        List.of(range, putOf("p", "2", 0)),
        List.of(nested, new KvOp.DeleteRange(KeyRange.single(v()), true)));
  }

  @ParameterizedTest
  @MethodSource("commands")
  void roundTripsEveryCommand(Map.Entry<String, StateMachineCommand> command) {
    Bytes bytes = CommandCodec.encode(PROPOSAL, command.getValue());
    CommandCodec.DecodedCommand decoded = CommandCodec.decode(bytes);
    assertThat(decoded.proposalId()).isEqualTo(PROPOSAL);
    assertThat(decoded.command()).isEqualTo(command.getValue());
  }

  @Test
  void coversEveryKindOfCommand() {
    assertThat(all().values().stream().<Class<?>>map(Object::getClass))
        .contains(StateMachineCommand.class.getPermittedSubclasses());
  }

  /** The log outlives the program: the bytes in this file must stay readable forever. */
  @Test
  void keepsTheBytesOfEveryCommand() {
    Map<String, StateMachineCommand> commands = all();
    Script.run(
        Script.in("apply").get(0),
        command -> {
          Bytes bytes = CommandCodec.encode(PROPOSAL, commands.remove(command.name()));
          return HexFormat.of().formatHex(bytes.unsafeArray());
        });
    assertThat(commands).as("commands without an example").isEmpty();
  }

  @ParameterizedTest
  @MethodSource("commands")
  void refusesATruncatedOrOverlongCommand(Map.Entry<String, StateMachineCommand> command) {
    Bytes bytes = CommandCodec.encode(PROPOSAL, command.getValue());
    for (int size = 0; size < bytes.size(); size++) {
      Bytes torn = bytes.slice(0, size);
      assertThatThrownBy(() -> CommandCodec.decode(torn))
          .as("the first %d bytes", size)
          .isInstanceOf(IllegalArgumentException.class);
    }
    assertThatThrownBy(() -> CommandCodec.decode(bytes.concat(Bytes.utf8("x"))))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("bytes after the command");
  }

  @ParameterizedTest
  @MethodSource("commands")
  void overlooksNoBit(Map.Entry<String, StateMachineCommand> command) {
    BitFlips.assertNoticed(
        CommandCodec.encode(PROPOSAL, command.getValue()),
        bytes -> {
          CommandCodec.DecodedCommand decoded = CommandCodec.decode(bytes);
          return List.of(decoded.proposalId(), decoded.command());
        });
  }

  private static Bytes changed(int index, int value) {
    byte[] bytes = CommandCodec.encode(PROPOSAL, new StateMachineCommand.Compact(3)).toArray();
    bytes[index] = (byte) value;
    return Bytes.wrap(bytes);
  }

  @Test
  void refusesAFormatOrAKeyspaceItDoesNotKnow() {
    assertThatThrownBy(() -> CommandCodec.decode(changed(0, 4)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("command format 4, expected at most 3");
    assertThatThrownBy(() -> CommandCodec.decode(changed(1, 1)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("keyspace 1, expected 0");
  }

  @Test
  void refusesAKindItDoesNotKnow() {
    for (int kind : new int[] {0, 10, 255}) {
      assertThatThrownBy(() -> CommandCodec.decode(changed(10, kind)))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("" + kind);
    }
  }

  @Test
  void namesTheClientOnlyIfThereIsOne() {
    StateMachineCommand revoke = new StateMachineCommand.LeaseRevoke(1);
    AuthInfo client = new AuthInfo("u", 300);
    Bytes signed = CommandCodec.encode(PROPOSAL, client, revoke);
    assertThat(HexFormat.of().formatHex(signed.unsafeArray()))
        .isEqualTo("0200" + "0102030405060708" + "0175" + "ac02" + "04" + "0000000000000001");
    assertThat(CommandCodec.decode(signed).client()).isEqualTo(client);
    assertThat(CommandCodec.decode(signed).command()).isEqualTo(revoke);
    assertThat(CommandCodec.decode(CommandCodec.encode(PROPOSAL, revoke)).client()).isNull();
  }

  private static KvOp.Txn nested(int depth) {
    KvOp.Txn txn = new KvOp.Txn(List.of(), List.of(), List.of());
    for (int i = 0; i < depth; i++) {
      txn = new KvOp.Txn(List.of(), List.of(txn), List.of());
    }
    return txn;
  }

  @Test
  void refusesTransactionsNestedTooDeep() {
    StateMachineCommand deep = new StateMachineCommand.Write(nested(100));
    assertThat(CommandCodec.decode(CommandCodec.encode(1, deep)).command()).isEqualTo(deep);
    Bytes tooDeep = CommandCodec.encode(1, new StateMachineCommand.Write(nested(101)));
    assertThatThrownBy(() -> CommandCodec.decode(tooDeep))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("100");
  }

  @Test
  void roundTripsStoreMeta() {
    Membership members =
        new Membership(
            new TreeSet<>(Set.of(1L, -2L)),
            new TreeSet<>(Set.of(3L)),
            new TreeSet<>(Set.of(4L)),
            new TreeSet<>(Set.of(5L)),
            true);
    StoreMeta meta = new StoreMeta(1, 2, 3, -1, 4, members);
    assertThat(StoreMeta.decode(meta.encode(false, false))).isEqualTo(meta);
    assertThat(StoreMeta.decode(meta.encode(true, false))).isEqualTo(meta);
    byte[] later = meta.encode(false, false).toArray();
    later[0] = 8;
    assertThatThrownBy(() -> StoreMeta.decode(Bytes.wrap(later)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage(
            "store format 8, but this version only knows formats up to 7; Quorate 0.2.0"
                + " reads it");
  }
}
