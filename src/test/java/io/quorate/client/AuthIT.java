package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.client.Auth.Permission;
import io.quorate.client.Auth.Permission.Access;
import io.quorate.client.recipe.Election;
import io.quorate.client.recipe.Mutex;
import io.quorate.net.tls.TestAuthority;
import io.quorate.net.tls.TlsContext;
import io.quorate.testkit.Product;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import io.quorate.testkit.SignalRecorder;
import io.quorate.testkit.Stages;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests users, roles and logins of the client with Quorate and etcd. */
@Tag("java-client")
class AuthIT {
  private static final Duration WITHIN = Duration.ofSeconds(60);
  private static final Duration TTL = Duration.ofMinutes(1);

  /** Is renewed every third second. */
  private static final Duration SHORT_TTL = Duration.ofSeconds(9);

  private static final List<String> FLAGS = List.of("--bcrypt-cost=4");
  private static final Permission JOBS =
      new Permission(Access.READ_WRITE, Interval.prefix("jobs/"));

  @TempDir Path folder;

  private static Client open(ServerProcess server) {
    return Client.at(server.clientUrl()).callTimeout(WITHIN).open();
  }

  private static Client open(ServerProcess server, String user, String password) {
    return Client.at(server.clientUrl()).user(user, password).callTimeout(WITHIN).open();
  }

  /** Adds root, and alice with access to {@link #JOBS}. */
  private static void addUsers(Auth auth) {
    Stages.get(auth.addUser("root", "secret"));
    Stages.get(auth.grantRole("root", "root"));
    Stages.get(auth.addRole("worker"));
    Stages.get(auth.permit("worker", JOBS));
    Stages.get(auth.addUser("alice", "wonder"));
    Stages.get(auth.grantRole("alice", "worker"));
  }

  private static EtcdError refusal(CompletionStage<?> call) {
    Throwable why = Stages.failure(call);
    assertThat(why).isInstanceOf(ClientException.Refused.class);
    assertThat(why.toString()).doesNotContain("secret", "wonder", "wrong");
    return ((ClientException.Refused) why).error().orElseThrow();
  }

  @ParameterizedTest(name = "{0}")
  @EnumSource
  void usersAndRolesAreManaged(Product product) {
    try (ServerProcess server = ServerProcess.start(product.server(), folder, FLAGS);
        Client client = open(server)) {
      Auth auth = client.auth();
      assertThat(refusal(auth.authenticate("root", "secret")))
          .isEqualTo(EtcdError.AUTH_NOT_ENABLED);
      assertThat(refusal(auth.enable())).isEqualTo(EtcdError.ROOT_USER_NOT_EXIST);
      addUsers(auth);
      Stages.get(auth.addUserWithoutPassword("bob"));
      assertThat(Stages.get(auth.users())).containsExactly("alice", "bob", "root");
      assertThat(Stages.get(auth.rolesOf("alice"))).containsExactly("worker");
      assertThat(refusal(auth.addUser("bob", "x"))).isEqualTo(EtcdError.USER_ALREADY_EXIST);

      Permission all = new Permission(Access.READ, Interval.all());
      Permission one = new Permission(Access.WRITE, Interval.of("one"));
      Stages.get(auth.permit("worker", all));
      Stages.get(auth.permit("worker", one));
      assertThat(Stages.get(auth.permissions("worker"))).containsExactly(all, JOBS, one);
      Stages.get(auth.forbid("worker", all.keys()));
      Stages.get(auth.forbid("worker", one.keys()));
      assertThat(refusal(auth.forbid("worker", one.keys())))
          .isEqualTo(EtcdError.PERMISSION_NOT_GRANTED);
      assertThat(Stages.get(auth.permissions("worker"))).containsExactly(JOBS);

      Stages.get(auth.revokeRole("alice", "worker"));
      assertThat(Stages.get(auth.rolesOf("alice"))).isEmpty();
      Stages.get(auth.deleteRole("worker"));
      assertThat(Stages.get(auth.roles())).isEmpty();
      Stages.get(auth.deleteUser("bob"));
      Stages.get(auth.changePassword("alice", "other"));

      Auth.Status before = Stages.get(auth.status());
      assertThat(before.isEnabled()).isFalse();
      assertThat(before.revision()).isGreaterThan(10);
      Stages.get(auth.enable());
      assertThat(Stages.get(auth.authenticate("alice", "other"))).isNotEmpty();
      assertThat(refusal(auth.authenticate("alice", "wonder"))).isEqualTo(EtcdError.AUTH_FAILED);
      assertThat(refusal(auth.users())).isEqualTo(EtcdError.USER_EMPTY);
      try (Client root = open(server, "root", "secret")) {
        assertThat(Stages.get(root.auth().status()).isEnabled()).isTrue();
        Stages.get(root.auth().disable());
      }
      assertThat(Stages.get(auth.users())).containsExactly("alice", "root");
    }
  }

