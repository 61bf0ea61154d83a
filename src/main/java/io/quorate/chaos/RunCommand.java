package io.quorate.chaos;

import io.quorate.base.GoDuration;
import io.quorate.chaos.nemesis.Kind;
import io.quorate.chaos.workload.GrammarClients;
import io.quorate.chaos.workload.Workload;
import io.quorate.platform.process.MemberProgram;
import io.quorate.platform.process.ShellWords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code quorate chaos run}. */
@Command(
    name = "run",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description =
        "Runs clients and faults against a cluster, checks the history, and writes a report.")
final class RunCommand implements Callable<Integer> {
  private static final String ALL = "all";
  private static final int FOLDERS_MAX = 10_000;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--program",
      paramLabel = "COMMAND",
      description = "the command that starts a member, such as '/usr/bin/etcd'; default: Quorate")
  private String program = MemberProgram.defaultLine(System.getProperties());

  @Option(
      names = "--members",
      paramLabel = "N",
      defaultValue = "3",
      description = "the number of members: 1, 3, 5 or 7; default: ${DEFAULT-VALUE}")
  private int members;

  @Option(
      names = "--sites",
      description =
          "give all members but the last a higher leader priority, and add a read replica")
  private boolean sites;

  @Option(
      names = "--endpoints",
      paramLabel = "URLS",
      description = {
        "instead of --program and --members: a new cluster that is running and otherwise unused,",
        "separated by commas, as in m1=http://10.0.0.1:2379,m2=..."
      })
  private String endpoints = "";

  @Option(
      names = "--hook",
      paramLabel = "COMMAND",
      description = "injects its faults: HOOK kinds | begin KIND MEMBER... | end KIND MEMBER...")
  private String hook = "";

  @Option(
      names = "--time",
      paramLabel = "TIME",
      defaultValue = "60s",
      description = "how long to inject faults, as in 90s, 15m; default: ${DEFAULT-VALUE}")
  private String time = "";

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "0",
      description = {
        "inject each fault at least this many times, even if that takes longer than --time;",
        "default: ${DEFAULT-VALUE}"
      })
  private int rounds;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "the seed of all faults and requests; default: random")
  private Long seed = new Random().nextLong(1_000_000);

  @Option(
      names = "--faults",
      paramLabel = "KINDS",
      defaultValue = ALL,
      description = {
        "comma-separated; default: all that are possible here, without clock,",
        "which slows members down all the time"
      })
  private String faults = "";

  @Option(
      names = "--workloads",
      paramLabel = "KINDS",
      defaultValue = ALL,
      description = {
        "comma-separated: register, set, append, kubernetes, lease, lock, semaphore, rwlock,",
        "latch, registration; default: all;",
        "or grammar alone: generated requests of every kind, with authentication enabled"
      })
  private String workloads = "";

  @Option(
      names = "--clients",
      paramLabel = "N",
      defaultValue = "4",
      description = "the number of clients of each workload; default: ${DEFAULT-VALUE}")
  private int clients;

  @Option(
      names = "--rate",
      paramLabel = "N",
      defaultValue = "300",
      description = "the maximum number of operations per second; default: ${DEFAULT-VALUE}")
  private int rate;

  @Option(
      names = "--out",
      paramLabel = "FOLDER",
      description = "a new directory for the history and the report; default: chaos-SEED")
  private @Nullable Path out;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Options options =
        new Options(
            target(),
            duration(time),
            rounds,
            seed,
            faults.equals(ALL)
                ? Arrays.stream(Kind.values())
                    .filter(kind -> kind != Kind.CLOCK && !kind.isolates())
                    .toList()
                : parseChoices("--faults", faults, Kind.values(), Kind::label),
            new Options.Load(
                workloads.equals(GrammarClients.NAME)
                    ? List.of()
                    : parseChoices(
                        "--workloads", workloads, Workload.Kind.values(), Workload.Kind::label),
                clients,
                rate));
    ChaosRun run = new ChaosRun(options, folder(), this::log);
    Thread hook = new Thread(run::abort, "chaos-end");
    Runtime.getRuntime().addShutdownHook(hook);
    log("seed " + seed + ", " + run.historyFile());
    run.execute();
    return RunReview.check(run.historyFile(), true, spec.commandLine().getOut());
  }

  private Target target() {
    if (sites && (!endpoints.isBlank() || members < 3 || workloads.equals(GrammarClients.NAME))) {
      throw new IllegalArgumentException(
          "--sites needs three or more members that the harness starts, and no grammar workload");
    }
    if (!endpoints.isBlank()) {
      return Target.External.parse(endpoints, hook);
    }
    if (!hook.isBlank()) {
      throw new IllegalArgumentException("--hook needs --endpoints");
    }
    return new Target.Local(command(program), members, sites);
  }

  static List<String> command(String program) {
    if (program.isBlank()) {
      throw new IllegalArgumentException("--program is required: the command that starts a member");
    }
    return ShellWords.split(program);
  }

  private void log(String line) {
    spec.commandLine().getErr().println("quorate chaos: " + line);
    spec.commandLine().getErr().flush();
  }

  private Path folder() {
    Path given = out;
    if (given != null) {
      if (Files.exists(given.resolve(ChaosRun.HISTORY_FILE))) {
        throw new IllegalArgumentException(given + " already contains a history");
      }
      return given;
    }
    for (int i = 1; i <= FOLDERS_MAX; i++) {
      Path folder = Path.of("chaos-" + seed + (i == 1 ? "" : "." + i));
      if (!Files.exists(folder)) {
        return folder;
      }
    }
    throw new IllegalArgumentException("too many directories named chaos-" + seed);
  }

  static Duration duration(String text) {
    try {
      return GoDuration.parseExtended(text.strip());
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException("--time is a time as in 90s or 15m, not " + text, e);
    }
  }

  static <T> List<T> parseChoices(String flag, String text, T[] all, Function<T, String> label) {
    if (text.equals(ALL)) {
      return List.of(all);
    }
    return Arrays.stream(text.split(","))
        .map(String::strip)
        .map(name ->
            Arrays.stream(all)
                .filter(each -> label.apply(each).equals(name))
                .findFirst()
                .orElseThrow(() ->
                    new IllegalArgumentException(
                        flag
                            + " does not include "
                            + name
                            + ", but "
                            + String.join(", ", Arrays.stream(all).map(label).toList()))))
        .distinct()
        .toList();
  }
}
