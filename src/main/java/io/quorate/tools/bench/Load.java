package io.quorate.tools.bench;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.DoubleSupplier;
import org.HdrHistogram.Histogram;

/** Requests of many clients, and how to measure their answers. */
interface Load {
  /** How long the requests of one turn, or the preparation of their clients, may take. */
  long TURN_SECONDS_MAX = 300;

  /** The precision of latencies. */
  int SIGNIFICANT_DIGITS = 3;

  /** How often the progress is shown. */
  long PROGRESS_MILLIS = 200;

  /**
   * What was measured in one turn.
   *
   * @param clients the number of clients, which shared the requests
   * @param requests the number of requests
   * @param answers the number of answers; a put has many if each watch of its key gets one
   * @param nanos the time from the first request to the last answer
   * @param latencies the latency of each answer
   */
  record Measurement(int clients, int requests, long answers, long nanos, Histogram latencies) {
    /** Returns the number of answers in a second. */
    double rate() {
      return answers * 1e9 / nanos;
    }

    /**
     * Returns the latencies without coordinated omission, at the mean pace of a client in this
     * turn.
     */
    Histogram correctedLatencies() {
      return latencies.copyCorrectedForCoordinatedOmission(Math.max(1, nanos * clients / requests));
    }
  }

  /** Follows a turn. Its methods run on the thread that runs the turn. */
  interface Observer {
    /** All clients are connected and ready; the first request follows. */
    void onPrepared();

    /** This share of the turn is done. */
    void onProgress(double share);

    /** How long the turn may take. */
    default long secondsMax() {
      return TURN_SECONDS_MAX;
    }
  }

  /**
   * Sends the requests, and returns after the last answer.
   *
   * @param clients the number of clients; they share the connections
   * @param requests the number of requests of all clients
   * @throws IOException if a request fails
   */
  Measurement run(Connections connections, int clients, int requests, Observer observer)
      throws IOException;

  /** An empty histogram of latencies in nanoseconds. */
  static Histogram newHistogram() {
    return new Histogram(SIGNIFICANT_DIGITS);
  }

  /** Waits for {@code done}, which has no measurable progress. */
  static <T> T await(CompletionStage<T> done, Observer observer) throws IOException {
    return await(done.toCompletableFuture(), () -> 0, observer);
  }

  /** Waits for {@code done}, and shows the progress meanwhile. */
  static <T> T await(CompletableFuture<T> done, DoubleSupplier share, Observer observer)
      throws IOException {
    long begin = System.nanoTime();
    while (true) {
      try {
        return done.get(PROGRESS_MILLIS, TimeUnit.MILLISECONDS);
      } catch (TimeoutException e) {
        observer.onProgress(share.getAsDouble());
        if (System.nanoTime() - begin > TimeUnit.SECONDS.toNanos(observer.secondsMax())) {
          throw new IOException("did not finish within " + observer.secondsMax() + " s", e);
        }
      } catch (ExecutionException e) {
        Throwable cause = e.getCause() == null ? e : e.getCause();
        throw new IOException(cause.getMessage(), cause);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException("interrupted", e);
      }
    }
  }
}
