package io.quorate.server.config;

import io.quorate.base.GoText;
import io.quorate.flags.Flag;
import io.quorate.flags.FlagValues;
import io.quorate.net.tls.SelfSignedCertificate;
import io.quorate.net.tls.TlsContext;
import io.quorate.net.urls.EtcdUrl;
import io.quorate.node.datadir.DataDirLayout;
import io.quorate.platform.log.FieldLogger;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;

/**
 * Turns the TLS flags, for peers and for clients, into settings, and opens the files at the start
 * of a member. Checks and messages are those of etcd.
 */
public final class TlsFlags {
  private static final Logger LOG = FieldLogger.of(TlsFlags.class);

  /**
   * The remote side of connections: peers or clients.
   *
   * @param noun its name in etcd's messages
   * @param prefix the prefix of its flags
   * @param alpnProtocols the ALPN protocols, by preference; empty for no ALPN
   */
  private record Side(String noun, String prefix, List<String> alpnProtocols) {
    Flag flag(String name) {
      return Flag.get(prefix + name);
    }
  }

  private static final Side PEERS = new Side("peer", "peer-", List.of());

  private static final Side CLIENTS = new Side("client", "", List.of("h2", "http/1.1"));

  private final FlagValues values;
  private final Path workingDir;

  /**
   * @param workingDir the directory that relative paths start from
   */
  TlsFlags(FlagValues values, Path workingDir) {
    this.values = values;
    this.workingDir = workingDir;
  }

  /**
   * The TLS settings for peers, checked for contradictions among them and with {@code listen}.
   * Reads no file.
   */
  ServerConfig.Security peers(List<EtcdUrl> listen) throws ConfigException {
    for (String key : values.ignoredKeys()) {
      LOG.atWarn()
          .addKeyValue("key", key)
          .log(
              "ignoring TLS key of the configuration file;"
                  + " set it in client-transport-security or peer-transport-security");
    }
    TlsContext.Protocol protocol = TlsProtocol.of(values, PEERS.alpnProtocols());
    TlsContext.TrustPolicy trust =
        new TlsContext.TrustPolicy(
            file(Flag.PEER_TRUSTED_CA_FILE),
            file(Flag.PEER_CRL_FILE),
            values.isTrue(Flag.PEER_CLIENT_CERT_AUTH),
            list(Flag.PEER_CERT_ALLOWED_CN),
            list(Flag.PEER_CERT_ALLOWED_HOSTNAME),
            false,
            skipsAddressCheck());
    ServerConfig.Security security = resolve(PEERS, trust, protocol);
    if (!security.isSecure()) {
      refuseTls(listen);
    } else if (!security.selfSigned()) {
      warnOfPlain(listen);
    }
    return security;
  }

  /**
   * Pods share a certificate with a wildcard, which only reverse DNS can match. That lags behind a
   * new pod, so a StatefulSet checks addresses only on request.
   */
  private boolean skipsAddressCheck() {
    return values.isSet(Flag.PEER_SKIP_CLIENT_SAN_VERIFICATION)
        ? values.isTrue(Flag.PEER_SKIP_CLIENT_SAN_VERIFICATION)
        : !values.text(Flag.STATEFUL_SET).isEmpty();
  }

  /** The same for clients. */
  ServerConfig.Security clients(List<EtcdUrl> listen) throws ConfigException {
    TlsContext.Protocol protocol = TlsProtocol.of(values, CLIENTS.alpnProtocols());
    TlsContext.TrustPolicy trust =
        new TlsContext.TrustPolicy(
            file(Flag.TRUSTED_CA_FILE),
            file(Flag.CLIENT_CRL_FILE),
            values.isTrue(Flag.CLIENT_CERT_AUTH),
            list(Flag.CLIENT_CERT_ALLOWED_CN),
            list(Flag.CLIENT_CERT_ALLOWED_HOSTNAME),
            false);
    ServerConfig.Security security = resolve(CLIENTS, trust, protocol);
    for (EtcdUrl url : listen) {
      if (url.isTls() && !security.isSecure()) {
        throw ConfigException.start(
            "TLS key/cert (--cert-file, --key-file) must be provided for client url "
                + url.text()
                + " with HTTPS scheme");
      }
      if (!url.isTls()) {
        warnOfPlainClients(url, security);
      }
    }
    return security;
  }

