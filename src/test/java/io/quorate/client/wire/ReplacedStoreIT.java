package io.quorate.client.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.WaitLimit;
import io.quorate.client.Auth;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Lease;
import io.quorate.client.LeaseState;
import io.quorate.client.Watch;
import io.quorate.client.WatchSignal;
import io.quorate.client.recipe.Cache;
import io.quorate.client.recipe.Cache.Standing;
import io.quorate.testkit.Product;
import io.quorate.testkit.ProgramRunner;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.SignalRecorder;
import io.quorate.testkit.Stages;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A running client outlives a restart, a restore and a wipe of Quorate and of etcd. */
@Tag("java-client")
class ReplacedStoreIT {
  private static final List<String> FLAGS = List.of("--bcrypt-cost=4");

  @TempDir Path folder;
  private int wipes;

  /** What a program holds while the store changes. */
  private record Held(Lease lease, SignalRecorder<WatchSignal> watch) {
    static Held by(Client client) {
      SignalRecorder<WatchSignal> watch = new SignalRecorder<>();
      client.watch(Watch.prefix("flags/")).subscribe(watch);
      await().until(() -> !watch.items().isEmpty());
      return new Held(Stages.get(client.lease(Duration.ofMinutes(10))), watch);
    }

    void assertLost() {
      assertThat(Stages.get(lease.lost()).reason()).isEqualTo(LeaseState.Reason.GONE);
      await().until(watch::isOver);
      assertThat(watch.failure()).isInstanceOf(ClientException.StoreReplaced.class);
    }
  }

  @ParameterizedTest(name = "{0}")
  @EnumSource
  void followsARestoreAndAWipe(Product product) throws Exception {
    try (ServerProcess server = ServerProcess.start(product.server(), folder, FLAGS);
        Client client = Client.at(server.clientUrl()).callTimeout(WaitLimit.MAX).open()) {
      Stages.get(client.put("flags/dark", "saved"));
      run(product.tool("ctl"), "--endpoints", server.clientUrl(), "snapshot", "save", "saved.db");
      Cache cache = Stages.get(Cache.open(client, "flags/"));

      Held held = Held.by(client);
      writeMore(client, cache);
      wipe(server, cache);
      server.start();
      assertFollows(client, cache);
      held.assertLost();

      held = Held.by(client);
      writeMore(client, cache);
      restore(product, server, cache);
      assertFollows(client, cache, "saved");
      held.assertLost();

      writeMore(client, cache);
      restore(product, server, cache, "--bump-revision=1000000000", "--mark-compacted");
      assertFollows(client, cache, "saved");
    }
  }

  @ParameterizedTest(name = "{0}")
  @EnumSource
  void tellsARestartFromARestoreWithOnlyAPermissionForItsKeys(Product product) throws Exception {
    try (ServerProcess server = ServerProcess.start(product.server(), folder, FLAGS)) {
      enableAuth(server);
      run(
          product.tool("ctl"),
          "--endpoints=" + server.clientUrl(),
          "--user=root:secret",
          "--dial-timeout=" + WaitLimit.SECONDS + "s",
          "snapshot",
          "save",
          "saved.db");
      try (Client client =
          Client.at(server.clientUrl()).user("app", "pw").callTimeout(WaitLimit.MAX).open()) {
        Cache cache = Stages.get(Cache.open(client, "flags/"));
        writeMore(client, cache);
        Held held = Held.by(client);
        server.kill();
        await().until(() -> cache.standing() == Standing.RESYNCING);
        server.start();
        assertFollows(client, cache, "later", "later");
        assertThat(held.lease().isHeld()).isTrue();
        assertThat(held.watch().isOver()).isFalse();

        // The token is of a log entry that the restored member has not reached. The second restore
        // keeps the cluster ID of the first.
        for (int i = 0; i < 2; i++) {
          held = Held.by(client);
          writeMore(client, cache);
          restore(product, server, cache);
          assertFollows(client, cache, "saved");
          held.assertLost();
        }
      }
    }
  }

  private static void enableAuth(ServerProcess server) {
    try (Client root = Client.at(server.clientUrl()).callTimeout(WaitLimit.MAX).open()) {
      Stages.get(root.put("flags/dark", "saved"));
      Auth auth = root.auth();
      Stages.get(auth.addUser("root", "secret"));
      Stages.get(auth.grantRole("root", "root"));
      Stages.get(auth.addRole("app"));
      Stages.get(
          auth.permit(
              "app",
              new Auth.Permission(Auth.Permission.Access.READ_WRITE, Interval.prefix("flags/"))));
      Stages.get(auth.addUser("app", "pw"));
      Stages.get(auth.grantRole("app", "app"));
      Stages.get(auth.enable());
    }
  }

  private static void writeMore(Client client, Cache cache) {
    Stages.get(client.put("flags/dark", "later"));
    long revision = Stages.get(client.put("flags/new", "later")).revision();
    Stages.get(cache.awaitRevision(revision, WaitLimit.MAX));
  }

  /** The cache has exactly {@code values} as soon as it claims to follow, and gets later writes. */
  private static void assertFollows(Client client, Cache cache, String... values) {
    Cache.Snapshot following =
        await()
            .atMost(WaitLimit.MAX)
            .until(cache::snapshot, state -> state.standing() == Standing.FOLLOWING);
    assertThat(following.keys().values()).map(KeyValue::valueText).containsExactly(values);
    long revision = Stages.get(client.put("flags/dark", "next")).revision();
    Stages.get(cache.awaitRevision(revision, WaitLimit.MAX));
    assertThat(cache.get("flags/dark")).map(KeyValue::valueText).hasValue("next");
  }

  private void wipe(ServerProcess server, Cache cache) throws Exception {
    server.kill();
    await().until(() -> cache.standing() == Standing.RESYNCING);
    Files.move(server.dataDir(), folder.resolve("former-" + wipes++));
  }

  private void restore(Product product, ServerProcess server, Cache cache, String... flags)
      throws Exception {
    wipe(server, cache);
    List<String> command = new ArrayList<>(product.tool("utl"));
    command.addAll(
        List.of(
            "snapshot",
            "restore",
            "saved.db",
            "--data-dir=" + server.dataDir(),
            "--name=" + server.name(),
            "--initial-cluster=" + server.initialCluster(),
            "--initial-advertise-peer-urls=" + server.peerUrl()));
    run(command, flags);
    server.start();
  }

  private void run(List<String> program, String... arguments) throws Exception {
    List<String> command = Stream.concat(program.stream(), Stream.of(arguments)).toList();
    ProgramRunner.Result result =
        ProgramRunner.run(command, folder, folder.resolve("output"), "", WaitLimit.MAX);
    assertThat(result.exit()).as(result.output()).isZero();
  }
}
