package io.quorate.net.http;

/**
 * The reason why a connection is cut off whose client does not read or has vanished. It is not an
 * error of the server, so it has no stack trace.
 */
final class StalledReaderException extends RuntimeException {
  private static final long serialVersionUID = 1;

  StalledReaderException() {
    super("the client does not read its responses", null, false, false);
  }
}
