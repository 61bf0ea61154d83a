package io.quorate.tools.revert;

import io.quorate.base.Bytes;
import io.quorate.client.KeyValue;
import java.util.Optional;

/**
 * What a revert does about one key that differs.
 *
 * @param past the key as it was; empty if it did not exist
 * @param present the key as the preview saw it; empty if it did not exist
 */
public record Step(Kind kind, Bytes key, Optional<KeyValue> past, Optional<KeyValue> present) {
  /** What is done, or why nothing is. */
  public enum Kind {
    RESTORE("restore", "missing"),
    REVIVE("restore", "being deleted"),
    OVERWRITE("overwrite", "changed since"),
    DELETE("delete", "created since"),
    CHANGED("keep", "changed since"),
    CREATED("keep", "created since"),
    LEASE_ENDED("skip", "lease ended"),
    LOCK("leave", "key of a lock"),
    LEFT_OUT("leave", "to Kubernetes"),
    LOST("skip", "not kept"),
    RETIRED("skip", "key retired"),
    /** Found while writing, as is the next. */
    CONFLICT("skip", "written since the preview"),
    TOO_LARGE("skip", "too large for a transaction");

    private final String action;
    private final String reason;

    Kind(String action, String reason) {
      this.action = action;
      this.reason = reason;
    }

    /** One verb. */
    public String action() {
      return action;
    }

    /** The state of the key, in a few words. */
    public String reason() {
      return reason;
    }

    /** Whether the key is written. */
    public boolean writes() {
      return this == RESTORE || this == REVIVE || this == OVERWRITE || this == DELETE;
    }
  }

  Step as(Kind other) {
    return new Step(other, key, past, present);
  }
}
