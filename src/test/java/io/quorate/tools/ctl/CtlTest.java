package io.quorate.tools.ctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.embedded.Quorate;
import io.quorate.testkit.Product;
import io.quorate.tools.ctl.RecordedCommands.Recorded;
import io.quorate.tools.ctl.command.Commands;
import io.quorate.tools.ctl.output.Output;
import io.quorate.tools.ctl.session.Session.Standard;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares {@code quorate ctl} with {@code etcdctl}, whose output is recorded. With {@code
 * QUORATE_PEERS} etcdctl runs the same commands with a member of its own, to find outdated records;
 * with {@code -Dcompat.record=true} they are recorded again.
 */
@Tag("slow")
class CtlTest {
  @TempDir Path folder;

  /** Executes one command. */
  private interface Program {
    List<String> run(Recorded command, String lease, StringBuilder out) throws Exception;
  }

  @TestFactory
  Stream<DynamicTest> printsWhatEtcdctlPrints() throws Exception {
    List<Recorded> commands = RecordedCommands.read();
    try (Quorate server = Quorate.start()) {
      String endpoint = server.endpoints().get(0).toString().replace("http://", "");
      return compared(
          commands, answers(commands, (command, lease, out) -> ctl(endpoint, command, lease, out)));
    }
  }

  @Test
  void keepAliveRenewsBeyondTheTtlUntilTheLeaseIsRevoked() throws Exception {
    try (Quorate server = Quorate.start()) {
      String endpoint = server.endpoints().get(0).toString();
      String id = CtlRun.of(endpoint, "lease", "grant", "3").out().split(" ", 3)[1];
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      Standard standard =
          new Standard(
              InputStream.nullInputStream(),
              new Output(out),
              new Output(out),
              Map.of("ETCDCTL_ENDPOINTS", endpoint));
      FutureTask<Integer> keeper =
          new FutureTask<>(() -> CtlMain.execute(standard, "lease", "keep-alive", id));
      Thread.ofVirtual().start(keeper);
      String renewal = "lease " + id + " keepalived with TTL(3)\n";
      await().until(() -> out.toString(StandardCharsets.UTF_8).contains(renewal.repeat(5)));
      assertThat(CtlRun.of(endpoint, "lease", "revoke", id).exit()).isZero();
      assertThat(keeper.get()).isZero();
      assertThat(out.toString(StandardCharsets.UTF_8)).endsWith(id + " expired or revoked.\n");
    }
  }

  @TestFactory
  Stream<DynamicTest> recordsAreThoseOfEtcdctl() throws Exception {
    List<Recorded> commands = RecordedCommands.read();
    List<List<String>> answers;
    try (Quorate server = Quorate.start()) {
      String endpoint = server.endpoints().get(0).toString().replace("http://", "");
      answers = answers(commands, (command, lease, out) -> etcdctl(endpoint, command, lease, out));
    }
    if (Boolean.getBoolean("compat.record")) {
      RecordedCommands.write(
          IntStream.range(0, commands.size())
              .mapToObj(i -> new Recorded(commands.get(i).line(), answers.get(i)))
              .toList());
      return Stream.of();
    }
    return compared(commands, answers);
  }

  private static List<List<String>> answers(List<Recorded> commands, Program program)
      throws Exception {
    List<List<String>> answers = new ArrayList<>();
    String lease = "";
    for (Recorded command : commands) {
      StringBuilder out = new StringBuilder();
      answers.add(program.run(command, lease, out));
      lease = RecordedCommands.lease(out.toString(), lease);
    }
    return answers;
  }

  private static Stream<DynamicTest> compared(List<Recorded> commands, List<List<String>> answers) {
    return IntStream.range(0, commands.size())
        .mapToObj(i ->
            DynamicTest.dynamicTest(
                commands.get(i).line(),
                () -> assertThat(answers.get(i)).isEqualTo(commands.get(i).answer())));
  }

  private List<String> ctl(String endpoint, Recorded command, String lease, StringBuilder printed) {
    Result result = run(endpoint, command.input(), command.arguments(lease, folder));
    printed.append(result.out());
    return RecordedCommands.answer(result.exit(), result.out(), result.err(), folder);
  }

