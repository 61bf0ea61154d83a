package io.quorate.client.wire;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.quorate.base.LogSanitizer;
import java.io.IOException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Explains why a new connection ends before the server has sent anything in HTTP/2, and leaves the
 * pipeline as soon as it has. Most mistakes in the settings show here, and only as a TLS alert or a
 * closed socket. Confined to its event loop.
 */
final class DialDiagnosis extends ChannelInboundHandlerAdapter {
  /** The advice for a port that answers, but not as a member does. */
  static final String PEER_PORT = "it looks like a peer port or a web server, not a client port";

  /** The first byte of a TLS alert. That of a SETTINGS frame is 0. */
  private static final byte TLS_ALERT = 0x15;

  /** The JDK has the name of an alert only in the message, after this text. */
  private static final String ALERT = "Received fatal alert: ";

  private final Endpoint endpoint;
  private final Optional<ClientTls.Handshake> tls;
  private final Consumer<String> close;
  private Optional<X509Certificate> certificate;
  private boolean isHandshakeDone;

  /**
   * @param tls empty for an endpoint without TLS
   * @param close closes the connection for a reason; the first one counts
   */
  DialDiagnosis(Endpoint endpoint, Optional<ClientTls.Handshake> tls, Consumer<String> close) {
    this.endpoint = endpoint;
    this.tls = tls;
    this.close = close;
    this.certificate = tls.flatMap(ClientTls.Handshake::offered);
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof SslHandshakeCompletionEvent end) {
      if (end.isSuccess()) {
        onHandshake(tls.orElseThrow());
      } else {
        fail(end.cause());
      }
    }
    ctx.fireUserEventTriggered(event);
  }

  private void onHandshake(ClientTls.Handshake done) {
    isHandshakeDone = true;
    Certificate[] shown = done.engine().getSession().getLocalCertificates();
    if (shown != null && shown[0] instanceof X509Certificate own) {
      certificate = Optional.of(own);
    }
    if (!ClientTls.HTTP2.equals(done.engine().getApplicationProtocol())) {
      close.accept("the server does not speak HTTP/2: " + PEER_PORT);
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    if (message instanceof ByteBuf bytes && bytes.isReadable()) {
      byte first = bytes.getByte(bytes.readerIndex());
      if (first == 'H' || (first == TLS_ALERT && tls.isEmpty())) {
        bytes.release();
        close.accept(
            first == 'H'
                ? "it answered in HTTP/1: " + PEER_PORT
                : "it expects TLS; use " + endpoint.scheme(true));
        return;
      }
      ctx.pipeline().remove(this);
    }
    ctx.fireChannelRead(message);
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    fail(null);
    ctx.fireChannelInactive();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    fail(cause);
  }

  /** Closes the connection; {@code cause} is null if the server has closed it. */
  void fail(@Nullable Throwable cause) {
    Throwable own = cause instanceof DecoderException ? cause.getCause() : cause;
    if (own instanceof SSLException failure) {
      close.accept(explain(failure));
    } else if (own == null || own instanceof IOException) {
      close.accept(explainClose());
    } else {
      close.accept("the connection cannot be set up: " + own);
    }
  }

  /** The server has said nothing, so the cause is a guess. */
  private String explainClose() {
    if (tls.isEmpty()) {
      return "it closed the connection without an answer; it may be unable to serve, or"
          + " if it expects TLS, use "
          + endpoint.scheme(true);
    }
    return isHandshakeDone
        ? "it closed the connection after the TLS handshake; either it cannot serve, or "
            + refusal()
        : "it closed the connection during the TLS handshake; if it does not use TLS, use "
            + endpoint.scheme(false);
  }

  private String explain(SSLException failure) {
    if (failure instanceof NotSslRecordException) {
      return "it does not use TLS, and answered in clear text";
    }
    String message = String.valueOf(failure.getMessage());
    int at = message.indexOf(ALERT);
    if (at < 0) {
      return isHandshakeDone ? explainClose() : "the TLS handshake failed: " + withCause(failure);
    }
    String alert = message.substring(at + ALERT.length());
    return "the TLS handshake failed: " + explainAlert(alert) + " (" + alert + ")";
  }

  /** The JDK says only "Unhandled exception" when a trust or key manager throws one. */
  private static String withCause(SSLException failure) {
    String message = String.valueOf(failure.getMessage());
    Throwable cause = failure.getCause();
    return cause instanceof RuntimeException && !message.contains("" + cause.getMessage())
        ? message + ": " + cause
        : message;
  }

  /** See RFC 8446, section 6.2. In TLS 1.3 the client is done before the server verifies it. */
  private String explainAlert(String alert) {
    return switch (alert) {
      case "certificate_required",
          "bad_certificate",
          "unknown_ca",
          "certificate_unknown",
          "certificate_expired",
          "certificate_revoked",
          "unsupported_certificate" ->
          refusal();
      case "decrypt_error" -> foreignKey();
      case "handshake_failure" ->
          isHandshakeDone && certificate.isPresent()
              ? foreignKey()
              : refusal() + ", or has no cipher suite of this client";
      case "protocol_version" -> "it has no TLS version of this client";
      case "no_application_protocol" -> "the server does not speak HTTP/2: " + PEER_PORT;
      default -> "the server refused it";
    };
  }

  private String refusal() {
    return certificate.isEmpty()
        ? "it requires a client certificate from a CA that it trusts"
        : "it does not accept " + describe(certificate.get());
  }

  private String foreignKey() {
    return "the private key does not belong to "
        + certificate.map(DialDiagnosis::describe).orElse("the client certificate");
  }

  private static String describe(X509Certificate own) {
    return LogSanitizer.sanitize(
        "the client certificate "
            + own.getSubjectX500Principal().getName()
            + ", issued by "
            + own.getIssuerX500Principal().getName()
            + " and valid until "
            + own.getNotAfter().toInstant());
  }
}
