package io.quorate.seeded;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.chaos.ChaosMain;
import io.quorate.chaos.check.CheckVerdict;
import io.quorate.chaos.check.Checkers;
import io.quorate.chaos.check.Finding;
import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.History;
import io.quorate.chaos.history.HistoryFile;
import io.quorate.platform.process.ShellWords;
import io.quorate.testkit.Servers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Measures which bugs of {@code src/test/seeded} the chaos harness finds, and how fast. Runs the
 * harness on members with the bug, seed after seed, until a guarantee is violated. That seed must
 * pass without the bug. Prints a line for each bug. Fails only for bugs whose file says that the
 * harness must find them.
 *
 * <p>By default it tries only those. {@code -Dseeded} selects others, see {@link SeededBug}; {@code
 * -Dseeded.runs} sets the number of seeds for each bug, {@code -Dseeded.seconds} the duration of
 * faults in each run. The server under test must be built from the same sources.
 */
@Tag("chaos")
class SeededChaosIT {
  private static final int RUNS = 3;
  private static final int SECONDS = 40;

  /** Faults for consensus; the file of a bug names further ones that it needs. */
  private static final String FAULTS = "kill-leader,pause-leader,two-way,power-cut";

  private static final int PROMISES_SHOWN_MAX = 2;
  private static final int WHY_MAX = 120;

  @TempDir Path folder;

  static List<SeededBug> bugs() throws IOException {
    return System.getProperty("seeded") == null
        ? SeededBug.foundBy(SeededBug.Ring.HARNESS)
        : SeededBug.all();
  }

  @ParameterizedTest
  @MethodSource("bugs")
  void theHarnessFinds(SeededBug bug) throws Exception {
    // The launcher starts the jar in this folder.
    List<String> patched =
        new ArrayList<>(List.of("env", "QUORATE_DIST=" + bug.dist(folder), "QUORATE_NO_BUILD=1"));
    patched.addAll(Servers.underTest());
    List<String> ends = new ArrayList<>();
    String found = "";
    long begin = System.nanoTime();
    double seconds = 0;
    int runs = Servers.intProperty("seeded.runs", RUNS);
    for (int seed = 1; seed <= runs && found.isEmpty(); seed++) {
      Path out = folder.resolve("run-" + seed);
      int status = run(bug, patched, seed, out);
      seconds = (System.nanoTime() - begin) / 1e9;
      History history = HistoryFile.read(out.resolve("history.jsonl"));
      if (status == ChaosMain.BROKEN) {
        assertThat(run(bug, Servers.underTest(), seed, folder.resolve("unpatched")))
            .as("status of seed %d without %s", seed, bug)
            .isEqualTo(ChaosMain.HELD);
        found = seed + " | " + promises(history, CheckVerdict.BROKEN);
      }
      ends.add(status == ChaosMain.INCONCLUSIVE ? status + " (" + why(history) + ")" : "" + status);
    }
    System.out.printf(
        Locale.ROOT,
        "| %s | %s | %.0f |%n",
        bug,
        found.isEmpty() ? "- | " + String.join("; ", ends) : found,
        seconds);
    System.out.flush();
    if (bug.isFor(SeededBug.Ring.HARNESS)) {
      assertThat(found).as("what %d runs find of: %s", runs, bug).isNotEmpty();
    }
  }

  private static int run(SeededBug bug, List<String> program, int seed, Path out) {
    Map<String, String> flags = new LinkedHashMap<>();
    flags.put("--program", ShellWords.join(program));
    flags.put("--members", Integer.toString(bug.members()));
    flags.put("--time", Servers.intProperty("seeded.seconds", SECONDS) + "s");
    flags.put("--seed", Integer.toString(seed));
    flags.put("--faults", FAULTS);
    // The bugs are in the members, and further recipes would only take a share of the rate.
    flags.put("--workloads", "register,set,append,kubernetes,lease,lock");
    flags.put("--out", out.toString());
    for (String flag : bug.chaosFlags()) {
      String[] parts = flag.split("=", 2);
      flags.put(parts[0], parts[1]);
    }
    List<String> arguments = new ArrayList<>(List.of("run"));
    flags.forEach((flag, value) -> arguments.add(flag + "=" + value));
    return ChaosMain.execute(arguments.toArray(String[]::new));
  }

  /** The guarantees with this verdict. */
  private static String promises(History history, CheckVerdict verdict) {
    List<String> promises =
        Checkers.all(history).stream()
            .filter(finding -> finding.verdict() == verdict)
            .map(Finding::promise)
            .toList();
    int shown = Math.min(promises.size(), PROMISES_SHOWN_MAX);
    String more = promises.size() > shown ? "; " + (promises.size() - shown) + " more" : "";
    return String.join("; ", promises.subList(0, shown)) + more;
  }

  /** Why a run was inconclusive. */
  private static String why(History history) {
    return history.of(Fact.End.class).stream()
        .filter(end -> !end.isComplete())
        .map(end -> line(end.why()))
        .findFirst()
        .orElseGet(() -> "inconclusive: " + promises(history, CheckVerdict.INCONCLUSIVE));
  }

  private static String line(String text) {
    String first = text.strip().lines().findFirst().orElse("").replace('|', ' ');
    return first.substring(0, Math.min(first.length(), WHY_MAX));
  }
}
