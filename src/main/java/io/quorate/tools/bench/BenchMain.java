package io.quorate.tools.bench;

import io.quorate.platform.process.CommandRunner;
import io.quorate.platform.process.MemberProgram;
import io.quorate.platform.process.MemberProgram.Kind;
import io.quorate.tools.bench.BenchPlan.Server;
import io.quorate.tools.bench.Results.Fact;
import io.quorate.tools.cli.ProgressLine;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command line of {@code quorate bench}. */
@Command(
    name = "quorate bench",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Measures Quorate, and beside it etcd if --etcd or --peers names one: the same requests, on"
          + " the",
      "same machine, in turns. Prints the medians of all rounds as a table in Markdown, and writes",
      "the table and a page with plots.",
      ""
    },
    footer = {
      "",
      "The exit status is 0 after a complete run, 1 if a request failed or a rate is below"
          + " --least,",
      "and 2 for a wrong command line."
    })
public final class BenchMain implements Callable<Integer> {
  /** The system property with the command that starts a member. The launcher sets it. */
  static final String PROGRAM = "quorate.program";

  /** The largest number of members of a server. */
  static final int MEMBERS_MAX = 7;

  /** The largest number of rounds. */
  static final int ROUNDS_MAX = 1_000;

  /** The largest factor for the number of requests. */
  static final double SCALE_MAX = 100;

