package io.quorate.node.fleet;

import io.quorate.base.Url;
import io.quorate.net.tls.PeerAddressCheck;
import io.quorate.net.tls.TlsContext;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import org.apache.pekko.actor.setup.Setup;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import org.apache.pekko.remote.artery.tcp.SSLEngineProviderSetup;
import scala.Option;

/**
 * The engines of the fleet's connections. An engine is the only place where Pekko lets others see
 * what arrives, so connections without TLS have one, too. It bounds the frames, and the number of
 * connections that are accepted. Thread-safe.
 *
 * <p>With TLS they use the certificates of the peer connections, which are read again for each
 * connection. Both sides must present a certificate, whatever the flags say, since every member has
 * one. Pekko does not tell from which address a connection comes, so its certificate needs a name
 * that has passed the check of addresses at the peer port.
 */
final class FleetEngines implements SSLEngineProvider {
  /** The most accepted connections; each member opens two, and each holds up to 200 KiB. */
  static final int CONNECTIONS_MAX = 64;

  private final Optional<TlsContext> tls;
  private final RefusedCertificates refusals = new RefusedCertificates();

  /** Weak, since Pekko does not close the engine of a connection that breaks. */
  private final Set<SSLEngine> accepted =
      Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  /** The engine of an accepted connection. Frames travel only towards these. */
  private final class Inbound extends ForwardingEngine {
    private final FrameCheck frames = new FrameCheck();

    Inbound(SSLEngine inner) {
      super(inner);
    }

    @Override
    public SSLEngineResult unwrap(ByteBuffer from, ByteBuffer[] to, int offset, int length)
        throws SSLException {
      try {
        int start = to[offset].position();
        SSLEngineResult result = super.unwrap(from, to, offset, 1);
        frames.accept(to[offset].slice(start, result.bytesProduced()));
        if (result.getStatus() == Status.CLOSED) {
          accepted.remove(this);
        }
        return result;
      } catch (SSLException e) {
        accepted.remove(this);
        throw e;
      }
    }

    @Override
    public void closeInbound() throws SSLException {
      accepted.remove(this);
      super.closeInbound();
    }
  }

  FleetEngines(Optional<TlsContext> tls) {
    this.tls = tls;
  }

  /** Keeps the types of Pekko Remoting out of {@link Fleet}, which must load without them. */
  static Setup setup(Optional<TlsContext> tls) {
    FleetEngines engines = new FleetEngines(tls);
    return SSLEngineProviderSetup.create(any -> engines);
  }

  @Override
  public synchronized SSLEngine createServerSSLEngine(String hostname, int port) {
    if (accepted.size() >= CONNECTIONS_MAX) {
      throw new IllegalStateException("the fleet has " + CONNECTIONS_MAX + " connections already");
    }
    SSLEngine engine =
        new Inbound(
            tls.map(context -> refusals.watch(context.serverEngine()))
                .orElseGet(FleetEngines::plain));
    engine.setNeedClientAuth(true);
    accepted.add(engine);
    return engine;
  }

  @Override
  public SSLEngine createClientSSLEngine(String hostname, int port) {
    String host = Url.unbracketed(HostAlias.hostOf(hostname));
    return tls.map(context -> refusals.watch(context.clientEngine(host, port)))
        .orElseGet(FleetEngines::plain);
  }

  // The handshake has verified the certificates.

  @Override
  public Option<Throwable> verifyClientSession(String hostname, SSLSession session) {
    return Option.empty();
  }

  @Override
  public Option<Throwable> verifyServerSession(String hostname, SSLSession session) {
    Optional<PeerAddressCheck> address = tls.flatMap(TlsContext::addressCheck);
    try {
      if (address.isPresent()) {
        address.get().checkPassedBefore(session);
      }
      return Option.empty();
    } catch (SSLException e) {
      refusals.log(e);
      return Option.apply(e);
    }
  }

  private static SSLEngine plain() {
    try {
      SSLContext empty = SSLContext.getInstance("TLS");
      empty.init(new KeyManager[0], new TrustManager[0], null);
      return new PlainEngine(empty.createSSLEngine());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the JDK does not support TLS", e);
    }
  }
}
