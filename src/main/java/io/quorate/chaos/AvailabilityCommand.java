package io.quorate.chaos;

import io.quorate.chaos.availability.Outage;
import io.quorate.chaos.availability.Trial;
import io.quorate.chaos.availability.TrialCluster;
import io.quorate.chaos.cluster.FaultyDisk;
import io.quorate.platform.process.MemberProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code quorate chaos availability}. */
@Command(
    name = "availability",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = "Measures what each fault costs a client that knows all three members.")
final class AvailabilityCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--program",
      paramLabel = "COMMAND",
      description = "the command that starts a member; default: Quorate")
  private String program = MemberProgram.defaultLine(System.getProperties());

  @Option(
      names = "--compare",
      paramLabel = "COMMAND",
      description = "another program to measure beside it, such as '/usr/bin/etcd'")
  private String compare = "";

  @Option(
      names = "--faults",
      paramLabel = "KINDS",
      defaultValue = "all",
      description = "comma-separated; default: all that are possible here")
  private String faults = "";

  @Option(
      names = "--time",
      paramLabel = "TIME",
      defaultValue = "10s",
      description = "how long each fault lasts, at most 60s; default: ${DEFAULT-VALUE}")
  private String time = "";

  @Option(
      names = "--out",
      paramLabel = "FOLDER",
      defaultValue = "chaos-availability",
      description = "a new directory for the members; default: ${DEFAULT-VALUE}")
  private Path out = Path.of("");

  @Override
  public Integer call() throws IOException, InterruptedException {
    Duration each = RunCommand.duration(time);
    if (each.isNegative() || each.isZero() || each.compareTo(FaultyDisk.STALL_MAX) > 0) {
      throw new IllegalArgumentException("--time must be positive and at most 60s, not " + time);
    }
    List<Outage> outages = outages();
    if (Files.exists(out)) {
      throw new IllegalArgumentException(out + " exists; remove it, or choose another --out");
    }
    List<MemberProgram> programs = new ArrayList<>();
    for (String command : compare.isBlank() ? List.of(program) : List.of(program, compare)) {
      programs.add(MemberProgram.of(RunCommand.command(command)));
    }
    List<TrialCluster> clusters = new ArrayList<>();
    try {
      for (MemberProgram measured : programs) {
        clusters.add(new TrialCluster(measured, out.resolve("cluster" + (clusters.size() + 1))));
      }
      print("", programs.stream().map(MemberProgram::title).toList());
      print("fault", Collections.nCopies(programs.size(), Trial.HEADINGS));
      measure(clusters, outages, each);
    } finally {
      for (TrialCluster cluster : clusters) {
        cluster.close();
      }
    }
    return ChaosMain.HELD;
  }

  private List<Outage> outages() {
    List<Outage> chosen =
        new ArrayList<>(
            RunCommand.parseChoices("--faults", faults, Outage.values(), Outage::label));
    Optional<String> missing = FaultyDisk.missingHere();
    if (missing.isPresent() && chosen.removeIf(Outage::needsDisk)) {
      spec.commandLine().getErr().println("quorate chaos: skipping disk faults: " + missing.get());
    }
    if (chosen.isEmpty()) {
      throw new IllegalArgumentException("none of the faults can be injected here");
    }
    return chosen;
  }

  /** The programs take turns, so that the noise of the machine affects them alike. */
  private void measure(List<TrialCluster> clusters, List<Outage> outages, Duration each)
      throws IOException, InterruptedException {
    List<Trial> all = new ArrayList<>();
    for (Outage outage : outages) {
      for (Outage.Victim victim : outage.victims()) {
        List<Trial> row = new ArrayList<>();
        for (TrialCluster cluster : clusters) {
          row.add(Trial.run(cluster, outage, victim, each));
        }
        print(
            outage.label() + ", " + victim.name().toLowerCase(Locale.ROOT),
            row.stream().map(Trial::toRow).toList());
        all.addAll(row);
      }
    }
    if (!all.stream().allMatch(Trial::hasHit)) {
      print("* the logs show no sign of the fault", List.of());
    }
  }

  private void print(String first, List<String> cells) {
    StringBuilder line = new StringBuilder(String.format("%-22s", first));
    cells.forEach(
        cell -> line.append(String.format(" | %-" + Trial.HEADINGS.length() + "s", cell)));
    spec.commandLine().getOut().println(line.toString().stripTrailing());
    spec.commandLine().getOut().flush();
  }
}