  @ParameterizedTest(name = "{0}")
  @EnumSource
  void clientLogsInWhenAuthenticationIsEnabled(Product product) {
    try (ServerProcess server = ServerProcess.start(product.server(), folder, FLAGS);
        Client nobody = open(server);
        Client alice = open(server, "alice", "wonder");
        Client root = open(server, "root", "secret")) {
      Stages.get(alice.put("jobs/1", "before"));
      addUsers(root.auth());
      Stages.get(root.auth().enable());
      Stages.get(alice.put("jobs/1", "after"));
      assertThat(refusal(alice.put("other", ""))).isEqualTo(EtcdError.PERMISSION_DENIED);
      assertThat(refusal(alice.auth().users())).isEqualTo(EtcdError.PERMISSION_DENIED);
      assertThat(refusal(nobody.get("jobs/1"))).isEqualTo(EtcdError.USER_EMPTY);
      SignalRecorder<WatchSignal> unknown = new SignalRecorder<>();
      nobody.watch(Watch.of("jobs/1")).subscribe(unknown);
      await().atMost(WITHIN).until(unknown::isOver);
      assertThat(unknown.failure()).hasMessageContaining(EtcdError.USER_EMPTY.text());
      try (Client wrong = open(server, "alice", "wrong")) {
        assertThat(refusal(wrong.get("jobs/1"))).isEqualTo(EtcdError.AUTH_FAILED);
        SignalRecorder<WatchSignal> refused = new SignalRecorder<>();
        wrong.watch(Watch.of("jobs/1")).subscribe(refused);
        await().atMost(WITHIN).until(refused::isOver);
        assertThat(refused.failure()).hasMessageContaining(EtcdError.AUTH_FAILED.text());
      }
      String token = Stages.get(nobody.auth().authenticate("alice", "wonder"));
      try (Client holder = Client.at(server.clientUrl()).token(token + "\n").open()) {
        assertThat(Stages.get(holder.get("jobs/1")).orElseThrow().valueText()).isEqualTo("after");
        assertThat(refusal(holder.get("other"))).isEqualTo(EtcdError.PERMISSION_DENIED);
      }
      Stages.get(root.auth().disable());
      Stages.get(alice.put("other", ""));
    }
  }

