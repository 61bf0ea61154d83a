package io.quorate.server.ops.traffic;

import com.google.protobuf.ByteString;
import io.quorate.proto.own.Load;

/** A sum of calls and their bytes. Not thread-safe. */
final class Tally {
  /** A call weighs as much as so many bytes. */
  private static final long CALL_BYTES = 1024;

  private long calls;
  private long writes;
  private long requestBytes;
  private long responseBytes;

  Tally() {}

  Tally(long calls, long writes, long requestBytes, long responseBytes) {
    this.calls = calls;
    this.writes = writes;
    this.requestBytes = requestBytes;
    this.responseBytes = responseBytes;
  }

  void add(Tally more) {
    calls += more.calls;
    writes += more.writes;
    requestBytes += more.requestBytes;
    responseBytes += more.responseBytes;
  }

  /** Calls and bytes in one number, since either can be what loads a member. */
  long weight() {
    return calls * CALL_BYTES + requestBytes + responseBytes;
  }

  Load row(ByteString name) {
    return Load.newBuilder()
        .setName(name)
        .setCalls(calls)
        .setWrites(writes)
        .setRequestBytes(requestBytes)
        .setResponseBytes(responseBytes)
        .build();
  }
}
