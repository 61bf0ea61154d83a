package io.quorate.net.http;

/**
 * Reads the body of a request. Its methods are called one at a time on the connection's thread, so
 * they must not block.
 */
public interface RequestReader {
  /** Drops the body. */
  RequestReader IGNORE =
      new RequestReader() {
        @Override
        public void onData(byte[] array, int offset, int length) {}

        @Override
        public void onEnd() {}

        @Override
        public void onCancel() {}
      };

  /**
   * The next bytes: {@code length} of them from {@code offset} on. The array belongs to the
   * transport: read it only until this method returns.
   */
  void onData(byte[] array, int offset, int length);

  /** The request is complete. */
  void onEnd();

  /**
   * Whether the exchange is over when the client closes its side of an HTTP/1 connection. Most
   * clients do so only when they are gone, but a simple one may still wait for a short response.
   */
  default boolean endsWithInput() {
    return false;
  }

  /**
   * The exchange is over: its response was sent, the client has cancelled it, or the connection was
   * closed. Nothing follows.
   */
  void onCancel();
}
