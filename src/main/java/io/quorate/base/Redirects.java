package io.quorate.base;

/**
 * The texts of the status UNAVAILABLE with which a member sends a client to another one. Both
 * promise that the call has had no effect.
 */
public final class Redirects {
  /** The text for which etcd's Go client retries even a write. It compares the whole text. */
  public static final String FOR_GO_CLIENT = "there is no connection available";

  /** The text for other clients. */
  public static final String WITHDRAWN = "etcdserver: member cannot serve; try another endpoint";

  private Redirects() {}
}
