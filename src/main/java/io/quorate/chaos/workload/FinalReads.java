package io.quorate.chaos.workload;

import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.KeyState;
import io.quorate.chaos.history.Request;
import io.quorate.chaos.history.Step;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Maintenance;
import io.quorate.client.Range;
import io.quorate.client.flow.Publishers;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Reads all keys and the HashKV of each member at one revision, after all faults and workloads have
 * ended.
 */
final class FinalReads {
  /** The most rows to read from a member. */
  static final int ROWS_MAX = 5_000_000;

  private static final Duration WITHIN = Duration.ofSeconds(60);

  /** The clients of workloads have a short time-out, which a busy member may miss. */
  private static final int ATTEMPTS_MAX = 5;

  /** A read that may get no answer. */
  interface Read<T> {
    T get() throws IOException, InterruptedException;
  }

  private FinalReads() {}

  /** Repeats a read that gets no answer. Any other failure is thrown at once. */
  static <T> T repeat(Read<T> read) throws IOException, InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try {
        return read.get();
      } catch (IOException e) {
        boolean isUnanswered =
            e.getCause() == null || e.getCause() instanceof ClientException.Unavailable;
        if (!isUnanswered || attempt == ATTEMPTS_MAX) {
          throw e;
        }
      }
    }
  }

  /**
   * Returns the newest revision. The read is recorded like any other, so checkers see that it is
   * not older than earlier answers.
   */
  static long revision(Client client, HistoryRecorder recorder)
      throws IOException, InterruptedException {
    RecordingClient reader = new RecordingClient(Fact.FINAL + "-0", "", client, recorder);
    return repeat(() ->
        reader
            .invoke(Request.of(new Step.Read("nothing")))
            .orElseThrow(() -> new IOException("no answer to the final read"))
            .revision());
  }

  /** Records the keys and the hash of each member. */
  static void record(Map<String, Client> clients, long revision, HistoryRecorder recorder)
      throws IOException, InterruptedException {
    for (Map.Entry<String, Client> each : clients.entrySet()) {
      List<KeyState> found = repeat(() -> rows(each.getValue(), revision));
      recorder.record(new Fact.State(recorder.now(), each.getKey(), revision, found));
      Maintenance.Hash hash = repeat(() -> await(each.getValue().maintenance().hashKv(revision)));
      recorder.record(
          new Fact.Hash(
              recorder.now(), each.getKey(), revision, hash.compactRevision(), hash.hash()));
    }
  }

  private static List<KeyState> rows(Client client, long revision)
      throws IOException, InterruptedException {
    List<KeyState> rows = new ArrayList<>();
    // A linearizable read, so a slow member must catch up first.
    Flow.Publisher<KeyValue> all = client.stream(Range.of(Interval.all()).at(revision));
    await(Publishers.consume(all, ROWS_MAX, kv -> rows.add(OperationMapper.row(kv))));
    return rows;
  }

  private static <T> T await(CompletionStage<T> stage) throws IOException, InterruptedException {
    try {
      return stage.toCompletableFuture().get(WITHIN.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw new IOException(
          "the final state: " + RecordingClient.describe(e.getCause()), e.getCause());
    } catch (TimeoutException e) {
      throw new IOException("the final state is not read within " + WITHIN, e);
    }
  }
}
