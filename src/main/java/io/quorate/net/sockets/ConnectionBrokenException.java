package io.quorate.net.sockets;

import java.io.IOException;
import java.net.SocketException;

/**
 * A read or write on an open connection failed, usually because the other side has reset it. The
 * message comes from the C library, in the language of the locale.
 */
public final class ConnectionBrokenException extends SocketException {
  private static final long serialVersionUID = 1L;

  ConnectionBrokenException(IOException cause) {
    super(cause.getMessage());
    initCause(cause);
  }
}
