package io.quorate.node.fleet;

import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;

/**
 * An engine without TLS: it copies the bytes in both directions, and adds none. The end of one
 * direction ends both. Not thread-safe.
 */
final class PlainEngine extends ForwardingEngine {
  /** Pekko sends nothing until a call reports the end of a handshake. */
  private boolean started;

  private boolean closed;

  /**
   * @param settings an engine that only answers for settings and the session
   */
  PlainEngine(SSLEngine settings) {
    super(settings);
  }

  @Override
  public void beginHandshake() {}

  @Override
  public HandshakeStatus getHandshakeStatus() {
    return started && !closed ? HandshakeStatus.NOT_HANDSHAKING : HandshakeStatus.NEED_WRAP;
  }

  @Override
  public SSLEngineResult wrap(ByteBuffer[] from, int offset, int length, ByteBuffer to) {
    return copy(from[offset], to);
  }

  @Override
  public SSLEngineResult unwrap(ByteBuffer from, ByteBuffer[] to, int offset, int length) {
    return copy(from, to[offset]);
  }

  @Override
  public void closeInbound() {
    closed = true;
  }

  @Override
  public boolean isInboundDone() {
    return closed;
  }

  @Override
  public void closeOutbound() {
    closed = true;
  }

  @Override
  public boolean isOutboundDone() {
    return closed;
  }

  private SSLEngineResult copy(ByteBuffer from, ByteBuffer to) {
    if (closed) {
      return new SSLEngineResult(Status.CLOSED, HandshakeStatus.NOT_HANDSHAKING, 0, 0);
    }
    int bytes = Math.min(from.remaining(), to.remaining());
    Status status = bytes == 0 && from.hasRemaining() ? Status.BUFFER_OVERFLOW : Status.OK;
    to.put(from.slice(from.position(), bytes));
    from.position(from.position() + bytes);
    HandshakeStatus handshake =
        started ? HandshakeStatus.NOT_HANDSHAKING : HandshakeStatus.FINISHED;
    started = true;
    return new SSLEngineResult(status, handshake, bytes, bytes);
  }
}