  @ParameterizedTest(name = "{0}")
  @EnumSource
  void certificateNamesTheUserUnlessATokenDoes(Product product) throws Exception {
    TestAuthority authority = new TestAuthority("authority");
    Path trusted = authority.writeTo(folder.resolve("ca.pem"));
    TlsContext.KeyFiles own = authority.issue(folder.resolve("server"), "server", "127.0.0.1");
    TlsContext.KeyFiles alice = authority.issue(folder.resolve("alice"), "alice");
    List<String> flags = new ArrayList<>(FLAGS);
    flags.addAll(List.of("--cert-file", own.certificate().toString()));
    flags.addAll(List.of("--key-file", own.key().toString()));
    flags.addAll(List.of("--client-cert-auth", "--trusted-ca-file", trusted.toString()));
    try (ServerProcess server = ServerProcess.start(product.server(), folder, flags)) {
      ClientBuilder shown =
          Client.at(server.clientUrl())
              .caCertificate(trusted)
              .clientCertificate(alice.certificate(), alice.key())
              .callTimeout(WITHIN);
      try (Client certified = shown.open();
          Client root = shown.user("root", "secret").open()) {
        addUsers(root.auth());
        Stages.get(root.auth().enable());
        Stages.get(certified.put("jobs/1", "v"));
        assertThat(refusal(certified.put("other", "v"))).isEqualTo(EtcdError.PERMISSION_DENIED);
        Stages.get(root.put("other", "v"));
      }
    }
  }

  @ParameterizedTest(name = "{0}")
  @EnumSource
  void callsWatchesAndLeasesSurviveTheEndOfTheToken(Product product) {
    try (ServerProcess server = ServerProcess.start(product.server(), folder, FLAGS);
        Client root = open(server, "root", "secret");
        Client alice = open(server, "alice", "wonder")) {
      addUsers(root.auth());
      Stages.get(root.auth().enable());
      SignalRecorder<WatchSignal> watched = new SignalRecorder<>();
      alice.watch(Watch.prefix("jobs/")).subscribe(watched);
      // The watch sees only what follows its first bookmark.
      await().atMost(WITHIN).until(() -> !watched.items().isEmpty());
      Stages.get(alice.put("jobs/1", "first"));

      Lease lease = Stages.get(alice.lease(SHORT_TTL));
      SignalRecorder<LeaseState> states = new SignalRecorder<>();
      lease.states().subscribe(states);
      await().atMost(WITHIN).until(() -> !states.items().isEmpty());
      endSessions(root);
      int before = states.items().size();
      await().atMost(WITHIN).until(() -> states.items().size() > before + 1);
      assertThat(states.items()).allMatch(LeaseState.Held.class::isInstance);

      endSessions(root);
      server.kill();
      server.start();
      Stages.get(alice.put("jobs/2", "second"));
      await()
          .atMost(WITHIN)
          .until(() -> changedKeys(watched).contains("jobs/2") || watched.isOver());
      assertThat(watched.isOver()).isFalse();
      assertThat(changedKeys(watched)).containsExactly("jobs/1", "jobs/2");
    }
  }

  /** Even the same password ends the sessions of its user. */
  private static void endSessions(Client root) {
    Stages.get(root.auth().changePassword("alice", "wonder"));
  }

  private static List<String> changedKeys(SignalRecorder<WatchSignal> watched) {
    return watched.items().stream()
        .filter(WatchSignal.Changes.class::isInstance)
        .flatMap(signal -> ((WatchSignal.Changes) signal).changes().stream())
        .map(change -> change.kv().keyText())
        .toList();
  }

  @ParameterizedTest(name = "{0}")
  @EnumSource
  void locksAndElectionsNeedOnlyTheirKeys(Product product) throws Exception {
    Path key = Files.writeString(folder.resolve("key"), "of signed tokens");
    List<String> flags =
        List.of("--bcrypt-cost=4", "--auth-token=jwt,sign-method=HS256,priv-key=" + key);
    try (ServerProcess server = ServerProcess.start(product.server(), folder, flags);
        Client root = open(server, "root", "secret");
        Client alice = open(server, "alice", "wonder")) {
      addUsers(root.auth());
      Stages.get(root.auth().enable());
      Mutex mutex = Mutex.of(alice, "jobs/lock", TTL);
      Mutex.Held held = Stages.get(mutex.acquire());
      CompletionStage<Mutex.Held> next = Mutex.of(root, "jobs/lock", TTL).acquire();
      await()
          .atMost(WITHIN)
          .until(() -> Stages.get(alice.range(Range.prefix("jobs/lock/"))).kvs().size() == 2);
      assertThat(next.toCompletableFuture()).isNotDone();
      Stages.get(held.release());
      Stages.get(Stages.get(next).release());
      assertThat(refusal(Mutex.of(alice, "other", TTL).acquire()))
          .isEqualTo(EtcdError.PERMISSION_DENIED);

      Election election = Election.of(alice, "jobs/leader", TTL);
      Election.Leadership leadership = Stages.get(election.campaign("one"));
      Stages.get(leadership.proclaim("two"));
      assertThat(Stages.get(Election.of(root, "jobs/leader", TTL).leader()))
          .hasValueSatisfying(leader -> assertThat(leader.value()).isEqualTo(Bytes.utf8("two")));
      Stages.get(leadership.resign());
    }
  }

