package io.quorate.server.soak;

import io.quorate.base.EtcdError;
import io.quorate.client.ClientException;
import io.quorate.client.recipe.RecipeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The samples, events and errors of a run. Each line also goes to a file at once. Thread-safe. */
final class Report {
  /** The most kinds of errors, and of failures, that are told apart. */
  private static final int KINDS_MAX = 100;

  private static final int KIND_CHARS_MAX = 200;

  private final Path file;
  private final long beginNanos = System.nanoTime();
  private final Map<String, Map<Figure, List<Long>>> samples = new LinkedHashMap<>();
  private final Map<Event, Long> events = new EnumMap<>(Event.class);
  private final Map<String, Long> tolerated = new TreeMap<>();
  private final Map<String, Long> failures = new TreeMap<>();

  Report(Path file) {
    this.file = file;
  }

  Duration elapsed() {
    return Duration.ofNanos(System.nanoTime() - beginNanos);
  }

  synchronized void print(String text) {
    String line = "%5d s  %s%n".formatted(elapsed().toSeconds(), text);
    System.out.print(line);
    try {
      Files.writeString(file, line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  synchronized void sample(String process, Map<Figure, Long> figures) {
    Map<Figure, List<Long>> series =
        samples.computeIfAbsent(process, name -> new EnumMap<>(Figure.class));
    figures.forEach(
        (figure, value) -> series.computeIfAbsent(figure, name -> new ArrayList<>()).add(value));
    print("%-7s %s".formatted(process, figures));
  }

  void add(Event event) {
    add(event, 1);
  }

  synchronized void add(Event event, long count) {
    events.merge(event, count, Long::sum);
  }

  synchronized long count(Event event) {
    return events.getOrDefault(event, 0L);
  }

  /** Counts an error that a change of leader or a stall explains. Any other fails the run. */
  void error(Throwable error) {
    Throwable cause = ClientException.unwrap(error);
    if (cause instanceof ClientException.Unavailable
        || cause instanceof ClientException.Ambiguous
        || (cause instanceof ClientException.Compacted
            && !(cause instanceof ClientException.StoreReplaced))
        || cause instanceof RecipeException.Lost
        || cause instanceof RecipeException.TimedOut
        || (cause instanceof ClientException.Refused refused
            && refused.error().equals(Optional.of(EtcdError.LEASE_NOT_FOUND)))) {
      tolerate(cause.toString());
    } else {
      fail(cause.toString());
    }
  }

  void tolerate(String what) {
    note(tolerated, "tolerated: " + what);
  }

  /** The run continues, so that one failure does not hide the others, and fails at its end. */
  void fail(String what) {
    note(failures, "FAILED: " + what);
  }

  private synchronized void note(Map<String, Long> kinds, String text) {
    String kind =
        text.substring(0, Math.min(text.length(), KIND_CHARS_MAX)).replaceAll("\\d{2,}", "N");
    boolean fits = kinds.size() < KINDS_MAX || kinds.containsKey(kind);
    if (kinds.merge(fits ? kind : "others", 1L, Long::sum) == 1) {
      print(text);
    }
  }

  /** Prints the summary, and returns why the run has failed. */
  synchronized Set<String> finish() {
    print("process figure          first     last   medians of quarters 2 to 4");
    samples.forEach(
        (process, all) -> all.forEach((figure, series) -> judge(process, figure, series)));
    for (Event event : Event.values()) {
      print("%9d %s".formatted(count(event), event));
      if (count(event) == 0) {
        fail(event + " never happened");
      }
    }
    tolerated.forEach((kind, count) -> print("%9d %s".formatted(count, kind)));
    failures.forEach((kind, count) -> print("%9d %s".formatted(count, kind)));
    return Set.copyOf(failures.keySet());
  }

  private void judge(String process, Figure figure, List<Long> series) {
    if (series.size() < Growth.SAMPLES_MIN) {
      fail("too few samples of " + process);
      return;
    }
    Growth growth = Growth.of(series);
    print(
        "%-7s %-12s %8d %8d   %8d %8d %8d"
            .formatted(
                process,
                figure,
                series.get(0),
                series.get(series.size() - 1),
                growth.second(),
                growth.third(),
                growth.fourth()));
    if (growth.keepsGrowing(figure.tolerance)) {
      fail(figure + " of " + process + " keeps growing");
    }
  }
}
