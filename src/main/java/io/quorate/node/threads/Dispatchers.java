package io.quorate.node.threads;

import org.apache.pekko.actor.typed.DispatcherSelector;

/** The dispatchers of a member, as {@code quorate-node.conf} configures them. */
public final class Dispatchers {
  /** The configuration path of {@link #readers}. */
  public static final String READERS_PATH = "quorate.node.reader-dispatcher";

  private Dispatchers() {}

  /**
   * The threads of connections, with priority for the actors of the Raft group: {@link
   * RelayPool#urgent}.
   */
  public static DispatcherSelector group() {
    return DispatcherSelector.fromConfig("quorate.node.group-dispatcher");
  }

  /** A thread of its own for the Checkpointer, the only writer of LMDB. */
  public static DispatcherSelector checkpoint() {
    return DispatcherSelector.fromConfig("quorate.node.checkpoint-dispatcher");
  }

  /** A bounded pool for long reads of the store. */
  public static DispatcherSelector readers() {
    return DispatcherSelector.fromConfig(READERS_PATH);
  }

  /** A pool for short reads that wait for the disk, which they must not do behind long ones. */
  public static DispatcherSelector shortReaders() {
    return DispatcherSelector.fromConfig("quorate.node.short-reader-dispatcher");
  }

  /** The one thread that writes the undo history. */
  public static DispatcherSelector undoWriter() {
    return DispatcherSelector.fromConfig("quorate.node.undo-writer-dispatcher");
  }

  /** A bounded pool for reads of the undo history. */
  public static DispatcherSelector undoReaders() {
    return DispatcherSelector.fromConfig("quorate.node.undo-reader-dispatcher");
  }
}
