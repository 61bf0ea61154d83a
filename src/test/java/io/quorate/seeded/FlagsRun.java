package io.quorate.seeded;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import io.quorate.compat.EtcdFlags;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/**
 * Runs the test of each flag while the flag is ignored, and once while none is. It is a separate
 * process, since a class is changed.
 */
public final class FlagsRun {
  /**
   * A test that takes this much longer without its flag has failed: it waits for what the flag
   * would cause. Less than the default of {@code --grpc-keepalive-timeout}.
   */
  private static final Duration DELAY_MAX = Duration.ofSeconds(Long.getLong("seeded.seconds", 8));

  /** The time limit of a test while no flag is ignored. */
  private static final Duration REGULAR_MAX = Duration.ofMinutes(5);

  private static final int REASON_MAX = 200;

  private final Launcher launcher;

  /** The result of each test while no flag is ignored. */
  private final Map<Method, Result> regularResults = new HashMap<>();

  /**
   * One run of a test.
   *
   * @param failure why it failed, in one line; empty if it passed
   */
  private record Result(String failure, long successes, Duration duration) {}

  private FlagsRun(Launcher launcher) {
    this.launcher = launcher;
  }

  /**
   * Runs the tests and exits.
   *
   * @param args the folder whose files name ignored flags; the file for a line about each flag
   *     whose test does not see it; and the flags
   */
  public static void main(String... args) throws IOException {
    List<String> flags = Arrays.asList(args).subList(2, args.length);
    List<String> unseen = new ArrayList<>();
    try (LauncherSession session = LauncherFactory.openSession()) {
      FlagsRun run = new FlagsRun(session.getLauncher());
      for (EtcdFlags.Row row : EtcdFlags.all()) {
        if (flags.contains(row.flag())) {
          run.check(row, Path.of(args[0]).resolve(row.flag())).ifPresent(unseen::add);
        }
      }
    }
    Files.write(Path.of(args[1]), unseen);
    System.exit(0);
  }

  /** What is wrong with a row; empty if its test sees the flag. */
  private Optional<String> check(EtcdFlags.Row row, Path ignored) throws IOException {
    String name = "--" + row.flag() + ": " + row.test().getName();
    Result regular = regularResults.computeIfAbsent(row.test(), test -> run(test, REGULAR_MAX));
    if (!regular.failure().isEmpty()) {
      return Optional.of(name + " fails: " + regular.failure());
    } else if (regular.successes() == 0) {
      return Optional.of(name + " is skipped");
    }
    Files.createFile(ignored);
    String why = run(row.test(), regular.duration().plus(DELAY_MAX)).failure();
    Files.delete(ignored);
    if (why.isEmpty()) {
      return Optional.of(name + " passes without the flag");
    }
    System.out.println(name + " fails without it: " + why);
    return Optional.empty();
  }

  private Result run(Method test, Duration limit) {
    long begin = System.nanoTime();
    SummaryGeneratingListener summary = new SummaryGeneratingListener();
    launcher.execute(
        LauncherDiscoveryRequestBuilder.request()
            .selectors(selectMethod(test.getDeclaringClass(), test))
            .configurationParameter(
                "junit.jupiter.execution.timeout.default", limit.toMillis() + " ms")
            .configurationParameter(
                "junit.jupiter.execution.timeout.thread.mode.default", "SEPARATE_THREAD")
            .configurationParameter("junit.jupiter.execution.timeout.threaddump.enabled", "false")
            .build(),
        summary);
    String failure =
        summary.getSummary().getFailures().stream()
            .map(each -> each.getException().toString().strip().replaceAll("\\s+", " "))
            .map(text -> text.substring(0, Math.min(text.length(), REASON_MAX)))
            .findFirst()
            .orElse("");
    return new Result(
        failure,
        summary.getSummary().getTestsSucceededCount(),
        Duration.ofNanos(System.nanoTime() - begin));
  }
}
