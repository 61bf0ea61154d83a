package io.quorate.net.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;

/** TLS handshakes in memory. */
public final class TestHandshake {
  private static final String HOST = "127.0.0.1";
  private static final int STEPS_MAX = 100;
  private static final int BUFFER_BYTES = 1 << 16;

  private TestHandshake() {}

  /** The server's session after a handshake. */
  public static SSLSession serverSession(TlsContext dialling, TlsContext accepting)
      throws SSLException {
    return serverSession(dialling.clientEngine(HOST, 1), accepting.serverEngine());
  }

  /** The same for two engines. */
  public static SSLSession serverSession(SSLEngine client, SSLEngine server) throws SSLException {
    ByteBuffer toClient = ByteBuffer.allocate(BUFFER_BYTES);
    ByteBuffer toServer = ByteBuffer.allocate(BUFFER_BYTES);
    client.beginHandshake();
    server.beginHandshake();
    for (int i = 0; i < STEPS_MAX; i++) {
      step(client, toClient, toServer);
      step(server, toServer, toClient);
    }
    assertThat(server.getHandshakeStatus()).isEqualTo(HandshakeStatus.NOT_HANDSHAKING);
    return server.getSession();
  }

  private static void step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
    switch (engine.getHandshakeStatus()) {
      case NEED_TASK -> engine.getDelegatedTask().run();
      case NEED_WRAP -> engine.wrap(ByteBuffer.allocate(0), out);
      default -> {
        in.flip();
        engine.unwrap(in, ByteBuffer.allocate(BUFFER_BYTES));
        in.compact();
      }
    }
  }
}
