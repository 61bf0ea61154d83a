package io.quorate.core.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.base.FormatVersions;
import io.quorate.base.Membership;
import io.quorate.core.auth.AuthChange;
import io.quorate.core.auth.AuthInfo;
import io.quorate.core.auth.Permission;
import io.quorate.core.auth.User;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvOp;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What clients may do when their commands are applied. */
class AuthApplyTest {
  private static final User.Password PASSWORD = User.Password.ofHash(Bytes.utf8("hash"));
  private static final String OK = "ok";

  @TempDir Path dir;
  @AutoClose private StateMachineHarness harness;

  @BeforeEach
  void open() {
    harness = new StateMachineHarness(dir);
  }

  /** Enables authentication; alice may read and write [a, c). */
  private void enable() {
    for (AuthChange change :
        List.of(
            new AuthChange.UserAdd("root", PASSWORD),
            new AuthChange.UserGrantRole("root", "root"),
            new AuthChange.UserAdd("alice", PASSWORD),
            new AuthChange.RoleAdd("r"),
            new AuthChange.UserGrantRole("alice", "r"),
            grant(Permission.Type.READWRITE, "a", "c"),
            new AuthChange.Enable())) {
      assertThat(as(null, new StateMachineCommand.ChangeAuth(change))).isEqualTo(OK);
    }
  }

  private static AuthChange grant(Permission.Type type, String key, String end) {
    return new AuthChange.RoleGrantPermission(
        "r", new Permission(type, Bytes.utf8(key), Bytes.utf8(end)));
  }

  private AuthInfo client(String name) {
    return new AuthInfo(name, harness.state().auth().revision());
  }

  private String as(@Nullable String name, StateMachineCommand command) {
    return text(harness.apply(name == null ? null : client(name), command));
  }

  private String as(@Nullable String name, KvOp op) {
    return as(name, new StateMachineCommand.Write(op));
  }

  private static String text(StateMachine.Applied applied) {
    return applied.error() == null ? OK : applied.error().text();
  }

  private static KvOp put(String key, long lease, boolean prevKv) {
    return new KvOp.Put(Bytes.utf8(key), Bytes.utf8("v"), lease, prevKv, false, false);
  }

  private static KvOp.Txn txn(List<KvOp.Compare> compares, List<KvOp> success, List<KvOp> failure) {
    return new KvOp.Txn(compares, success, failure);
  }

  private static KeyRange keys(String from, String to) {
    return new KeyRange(Bytes.utf8(from), Bytes.utf8(to));
  }

  @Test
  void appliesOnlyWhatTheClientMayWrite() {
    enable();
    assertThat(as("alice", put("a", 0, false))).isEqualTo(OK);
    assertThat(as("alice", put("c", 0, false))).isEqualTo(EtcdError.PERMISSION_DENIED.text());
    assertThat(as(null, put("a", 0, false))).isEqualTo(EtcdError.USER_EMPTY.text());
    assertThat(as("root", put("z", 0, false))).isEqualTo(OK);
    assertThat(as("alice", new KvOp.DeleteRange(keys("a", "c"), true))).isEqualTo(OK);
    assertThat(as("alice", new KvOp.DeleteRange(keys("a", "d"), false)))
        .isEqualTo(EtcdError.PERMISSION_DENIED.text());
    assertThat(harness.all().kvs()).hasSize(1);
  }

  private String requested(Requester requester, StateMachineCommand command) {
    return text(harness.applyEntry(CommandCodec.encodeRequested(1, requester, command)));
  }

  @Test
  void compactsAndChangesAlarmsAndVersionsOnlyForRootOrAMember() {
    enable();
    as("root", put("a", 0, false));
    as("root", put("a", 0, false));
    for (StateMachineCommand command :
        List.of(
            new StateMachineCommand.Compact(2),
            StateMachineCommand.ChangeAlarm.of(true, new Alarm(1, Alarm.Type.NOSPACE)),
            new StateMachineCommand.SetDowngrade(Optional.of(new ClusterVersion(3, 6))))) {
      assertThat(requested(new Requester.Client(null), command))
          .isEqualTo(EtcdError.USER_EMPTY.text());
      assertThat(requested(new Requester.Client(client("alice")), command))
          .isEqualTo(EtcdError.PERMISSION_DENIED.text());
    }
    assertThat(harness.state().meta().compacted()).isNegative();
    assertThat(harness.state().alarms()).isEmpty();
    assertThat(harness.state().versions()).isEqualTo(ClusterVersions.INITIAL);
    assertThat(requested(new Requester.Client(client("root")), new StateMachineCommand.Compact(2)))
        .isEqualTo(OK);
    assertThat(requested(Requester.MEMBER, new StateMachineCommand.Compact(3))).isEqualTo(OK);
  }

