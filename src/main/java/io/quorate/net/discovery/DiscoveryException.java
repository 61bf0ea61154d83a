package io.quorate.net.discovery;

/** Discovery has failed; the message gives the reason. */
public final class DiscoveryException extends Exception {
  private static final long serialVersionUID = 1;

  /** Creates an exception with a message for users. */
  public DiscoveryException(String message) {
    super(message);
  }
}
