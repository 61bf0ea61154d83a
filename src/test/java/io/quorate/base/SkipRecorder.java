package io.quorate.base;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Appends a line for each skipped test to the file that {@code -Dtest.skips} names: its ID, a tab,
 * and the reason. Unlike Surefire's reports, this includes skipped classes and test factories.
 * JUnit finds this class as a service.
 */
public final class SkipRecorder implements TestExecutionListener {
  private static final String FILE = System.getProperty("test.skips", "");

  @Override
  public void executionSkipped(TestIdentifier test, String reason) {
    if (FILE.isEmpty()) {
      return;
    }
    String line = test.getUniqueId() + "\t" + reason.replaceAll("\\s+", " ") + "\n";
    try {
      Files.writeString(Path.of(FILE), line, CREATE, APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    if (result.getStatus() == TestExecutionResult.Status.ABORTED) {
      executionSkipped(test, result.getThrowable().map(Throwable::getMessage).orElse(""));
    }
  }
}