  private String addMember(long id, Requester requester) {
    ClusterMember member = new ClusterMember(id, "", List.of("http://h:" + id), List.of(), false);
    MemberChange change =
        new MemberChange(
            1, List.of(new MemberChange.Step(MemberChange.Kind.ADD, member)), 2, requester);
    assertThat(MemberChange.decode(change.encode())).isEqualTo(change);
    return text(harness.change(change, Membership.of(Set.of(1L, id))));
  }

  @Test
  void changesMembersOnlyForRootOrAMember() {
    assertThat(addMember(2, new Requester.Client(null))).isEqualTo(OK);
    enable();
    assertThat(addMember(3, new Requester.Client(null))).isEqualTo(EtcdError.USER_EMPTY.text());
    assertThat(addMember(4, new Requester.Client(client("alice"))))
        .isEqualTo(EtcdError.PERMISSION_DENIED.text());
    assertThat(harness.state().membership()).isEqualTo(Membership.of(Set.of(1L, 2L)));
    assertThat(addMember(5, new Requester.Client(client("root")))).isEqualTo(OK);
    assertThat(addMember(6, Requester.MEMBER)).isEqualTo(OK);
    assertThat(harness.state().members()).extracting(ClusterMember::id).containsExactly(2L, 5L, 6L);
  }

  @Test
  void needsANewFormatOnlyForEntriesThatNameAClient() {
    StateMachineCommand compact = new StateMachineCommand.Compact(2);
    Requester nobody = new Requester.Client(null);
    assertThat(CommandCodec.encodeRequested(1, Requester.MEMBER, compact))
        .isEqualTo(CommandCodec.encode(1, compact));
    assertThat((int) CommandCodec.encodeRequested(1, nobody, compact).at(0))
        .isEqualTo(FormatVersions.COMMAND_WITH_REQUESTER);
  }

  @Test
  void keepsNoEarlierUsersForTheResultsOfABatch() {
    enable();
    assertThat(harness.takeChanges())
        .hasSize(7)
        .allSatisfy(change ->
            assertThat(((StateChange.AuthChanged) change).latest().get())
                .isSameAs(harness.state().auth()));
  }

  /** The rights at the time of the proposal do not count. */
  @Test
  void refusesACommandWhenRightsHaveChangedSinceItsProposal() {
    enable();
    AuthInfo alice = client("alice");
    as("root", new StateMachineCommand.ChangeAuth(grant(Permission.Type.READ, "a", "c")));
    assertThat(text(harness.apply(alice, new StateMachineCommand.Write(put("a", 0, false)))))
        .isEqualTo(EtcdError.AUTH_OLD_REVISION.text());
    assertThat(as("alice", put("a", 0, false))).isEqualTo(EtcdError.PERMISSION_DENIED.text());
  }

  @Test
  void returnsPreviousValuesOnlyToReaders() {
    enable();
    as("root", new StateMachineCommand.ChangeAuth(grant(Permission.Type.WRITE, "a", "c")));
    assertThat(as("alice", put("a", 0, false))).isEqualTo(OK);
    assertThat(as("alice", put("a", 0, true))).isEqualTo(EtcdError.PERMISSION_DENIED.text());
    assertThat(as("alice", new KvOp.DeleteRange(keys("a", "b"), true)))
        .isEqualTo(EtcdError.PERMISSION_DENIED.text());
    assertThat(as("alice", new KvOp.DeleteRange(keys("a", "b"), false))).isEqualTo(OK);
  }

  @Test
  void checksEveryPartOfATransaction() {
    enable();
    KvOp allowed = put("a", 0, false);
    KvOp read = KvOp.Range.of(keys("x", "y"));
    KvOp.Compare compare =
        new KvOp.Compare(keys("x", "y"), KvOp.Target.VERSION, KvOp.Relation.EQUAL, 0, null);
    assertThat(as("alice", txn(List.of(), List.of(allowed), List.of()))).isEqualTo(OK);
    for (KvOp.Txn forbidden :
        List.of(
            txn(List.of(compare), List.of(allowed), List.of()),
            txn(List.of(), List.of(allowed, read), List.of()),
            txn(List.of(), List.of(allowed), List.of(read)),
            txn(List.of(), List.of(txn(List.of(), List.of(), List.of(read))), List.of()),
            txn(List.of(), List.of(txn(List.of(compare), List.of(), List.of())), List.of()))) {
      assertThat(as("alice", forbidden))
          .as("%s", forbidden)
          .isEqualTo(EtcdError.PERMISSION_DENIED.text());
    }
  }

