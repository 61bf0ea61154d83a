package io.quorate.chaos.workload;

import io.quorate.chaos.history.Comparison;
import io.quorate.chaos.history.Fact.Operation;
import io.quorate.chaos.history.OperationOutcome;
import io.quorate.chaos.history.Reply;
import io.quorate.chaos.history.Request;
import io.quorate.chaos.history.Span;
import io.quorate.chaos.history.Step;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Delete;
import io.quorate.client.Op;
import io.quorate.client.OpResult;
import io.quorate.client.Put;
import io.quorate.client.Range;
import io.quorate.client.Txn;
import io.quorate.client.recipe.RecipeException;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** A client that sends one request at a time and records each operation. Not thread-safe. */
public final class RecordingClient {
  private final String name;
  private final String member;
  private final Client client;
  private final HistoryRecorder recorder;

  /**
   * Creates a client.
   *
   * @param name the name of the workload, a dash and a number
   * @param member the member that {@code client} uses; empty if it uses all
   */
  public RecordingClient(String name, String member, Client client, HistoryRecorder recorder) {
    this.name = name;
    this.member = member;
    this.client = client;
    this.recorder = recorder;
  }

  String name() {
    return name;
  }

  Client client() {
    return client;
  }

  HistoryRecorder recorder() {
    return recorder;
  }

  /**
   * Sends a request, waits for the answer, and records the operation. Returns the answer if there
   * is one.
   */
  public Optional<Reply> invoke(Request request) {
    long begin = recorder.now();
    try {
      Reply reply =
          OperationMapper.reply(call(OperationMapper.op(request)).toCompletableFuture().join());
      record(begin, request, OperationOutcome.DONE, Optional.of(reply), "");
      return Optional.of(reply);
    } catch (CompletionException e) {
      record(begin, request, outcome(e.getCause()), Optional.empty(), describe(e.getCause()));
      return Optional.empty();
    }
  }

  /**
   * Deletes the key of a comparison that holds, or revokes its lease, as an operator would. Returns
   * whether the key is certainly gone.
   */
  boolean evict(Comparison guard, boolean revokesLease) {
    Step step = revokesLease ? new Step.Read(guard.key()) : new Step.Delete(guard.key());
    Optional<Reply> reply = invoke(Request.when(guard, step));
    if (reply.isEmpty() || !reply.get().succeeded() || !revokesLease) {
      return reply.isPresent();
    }
    long lease = reply.get().results().get(0).rows().get(0).lease();
    return await(client.leases().revoke(lease).thenApply(revoked -> true)).isPresent();
  }

  /** Waits for a stage that is not recorded; empty if it fails as calls and recipes may. */
  static <T> Optional<T> await(CompletionStage<T> stage) {
    try {
      return Optional.of(stage.toCompletableFuture().join());
    } catch (CompletionException e) {
      if (e.getCause() instanceof ClientException || e.getCause() instanceof RecipeException) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private CompletionStage<? extends OpResult> call(Op op) {
    return switch (op) {
      case Range range -> client.range(range);
      case Put put -> client.put(put);
      case Delete delete -> client.delete(delete);
      case Txn txn -> client.txn(txn);
    };
  }

  /**
   * The client promises that refused and unavailable requests never take effect. The checkers
   * verify that too.
   */
  static OperationOutcome outcome(@Nullable Throwable failure) {
    return failure instanceof ClientException.Refused
            || failure instanceof ClientException.Unavailable
        ? OperationOutcome.REFUSED
        : OperationOutcome.UNKNOWN;
  }

  private void record(
      long begin, Request request, OperationOutcome outcome, Optional<Reply> reply, String error) {
    Span span = new Span(begin, recorder.now());
    recorder.record(new Operation(name, member, span, request, outcome, reply, error));
  }

  static String describe(@Nullable Throwable failure) {
    if (failure == null) {
      return "unknown error";
    }
    String message = failure.getMessage();
    return failure.getClass().getSimpleName() + (message == null ? "" : ": " + message);
  }
}
