package io.quorate.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.Servers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares responses with those of etcd, which are recorded in {@code compat/recorded/}.
 *
 * <p>By default the member runs in this JVM, unless {@code QUORATE_SERVER} names a program. Suite
 * {@code etcd} runs the cases with the packaged server, and with {@code QUORATE_PEERS} with etcd,
 * to find outdated records. {@code compat/record} records them again.
 */
class RecordedAnswersIT {
  private static final Path RECORDED = Path.of("compat/recorded");

  private static final String ETCD = "etcd";

  /** How many servers run at once. */
  private static final int SERVERS_MAX = 3;

  @TempDir Path folder;

  private final ExecutorService runs = Executors.newFixedThreadPool(SERVERS_MAX);

  @AfterEach
  void stopRuns() {
    runs.shutdownNow();
  }

  @TestFactory
  DynamicContainer answersLikeEtcd() throws IOException {
    if (Boolean.getBoolean("compat.record")) {
      return containerOf("record", TranscriptServer.process(Servers.etcd()), true);
    }
    return Servers.isGiven()
        ? packagedServerAnswersLikeEtcd()
        : containerOf("embedded", TranscriptServer::embedded, false);
  }

  @TestFactory
  @Tag("etcd")
  DynamicContainer packagedServerAnswersLikeEtcd() throws IOException {
    return containerOf("under test", TranscriptServer.process(Servers.underTest()), false);
  }

  @TestFactory
  @Tag("etcd")
  DynamicContainer etcdAnswersAsRecorded() throws IOException {
    return containerOf(ETCD, TranscriptServer.process(Servers.etcd()), false);
  }

  private DynamicContainer containerOf(
      String label, TranscriptServer.Starter starter, boolean record) throws IOException {
    List<DynamicContainer> files = new ArrayList<>();
    String only = System.getProperty("compat.only", "");
    try (Stream<Path> paths = Files.list(RECORDED)) {
      for (Path path : paths.filter(p -> p.toString().endsWith(".txt")).sorted().toList()) {
        if (path.toString().contains(only)) {
          files.add(file(label, starter, Transcript.read(path), record));
        }
      }
    }
    return DynamicContainer.dynamicContainer(label, files);
  }

  private DynamicContainer file(
      String label, TranscriptServer.Starter starter, Transcript transcript, boolean record) {
    List<DynamicTest> tests = new ArrayList<>();
    String file = transcript.path().getFileName().toString();
    Path own = folder.resolve(label + "-" + file);
    Future<Map<String, List<String>>> responses =
        runs.submit(() -> run(starter, own, transcript, record));
    tests.add(DynamicTest.dynamicTest("run " + file, responses::get));
    if (!record) {
      for (Transcript.Case testCase : transcript.cases()) {
        List<String> expected = label.equals(ETCD) ? testCase.answer() : testCase.ours();
        tests.add(compared(transcript, testCase, expected, responses));
      }
    }
    return DynamicContainer.dynamicContainer(file, tests);
  }

  private static Map<String, List<String>> run(
      TranscriptServer.Starter starter, Path folder, Transcript transcript, boolean record)
      throws Exception {
    Map<String, List<String>> responses = new LinkedHashMap<>();
    Files.createDirectories(folder);
    try (TranscriptRunner runner =
        new TranscriptRunner(starter.start(folder, transcript.serverFlags()))) {
      for (Transcript.Case testCase : transcript.cases()) {
        responses.put(testCase.name(), answer(runner, testCase, record));
      }
    }
    if (record) {
      Files.write(transcript.path(), transcript.withAnswers(responses));
    }
    return responses;
  }

  /** A case that fails gets a result, too, so that the others are still compared. */
  private static List<String> answer(
      TranscriptRunner runner, Transcript.Case testCase, boolean record) throws Exception {
    try {
      return runner.run(testCase);
    } catch (Exception e) {
      if (record) {
        throw e;
      }
      return List.of("failed: " + e);
    }
  }

  private static DynamicTest compared(
      Transcript transcript,
      Transcript.Case testCase,
      List<String> expected,
      Future<Map<String, List<String>>> responses) {
    return DynamicTest.dynamicTest(
        testCase.name(),
        () -> {
          assertThat(responses.get().get(testCase.name()))
              .as(
                  "%s:%d%n%s",
                  transcript.path(), testCase.line(), String.join("\n", testCase.statements()))
              .isEqualTo(expected);
        });
  }
}
