package io.quorate.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/**
 * The seeds of randomized tests: those in {@code src/test/seeds.txt}, and new ones.
 *
 * <ul>
 *   <li>{@code seeds.first}: the first new seed; the current time by default
 *   <li>{@code seeds.seconds}: limits new seeds by time instead of by number
 *   <li>{@code seeds.failed}: the folder in which {@link #recording} leaves failed seeds
 * </ul>
 */
public final class Seeds {
  private static final Path LIST = Path.of("src/test/seeds.txt");
  private static final Pattern LINE = Pattern.compile("(\\S+) (\\d+(?:-\\d+)?)(?: # .*)?");
  private static final long SECONDS = Long.getLong("seeds.seconds", 0);
  private static final String FAILED = System.getProperty("seeds.failed", "");

  /** The first new seed. */
  public static final long FIRST = Long.getLong("seeds.first", System.currentTimeMillis());

  /** Whether new seeds are limited by time. */
  public static final boolean TIMED = SECONDS > 0;

  /** The run of a seed, which throws if it fails. */
  public interface Run<T, E extends Exception> {
    T get() throws E;
  }

  private Seeds() {}

  /** The subjects in the list. */
  public static List<String> subjects() {
    return lines().stream().map(line -> line.group(1)).distinct().toList();
  }

  /** The listed seeds of {@code subject}, in order; fails if there are none. */
  public static LongStream listed(String subject) {
    assertThat(subjects()).as("the subjects of %s", LIST).contains(subject);
    return lines().stream()
        .filter(line -> line.group(1).equals(subject))
        .flatMapToLong(line -> range(line.group(2)));
  }

  /** The seeds of a text such as {@code 7} or {@code 20-24}. */
  public static LongStream range(String text) {
    String[] ends = text.split("-", 2);
    long first = Long.parseLong(ends[0]);
    long last = Long.parseLong(ends[ends.length - 1]);
    assertThat(last).as("the end of %s", text).isGreaterThanOrEqualTo(first);
    return LongStream.rangeClosed(first, last);
  }

  /**
   * Consecutive new seeds: {@code count} of them or, if {@link #TIMED}, as many as start within
   * {@code share} of the time. There is at least one.
   */
  public static LongStream fresh(int count, double share) {
    long end = System.nanoTime() + (long) (SECONDS * share * 1e9);
    return LongStream.iterate(
        FIRST,
        seed -> seed == FIRST || (TIMED ? System.nanoTime() - end < 0 : seed - FIRST < count),
        seed -> seed + 1);
  }

  /**
   * Returns the result of {@code run}. Unless it returns, a file named {@code line} remains, which
   * {@code .ci/run} appends to the list. This includes a run that hangs or crashes the JVM.
   */
  public static <T, E extends Exception> T recording(String line, Run<T, E> run) throws E {
    if (FAILED.isEmpty()) {
      return run.get();
    }
    try {
      Path marker = Files.writeString(Path.of(FAILED, line), "");
      T result = run.get();
      Files.delete(marker);
      return result;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<Matcher> lines() {
    try {
      return Files.readAllLines(LIST).stream()
          .filter(line -> !line.isEmpty() && !line.startsWith("#"))
          .map(Seeds::parse)
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Matcher parse(String line) {
    Matcher matcher = LINE.matcher(line);
    assertThat(matcher.matches()).as("a subject and its seeds, not: %s", line).isTrue();
    return matcher;
  }
}
