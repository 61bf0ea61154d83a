package io.quorate.core.watch;

/**
 * Takes the deliveries of one stream. The gRPC server implements it; only the owner of the hub
 * calls it, on its own thread. No method may call the hub.
 */
public interface WatchSink {
  /**
   * How many bytes the stream accepts until it is full; 0 or less when it is full. Once this has
   * returned 0 or less, the sink must notify the owner of the hub when the stream is writable
   * again, and the owner then calls {@link WatchHub#onWritable}.
   */
  long writableBytes();

  /**
   * How many bytes of events one response to an unsynced watch may hold while the stream is
   * writable. The larger this is, the fewer responses the watch needs to catch up.
   */
  long responseBytes();

  /**
   * Sends {@code delivery}. The hub sends events and progress only to a writable stream. Responses
   * to requests come at any time; the server bounds them by reading no further requests while the
   * stream is full.
   */
  void send(Delivery delivery);

  /** Reserves the heap for one more watch; false if there is no room, and it is to be refused. */
  boolean reserve(long bytes);

  /** A watch is gone. The sink releases the others itself when its stream is closed. */
  void release(long bytes);
}