  /** Refuses {@code https} URLs for metrics without a certificate for clients. */
  static void checkMetrics(List<EtcdUrl> listen, ServerConfig.Security clients)
      throws ConfigException {
    if (!clients.isSecure() && listen.stream().anyMatch(EtcdUrl::isTls)) {
      throw ConfigException.start(
          "client TLS key/cert (--cert-file, --key-file) must be provided for metrics secure url");
    }
  }

  private ServerConfig.Security resolve(
      Side side, TlsContext.TrustPolicy trust, TlsContext.Protocol protocol)
      throws ConfigException {
    Optional<TlsContext.KeyFiles> own =
        pair(
            side.flag("cert-file"),
            side.flag("key-file"),
            "KeyFile and CertFile must both be present[key: %s, cert: %s]");
    boolean auto = values.isTrue(side.flag("auto-tls"));
    if (auto && own.isPresent()) {
      if (side.noun().equals("peer")) {
        LOG.warn("ignoring peer auto TLS since certs given");
      } else {
        LOG.warn("ignoring client auto TLS since certs given");
      }
    }
    boolean selfSigned = auto && own.isEmpty();
    long years = values.number(Flag.SELF_SIGNED_CERT_VALIDITY);
    if (selfSigned && years == 0) {
      throw ConfigException.start(
          refusedSelfSigned(side)
              + "selfSignedCertValidity is invalid,it should be greater than 0");
    }
    if (selfSigned) {
      TlsContext.Settings settings =
          new TlsContext.Settings(
              Optional.empty(), Optional.empty(), TlsContext.TrustPolicy.JDK_CAS, protocol);
      return new ServerConfig.Security(settings, true, years);
    }
    Optional<TlsContext.KeyFiles> dialling = own.isEmpty() ? Optional.empty() : dialling(side);
    if (own.isPresent()) {
      checkAllowed(trust);
    }
    return new ServerConfig.Security(
        new TlsContext.Settings(own, dialling, trust, protocol), false, years);
  }

  private static String refusedSelfSigned(Side side) {
    return "failed to get " + side.noun() + " self-signed certs: ";
  }

  private Optional<TlsContext.KeyFiles> dialling(Side side) throws ConfigException {
    return pair(
        side.flag("client-cert-file"),
        side.flag("client-key-file"),
        "ClientKeyFile and ClientCertFile must both be present or both absent: key: %s, cert: %s]");
  }

  private Optional<TlsContext.KeyFiles> pair(Flag certFlag, Flag keyFlag, String refusal)
      throws ConfigException {
    Optional<Path> cert = file(certFlag);
    Optional<Path> key = file(keyFlag);
    if (cert.isPresent() != key.isPresent()) {
      throw ConfigException.start(
          String.format(refusal, values.text(keyFlag), values.text(certFlag)));
    }
    return cert.isEmpty()
        ? Optional.empty()
        : Optional.of(new TlsContext.KeyFiles(cert.get(), key.orElseThrow()));
  }

  private Optional<Path> file(Flag flag) throws ConfigException {
    String text = values.text(flag);
    try {
      return text.isEmpty() ? Optional.empty() : Optional.of(workingDir.resolve(text));
    } catch (InvalidPathException e) {
      throw ConfigException.start("--" + flag.key() + " is not a valid path: " + e.getMessage());
    }
  }

  private List<String> list(Flag flag) {
    List<String> names = values.list(flag);
    if (!names.isEmpty() && names.stream().allMatch(String::isEmpty)) {
      LOG.atWarn()
          .addKeyValue("flag", "--" + flag.key())
          .log(
              "the only allowed name is empty, so certificates with a name are rejected;"
                  + " remove the setting to allow all names");
    }
    return names;
  }

