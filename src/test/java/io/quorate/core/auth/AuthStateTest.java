package io.quorate.core.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class AuthStateTest {
  private static final User.Password PASSWORD = User.Password.ofHash(Bytes.utf8("hash"));

  private static AuthState after(AuthState state, AuthChange... changes) {
    AuthState next = state;
    for (AuthChange change : changes) {
      next = next.after(change);
    }
    return next;
  }

  /** Authentication is enabled; alice may read [a, c) and write [b, d). */
  private static AuthState enabled() {
    return after(
        AuthState.INITIAL,
        new AuthChange.UserAdd("root", PASSWORD),
        new AuthChange.UserGrantRole("root", "root"),
        new AuthChange.UserAdd("alice", PASSWORD),
        new AuthChange.RoleAdd("reader"),
        grant("reader", Permission.Type.READ, "a", "c"),
        new AuthChange.RoleAdd("writer"),
        grant("writer", Permission.Type.WRITE, "b", "d"),
        new AuthChange.UserGrantRole("alice", "writer"),
        new AuthChange.UserGrantRole("alice", "reader"),
        new AuthChange.Enable());
  }

  private static AuthChange grant(String role, Permission.Type type, String key, String end) {
    return new AuthChange.RoleGrantPermission(
        role, new Permission(type, Bytes.utf8(key), Bytes.utf8(end)));
  }

  private static AuthInfo client(AuthState state, String name) {
    return new AuthInfo(name, state.revision());
  }

  private static void assertRefused(ThrowingCallable call, EtcdError error) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            EtcdException.class, refusal -> assertThat(refusal.text()).isEqualTo(error.text()));
  }

  private static void assertRefused(AuthState state, AuthChange change, EtcdError error) {
    assertRefused(() -> state.after(change), error);
  }

  private static void read(AuthState state, @Nullable AuthInfo client, String from, String to) {
    state.checkKeys(client, Permission.Type.READ, Bytes.utf8(from), Bytes.utf8(to));
  }

  @Test
  void usersOfOneRoleShareItsKeys() {
    List<Permission> permissions =
        IntStream.range(0, 2_000)
            .mapToObj(
                i -> new Permission(Permission.Type.READWRITE, Bytes.utf8("k" + i), Bytes.EMPTY))
            .toList();
    List<User> users =
        IntStream.range(0, 2_000).mapToObj(i -> new User("u" + i, PASSWORD, List.of("r"))).toList();
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();

    AuthState state = AuthState.restore(true, 1, users, List.of(new Role("r", permissions)));

    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(16 << 20);
    state.checkKeys(
        client(state, "u7"), Permission.Type.WRITE, Bytes.utf8("k7"), Bytes.utf8("k7\0"));
  }

  @Test
  void isEnabledOnlyWithARootThatHasItsRole() {
    assertRefused(AuthState.INITIAL, new AuthChange.Enable(), EtcdError.ROOT_USER_NOT_EXIST);
    AuthState added = AuthState.INITIAL.after(new AuthChange.UserAdd("root", PASSWORD));
    assertRefused(added, new AuthChange.Enable(), EtcdError.ROOT_ROLE_NOT_EXIST);
    AuthState granted = added.after(new AuthChange.UserGrantRole("root", "root"));
    assertThat(granted.after(new AuthChange.Enable()).isEnabled()).isTrue();
  }

  @Test
  void countsEachChangeButNotTheEnabling() {
    assertThat(AuthState.INITIAL.revision()).isEqualTo(1);
    assertThat(enabled().revision()).isEqualTo(10);
    assertThat(enabled().after(new AuthChange.Enable()).revision()).isEqualTo(10);
    AuthState disabled = enabled().after(new AuthChange.Disable());
    assertThat(disabled.revision()).isEqualTo(11);
    assertThat(disabled.after(new AuthChange.Disable())).isSameAs(disabled);
    AuthChange again = new AuthChange.UserGrantRole("alice", "reader");
    assertThat(disabled.after(again)).isSameAs(disabled);
  }

  @Test
  void refusesUsersAndRolesThatDoNotFit() {
    AuthState state = enabled();
    assertRefused(state, new AuthChange.UserAdd("", PASSWORD), EtcdError.USER_EMPTY);
    assertRefused(state, new AuthChange.UserAdd("alice", PASSWORD), EtcdError.USER_ALREADY_EXIST);
    assertRefused(state, new AuthChange.UserDelete("bob"), EtcdError.USER_NOT_FOUND);
    assertRefused(
        state, new AuthChange.UserChangePassword("bob", Bytes.EMPTY), EtcdError.USER_NOT_FOUND);
    assertRefused(state, new AuthChange.UserGrantRole("bob", "x"), EtcdError.USER_NOT_FOUND);
    assertRefused(state, new AuthChange.UserGrantRole("alice", "x"), EtcdError.ROLE_NOT_FOUND);
    assertRefused(state, new AuthChange.UserRevokeRole("alice", "x"), EtcdError.ROLE_NOT_GRANTED);
    assertRefused(state, new AuthChange.RoleAdd(""), EtcdError.ROLE_EMPTY);
    assertRefused(state, new AuthChange.RoleAdd("reader"), EtcdError.ROLE_ALREADY_EXIST);
    assertRefused(state, new AuthChange.RoleDelete("x"), EtcdError.ROLE_NOT_FOUND);
  }

  @Test
  void protectsRootWhileEnabled() {
    AuthState state = enabled().after(new AuthChange.RoleAdd("root"));
    assertRefused(state, new AuthChange.UserDelete("root"), EtcdError.INVALID_AUTH_MGMT);
    assertRefused(
        state, new AuthChange.UserRevokeRole("root", "root"), EtcdError.INVALID_AUTH_MGMT);
    assertRefused(state, new AuthChange.RoleDelete("root"), EtcdError.INVALID_AUTH_MGMT);
    AuthState disabled = state.after(new AuthChange.Disable());
    assertThat(disabled.after(new AuthChange.UserDelete("root")).user("root")).isEmpty();
  }

  @Test
  void refusesAPermissionWithoutKeys() {
    AuthState state = enabled();
    for (String[] range : new String[][] {{"", ""}, {"", "b"}, {"b", "a"}, {"b", "b"}}) {
      assertRefused(
          state,
          grant("reader", Permission.Type.READ, range[0], range[1]),
          EtcdError.INVALID_AUTH_MGMT);
    }
    assertRefused(
        state,
        new AuthChange.RoleRevokePermission("reader", Bytes.utf8("a"), Bytes.utf8("b")),
        EtcdError.PERMISSION_NOT_GRANTED);
  }

  @Test
  void replacesThePermissionForTheSameRange() {
    AuthState state =
        after(
            enabled(),
            grant("reader", Permission.Type.WRITE, "a", ""),
            grant("reader", Permission.Type.WRITE, "a", "c"));
    assertThat(state.permissionsOf("reader"))
        .extracting(Permission::type, permission -> permission.rangeEnd().utf8())
        .containsExactly(
            org.assertj.core.groups.Tuple.tuple(Permission.Type.WRITE, "c"),
            org.assertj.core.groups.Tuple.tuple(Permission.Type.WRITE, ""));
  }

  @Test
  void permitsTheUnionOfAllRoles() {
    AuthState state = enabled();
    AuthInfo alice = client(state, "alice");
    assertThatCode(() -> read(state, alice, "a", "c")).doesNotThrowAnyException();
    assertRefused(() -> read(state, alice, "a", "d"), EtcdError.PERMISSION_DENIED);
    Bytes b = Bytes.utf8("b");
    assertThatCode(() -> state.checkKeys(alice, Permission.Type.WRITE, b, Bytes.utf8("d")))
        .doesNotThrowAnyException();
    assertThatCode(() -> read(state, client(state, "root"), "", "z")).doesNotThrowAnyException();
  }

  @Test
  void takesARoleAwayFromAllUsersWhenItIsDeleted() {
    AuthState state = enabled().after(new AuthChange.RoleDelete("reader"));
    assertThat(state.user("alice").orElseThrow().roles()).containsExactly("writer");
    assertRefused(() -> read(state, client(state, "alice"), "a", "c"), EtcdError.PERMISSION_DENIED);
  }

  @Test
  void changesTheRightsOfUsersWithTheirRoles() {
    AuthState state =
        enabled()
            .after(new AuthChange.RoleRevokePermission("reader", Bytes.utf8("a"), Bytes.utf8("c")));
    assertRefused(() -> read(state, client(state, "alice"), "a", "c"), EtcdError.PERMISSION_DENIED);
  }

  @Test
  void refusesAClientWithoutALoginOrWithAnOldOne() {
    AuthState state = enabled();
    assertRefused(() -> read(state, null, "a", "b"), EtcdError.USER_EMPTY);
    assertRefused(() -> state.checkLoggedIn(null), EtcdError.USER_EMPTY);
    assertRefused(() -> state.checkRoot(null), EtcdError.USER_EMPTY);
    AuthInfo old = new AuthInfo("alice", state.revision() - 1);
    assertRefused(() -> read(state, old, "a", "b"), EtcdError.AUTH_OLD_REVISION);
    assertRefused(() -> read(state, client(state, "bob"), "a", "b"), EtcdError.PERMISSION_DENIED);
    assertRefused(() -> state.checkRoot(client(state, "bob")), EtcdError.USER_NOT_FOUND);
    assertRefused(() -> state.checkRoot(client(state, "alice")), EtcdError.PERMISSION_DENIED);
  }

  @Test
  void permitsEverythingWhileDisabled() {
    AuthState state = enabled().after(new AuthChange.Disable());
    assertThatCode(
            () -> {
              read(state, null, "a", "z");
              state.checkRoot(null);
              state.checkLoggedIn(null);
            })
        .doesNotThrowAnyException();
  }

  @Test
  void refusesPasswordsOfUsersWithoutOne() {
    AuthState state = enabled().after(new AuthChange.UserAdd("cert", User.Password.DISABLED));
    assertThat(state.checkLogin("alice").password()).isEqualTo(PASSWORD);
    assertRefused(() -> state.checkLogin("cert"), EtcdError.AUTH_FAILED);
    assertRefused(() -> state.checkLogin("bob"), EtcdError.AUTH_FAILED);
    assertRefused(() -> AuthState.INITIAL.checkLogin("alice"), EtcdError.AUTH_NOT_ENABLED);
    AuthState changed = state.after(new AuthChange.UserChangePassword("cert", Bytes.utf8("new")));
    assertThat(changed.user("cert").orElseThrow().password()).isEqualTo(User.Password.DISABLED);
  }

  @Test
  void keepsHashesOutOfTexts() {
    Bytes hash = Bytes.utf8("secret");
    AuthChange add = new AuthChange.UserAdd("u", User.Password.ofHash(hash));
    AuthChange change = new AuthChange.UserChangePassword("u", hash);
    assertThat(add + "" + change + AuthState.INITIAL.after(add).user("u"))
        .doesNotContain("secret", hash.toString());
  }
}
