package io.quorate.net.peer;

/** The type of a connection. Each type has its own connections, so that none delays another. */
enum ConnectionType {
  /** Raft messages of the member that dialled. */
  RAFT(1, LinkLimits.MESSAGE_BYTES_MAX),
  /** One bulk transfer. */
  BULK_TRANSFER(2, LinkLimits.CHUNK_BYTES_MAX),
  /** Requests of the member that dialled, and their responses. */
  REQUEST(3, LinkLimits.REQUEST_BYTES_MAX),
  /** Carries a connection of another type in the opposite direction; see {@link Callbacks}. */
  CALLBACK(4, 0);

  private final int code;
  private final int payloadBytesMax;

  ConnectionType(int code, int payloadBytesMax) {
    this.code = code;
    this.payloadBytesMax = payloadBytesMax;
  }

  /** The code of this type in a preface; it never changes. */
  int code() {
    return code;
  }

  /** The largest payload of a frame, without the overhead of the protocol. */
  int payloadBytesMax() {
    return payloadBytesMax;
  }

  /** The type of {@code code}; throws {@link IllegalArgumentException} for an unknown one. */
  static ConnectionType of(int code) {
    for (ConnectionType type : values()) {
      if (type.code == code) {
        return type;
      }
    }
    throw new IllegalArgumentException("unknown connection type " + code);
  }
}