  private static void refuseTls(List<EtcdUrl> listenPeer) throws ConfigException {
    for (EtcdUrl url : listenPeer) {
      if (url.isTls()) {
        throw ConfigException.start(
            "cannot listen on TLS for "
                + url.text().replaceFirst("^[a-z]+://", "")
                + ": KeyFile and CertFile are not presented");
      }
    }
  }

  private static void checkAllowed(TlsContext.TrustPolicy trust) throws ConfigException {
    if (!trust.allowedCommonNames().isEmpty() && !trust.allowedHostnames().isEmpty()) {
      throw ConfigException.start(
          "AllowedCNs and AllowedHostnames are mutually exclusive (cns="
              + GoText.quoteAll(trust.allowedCommonNames())
              + ", hostnames="
              + GoText.quoteAll(trust.allowedHostnames())
              + ")");
    }
  }

  private static void warnOfPlain(List<EtcdUrl> listenPeer) {
    for (EtcdUrl url : listenPeer) {
      if (!url.isTls()) {
        LOG.atWarn()
            .addKeyValue("peer-url", url.text())
            .log(
                "scheme is HTTP while key and cert files are present;"
                    + " ignoring key and cert files");
      }
    }
  }

  private static void warnOfPlainClients(EtcdUrl url, ServerConfig.Security security) {
    if (security.isSecure()) {
      LOG.atWarn()
          .addKeyValue("client-url", url.text())
          .log(
              "scheme is http or unix while key and cert files are present;"
                  + " ignoring key and cert files");
    }
    if (security.settings().trust().clientCertAuth()) {
      LOG.atWarn()
          .addKeyValue("client-url", url.text())
          .log(
              "scheme is http or unix while --client-cert-auth is enabled;"
                  + " ignoring client cert auth for this URL");
    }
  }

  /**
   * Opens the TLS files for peers, or creates a self-signed certificate in the data directory if
   * the flags ask for one. Blocks.
   */
  public static TlsContext openPeers(ServerConfig config) throws ConfigException {
    ServerConfig.Urls urls = config.urls();
    return open(PEERS, urls.peerSecurity(), urls.listenPeer(), config.dataDir());
  }

  /** The same for clients. As in etcd, the files need not exist unless a URL uses TLS. */
  public static TlsContext openClients(ServerConfig config) throws ConfigException {
    ServerConfig.Urls urls = config.urls();
    List<EtcdUrl> listen = new ArrayList<>(urls.listenClient());
    listen.addAll(config.http().listen());
    try {
      return urls.clientSecurity().isSecure()
          ? open(CLIENTS, urls.clientSecurity(), listen, config.dataDir())
          : TlsContext.none();
    } catch (ConfigException unusable) {
      listen.addAll(config.metrics().listen());
      if (listen.stream().anyMatch(EtcdUrl::isTls)) {
        throw unusable;
      }
      return TlsContext.none();
    }
  }

  private static TlsContext open(
      Side side, ServerConfig.Security security, List<EtcdUrl> listen, Path dataDir)
      throws ConfigException {
    try {
      if (!security.selfSigned()) {
        return TlsContext.open(security.settings());
      }
      List<String> hosts =
          listen.stream().map(url -> url.isUnix() ? "localhost" : url.host()).distinct().toList();
      Path dir = dataDir.resolve(DataDirLayout.FIXTURES).resolve(side.noun());
      TlsContext.KeyFiles made =
          SelfSignedCertificate.loadOrCreate(dir, hosts, security.selfSignedYears());
      return TlsContext.open(TlsContext.Settings.selfSigned(made, security.settings().protocol()));
    } catch (IOException e) {
      throw ConfigException.start(
          (security.selfSigned() ? refusedSelfSigned(side) : "") + e.getMessage());
    }
  }
}
