package io.quorate.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.EtcdError;
import io.quorate.base.SeededRandom;
import io.quorate.client.Client;
import io.quorate.client.PutResult;
import io.quorate.platform.process.MemberProgram;
import io.quorate.testkit.Product;
import io.quorate.testkit.Programs;
import io.quorate.testkit.Servers;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that the faults of the chaos harness have their effect on real members. */
@Tag("chaos")
class LocalClusterIT {
  private static final int MEMBERS = 3;
  private static final int PUTS = 300;
  private static final long SECONDS_MAX = 60;
  private static final Duration WITHIN = Duration.ofSeconds(SECONDS_MAX);
  private static final Duration CALL = Duration.ofSeconds(30);
  private static final Duration SHORT_CALL = Duration.ofSeconds(1);

  @TempDir Path folder;

  private @Nullable LocalCluster cluster;

  private LocalCluster start(List<String> command, int members) throws IOException {
    return start(LocalCluster.Setup.of(MemberProgram.of(command), members, 1));
  }

  private LocalCluster start(LocalCluster.Setup setup) throws IOException {
    LocalCluster made = LocalCluster.create(folder.resolve("run"), setup);
    cluster = made;
    made.startAll();
    return made;
  }

  @AfterEach
  void close() throws IOException {
    if (cluster != null) {
      cluster.close();
    }
  }

  private static Client client(List<String> endpoints, Duration most) {
    return Client.at(endpoints).withoutMemberSync().callTimeout(most).open();
  }

  private static <T> T answer(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(SECONDS_MAX, TimeUnit.SECONDS);
  }

  private static String value(Client client, String key) throws Exception {
    return answer(client.get(key)).map(found -> found.value().utf8()).orElse("nothing");
  }

  @ParameterizedTest
  @EnumSource
  void powerCutKeepsAcknowledgedWritesAndLosesUnsyncedFiles(Product product) throws Exception {
    LocalCluster all = start(product.server(), MEMBERS);
    FaultyDisk.missingHere().ifPresent(why -> Programs.missing("mounts", why));
    List<Path> unsynced = new ArrayList<>();
    try (Client client = client(all.endpoints(), CALL)) {
      putAll(client);
      for (MemberProcess member : all.members()) {
        unsynced.add(write(member, "unsynced", false));
        write(member, "synced", true);
      }
      all.cutPower(all.members());
    }
    assertThat(unsynced).noneMatch(LocalClusterIT::isWhole);
    assertThat(all.members()).noneMatch(MemberProcess::isAlive);
    assertThat(all.members()).allMatch(member -> isWhole(member.disk().folder().resolve("synced")));
    all.startAll();
    try (Client client = client(all.endpoints(), CALL)) {
      for (int i = 0; i < PUTS; i++) {
        assertThat(value(client, "k" + i)).as("k%d", i).isEqualTo("v" + i);
      }
    }
  }

  /** Puts keys until all puts are acknowledged. A busy disk or an election may fail some. */
  private static void putAll(Client client) {
    Awaitility.await("acknowledged puts")
        .atMost(WITHIN)
        .ignoreExceptionsInstanceOf(ExecutionException.class)
        .untilAsserted(() -> {
          List<CompletableFuture<PutResult>> puts = new ArrayList<>();
          for (int i = 0; i < PUTS; i++) {
            puts.add(client.put("k" + i, "v" + i).toCompletableFuture());
          }
          answer(CompletableFuture.allOf(puts.toArray(CompletableFuture<?>[]::new)));
        });
  }

