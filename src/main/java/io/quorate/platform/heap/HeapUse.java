package io.quorate.platform.heap;

import java.util.Locale;

/** What a part of the heap is used for. */
public enum HeapUse {
  /** Open connections, streams, and calls that wait for a lock. */
  CONNECTIONS(Kind.LONG_LIVED),
  WATCHES(Kind.LONG_LIVED),
  LEASES(Kind.REPLICATED),
  /** Users, roles and permissions. */
  USERS(Kind.REPLICATED),
  TOKENS(Kind.REPLICATED),
  /** The state and the metadata of unary calls. */
  CALLS(Kind.TRANSIENT),
  /** Bytes that were received and wait to be read. */
  BUFFERS(Kind.TRANSIENT),
  /** Large messages that are being received, with their whole size. */
  PARTIAL_REQUESTS(Kind.TRANSIENT),
  /** Complete messages, inflated and decoded, until they are handled. */
  REQUESTS(Kind.TRANSIENT),
  /** Writes until they are applied. */
  PROPOSALS(Kind.TRANSIENT),
  /** Responses from their first pair until the client has read them. */
  RESPONSES(Kind.TRANSIENT),
  /** Lines that wait for the audit log, and the keys that it keeps of unanswered requests. */
  AUDIT(Kind.TRANSIENT),
  /** The entries of the Raft log that are in memory. */
  LOG(Kind.REPLICATION),
  MEMTABLES(Kind.REPLICATION),
  /** Events that wait to be matched with watches. */
  EVENTS(Kind.REPLICATION);

  /** Who decides when the memory is released. */
  enum Kind {
    /** A client keeps it for as long as it likes. */
    LONG_LIVED,
    /** It is kept on every member, so none can refuse it. */
    REPLICATED,
    /** It is released when a call proceeds. */
    TRANSIENT,
    /** It belongs to the share that clients cannot take, and has fixed bounds. */
    REPLICATION
  }

  final Kind kind;

  HeapUse(Kind kind) {
    this.kind = kind;
  }

  /** The label in metrics and in the log. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
