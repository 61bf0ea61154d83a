package io.quorate.server.ops.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.text.ParseException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import jdk.jfr.Configuration;
import jdk.jfr.FlightRecorder;
import jdk.jfr.Recording;
import jdk.jfr.RecordingState;

/** Makes flight recordings of the JVM, one at a time. Thread-safe. */
final class FlightRecording {
  /** How long a recording may take. */
  static final Duration DURATION_MAX = Duration.ofMinutes(5);

  /** Beyond this size a recording loses its oldest events. */
  private static final long BYTES_MAX = 16L << 20;

  /** The events of the JDK's profile, of which most are samples of running methods. */
  private static final String EVENTS = "profile";

  /** Events that can show secrets. Whoever reaches the port gets a recording, without a login. */
  private static final List<String> PRIVATE_EVENTS =
      List.of(
          "jdk.InitialEnvironmentVariable",
          "jdk.InitialSystemProperty",
          "jdk.InitialSecurityProperty",
          "jdk.SecurityPropertyModification",
          "jdk.JVMInformation",
          "jdk.StringFlag",
          "jdk.StringFlagChanged",
          "jdk.JavaAgent",
          "jdk.NativeAgent",
          "jdk.SystemProcess",
          "jdk.ProcessStart");

  private final AtomicBoolean running = new AtomicBoolean();

  /**
   * Records for {@code duration}, at most {@link #DURATION_MAX}; completes with the content of the
   * file. Fails if a recording is running.
   */
  CompletionStage<byte[]> record(Duration duration) {
    if (!running.compareAndSet(false, true)) {
      return CompletableFuture.failedFuture(
          new IllegalStateException("a flight recording is already running"));
    }
    // These threads are not those of the member, so that a recording ends even if the member has.
    return CompletableFuture.supplyAsync(FlightRecording::begin)
        .thenCompose(recording ->
            CompletableFuture.supplyAsync(
                () -> end(recording),
                CompletableFuture.delayedExecutor(duration.toMillis(), TimeUnit.MILLISECONDS)))
        .whenComplete((file, failure) -> running.set(false));
  }

  private static Recording begin() {
    try {
      checkNoneRuns();
      Recording recording = new Recording(Configuration.getConfiguration(EVENTS));
      PRIVATE_EVENTS.forEach(recording::disable);
      recording.setName("quorate");
      recording.setMaxSize(BYTES_MAX);
      recording.start();
      return recording;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (ParseException e) {
      throw new IllegalStateException("the JDK has a malformed profile", e);
    } catch (LinkageError e) {
      // Without the cause, which would end the member for the sake of a profile.
      throw new IllegalStateException("the flight recorder cannot be loaded: " + e);
    }
  }

  /** The recordings of a JVM share their files, so each contains the events of all others. */
  private static void checkNoneRuns() {
    for (Recording other : FlightRecorder.getFlightRecorder().getRecordings()) {
      if (other.getState() == RecordingState.RUNNING) {
        throw new IllegalStateException("another flight recording is running in this JVM");
      }
    }
  }

  private static byte[] end(Recording running) {
    try (Recording recording = running) {
      recording.stop();
      checkNoneRuns();
      try (InputStream file = recording.getStream(null, null)) {
        return file == null ? new byte[0] : file.readAllBytes();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
