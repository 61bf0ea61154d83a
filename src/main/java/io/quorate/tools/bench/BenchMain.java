package io.quorate.tools.bench;

import io.quorate.platform.log.ProgressLine;
import io.quorate.platform.process.CommandRunner;
import io.quorate.tools.bench.Results.Fact;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code quorate bench}, which without a subcommand measures throughput and latency. */
@Command(
    name = "quorate bench",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Benchmarks Quorate, and etcd if --etcd or --peers is set, with the same requests on the",
      "same machine in interleaved rounds. Prints and saves the medians as a Markdown table.",
      ""
    },
    subcommands = {SteadyScenario.class, IdleScenario.class, LargeStoreScenario.class},
    footer = {
      "",
      "The exit status is 0 after a complete run, 1 if a request failed or a rate is below"
          + " --least,",
      "and 2 for a usage error."
    })
public final class BenchMain extends Benchmark {
  /** The largest number of rounds. */
  static final int ROUNDS_MAX = 1_000;

  /** The largest factor for the number of requests. */
  static final double SCALE_MAX = 100;

  private static final int FAILED = 1;
  private static final int USAGE = 2;
  private static final int HELP_COLUMNS = 100;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "5",
      description =
          "the number of measured rounds, after one warm-up round; default: ${DEFAULT-VALUE}")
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
        "comma-separated cases; default: all",
        "young: the first 1,000 puts after a start",
        "put-1, put-100, put-1000: so many clients write 256 bytes",
        "get-l-1, get-l-100, get-s-1000: linearizable and serializable gets",
        "list-1000, list-1000-l: serializable and linearizable lists of 1,000 keys",
        "txn-10: transactions of ten puts",
        "watch: events for 10,000 watches; CPU is per write",
        "lease: renewals",
        "connect: a new connection for each get"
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

  private List<BenchCase> cases = List.of();

  private BenchMain() {
    super(1);
  }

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
    line.setExecutionExceptionHandler((e, command, parsed) ->
        refuse(err, e.getMessage(), e instanceof IllegalArgumentException ? USAGE : FAILED));
    return CommandRunner.execute(line, args);
  }

  private static int refuse(PrintWriter err, @Nullable String why, int status) {
    err.println("quorate bench: " + why);
    return status;
  }

  @Override
  void checkFlags() {
    check("--rounds", rounds, 1, ROUNDS_MAX);
    if (!(scale > 0 && scale <= SCALE_MAX)) {
      throw new IllegalArgumentException(
          "--scale must be positive and at most " + SCALE_MAX + ", not " + scale);
    }
    List<String> names =
        chosen("--only", only, BenchCase.ALL.stream().map(BenchCase::name).toList());
    cases =
        BenchCase.ALL.stream()
            .filter(each -> names.contains(each.name()))
            .map(each -> each.equals(BenchCase.COLD_START) ? each : each.scaled(scale))
            .toList();
  }

  @Override
  Fact load() {
    return new Fact("rounds", rounds + (scale == 1 ? "" : ", scale " + scale));
  }

  @Override
  Results measure(List<Server> servers, RunningClusters clusters, ProgressLine progress)
      throws IOException {
    return new Turns(new Turns.Plan(servers, rounds, cases), clusters, progress).run();
  }

  @Override
  void judge(Results results) throws IOException {
    List<String> slow = results.slowerThan(least);
    if (!slow.isEmpty()) {
      throw new IOException(
          "below %s of the rate of %s: %s"
              .formatted(least, results.servers().get(0), String.join(", ", slow)));
    }
  }
}
