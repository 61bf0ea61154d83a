package io.quorate.junit;

import static io.quorate.client.blocking.BlockingClient.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request;

import io.quorate.base.Bytes;
import io.quorate.chaos.junit.ChaosTest;
import io.quorate.client.Client;
import io.quorate.client.Watch;
import io.quorate.client.WatchSignal;
import io.quorate.client.blocking.Cursor;
import io.quorate.embedded.Quorate;
import io.quorate.embedded.QuorateException;
import io.quorate.embedded.QuorateMember;
import io.quorate.embedded.QuorateOptions;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/**
 * What developers can rely on under every operating system. {@code .ci/platform-check} runs it
 * against the artifacts, so it may use only their API and JUnit.
 */
@Timeout(600)
class PlatformCheck {
  private static final int WAIT_SECONDS = 120;
  private static final Duration WAIT = Duration.ofSeconds(WAIT_SECONDS);
  private static final QuorateOptions OPTIONS = QuorateOptions.defaults().withStartTimeout(WAIT);
  private static final Bytes MEBIBYTE = Bytes.wrap(new byte[1 << 20]);
  private static final int DIGEST_BYTES = 32;

  /** More than a follower keeps of its log. */
  private static final int BEYOND_LOG_MEBIBYTES = 18;

  @TempDir Path dir;

  @Nested
  @QuorateTest(startSeconds = WAIT_SECONDS)
  class OneMember {
    @Test
    void watchSurvivesKillAndStop(Quorate quorate, Client client) {
      try (Cursor<WatchSignal> watch = client.blocking().watch(Watch.of("k"))) {
        quorate.member().kill();
        quorate.member().start();
        put(quorate.member(), "kept");
        quorate.member().stop();
        quorate.member().start();
        assertTrue(watch.stream().anyMatch(WatchSignal.Changes.class::isInstance));
        assertEquals("kept", get(quorate.member()));
      }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/health", "/metrics", "/debug/vars"})
    void servesItsPages(String page, Quorate quorate) throws IOException {
      var http =
          (HttpURLConnection) quorate.member().endpoint().resolve(page).toURL().openConnection();
      assertEquals(200, http.getResponseCode());
      http.disconnect();
    }
  }

