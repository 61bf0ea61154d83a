package io.quorate.client.spring;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * The properties {@code quorate.client.*}, which {@code spring-configuration-metadata.json}
 * describes. An empty text counts as not set. Unknown properties are refused, since a misspelled
 * {@code ssl.bundle} would mean clear text.
 */
@ConfigurationProperties(prefix = QuorateClientProperties.PREFIX, ignoreUnknownFields = false)
final class QuorateClientProperties {
  static final String PREFIX = "quorate.client";

  private static final Duration SESSION_TTL = Duration.ofSeconds(10);

  private final Ssl ssl = new Ssl();
  private List<String> endpoints = List.of();
  private String discoveryDomain = "";
  private String user = "";
  private String password = "";
  private String token = "";
  private @Nullable Duration callTimeout;
  private @Nullable Duration attemptTimeout;
  private boolean memberSync = true;
  private String namespace = "";
  private Duration sessionTtl = SESSION_TTL;

  public List<String> getEndpoints() {
    return endpoints;
  }

  public void setEndpoints(List<String> endpoints) {
    this.endpoints = endpoints;
  }

  public String getDiscoveryDomain() {
    return discoveryDomain;
  }

  public void setDiscoveryDomain(String discoveryDomain) {
    this.discoveryDomain = discoveryDomain;
  }

  public String getUser() {
    return user;
  }

  public void setUser(String user) {
    this.user = user;
  }

  public String getPassword() {
    return password;
  }

  public void setPassword(String password) {
    this.password = password;
  }

  public String getToken() {
    return token;
  }

  public void setToken(String token) {
    this.token = token;
  }

  public @Nullable Duration getCallTimeout() {
    return callTimeout;
  }

  public void setCallTimeout(@Nullable Duration callTimeout) {
    this.callTimeout = callTimeout;
  }

  public @Nullable Duration getAttemptTimeout() {
    return attemptTimeout;
  }

  public void setAttemptTimeout(@Nullable Duration attemptTimeout) {
    this.attemptTimeout = attemptTimeout;
  }

  public boolean isMemberSync() {
    return memberSync;
  }

  public void setMemberSync(boolean memberSync) {
    this.memberSync = memberSync;
  }

  public String getNamespace() {
    return namespace;
  }

  public void setNamespace(String namespace) {
    this.namespace = namespace;
  }

  public Duration getSessionTtl() {
    return sessionTtl;
  }

  public void setSessionTtl(Duration sessionTtl) {
    this.sessionTtl = sessionTtl;
  }

  public Ssl getSsl() {
    return ssl;
  }

  /** The properties {@code quorate.client.ssl.*}. */
  static final class Ssl {
    private String bundle = "";
    private String serverName = "";

    public String getBundle() {
      return bundle;
    }

    public void setBundle(String bundle) {
      this.bundle = bundle;
    }

    public String getServerName() {
      return serverName;
    }

    public void setServerName(String serverName) {
      this.serverName = serverName;
    }
  }
}
