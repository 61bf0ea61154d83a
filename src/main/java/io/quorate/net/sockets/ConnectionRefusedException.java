package io.quorate.net.sockets;

import java.net.ConnectException;

/**
 * Nobody listens at an address. Only the type tells so: the message comes from the C library, in
 * the language of the locale.
 */
public final class ConnectionRefusedException extends ConnectException {
  private static final long serialVersionUID = 1L;

  ConnectionRefusedException(String message) {
    super(message);
  }
}
