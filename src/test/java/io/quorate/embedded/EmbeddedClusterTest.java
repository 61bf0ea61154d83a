package io.quorate.embedded;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import io.quorate.base.WaitLimit;
import io.quorate.embedded.runtime.FoldersInMemory;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

@Tag("slow")
class EmbeddedClusterTest {
  private static final QuorateOptions THREE = QuorateOptions.defaults().withMembers(3);

  /** Threads that the JDK and libraries keep for the whole JVM. */
  private static final List<String> OF_THE_JVM =
      List.of(
          "ForkJoinPool.commonPool",
          "Cleaner-",
          "jnr.ffi.util.ref.internal.Finalizer",
          "grpc-",
          "globalEventExecutor",
          "awaitility",
          "process reaper",
          "junit-");

  @TempDir Path dir;

  private static void putAndGet(URI endpoint, String value) {
    try (Keys keys = new Keys(endpoint)) {
      keys.put("k", value);
      assertThat(keys.get("k")).containsExactly(value);
    }
  }

  private static List<String> get(URI endpoint, String key) {
    try (Keys keys = new Keys(endpoint)) {
      return keys.get(key);
    }
  }

  private static boolean isListening(URI endpoint) {
    try (Socket socket = new Socket(endpoint.getHost(), endpoint.getPort())) {
      return socket.isConnected();
    } catch (IOException e) {
      return false;
    }
  }

  private static Set<Thread> threads() {
    Set<Thread> threads = new HashSet<>(Thread.getAllStackTraces().keySet());
    threads.removeIf(thread -> OF_THE_JVM.stream().anyMatch(thread.getName()::startsWith));
    return threads;
  }

  /** Open files of members; the JVM may open others at any time. */
  private static List<String> openFiles() throws IOException {
    List<String> open = new ArrayList<>();
    try (Stream<Path> files = Files.list(Path.of("/proc/self/fd"))) {
      for (Path file : files.toList()) {
        if (Files.isSymbolicLink(file)) {
          String target = Files.readSymbolicLink(file).toString();
          if (target.contains(FoldersInMemory.PREFIX) || target.contains("eventpoll")) {
            open.add(target);
          }
        }
      }
    }
    return open;
  }

  private static List<Path> foldersInMemory() throws IOException {
    return FoldersInMemory.of(ProcessHandle.current());
  }

  @Test
  void oneMemberInMemoryAnswers() {
    try (Quorate quorate = Quorate.start()) {
      assertThat(quorate.endpoints()).hasSize(1);
      assertThat(quorate.leader()).contains(quorate.member());
      putAndGet(quorate.endpoints().get(0), "v");
    }
  }

  @Test
  void threeMembersAnswerAtEveryEndpoint() {
    try (Quorate quorate = Quorate.start(THREE)) {
      assertThat(quorate.members())
          .extracting(QuorateMember::name)
          .containsExactly("quorate-1", "quorate-2", "quorate-3");
      try (Keys keys = new Keys(quorate.endpoints().get(0))) {
        keys.put("k", "v");
      }
      assertThat(quorate.endpoints())
          .hasSize(3)
          .allSatisfy(endpoint -> assertThat(get(endpoint, "k")).containsExactly("v"));
    }
  }

  @Test
  void leaksNothingInTenRounds() throws Exception {
    // Other tests share this JVM, and their threads may still run.
    Set<Thread> ofOthers = threads();
    putAndClose();
    await()
        .untilAsserted(() ->
            assertThat(threads())
                .filteredOn(thread -> thread.getName().startsWith("quorate"))
                .isSubsetOf(ofOthers));
    Set<Thread> threads = threads();
    List<String> files = openFiles();
    List<Path> folders = foldersInMemory();
    List<URI> endpoints = new ArrayList<>();
    for (int round = 0; round < 10; round++) {
      endpoints.add(putAndClose());
    }
    assertThat(endpoints).noneMatch(EmbeddedClusterTest::isListening);
    assertThat(foldersInMemory()).containsExactlyInAnyOrderElementsOf(folders);
    // Dispatchers end shortly after their last actor.
    await()
        .untilAsserted(() -> {
          assertThat(threads()).isSubsetOf(threads);
          assertThat(openFiles()).hasSizeLessThanOrEqualTo(files.size());
        });
  }

  private static URI putAndClose() throws IOException {
    try (Quorate quorate = Quorate.start()) {
      URI endpoint = quorate.endpoints().get(0);
      assertThat(isListening(endpoint)).isTrue();
      return endpoint;
    }
  }

  @Test
  void clustersRunBesideEachOther() {
    try (Quorate one = Quorate.start();
        Quorate other = Quorate.start()) {
      putAndGet(one.endpoints().get(0), "of one");
      assertThat(get(other.endpoints().get(0), "k")).isEmpty();
      putAndGet(other.endpoints().get(0), "of the other");
      assertThat(get(one.endpoints().get(0), "k")).containsExactly("of one");
    }
  }

