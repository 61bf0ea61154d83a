package io.quorate.base;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * How long tests wait before they call something hung. No test measures how quick the machine is,
 * so every wait has this limit, which a busy machine does not reach either. JUnit finds this class
 * as a service and applies the limit to {@link Awaitility}, which it also makes poll at once and
 * often.
 */
public final class WaitLimit implements LauncherSessionListener {
  /** The limit in seconds; {@code -Dwait.seconds=N} changes it. */
  public static final int SECONDS = Integer.getInteger("wait.seconds", 120);

  /** The limit. */
  public static final Duration MAX = Duration.ofSeconds(SECONDS);

  @Override
  public void launcherSessionOpened(LauncherSession session) {
    Awaitility.setDefaultTimeout(MAX);
    Awaitility.setDefaultPollDelay(Duration.ZERO);
    Awaitility.setDefaultPollInterval(Duration.ofMillis(20));
  }
}