  /** The default time-out of a login is short for a busy machine. */
  private static Map<String, String> variables(String endpoint) {
    return Map.of("ETCDCTL_ENDPOINTS", endpoint, "ETCDCTL_DIAL_TIMEOUT", "60s");
  }

  private record Result(int exit, String out, String err) {}

  private static Result run(String endpoint, String input, List<String> arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Standard standard =
        new Standard(
            new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
            new Output(out),
            new Output(err),
            variables(endpoint));
    int exit = CtlMain.execute(standard, arguments.toArray(String[]::new));
    return new Result(
        exit, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }

  private List<String> etcdctl(
      String endpoint, Recorded command, String lease, StringBuilder printed)
      throws IOException, InterruptedException {
    List<String> words = new ArrayList<>(Product.ETCD.tool("ctl"));
    words.addAll(command.arguments(lease, folder));
    Path in = Files.writeString(folder.resolve("in"), command.input());
    Path out = folder.resolve("out");
    Path err = folder.resolve("err");
    ProcessBuilder builder =
        new ProcessBuilder(words)
            .directory(folder.toFile())
            .redirectInput(in.toFile())
            .redirectOutput(out.toFile())
            .redirectError(err.toFile());
    builder.environment().putAll(variables(endpoint));
    int exit = builder.start().waitFor();
    printed.append(Files.readString(out, StandardCharsets.ISO_8859_1));
    String text = new String(Files.readAllBytes(out), StandardCharsets.UTF_8);
    String errors = new String(Files.readAllBytes(err), StandardCharsets.UTF_8);
    return RecordedCommands.answer(exit, text, errors, folder);
  }

  @Test
  void namesTheEndpointThatDoesNotAnswer() {
    Result result = run("127.0.0.1:1", "", List.of("get", "a", "--command-timeout=300ms"));
    assertThat(result.exit()).isEqualTo(1);
    assertThat(result.err()).contains("127.0.0.1:1").endsWith("Error: context deadline exceeded\n");
  }

  @Test
  void everyGroupRefusesAnUnknownSubcommand() {
    assertThat(Commands.root().group().all())
        .filteredOn(command -> command.action() == null)
        .isNotEmpty()
        .allSatisfy(group -> {
          Result result = run("127.0.0.1:1", "", List.of(group.name(), "xyz", "file"));
          assertThat(result.exit()).isEqualTo(1);
          assertThat(result.err()).contains("unknown command \"xyz\"", "ctl " + group.name());
        });
  }

  @Test
  void verifiesAndRestoresSnapshotsLikeEtcdctl35() throws IOException {
    String file = folder.resolve("good.db").toString();
    try (Quorate server = Quorate.start()) {
      String endpoint = server.endpoints().get(0).toString();
      run(endpoint, "", List.of("put", "k", "v"));
      assertThat(run(endpoint, "", List.of("snapshot", "s", file)).exit()).isZero();
    }
    Path truncated = folder.resolve("truncated.db");
    Files.write(truncated, Arrays.copyOf(Files.readAllBytes(Path.of(file)), 5000));
    Path dir = folder.resolve("restored");
    List<String> restore =
        List.of("--cacert=unused", "snapshot", "restore", file, "--data-dir", dir.toString());

    assertThat(run("", "", List.of("-w", "json", "snapshot", "status", file)).out())
        .contains("\"revision\":2");
    assertThat(run("", "", List.of("snapshot", "status", truncated.toString())).exit()).isOne();
    assertThat(run("", "", restore).exit()).isZero();
    assertThat(dir.resolve("member")).isNotEmptyDirectory();
    assertThat(run("", "", restore).exit()).isOne();
  }

  @Test
  void refusesFlagWhoseVariableIsSet() {
    Result result = run("127.0.0.1:1", "", List.of("get", "a", "--endpoints=127.0.0.1:2"));
    assertThat(result.exit()).isEqualTo(1);
    assertThat(result.err()).contains("ETCDCTL_ENDPOINTS is shadowed by --endpoints");
  }
}
