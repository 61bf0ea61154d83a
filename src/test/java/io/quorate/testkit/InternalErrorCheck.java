package io.quorate.testkit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.platform.threads.InternalErrors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Fails a test during which a member has met an internal error. The member survives that, and
 * clients retry, so the bug could otherwise stay unnoticed. JUnit finds this class as a service.
 */
public final class InternalErrorCheck implements AfterEachCallback, AfterAllCallback {
  /** Marks a test that causes internal errors on purpose. */
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.METHOD)
  public @interface Expected {}

  private static final String LOGGED = "internal error while serving a client";
  private static final int LINES_SHOWN_MAX = 20;
  private static final AtomicLong CHECKED = new AtomicLong();

  @Override
  public void afterEach(ExtensionContext test) {
    long errors = takeNew();
    if (!AnnotationSupport.isAnnotated(test.getElement(), Expected.class)) {
      assertThat(errors).as("internal errors of members in this JVM").isZero();
    }
  }

  @Override
  public void afterAll(ExtensionContext tests) {
    afterEach(tests);
  }

  private static long takeNew() {
    long count = InternalErrors.OF_PROCESS.count();
    return count - CHECKED.getAndSet(count);
  }

  /** The same check for a member in another process, which always logs its first such error. */
  public static void assertNoneIn(Path log) {
    if (!Files.isRegularFile(log)) {
      return;
    }
    try (Stream<String> lines = Files.lines(log, ISO_8859_1)) {
      assertThat(lines.dropWhile(line -> !line.contains(LOGGED)).limit(LINES_SHOWN_MAX))
          .as("internal errors in %s", log)
          .isEmpty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
