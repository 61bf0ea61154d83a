package io.quorate.chaos.history;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/**
 * A request of a client. It executes atomically at one revision. The names in the history file are
 * older than those of the components.
 *
 * @param compares the comparisons, all of which must hold
 * @param success the steps if they hold
 * @param failure the steps if not
 * @param serializable whether this is a serializable read, which a member may answer with old data
 */
public record Request(
    @JsonProperty("guards") List<Comparison> compares,
    @JsonProperty("then") List<Step> success,
    @JsonProperty("otherwise") List<Step> failure,
    @JsonProperty("mayBeStale") boolean serializable) {
  /** Copies the lists. */
  public Request {
    compares = List.copyOf(compares);
    success = List.copyOf(success);
    failure = List.copyOf(failure);
  }

  /** Creates a request that always executes these steps. */
  public static Request of(Step... steps) {
    return new Request(List.of(), List.of(steps), List.of(), false);
  }

  /** Creates a request that executes these steps if the comparison holds. */
  public static Request when(Comparison compare, Step... steps) {
    return new Request(List.of(compare), List.of(steps), List.of(), false);
  }

  /** Returns the same request as a serializable read. */
  public Request asSerializable() {
    return new Request(compares, success, failure, true);
  }

  /** Returns whether the request never writes. */
  public boolean onlyReads() {
    return success.stream().allMatch(Request::reads) && failure.stream().allMatch(Request::reads);
  }

  private static boolean reads(Step step) {
    return switch (step) {
      case Step.Read _, Step.Range _ -> true;
      case Step.Write _, Step.Delete _ -> false;
      case Step.Generated call -> !call.mayWrite();
    };
  }
}