  @ParameterizedTest
  @CsvSource({"1", "3"})
  void dataOnDiskSurvivesRestart(int members) {
    QuorateOptions options =
        QuorateOptions.defaults().withMembers(members).inFolder(dir.resolve("new"));
    List<URI> endpoints;
    try (Quorate quorate = Quorate.start(options)) {
      endpoints = quorate.endpoints();
      putAndGet(endpoints.get(0), "v");
    }
    try (Quorate quorate = Quorate.start(options)) {
      assertThat(quorate.endpoints()).isEqualTo(endpoints);
      assertThat(get(endpoints.get(members - 1), "k")).containsExactly("v");
    }
  }

  @Test
  void folderInUseIsRefused() {
    QuorateOptions options = QuorateOptions.defaults().inFolder(dir);
    try (Quorate quorate = Quorate.start(options)) {
      assertThatThrownBy(() -> Quorate.start(options))
          .isInstanceOf(QuorateException.class)
          .hasMessage(
              "data directory "
                  + dir.resolve("quorate-1")
                  + " is in use by process "
                  + ProcessHandle.current().pid());
      putAndGet(quorate.endpoints().get(0), "still served");
    }
  }

  @Test
  void folderOfAnotherClusterIsRefused() {
    Quorate.start(QuorateOptions.defaults().inFolder(dir)).close();
    assertThatThrownBy(() -> Quorate.start(THREE.inFolder(dir)))
        .isInstanceOf(QuorateException.class)
        .hasMessage(
            "folder "
                + dir
                + " has members [quorate-1], but the options specify [quorate-1,"
                + " quorate-2, quorate-3]");
  }

  @Test
  void killedLeaderIsReplacedAndComesBack() {
    try (Quorate quorate = Quorate.start(THREE)) {
      QuorateMember leader = quorate.leader().orElseThrow();
      leader.kill();
      assertThat(leader.isRunning()).isFalse();
      assertThat(isListening(leader.endpoint())).isFalse();
      await().until(() -> quorate.leader().isPresent());
      QuorateMember next = quorate.leader().orElseThrow();
      assertThat(next).isNotEqualTo(leader);
      try (Keys keys = new Keys(next.endpoint())) {
        keys.put("k", "while it was away");
      }
      leader.start();
      assertThat(get(leader.endpoint(), "k")).containsExactly("while it was away");
    }
  }

  @Test
  void membersComeBackOnTheirPortsAgainAndAgain() {
    try (Quorate quorate = Quorate.start()) {
      putAndGet(quorate.member().endpoint(), "kept");
      for (int round = 0; round < 5; round++) {
        quorate.member().kill();
        quorate.member().start();
        quorate.member().stop();
        quorate.member().start();
      }
      assertThat(get(quorate.member().endpoint(), "k")).containsExactly("kept");
    }
  }

  /** The types of all HTTP/2 frames that a member sends until the connection ends. */
  private static List<Integer> framesUntilEnd(URI endpoint, Runnable end) throws IOException {
    List<Integer> types = new ArrayList<>();
    try (Socket socket = new Socket(endpoint.getHost(), endpoint.getPort())) {
      socket.setSoTimeout((int) WaitLimit.MAX.toMillis());
      socket
          .getOutputStream()
          .write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0".getBytes(US_ASCII));
      DataInputStream in = new DataInputStream(socket.getInputStream());
      boolean ended = false;
      while (true) {
        int length = in.readUnsignedShort() << 8 | in.readUnsignedByte();
        types.add(in.readUnsignedByte());
        in.readFully(new byte[5 + length]);
        if (!ended) {
          ended = true;
          end.run();
        }
      }
    } catch (EOFException | SocketException e) {
      return types;
    }
  }

  @Test
  void stopSendsGoAwayAndKillDoesNot() throws IOException {
    int goAway = 7;
    try (Quorate quorate = Quorate.start()) {
      QuorateMember member = quorate.member();
      assertThat(framesUntilEnd(member.endpoint(), member::stop)).contains(goAway);
      member.start();
      assertThat(framesUntilEnd(member.endpoint(), member::kill)).doesNotContain(goAway);
    }
  }

  @Test
  void startAsyncLetsKilledMembersFormQuorum() {
    try (Quorate quorate = Quorate.start(THREE)) {
      putAndGet(quorate.endpoints().get(0), "v");
      quorate.members().forEach(QuorateMember::kill);
      quorate.members().stream()
          .map(member -> member.startAsync().toCompletableFuture())
          .toList()
          .forEach(start -> start.orTimeout(WaitLimit.SECONDS, TimeUnit.SECONDS).join());
      assertThat(get(quorate.endpoints().get(2), "k")).containsExactly("v");
    }
  }

