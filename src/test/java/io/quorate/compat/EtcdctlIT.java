package io.quorate.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.proto.etcd.StatusRequest;
import io.quorate.proto.etcd.StatusResponse;
import io.quorate.testkit.EtcdClient;
import io.quorate.testkit.ProgramRunner;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the same commands of {@code etcdctl} and {@code etcdutl} with Quorate and with etcd. Exit
 * status and output are equal except for ids, ports, terms, indexes, sizes and times.
 *
 * <p>{@code compat/recorded/etcdctl.commands} has one command a line. Its arguments are split as by
 * a shell; {@code < text} is its standard input, with {@code \n} for a line feed. A command after
 * {@code lines 3} is killed when it has printed three lines. {@code $lease} is the lease of the
 * last {@code lease grant}.
 */
@Tag("etcd")
class EtcdctlIT {
  private static final Path COMMANDS = Path.of("compat/recorded/etcdctl.commands");
  private static final Path CLUSTER = Path.of("compat/recorded/etcdctl-cluster.commands");
  private static final int MEMBERS = 3;

  /** The prefix of a command that is repeated until it succeeds. */
  private static final String RETRY = "retry ";

  private static final Duration COMMAND_WITHIN = Duration.ofSeconds(30);
  private static final Pattern GRANTED = Pattern.compile("lease ([0-9a-f]+) granted");
  private static final Pattern ADDED = Pattern.compile("Member +([0-9a-f]+) added");
  private static final Pattern WORD = Pattern.compile("'([^']*)'|(\\S+)");

  /** Replace what may differ between servers, in this order. */
  private static final List<Substitution> SUBSTITUTIONS =
      List.of(
          substitution("\"ts\":\"[^\"]*\"", "\"ts\":T"),
          substitution("0x[0-9a-f]+", "ADDRESS"),
          substitution("\\b\\d{15,20}\\b", "ID"),
          substitution(
              "\"(?i)(raft_?term|raft_?index|raft_?applied_?index)\" ?: ?\\d+", "\"$1\":N"),
          substitution(
              "\"(?i)(db_?size|db_?size_?in_?use|remaining-bytes|ttl)\" ?: ?\\d+", "\"$1\":N"),
          substitution("\\b[0-9a-f]{12,16}\\b", "ID"),
          substitution("remaining\\((\\d+)s\\)", "remaining(N)"),
          substitution("took = [0-9.]+[mµn]?s", "took = T"),
          substitution("took\":\"[0-9.]+[mµn]?s\"", "took\":\"T\""),
          substitution("[0-9.]+[mµn]s\\b", "T"),
          substitution("127\\.0\\.0\\.1:\\d+", "HOST"),
          substitution("(\\d+(\\.\\d+)?) (kB|MB|B)\\b", "SIZE"),
          substitution("\"(revision|totalKey|totalSize)\":(\\d+),\"", "\"$1\":$2,\""),
          substitution(" {2,}", " "),
          substitution("[─-]{2,}", "-"),
          substitution("\\d+%", "PERCENT"),
          substitution(
              "(true|false)(,| │) (true|false)\\2 \\d+\\2 \\d+\\2 \\d+\\2",
              "$1$2 $3$2 N$2 N$2 N$2"),
          substitution("took [0-9.]+[mµn]?s", "took T"));

  private record Substitution(Pattern pattern, String replacement) {
    String apply(String text) {
      return pattern.matcher(text).replaceAll(replacement);
    }
  }

  private static Substitution substitution(String pattern, String replacement) {
    return new Substitution(Pattern.compile(pattern), replacement);
  }

  @TempDir Path folder;

  @TestFactory
  Stream<DynamicTest> printsTheSameAsWithEtcd() throws Exception {
    List<String> commands = commands(COMMANDS);
    return tests(
        commands,
        run("ours", Servers.underTest(), commands),
        run("etcd", Servers.etcd(), commands));
  }

  @TestFactory
  Stream<DynamicTest> printsTheSameAsWithAnEtcdCluster() throws Exception {
    List<String> commands = commands(CLUSTER);
    return tests(
        commands,
        runCluster("ours", Servers.underTest(), commands),
        runCluster("etcd", Servers.etcd(), commands));
  }

  private static List<String> commands(Path file) throws IOException {
    List<String> commands = new ArrayList<>();
    for (String line : Files.readAllLines(file)) {
      if (!line.isBlank() && !line.startsWith("#")) {
        commands.add(line);
      }
    }
    return commands;
  }

  private static Stream<DynamicTest> tests(
      List<String> commands, List<String> ours, List<String> theirs) {
    List<DynamicTest> tests = new ArrayList<>();
    for (int i = 0; i < commands.size(); i++) {
      int at = i;
      tests.add(
          DynamicTest.dynamicTest(
              commands.get(i), () -> compare(commands.get(at), ours.get(at), theirs.get(at))));
    }
    return tests.stream();
  }

  private static void compare(String command, String ours, String theirs) {
    assertThat(ours).as(command).isEqualTo(theirs);
  }

  private List<String> run(String label, List<String> server, List<String> commands)
      throws Exception {
    Path own = Files.createDirectories(folder.resolve(label));
    List<String> results = new ArrayList<>();
    String lease = "";
    try (ServerProcess process = ServerProcess.start(server, own, List.of())) {
      for (String command : commands) {
        String text = command.replace("$lease", lease);
        ProgramRunner.Result result = bounded(own, process.endpoint(), text);
        var granted = GRANTED.matcher(result.output());
        if (granted.find()) {
          lease = granted.group(1);
        }
        String output = result.output();
        for (Substitution edit : SUBSTITUTIONS) {
          output = edit.apply(output);
        }
        results.add("exit " + result.exit() + "\n" + output);
      }
    }
    return results;
  }