  private static final int FAILED = 1;
  private static final int USAGE = 2;
  private static final int ENDED = 130;
  private static final int HELP_COLUMNS = 100;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--peers",
      paramLabel = "DIR",
      defaultValue = "${env:QUORATE_PEERS:-}",
      description = "the folder with the etcd to compare with; default: that of QUORATE_PEERS")
  private String peers = "";

  @Option(
      names = "--etcd",
      paramLabel = "PROGRAM",
      description = "the etcd to compare with, or another Quorate, as in 'old/bin/quorate serve'")
  private String etcd = "";

  @Option(
      names = "--program",
      paramLabel = "COMMAND",
      description = "the command that starts a member of Quorate; default: this one")
  private String program = System.getProperty(PROGRAM, "");

  @Option(
      names = "--members",
      paramLabel = "N",
      defaultValue = "1",
      description = "the number of members of each server; default: ${DEFAULT-VALUE}")
  private int members;

  @Option(names = "--tls", description = "use TLS with certificates of clients and members")
  private boolean isTls;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "5",
      description = "how many rounds count, after one that warms up; default: ${DEFAULT-VALUE}")
  private int rounds;

  @Option(
      names = "--scale",
      paramLabel = "X",
      defaultValue = "1",
      description = "a factor for the number of requests; default: ${DEFAULT-VALUE}")
  private double scale;

  @Option(
      names = "--only",
      paramLabel = "CASES",
      description = {
        "separated by commas: young, put-1, put-100, put-1000, get-l-1, get-l-100, get-s-1000,",
        "list-1000, list-1000-l, txn-10, watch, lease, connect, mixed-20, beside-lists,",
        "beside-streams, beside-values; default: all"
      })
  private String only = "";

  @Option(
      names = "--least",
      paramLabel = "X",
      defaultValue = "0",
      description = {
        "fail if a case has less than this share of the other server's rate,",
        "unless the latter varies by more than a factor of three; default: ${DEFAULT-VALUE}"
      })
  private double least;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "the folder for results, and for the data meanwhile; default: bench-TIME")
  private @Nullable Path out;

  /** Measures, and exits with the status. */
  public static void main(String... args) {
    PrintWriter out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
    PrintWriter err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
    System.exit(execute(out, err, args));
  }

  /** Measures, and returns the exit status. */
  static int execute(PrintWriter out, PrintWriter err, String... args) {
    CommandLine line = new CommandLine(new BenchMain());
    line.setOut(out);
    line.setErr(err);
    line.setUsageHelpWidth(HELP_COLUMNS);
    line.setParameterExceptionHandler((e, given) -> refuse(err, e.getMessage(), USAGE));
    line.setExecutionExceptionHandler(
        (e, command, parsed) ->
            refuse(err, e.getMessage(), e instanceof IllegalArgumentException ? USAGE : FAILED));
    return CommandRunner.execute(line, args);
  }

  private static int refuse(PrintWriter err, @Nullable String why, int status) {
    err.println("quorate bench: " + why);
    return status;
  }

  @Override
  public Integer call() throws IOException {
    ProgressLine progress = ProgressLine.of(spec.commandLine().getErr());
    checkNumbers();
    List<BenchCase> cases = cases();
    List<MemberProgram> programs = programs();
    BenchPlan plan = new BenchPlan(servers(programs), members, isTls, rounds, cases);
    ResultFolder folder = ResultFolder.create(out);
    RunningClusters clusters = new RunningClusters(folder.path(), members, isTls);
    Runtime.getRuntime().addShutdownHook(new Thread(() -> end(clusters, folder), "bench-end"));
    Results results;
    try {
      results = new Turns(plan, clusters, progress).run().with(facts(programs));
    } catch (IOException e) {
      progress.clear();
      if (clusters.isClosed()) {
        return ENDED;
      }
      throw e;
    } finally {
      clusters.close();
    }
    spec.commandLine().getOut().print(MarkdownReport.of(results));
    spec.commandLine().getOut().flush();
    folder.write(results);
    progress.print("tables and plots: " + folder.path());
    if (!results.failures().isEmpty()) {
      throw new IOException(String.join("; ", results.failures()));
    }
    List<String> slow = results.slowerThan(least);
    if (!slow.isEmpty()) {
      throw new IOException(
          "below "
              + least
              + " of the rate of "
              + results.servers().get(0)
              + ": "
              + String.join(", ", slow));
    }
    return 0;
  }

  /** Stops what a signal has interrupted, and leaves no empty folder. */
  private static void end(RunningClusters clusters, ResultFolder folder) {
    try {
      clusters.close();
      folder.deleteIfEmpty();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete the data in " + folder.path(), e);
    }
  }

  private void checkNumbers() {
    check("--members", members, MEMBERS_MAX);
    check("--rounds", rounds, ROUNDS_MAX);
    if (!(scale > 0 && scale <= SCALE_MAX)) {
      throw new IllegalArgumentException(
          "--scale is above 0 and at most " + SCALE_MAX + ", not " + scale);
    }
  }

  private static List<Server> servers(List<MemberProgram> programs) {
    List<Server> servers = new ArrayList<>();
    for (MemberProgram each : programs) {
      String name = each.kind() == Kind.ETCD ? "etcd" : "Quorate";
      boolean isOther = servers.isEmpty() && programs.size() > 1 && each.kind() == Kind.QUORATE;
      servers.add(new Server(isOther ? "other Quorate" : name, each.command()));
    }
    return servers;
  }

  private static void check(String flag, int value, int max) {
    if (value < 1 || value > max) {
      throw new IllegalArgumentException(flag + " is 1 to " + max + ", not " + value);
    }
  }

  private List<BenchCase> cases() {
    List<String> names = BenchCase.ALL.stream().map(BenchCase::name).toList();
    List<String> chosen =
        only.isBlank() ? names : Arrays.stream(only.split(",")).map(String::strip).toList();
    for (String each : chosen) {
      if (!names.contains(each)) {
        throw new IllegalArgumentException(
            "--only has " + each + ", which is none of " + String.join(", ", names));
      }
    }
    return BenchCase.ALL.stream()
        .filter(each -> chosen.contains(each.name()))
        .map(each -> each.equals(BenchCase.YOUNG) ? each : each.scaled(scale))
        .toList();
  }

  /** Returns the programs of the members: that of Quorate last. */
  private List<MemberProgram> programs() throws IOException {
    if (program.isBlank()) {
      throw new IllegalArgumentException("--program is missing: the command that starts a member");
    }
    List<MemberProgram> programs = new ArrayList<>();
    if (!etcd.isBlank()) {
      programs.add(identify("--etcd", etcd));
    } else if (!peers.isBlank()) {
      programs.add(identify("--peers", Path.of(peers).resolve("etcd").toString()));
    }
    programs.add(identify("--program", program));
    return programs;
  }

  /** Runs {@code command}, a path or words separated by spaces, to learn its name and version. */
  private static MemberProgram identify(String flag, String command) {
    boolean isPath = Files.isExecutable(Path.of(command));
    List<String> words = isPath ? List.of(command) : List.of(command.strip().split(" +"));
    try {
      return MemberProgram.of(words);
    } catch (IOException e) {
      throw new IllegalArgumentException(flag + ": " + e.getMessage(), e);
    }
  }

  private List<Fact> facts(List<MemberProgram> programs) {
    return List.of(
        new Fact(
            "servers",
            programs.stream().map(MemberProgram::title).collect(Collectors.joining(", "))),
        new Fact("members of each", members + (isTls ? ", with TLS" : ", without TLS")),
        new Fact("rounds", rounds + (scale == 1 ? "" : ", scale " + scale)),
        new Fact(
            "machine",
            Runtime.getRuntime().availableProcessors()
                + " processors, "
                + System.getProperty("os.name")
                + " "
                + System.getProperty("os.version")
                + ", Java "
                + Runtime.version()),
        new Fact("date", LocalDate.now(ZoneId.systemDefault()).toString()));
  }
}
