package io.quorate.client.driver;

import io.quorate.base.EtcdError;
import io.quorate.client.ClientException;
import io.quorate.client.recipe.RecipeException;
import org.jspecify.annotations.Nullable;

/** What a failure means to a recipe. Every failure is classified here, and nowhere else. */
public enum Trouble {
  /** No member has served the request, or renewed the lease. The same request may succeed later. */
  OUTAGE,
  /** The store has no room for the request until an operator, or the end of a lease, makes some. */
  FULL,
  /** A lease, a key or the history is gone. The recipe may succeed if it begins again. */
  LOSS,
  /** The request or its sender is at fault, or something was closed. */
  FINAL;

  /** Part of the text with which Quorate refuses a lease until others have ended. */
  private static final String LEASE_QUOTA = "too many leases";

  /** Classifies {@code failure}. */
  public static Trouble of(Throwable failure) {
    return switch (failure) {
      case ClientException.Ambiguous _, ClientException.Unavailable _ -> OUTAGE;
      case ClientException.Compacted _ -> LOSS;
      case ClientException.Refused refused
          when String.valueOf(refused.getMessage()).contains(LEASE_QUOTA) ->
          FULL;
      case ClientException.Refused refused -> refused.error().map(Trouble::of).orElse(FINAL);
      case RecipeException.Lost lost ->
          switch (lost.reason()) {
            case UNRENEWED -> OUTAGE;
            case GONE, RELEASED -> LOSS;
            case CLOSED -> FINAL;
          };
      default -> FINAL;
    };
  }

  private static Trouble of(EtcdError error) {
    return switch (error) {
      case CORRUPT, REQUEST_TOO_MANY_REQUESTS, FUTURE_REV, NOT_LEADER, AUTH_OLD_REVISION -> OUTAGE;
      case NO_SPACE -> FULL;
      case LEASE_NOT_FOUND -> LOSS;
      default -> FINAL;
    };
  }

  /** Whether {@code why} something has ended is that the program has asked for it. */
  public static boolean isRequested(@Nullable Throwable why) {
    return why == null
        || why instanceof RecipeException.Closed
        || why instanceof ClientException.Closed;
  }
}