  private static Path write(MemberProcess member, String name, boolean isSynced)
      throws IOException {
    Path file = member.disk().folder().resolve(name);
    Files.writeString(file, "x".repeat(1000));
    if (isSynced) {
      try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
        channel.force(true);
      }
    }
    return file;
  }

  private static boolean isWhole(Path file) {
    try {
      return Files.readString(file).equals("x".repeat(1000));
    } catch (IOException lost) {
      return false;
    }
  }

  @ParameterizedTest
  @EnumSource
  void majorityServesWhicheverMemberIsPartitioned(Product product) throws Exception {
    LocalCluster all = start(product.server(), MEMBERS);
    for (MemberProcess isolated : all.members()) {
      List<MemberProcess> others = new ArrayList<>(all.members());
      others.remove(isolated);
      for (MemberProcess other : others) {
        all.network().block(isolated.name(), other.name());
        all.network().block(other.name(), isolated.name());
      }
      List<String> reached = others.stream().map(MemberProcess::endpoint).toList();
      try (Client client = client(reached, CALL);
          Client alone = client(List.of(isolated.endpoint()), SHORT_CALL)) {
        putUntilDone(client, isolated.name());
        assertThatThrownBy(() -> answer(alone.put("isolated", isolated.name()))).isNotNull();
      }
      long held = 0;
      for (MemberProcess other : others) {
        held += all.network().traffic(other.name(), isolated.name()).bytesHeld();
        held += all.network().traffic(other.name(), isolated.name()).dialsHeld();
      }
      assertThat(held).as("blocked traffic to %s", isolated.name()).isPositive();
      all.network().heal();
      try (Client back = client(List.of(isolated.endpoint()), CALL)) {
        awaitValue(back, isolated.name());
      }
    }
  }

  /** Repeats a put, since it may be ambiguous while there is no leader. */
  private static void putUntilDone(Client client, String value) {
    Awaitility.await()
        .atMost(WITHIN)
        .ignoreExceptions()
        .until(() -> answer(client.put("k", value)).revision() > 0);
  }

  private static void awaitValue(Client client, String value) {
    Awaitility.await()
        .atMost(WITHIN)
        .ignoreExceptions()
        .until(() -> value(client, "k"), value::equals);
  }

  @Test
  void pausedMemberDoesNotRespondUntilResumed() throws Exception {
    LocalCluster all = start(Servers.underTest(), MEMBERS);
    MemberProcess paused = all.members().get(0);
    List<String> others = all.endpoints().subList(1, MEMBERS);
    paused.pause();
    assertThat(paused.isPaused()).isTrue();
    try (Client client = client(others, CALL);
        Client alone = client(List.of(paused.endpoint()), SHORT_CALL)) {
      assertThatThrownBy(() -> answer(alone.get("k"))).isNotNull();
      putUntilDone(client, "v");
    }
    paused.resume();
    try (Client alone = client(List.of(paused.endpoint()), CALL)) {
      awaitValue(alone, "v");
    }
  }

  @Test
  void flippedBitInTheLogIsDetected() throws Exception {
    LocalCluster all = start(Servers.underTest(), MEMBERS);
    try (Client client = client(all.endpoints(), CALL)) {
      putAll(client);
    }
    MemberProcess damaged = all.members().get(2);
    damaged.kill();
    BitFlip flip = damaged.flip(BitFlip.FileKind.LOG, new SeededRandom(1));
    assertThatThrownBy(damaged::start)
        .hasMessageContaining("exited before it was ready")
        .hasMessageContaining(flip.file().getFileName().toString());
  }

  @Test
  void fullDiskOfOneMemberIsNoticedAndStopsNoWrites() throws Exception {
    LocalCluster all = start(Servers.underTest(), MEMBERS);
    MemberProcess full = all.members().get(2);
    full.disk().missing().ifPresent(why -> Programs.missing("mounts", why));
    full.disk().fill();
    assertThat(full.disk().freeBytes()).isZero();
    Awaitility.await()
        .atMost(WITHIN)
        .until(() -> Files.readString(full.logFile()).contains("the disk is nearly full"));
    try (Client client = client(all.endpoints(), CALL)) {
      Awaitility.await()
          .atMost(WITHIN)
          .ignoreExceptions()
          .untilAsserted(() -> answer(client.put("k", "v")));
    }
    assertThat(Files.readString(full.logFile())).doesNotContain("raising NOSPACE");
    full.disk().drain();
    assertThat(full.disk().freeBytes()).isPositive();
  }

  @Test
  void memberJoinsAndLeaves() throws Exception {
    LocalCluster all = start(Servers.underTest(), MEMBERS);
    try (Client client = client(all.endpoints(), CALL)) {
      answer(client.put("k", "v"));
      MemberProcess added = all.add();
      // A change is rejected until members have been connected for some seconds.
      long id =
          Awaitility.await()
              .atMost(WITHIN)
              .ignoreExceptions()
              .until(
                  () -> answer(client.cluster().add(List.of(added.peerUrl()), false)).id(),
                  made -> made != 0);
      added.start();
      try (Client there = client(List.of(added.endpoint()), CALL)) {
        awaitValue(there, "v");
      }
      // Another member may check the removal, and its connections may be younger.
      Awaitility.await()
          .atMost(WITHIN)
          .ignoreExceptionsMatching(e -> e.toString().contains(EtcdError.UNHEALTHY.text()))
          .untilAsserted(() -> answer(client.cluster().remove(id)));
      all.remove(added);
      putUntilDone(client, "w");
    }
    assertThat(all.members()).hasSize(MEMBERS);
  }

  @Test
  void clockStepShowsInTheLog() throws Exception {
    MemberProgram program = MemberProgram.of(Servers.underTest());
    FaketimeClock.missing(program).ifPresent(why -> Programs.missing("faketime", why));
    LocalCluster all = start(LocalCluster.Setup.of(program, 1, 1).withClocks());
    MemberProcess member = all.members().get(0);
    Duration step = Duration.ofDays(3);
    assertThat(lastTime(member)).isBefore(Instant.now().plus(step.dividedBy(2)));
    member.clock().step(step);
    long deadline = System.nanoTime() + FaketimeClock.EFFECTIVE_WITHIN.multipliedBy(3).toNanos();
    try (Client client = client(all.endpoints(), CALL)) {
      while (System.nanoTime() < deadline) {
        answer(client.put("k", "v"));
      }
    }
    long pid = member.pid();
    member.terminate();
    assertThat(lastTime(member)).isAfter(Instant.now().plus(step.dividedBy(2)));
    all.close();
    assertThat(Path.of("/dev/shm/faketime_shm_" + pid)).doesNotExist();
    assertThat(Path.of("/dev/shm/sem.faketime_sem_" + pid)).doesNotExist();
  }

  private static Instant lastTime(MemberProcess member) throws IOException {
    String label = "\"ts\":\"";
    String log = member.logTail();
    int begin = log.lastIndexOf(label) + label.length();
    return Instant.parse(log.substring(begin, log.indexOf('"', begin)));
  }
}
