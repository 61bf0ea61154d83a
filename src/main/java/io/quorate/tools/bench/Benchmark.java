package io.quorate.tools.bench;

import io.quorate.platform.log.ProgressLine;
import io.quorate.platform.process.MemberProgram;
import io.quorate.platform.process.MemberProgram.Kind;
import io.quorate.platform.process.ShellWords;
import io.quorate.tools.bench.Results.Fact;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** What all benchmarks share: the flags that choose the servers, their clusters, and the report. */
abstract class Benchmark implements Callable<Integer> {
  /** The largest number of members of a server. */
  static final int MEMBERS_MAX = 7;

  private static final int ENDED = 130;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--peers",
      paramLabel = "DIR",
      description = "the directory with the etcd to compare with; default: that of QUORATE_PEERS")
  private String peers = System.getenv().getOrDefault("QUORATE_PEERS", "");

  @Option(
      names = "--etcd",
      paramLabel = "PROGRAM",
      description = "the etcd to compare with, or another Quorate, as in 'old/bin/quorate serve'")
  private String etcd = "";

  @Option(
      names = "--program",
      paramLabel = "COMMAND",
      description = "the command that starts a member of Quorate; default: this one")
  private String program = MemberProgram.defaultLine(System.getProperties());

  @Option(
      names = "--members",
      paramLabel = "N",
      description = "the number of members of each server; default: ${DEFAULT-VALUE}")
  private int members;

  @Option(names = "--tls", description = "use mutual TLS for clients and members")
  private boolean isTls;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "the directory for results and temporary data; default: bench-TIME")
  private @Nullable Path out;

  /** A benchmark that has {@code members} members by default. */
  Benchmark(int members) {
    this.members = members;
  }

  /** Throws an {@link IllegalArgumentException} for a wrong flag, before anything starts. */
  abstract void checkFlags();

  /** The size of the load, for the report. */
  abstract Fact load();

  /** Measures the servers, of which Quorate is the last. The results need no facts. */
  abstract Results measure(List<Server> servers, RunningClusters clusters, ProgressLine progress)
      throws IOException;

  /** The flags that members need for this load. */
  List<String> memberFlags() {
    return List.of();
  }

  /** Throws if the complete {@code results} miss a limit that the flags have set. */
  void judge(Results results) throws IOException {}

  final int members() {
    return members;
  }

  static void check(String flag, int value, int min, int max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(flag + " is " + min + " to " + max + ", not " + value);
    }
  }

  /** The {@code names} that the comma-separated {@code list} has, in order; all if it is blank. */
  static List<String> chosen(String flag, String list, List<String> names) {
    List<String> given =
        list.isBlank() ? names : Arrays.stream(list.split(",")).map(String::strip).toList();
    for (String each : given) {
      if (!names.contains(each)) {
        throw new IllegalArgumentException(
            flag + " has " + each + ", which is not one of " + String.join(", ", names));
      }
    }
    return names.stream().filter(given::contains).toList();
  }

  @Override
  public final Integer call() throws IOException {
    ProgressLine progress = ProgressLine.of(spec.commandLine().getErr());
    check("--members", members, 1, MEMBERS_MAX);
    checkFlags();
    List<MemberProgram> programs = programs();
    ResultFolder folder = ResultFolder.create(out);
    RunningClusters clusters = new RunningClusters(folder.path(), members, isTls);
    Runtime.getRuntime().addShutdownHook(new Thread(() -> end(clusters, folder), "bench-end"));
    Results results;
    try {
      results = measure(servers(programs), clusters, progress).with(facts(programs));
    } catch (IOException e) {
      if (clusters.isClosed()) {
        return ENDED;
      }
      throw e;
    } finally {
      progress.clear();
      clusters.close();
    }
    spec.commandLine().getOut().print(MarkdownReport.of(results));
    spec.commandLine().getOut().flush();
    progress.print("saved as " + folder.write(results));
    if (!results.failures().isEmpty()) {
      throw new IOException(String.join("; ", results.failures()));
    }
    judge(results);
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

  private List<Server> servers(List<MemberProgram> programs) {
    List<Server> servers = new ArrayList<>();
    for (MemberProgram each : programs) {
      String name = each.kind() == Kind.ETCD ? "etcd" : "Quorate";
      boolean isOther = servers.isEmpty() && programs.size() > 1 && each.kind() == Kind.QUORATE;
      servers.add(new Server(isOther ? "other Quorate" : name, each, memberFlags()));
    }
    return servers;
  }

  /** Returns the programs of the members: that of Quorate last. */
  private List<MemberProgram> programs() throws IOException {
    if (program.isBlank()) {
      throw new IllegalArgumentException("--program is required: the command that starts a member");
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
    try {
      return MemberProgram.of(ShellWords.split(command));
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
        load(),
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