  private List<String> runCluster(String label, List<String> command, List<String> commands)
      throws Exception {
    Path own = Files.createDirectories(folder.resolve("cluster-" + label));
    List<ServerProcess> servers =
        ServerProcess.cluster(MEMBERS, command, own, ServerProcess.STABLE_LEADER);
    List<String> results = new ArrayList<>();
    Map<String, String> names = new TreeMap<>();
    try {
      ServerProcess.startAll(servers);
      for (String line : commands) {
        ProgramRunner.Result result = inCluster(own, servers, names, line);
        note(GRANTED, "$lease", result.output(), names);
        note(ADDED, "$added", result.output(), names);
        String output = result.output();
        for (Substitution edit : SUBSTITUTIONS) {
          output = edit.apply(output);
        }
        // The order of members is random, within lines and between them.
        List<String> lines = output.lines().map(EtcdctlIT::sortedList).sorted().toList();
        results.add("exit " + result.exit() + "\n" + lines);
      }
    } finally {
      servers.forEach(ServerProcess::close);
    }
    return results;
  }

  private static StatusResponse status(ServerProcess server) {
    try (EtcdClient client = new EtcdClient(server.endpoint())) {
      return client.call(EtcdClient.STATUS, StatusRequest.getDefaultInstance());
    }
  }

  private static String sortedList(String line) {
    return line.startsWith("ETCD_INITIAL_CLUSTER=")
        ? Stream.of(line.split("[=\"]", 3)[2].split("[,\"]")).sorted().toList().toString()
        : line;
  }

  private static void note(Pattern pattern, String name, String output, Map<String, String> names) {
    var found = pattern.matcher(output);
    if (found.find()) {
      names.put(name, found.group(1));
    }
  }

  private static ProgramRunner.Result inCluster(
      Path own, List<ServerProcess> servers, Map<String, String> names, String line)
      throws InterruptedException {
    boolean retry = line.startsWith(RETRY);
    long until = System.nanoTime() + COMMAND_WITHIN.toNanos();
    ProgramRunner.Result result;
    do {
      awaitSameState(servers);
      noteLeader(servers, names);
      String[] parts = (retry ? line.substring(RETRY.length()) : line).split(" ", 2);
      String text = parts[1];
      for (Map.Entry<String, String> name : names.entrySet()) {
        text = text.replace(name.getKey(), name.getValue());
      }
      result = bounded(own, names.get(parts[0]), text);
    } while (retry && result.exit() != 0 && System.nanoTime() - until < 0);
    return result;
  }

  /** A leader drops a membership change until it has applied the previous one. */
  private static void awaitSameState(List<ServerProcess> servers) {
    await("one leader and one applied index")
        .until(
            () ->
                servers.stream()
                    .map(EtcdctlIT::status)
                    .map(status -> List.of(status.getLeader(), status.getRaftAppliedIndex()))
                    .distinct()
                    .toList(),
            states -> states.size() == 1 && states.get(0).get(0) != 0);
  }

  private static void noteLeader(List<ServerProcess> servers, Map<String, String> names) {
    List<String> all = new ArrayList<>();
    for (int i = 0; i < servers.size(); i++) {
      String endpoint = servers.get(i).endpoint();
      all.add(endpoint);
      names.put("@" + (i + 1), endpoint);
      StatusResponse status = status(servers.get(i));
      long id = status.getHeader().getMemberId();
      if (status.getLeader() == id) {
        names.put("$leader", Long.toHexString(id));
      } else {
        names.put("$follower", Long.toHexString(id));
        names.put("@follower", endpoint);
      }
    }
    names.put("@all", String.join(",", all));
  }

  /** A command that does not end gets a result, too, so that the others are still compared. */
  private static ProgramRunner.Result bounded(Path own, String endpoint, String text)
      throws InterruptedException {
    try {
      return run(own, endpoint, text);
    } catch (IOException | ConditionTimeoutException e) {
      return new ProgramRunner.Result(-1, "no end within " + COMMAND_WITHIN);
    }
  }

  private static ProgramRunner.Result run(Path own, String endpoint, String text)
      throws IOException, InterruptedException {
    String[] parts = text.split(" < ", 2);
    List<String> words =
        WORD.matcher(parts[0])
            .results()
            .map(EtcdctlIT::word)
            .collect(java.util.stream.Collectors.toCollection(ArrayList::new));
    int lines = 0;
    if (words.get(0).equals("lines")) {
      lines = Integer.parseInt(words.get(1));
      words.subList(0, 2).clear();
    }
    String program = "etcdctl";
    if (words.get(0).equals("etcdutl")) {
      program = words.remove(0);
    } else {
      words.addAll(0, List.of("--endpoints=" + endpoint, "--command-timeout=25s"));
    }
    words.add(0, Servers.etcdProgram(program).toString());
    String input = parts.length > 1 ? parts[1].replace("\\n", "\n") : "";
    Path output = own.resolve("output.txt");
    if (lines > 0) {
      return ProgramRunner.lines(words, own, output, lines, COMMAND_WITHIN);
    }
    return ProgramRunner.run(words, own, output, input, COMMAND_WITHIN);
  }

  private static String word(MatchResult found) {
    return found.group(1) != null ? found.group(1) : found.group(2);
  }
}