  @Test
  void memberThatEndsByItselfReportsTheCause() {
    // With the check, a member can be removed only after the members were connected for five
    // seconds.
    QuorateOptions options = THREE.withFlags("--strict-reconfig-check=false");
    try (Quorate quorate = Quorate.start(options);
        Keys keys = new Keys(quorate.endpoints().get(0));
        Keys last = new Keys(quorate.endpoints().get(2))) {
      keys.remove(last.memberId());
      QuorateMember removed = quorate.members().get(2);
      await().until(() -> !removed.isRunning());
      assertThat(removed.failure().orElseThrow()).hasMessageContaining("removed");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--heartbeat-interval=0 | --heartbeat-interval must be >0 (set to 0ms)",
        "--no-such-flag=1 | flag provided but not defined: -no-such-flag",
        "word | \"word\" is not a valid flag",
        "--auth-token=jwt,ttl | auth: invalid auth options: ttl is not of the form option=value",
        "--name=other | --name is not supported by an embedded member",
        "--log-level=debug | --log-level is not supported by an embedded member",
        "--help | --help is not supported by an embedded member",
      })
  void flagsAreRefusedInTheWordsOfTheCommandLine(String flag, String message) throws IOException {
    List<Path> folders = foldersInMemory();
    assertThatThrownBy(() -> Quorate.start(QuorateOptions.defaults().withFlags(flag)))
        .isInstanceOf(QuorateException.class)
        .hasMessage(message);
    assertThat(foldersInMemory()).containsExactlyInAnyOrderElementsOf(folders);
  }

  @Test
  void flagsTakeEffect() {
    QuorateOptions options = QuorateOptions.defaults().withFlags("--max-request-bytes=1000");
    try (Quorate quorate = Quorate.start(options);
        Keys keys = new Keys(quorate.endpoints().get(0))) {
      assertThatThrownBy(() -> keys.put("k", "v".repeat(2_000)))
          .hasMessageContaining("request is too large");
    }
  }

  @Test
  void startTimeoutNamesSilentMembers() throws IOException {
    List<Path> folders = foldersInMemory();
    Duration moment = Duration.ofNanos(1);
    assertThatThrownBy(() -> Quorate.start(THREE.withStartTimeout(moment)))
        .isInstanceOf(QuorateException.class)
        .hasMessage("members are not ready after PT0.000000001S: quorate-1, quorate-2, quorate-3");
    assertThat(foldersInMemory()).containsExactlyInAnyOrderElementsOf(folders);
  }

  @Test
  void startAsyncBehavesLikeStart() {
    try (Quorate quorate = Quorate.startAsync(QuorateOptions.defaults()).join()) {
      putAndGet(quorate.endpoints().get(0), "v");
    }
    assertThatThrownBy(
            () -> Quorate.startAsync(QuorateOptions.defaults().withFlags("--name=x")).join())
        .isInstanceOf(CompletionException.class)
        .hasCauseInstanceOf(QuorateException.class);
  }

  @Test
  void closedClusterStartsNoMember() throws IOException {
    List<Path> folders = foldersInMemory();
    Quorate quorate = Quorate.start();
    quorate.close();
    quorate.close();
    assertThatThrownBy(quorate.member()::start).isInstanceOf(IllegalStateException.class);
    assertThat(foldersInMemory()).containsExactlyInAnyOrderElementsOf(folders);
  }

  @Test
  void leavesLoggingOfTheProgramAlone() {
    Logger root = (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    Logger ours = (Logger) LoggerFactory.getLogger("io.quorate");
    List<Object> before = new ArrayList<>();
    root.iteratorForAppenders().forEachRemaining(before::add);
    List<Object> levels = Arrays.asList(root.getLevel(), ours.getLevel());
    Quorate.start().close();
    List<Object> after = new ArrayList<>();
    root.iteratorForAppenders().forEachRemaining(after::add);
    assertThat(after).isEqualTo(before);
    assertThat(Arrays.asList(root.getLevel(), ours.getLevel())).isEqualTo(levels);
  }

  @Test
  void boundsOfOptionsAreChecked() {
    QuorateOptions options = QuorateOptions.defaults();
    assertThatThrownBy(() -> options.withMembers(2))
        .hasMessage("a cluster must have 1 or 3 members, not 2");
    assertThatThrownBy(() -> options.withName("a=b"))
        .hasMessage("member names cannot begin with \"a=b\"");
    assertThatThrownBy(() -> options.withStartTimeout(Duration.ZERO))
        .hasMessage("the start timeout must be positive, not PT0S");
  }
}