  @Test
  void protectsKeysThatALeaseHolds() {
    enable();
    harness.grant(7, 60);
    as("root", put("z", 7, false));
    assertThat(as("alice", put("a", 7, false))).isEqualTo(EtcdError.PERMISSION_DENIED.text());
    StateMachineCommand revoke = new StateMachineCommand.LeaseRevoke(7);
    assertThat(as("alice", revoke)).isEqualTo(EtcdError.PERMISSION_DENIED.text());
    assertThat(as("root", revoke)).isEqualTo(OK);
    assertThat(harness.all().kvs()).isEmpty();
  }

  @Test
  void letsOnlyRootChangeUsers() {
    enable();
    StateMachineCommand add = new StateMachineCommand.ChangeAuth(new AuthChange.RoleAdd("x"));
    assertThat(as("alice", add)).isEqualTo(EtcdError.PERMISSION_DENIED.text());
    assertThat(as(null, add)).isEqualTo(EtcdError.USER_EMPTY.text());
    assertThat(as("root", add)).isEqualTo(OK);
  }

  @Test
  void logsInOnlyWhileEnabled() {
    StateMachineCommand login = new StateMachineCommand.Login("alice", "prefix");
    assertThat(as(null, login)).isEqualTo(EtcdError.AUTH_NOT_ENABLED.text());
    enable();
    harness.takeChanges();
    assertThat(as(null, login)).isEqualTo(OK);
    long index = harness.state().appliedIndex();
    assertThat(harness.takeChanges())
        .containsExactly(new StateChange.LoggedIn("prefix", index, client("alice")));
  }

  @Test
  void countsUsersAndRolesAgainstTheQuota() {
    long empty = harness.state().countedBytes();
    enable();
    as("root", new StateMachineCommand.ChangeAuth(grant(Permission.Type.READ, "a", "b")));
    long before = harness.state().countedBytes();
    assertThat(before).isGreaterThan(empty);
    String key = "k".repeat(10_000);
    as("root", new StateMachineCommand.ChangeAuth(grant(Permission.Type.READ, key, "")));
    long full = harness.state().countedBytes();
    assertThat(full - before).isBetween(10_000L, 10_100L);
    harness.checkpoint();
    harness.restore();
    assertThat(harness.state().countedBytes()).isEqualTo(full);
    as(
        "root",
        new StateMachineCommand.ChangeAuth(
            new AuthChange.RoleRevokePermission("r", Bytes.utf8(key), Bytes.EMPTY)));
    assertThat(harness.state().countedBytes()).isEqualTo(before);
    for (AuthChange change :
        List.of(
            new AuthChange.Disable(),
            new AuthChange.RoleDelete("r"),
            new AuthChange.UserDelete("alice"),
            new AuthChange.UserDelete("root"))) {
      as("root", new StateMachineCommand.ChangeAuth(change));
    }
    assertThat(harness.state().countedBytes()).isEqualTo(empty);
  }

  @Test
  void keepsUsersInCheckpoints() {
    enable();
    String longName = "n".repeat(600);
    as("root", new StateMachineCommand.ChangeAuth(new AuthChange.RoleAdd(longName)));
    long digest = harness.state().digest();
    harness.checkpoint();
    as("root", new StateMachineCommand.ChangeAuth(new AuthChange.UserDelete("alice")));
    harness.checkpoint();
    long revision = harness.state().auth().revision();
    harness.restore();
    assertThat(harness.state().auth().revision()).isEqualTo(revision);
    assertThat(harness.state().auth().isEnabled()).isTrue();
    assertThat(harness.state().auth().users()).extracting(User::name).containsExactly("root");
    assertThat(harness.state().auth().permissionsOf(longName)).isEmpty();
    assertThat(harness.state().auth().permissionsOf("r")).hasSize(1);
    assertThat(harness.state().digest()).isNotEqualTo(digest);
    assertThat(as(null, put("a", 0, false))).isEqualTo(EtcdError.USER_EMPTY.text());
  }
}