  @Nested
  @QuorateTest(members = 3, startSeconds = WAIT_SECONDS)
  class ThreeMembers {
    @Test
    void valueOutlivesTheLeader(Quorate quorate, Client client) {
      put(quorate.member(), "kept");
      Optional<QuorateMember> elected = quorate.leader();
      while (elected.isEmpty()) {
        // A busy machine has caused an election, for whose end a read waits.
        get(quorate.member());
        elected = quorate.leader();
      }
      QuorateMember leader = elected.get();
      leader.kill();
      assertEquals("kept", client.blocking().get("k").orElseThrow().valueText());
      leader.start();
      assertEquals("kept", get(leader));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void folderKeepsItsData(int members) throws IOException {
    Path folder = dir.resolve("J\u00fcrgen's data");
    QuorateOptions options = OPTIONS.withMembers(members).inFolder(folder);
    try (Quorate quorate = Quorate.start(options)) {
      put(quorate.member(), "kept");
      assertThrows(QuorateException.class, () -> Quorate.start(options));
      quorate.member().kill();
    }
    assertTrue(
        Files.size(folder.resolve("quorate-1/member/store/gen-1/data.mdb")) < MEBIBYTE.size());
    try (Quorate quorate = Quorate.start(options)) {
      assertEquals("kept", get(quorate.member()));
    }
  }

  @Test
  void snapshotOutlivesADefragmentation() throws Exception {
    ByteArrayOutputStream received = new ByteArrayOutputStream();
    try (Quorate quorate = Quorate.start(OPTIONS.inFolder(dir));
        Client client = connect(quorate.member())) {
      fill(client);
      try (Cursor<Bytes> snapshot = Cursor.of(client.maintenance().snapshot())) {
        received.writeBytes(snapshot.poll(WAIT).orElseThrow().toArray());
        client.blocking().compact(client.blocking().put("k", "kept").revision(), true);
        await(client.maintenance().defragment());
        snapshot.forEach(part -> received.writeBytes(part.toArray()));
      }
      await(client.maintenance().defragment());
      quorate.member().stop();
      assertEquals(List.of("gen-3"), generations(quorate.member()));
      quorate.member().start();
      assertEquals("kept", get(quorate.member()));
    }
    byte[] file = received.toByteArray();
    int end = file.length - DIGEST_BYTES;
    assertTrue(end > BEYOND_LOG_MEBIBYTES * MEBIBYTE.size());
    assertArrayEquals(
        MessageDigest.getInstance("SHA-256").digest(Arrays.copyOf(file, end)),
        Arrays.copyOfRange(file, end, file.length));
  }

  @Test
  void memberCatchesUpBySnapshot() throws IOException {
    QuorateOptions options =
        OPTIONS.withMembers(3).inFolder(dir).withFlags("--election-timeout=5000");
    try (Quorate quorate = Quorate.start(options);
        Client first = connect(quorate.members().get(1));
        Client second = connect(quorate.members().get(2))) {
      QuorateMember absent = quorate.member();
      absent.stop();
      checkpointAsFollower(first, second);
      checkpointAsFollower(second, first);
      fill(first);
      checkpointAsFollower(second, first);
      checkpointAsFollower(first, second);
      absent.start();
      assertEquals("missed", get(absent));
      absent.stop();
      assertEquals(List.of("gen-2"), generations(absent));
      absent.start();
      assertEquals("missed", get(absent));
    }
  }

  /** Unlike a leader, a follower keeps no entries for an absent member. */
  private static void checkpointAsFollower(Client member, Client other) {
    member.blocking().get("k");
    var status = await(other.maintenance().status());
    if (status.raft().leaderId() != status.memberId()) {
      await(member.maintenance().moveLeader(status.memberId()));
    }
    member.blocking().put("k", "missed");
    await(member.maintenance().defragment());
  }

  @Test
  void suspectStoreIsVerifiedInAnotherProcess() throws IOException {
    try (Quorate quorate = Quorate.start(OPTIONS.inFolder(dir))) {
      put(quorate.member(), "kept");
      quorate.member().stop();
      Path mark = Files.writeString(dir.resolve("quorate-1/member/store/suspect"), "a test");
      quorate.member().start();
      assertEquals("kept", get(quorate.member()));
      assertTrue(Files.notExists(mark));
    }
  }

  @Test
  void closeLeavesNoFolderAndNoPort() throws IOException {
    List<String> before = foldersInMemory();
    Quorate quorate = Quorate.start(OPTIONS);
    try (Client client = connect(quorate.member());
        quorate) {
      assertNotEquals(before, foldersInMemory());
      fill(client);
      // An unfinished snapshot holds the store open.
      Cursor.of(client.maintenance().snapshot()).poll(WAIT).orElseThrow();
    }
    assertEquals(before, foldersInMemory());
    URI endpoint = quorate.member().endpoint();
    new ServerSocket(endpoint.getPort(), 1, InetAddress.getByName(endpoint.getHost())).close();
  }

  @ChaosTest
  static class UnderChaos {
    @Test
    void neverRuns() {
      fail("the cluster has started");
    }
  }

  @Test
  @DisabledIfSystemProperty(named = "os.name", matches = "Linux")
  void chaosTestIsRefusedInOneLine() {
    var results = new SummaryGeneratingListener();
    LauncherFactory.create()
        .execute(request().selectors(selectClass(UnderChaos.class)).build(), results);
    assertEquals(
        "a local chaos cluster is only supported on Linux",
        results.getSummary().getFailures().get(0).getException().getMessage());
  }

  private static List<String> foldersInMemory() throws IOException {
    String own = "quorate-embedded-" + ProcessHandle.current().pid() + "-.*";
    List<String> folders = new ArrayList<>(names(Path.of("/dev/shm"), own));
    folders.addAll(names(Path.of(System.getProperty("java.io.tmpdir")), own));
    return folders;
  }

  private List<String> generations(QuorateMember member) throws IOException {
    return names(dir.resolve(member.name()).resolve("member/store"), "(gen|copy|import)-.*");
  }

  private static List<String> names(Path folder, String pattern) throws IOException {
    try (Stream<Path> files = Files.exists(folder) ? Files.list(folder) : Stream.empty()) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.matches(pattern))
          .sorted()
          .toList();
    }
  }

  private static Client connect(QuorateMember member) {
    return Client.at(member.endpoint().toString())
        .withoutMemberSync()
        .callTimeout(WAIT)
        .attemptTimeout(WAIT)
        .open();
  }

  private static void fill(Client client) {
    for (int i = 0; i < BEYOND_LOG_MEBIBYTES; i++) {
      client.blocking().put(Bytes.utf8("large"), MEBIBYTE);
    }
  }

  private static void put(QuorateMember member, String value) {
    try (Client client = connect(member)) {
      client.blocking().put("k", value);
    }
  }

  private static String get(QuorateMember member) {
    try (Client client = connect(member)) {
      return client.blocking().get("k").orElseThrow().valueText();
    }
  }
}