  @ParameterizedTest(name = "{0}")
  @EnumSource
  void suppliedCredentialsChangeWithoutLosingALock(Product product) {
    AtomicReference<String> password = new AtomicReference<>("wonder");
    try (ServerProcess server = ServerProcess.start(product.server(), folder, FLAGS);
        Client root = open(server, "root", "secret")) {
      addUsers(root.auth());
      Stages.get(root.auth().enable());
      Supplier<String> tokens = () -> Stages.get(root.auth().authenticate("alice", password.get()));
      ClientBuilder builder = Client.at(server.clientUrl()).callTimeout(WITHIN);
      for (ClientBuilder each :
          List.of(builder.user("alice", password::get), builder.token(tokens))) {
        try (Client alice = each.open();
            Mutex.Held held = Mutex.of(alice, "jobs/lock", TTL).acquireBlocking()) {
          Stages.get(root.auth().changePassword("alice", password.updateAndGet(old -> old + "1")));
          assertThat(
                  Stages.get(alice.txn(Txn.when(held.guard()).then(Put.of("jobs/1", "v"))))
                      .succeeded())
              .isTrue();
          assertThat(held.isHeld()).isTrue();
        }
      }
    }
  }

  @ParameterizedTest(name = "{0}")
  @EnumSource
  void aLatePasswordIsAnOutageThatCostsNoLock(Product product) {
    AtomicReference<String> password = new AtomicReference<>("wonder");
    try (ServerProcess server = ServerProcess.start(product.server(), folder, FLAGS);
        Client root = open(server, "root", "secret")) {
      addUsers(root.auth());
      Stages.get(root.auth().enable());
      ClientBuilder builder = Client.at(server.clientUrl()).callTimeout(WITHIN);
      try (Client alice = builder.user("alice", password::get).open();
          Mutex.Held held = Mutex.of(alice, "jobs/lock", Duration.ofMinutes(1)).acquireBlocking()) {
        Stages.get(root.auth().changePassword("alice", "late"));
        assertThatThrownBy(() -> alice.blocking().get("jobs/1"))
            .isInstanceOf(ClientException.Unavailable.class)
            .hasMessageContaining("authentication failed");
        password.set("late");
        assertThat(Stages.get(alice.txn(Txn.when(held.guard()))).succeeded()).isTrue();
      }
    }
  }

  @Test
  void aSupplierThatHangsIsInterruptedAndAskedAgain() {
    AtomicInteger asked = new AtomicInteger();
    CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
    Supplier<String> password =
        () -> {
          try {
            new CountDownLatch(asked.incrementAndGet() == 1 ? 1 : 0).await();
          } catch (InterruptedException e) {
            interrupted.complete(true);
          }
          return "secret";
        };
    try (ServerProcess server = ServerProcess.start(Servers.underTest(), folder, FLAGS);
        Client client =
            Client.at(server.clientUrl())
                .callTimeout(Duration.ofSeconds(2))
                .user("root", password)
                .open()) {
      await()
          .atMost(WITHIN)
          .ignoreException(ClientException.Unavailable.class)
          .until(() -> client.blocking().get("key").isEmpty());
      assertThat(Stages.get(interrupted)).isTrue();
    }
  }
}
