package io.quorate.client;

import java.time.Duration;

/** The state of a {@link Lease}. */
public sealed interface LeaseState {
  /**
   * The lease was granted or renewed.
   *
   * @param ttl the time to live that the member granted
   */
  record Held(Duration ttl) implements LeaseState {}

  /**
   * The lease is lost: do not rely on it any more. It is reported before a member can let the lease
   * expire, except for {@link Reason#GONE}. Always the last state.
   *
   * @param reason the machine-readable reason
   * @param message the human-readable reason
   */
  record Lost(Reason reason, String message) implements LeaseState {}

  /** Why a lease is lost. */
  enum Reason {
    /** It expired, was revoked other than through this handle, or the store was replaced. */
    GONE,
    /**
     * It was not renewed in time, or another handle abandoned it, so it may expire at any moment.
     */
    UNRENEWED,
    /** It was revoked or abandoned through this handle. */
    RELEASED,
    /** The client was closed. */
    CLOSED
  }
}
