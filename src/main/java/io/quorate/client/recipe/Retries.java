package io.quorate.client.recipe;

import io.quorate.base.EtcdError;
import io.quorate.client.ClientException;
import io.quorate.client.LeaseState;
import io.quorate.client.flow.Attempts;
import java.util.EnumSet;
import java.util.Set;

/** Whether a recipe repeats a step. */
final class Retries {
  /** Refusals that describe the state of the cluster, and not the request or its sender. */
  private static final Set<EtcdError> TEMPORARY =
      EnumSet.of(
          EtcdError.NO_SPACE,
          EtcdError.CORRUPT,
          EtcdError.REQUEST_TOO_MANY_REQUESTS,
          EtcdError.LEASE_NOT_FOUND,
          EtcdError.FUTURE_REV,
          EtcdError.NOT_LEADER,
          EtcdError.AUTH_OLD_REVISION);

  /** Part of the text with which Quorate refuses a lease until others have ended. */
  private static final String LEASE_QUOTA = "too many leases";

  private Retries() {}

  /** Whether no member has responded to a call, or to the renewals of a lease. */
  static boolean isOutage(Throwable failure) {
    return Attempts.isUnanswered(failure)
        || (failure instanceof RecipeException.Lost lost
            && lost.reason() == LeaseState.Reason.UNRENEWED);
  }

  /** Whether the same program may succeed later, with a new lease if necessary. */
  static boolean isCurable(Throwable failure) {
    return Attempts.isUnanswered(failure)
        || failure instanceof RecipeException.Lost
        || failure instanceof ClientException.Compacted
        || (failure instanceof ClientException.Refused refused && isTemporary(refused));
  }

  private static boolean isTemporary(ClientException.Refused refusal) {
    return refusal.error().filter(TEMPORARY::contains).isPresent()
        || String.valueOf(refusal.getMessage()).contains(LEASE_QUOTA);
  }
}
