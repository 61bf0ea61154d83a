package io.quorate.base;

/**
 * How a member sends clients to another one. The texts belong to the status UNAVAILABLE, and
 * promise that the call has had no effect.
 */
public final class Redirects {
  /** The text for which etcd's Go client retries even a write. It compares the whole text. */
  public static final String FOR_GO_CLIENT = "there is no connection available";

  /** Why health checks of a withdrawn member fail. */
  public static final String WITHDRAWN = "etcdserver: member cannot serve; try another endpoint";

  /** The HTTP/2 setting of a tool that needs this very member, even if it is withdrawn. */
  public static final char DIRECT_SETTING = 0xf071;

  private Redirects() {}
}
