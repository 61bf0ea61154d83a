package io.quorate.net.dns;

/** DNS has no usable answer; the message gives the reason. */
public final class DnsException extends Exception {
  private static final long serialVersionUID = 1;

  /** Creates an exception with a message for users. */
  public DnsException(String message) {
    super(message);
  }
}
