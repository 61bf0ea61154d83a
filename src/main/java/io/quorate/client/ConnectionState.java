package io.quorate.client;

/**
 * Whether a client can reach its cluster.
 *
 * @param status the machine-readable state
 * @param detail the ready endpoints, or why each endpoint is not ready; for humans
 */
public record ConnectionState(Status status, String detail) {
  /** The states of a client. */
  public enum Status {
    /** No member is ready, and not every endpoint has failed yet. Calls wait. */
    CONNECTING,
    /** At least one member accepts calls. */
    READY,
    /** Every endpoint has failed. Calls wait, and the client keeps trying. */
    UNAVAILABLE,
    /** The client is closed. Always the last state. */
    CLOSED
  }
}
