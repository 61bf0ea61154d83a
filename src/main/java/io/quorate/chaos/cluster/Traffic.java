package io.quorate.chaos.cluster;

/**
 * The traffic of a {@link DirectedLink} since the network was created: the evidence of network
 * faults.
 *
 * @param bytesPassed delivered bytes
 * @param bytesHeld bytes that a block held back, without those that the proxy has not read
 * @param chunksDelayed delayed chunks
 * @param connectionsReset connections that a fault on this link reset
 * @param dialsHeld new connections that a block held back
 */
public record Traffic(
    long bytesPassed, long bytesHeld, long chunksDelayed, long connectionsReset, long dialsHeld) {
  /** No traffic. */
  public static final Traffic NONE = new Traffic(0, 0, 0, 0, 0);

  /** Returns the traffic since {@code before}, which is of the same link. */
  public Traffic since(Traffic before) {
    return new Traffic(
        bytesPassed - before.bytesPassed,
        bytesHeld - before.bytesHeld,
        chunksDelayed - before.chunksDelayed,
        connectionsReset - before.connectionsReset,
        dialsHeld - before.dialsHeld);
  }

  /** Returns the sum of two links. */
  public Traffic and(Traffic other) {
    return new Traffic(
        bytesPassed + other.bytesPassed,
        bytesHeld + other.bytesHeld,
        chunksDelayed + other.chunksDelayed,
        connectionsReset + other.connectionsReset,
        dialsHeld + other.dialsHeld);
  }

  /** Counts traffic. Not thread-safe. */
  static final class Counter {
    private Traffic seen = NONE;

    void passed(long bytes) {
      seen = seen.and(new Traffic(bytes, 0, 0, 0, 0));
    }

    void held(long bytes) {
      seen = seen.and(new Traffic(0, bytes, 0, 0, 0));
    }

    void delayed() {
      seen = seen.and(new Traffic(0, 0, 1, 0, 0));
    }

    void reset() {
      seen = seen.and(new Traffic(0, 0, 0, 1, 0));
    }

    void dialHeld() {
      seen = seen.and(new Traffic(0, 0, 0, 0, 1));
    }

    Traffic seen() {
      return seen;
    }
  }
}
