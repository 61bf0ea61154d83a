package io.quorate.net.http;

/** What a connection's stage tells the handler of its protocol, on the connection's thread. */
interface HttpConnection {
  /** Ends the connection once its exchanges are complete. */
  void shutDown();

  /** Ends the connection after what has been written, unless it is answering an operator. */
  void disconnect();

  /** The client sends nothing more. */
  void onInputClosed();

  /**
   * Nothing has arrived for a while: asks the client for a sign of life. Returns false if the
   * protocol has no ping.
   */
  boolean ping();

  /** Whether the client is to send more. */
  boolean isReading();

  /** Whether reading has stopped until a response ends, which may never happen. */
  default boolean isBlocked() {
    return false;
  }

  /** The heap of input that is kept for later, besides an incomplete head or frame. */
  default long retainedBytes() {
    return 0;
  }

  /** Adapts the windows of flow control to what the latest messages have needed. */
  default void fitWindows() {}
}
