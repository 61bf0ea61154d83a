package io.quorate.seeded;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.discovery.MethodSelector;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/**
 * Runs one unit test, and exits as soon as it fails. It is a separate process, since a seeded bug
 * may keep the test from ending.
 */
public final class ScriptsRun {
  /** The exit status if the test passed. */
  static final int PASSED = 0;

  /** The exit status if the test failed. */
  static final int FAILED = 3;

  /** The exit status if the test was skipped or does not exist. */
  private static final int NOT_RUN = 4;

  private static final int MESSAGE_MAX = 100;

  private ScriptsRun() {}

  /**
   * Runs the test and exits.
   *
   * @param args the file for the message of the failure, and the test as {@link SeededBug#test}
   *     names it
   */
  public static void main(String... args) throws ClassNotFoundException {
    String[] test = args[1].split("#");
    Class<?> type = Class.forName("io.quorate." + test[0]);
    List<MethodSelector> methods =
        Arrays.stream(type.getDeclaredMethods())
            .filter(method -> method.getName().equals(test[1]))
            .map(method -> DiscoverySelectors.selectMethod(type, method))
            .toList();
    SummaryGeneratingListener summary = new SummaryGeneratingListener();
    LauncherFactory.create()
        .execute(
            LauncherDiscoveryRequestBuilder.request().selectors(methods).build(),
            new UntilOneFails(Path.of(args[0])),
            summary);
    System.exit(summary.getSummary().getTestsSucceededCount() > 0 ? PASSED : NOT_RUN);
  }

  private record UntilOneFails(Path result) implements TestExecutionListener {
    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult outcome) {
      if (outcome.getStatus() != TestExecutionResult.Status.FAILED) {
        return;
      }
      try {
        Files.writeString(result, outcome.getThrowable().map(ScriptsRun::firstLine).orElse(""));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      Runtime.getRuntime().halt(FAILED);
    }
  }

  /** Returns the message as one line that fits into a cell of a table. */
  private static String firstLine(Throwable failure) {
    String line = failure.toString().strip().replaceAll("[\\s|]+", " ");
    line = line.substring(line.indexOf(':') + 1).strip();
    return line.substring(0, Math.min(line.length(), MESSAGE_MAX));
  }
}
