package io.quorate.server.api.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.core.auth.AuthChange;
import io.quorate.core.auth.AuthInfo;
import io.quorate.core.auth.AuthState;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvOp;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.RequestContext.Peer;
import io.quorate.net.tls.TestAuthority;
import io.quorate.net.tls.TestHandshake;
import io.quorate.net.tls.TlsContext;
import io.quorate.server.api.TestClients;
import io.quorate.server.login.TestLogins;
import io.quorate.server.login.TokenProvider;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuthenticatorTest {
  private static final KvOp READ = KvOp.Range.of(KeyRange.single(Bytes.utf8("k")));

  private final AtomicReference<AuthState> auth = new AtomicReference<>(TestClients.state("k"));
  private final TokenProvider tokens = TestLogins.tokens(Duration.ofMinutes(5));
  private final Authenticator authenticator = new Authenticator(auth::get, tokens, true);

  @BeforeEach
  void login() {
    tokens.loggedIn("prefix", 3, new AuthInfo(TestClients.USER, 1));
  }

  private static RequestContext with(String header, String value) {
    return RequestContext.of("/etcdserverpb.KV/Range", Map.of(header, value));
  }

  @Test
  void findsTheTokenInBothHeadersWithAndWithoutBearer() {
    for (RequestContext context :
        new RequestContext[] {
          with("token", "prefix.3"),
          with("token", "Bearer prefix.3"),
          with("authorization", "prefix.3"),
          with("authorization", "Bearer prefix.3")
        }) {
      assertThat(authenticator.client(context)).extracting("username").isEqualTo(TestClients.USER);
    }
    assertThat(authenticator.client(with("other", "prefix.3"))).isNull();
  }

  @Test
  void ignoresTokensWhileAuthenticationIsDisabled() {
    auth.set(AuthState.INITIAL);
    assertThat(authenticator.client(with("token", "nonsense"))).isNull();
    assertThat(authenticator.isAhead(with("token", "nonsense.9"), 1)).isFalse();
  }

  @Test
  void waitsOnlyForLoginsThatAreNotAppliedYet() {
    assertThat(authenticator.isAhead(with("token", "prefix.3"), 2)).isTrue();
    assertThat(authenticator.isAhead(with("token", "prefix.3"), 3)).isFalse();
    assertThat(authenticator.isAhead(with("token", "nonsense"), 0)).isFalse();
  }

  /**
   * CVE-2018-16886: calls by the JSON gateway had the rights of the certificate that the server
   * uses to call itself.
   */
  @Test
  void takesACertificateForALoginOnlyFromTheClientItself(@TempDir Path folder) throws Exception {
    TestAuthority authority = new TestAuthority("authority");
    Path trusted = authority.writeTo(folder.resolve("ca.pem"));
    TlsContext client =
        TlsContext.open(
            TestAuthority.mutual(authority.issue(folder.resolve("bob"), "bob"), trusted));
    TlsContext server =
        TlsContext.open(
            TestAuthority.mutual(
                authority.issue(folder.resolve("own"), "own", "127.0.0.1"), trusted));
    Peer peer = new Peer("", TestHandshake.serverSession(client, server));
    assertThat(username(Map.of(), peer)).isEqualTo("bob");
    assertThat(username(Map.of("token", "prefix.3"), peer)).isEqualTo(TestClients.USER);
    assertThat(username(Map.of("grpcgateway-accept", "*/*"), peer)).isNull();
    Authenticator byToken = new Authenticator(auth::get, tokens, false);
    assertThat(byToken.client(RequestContext.of("/a.B/C", Map.of(), peer))).isNull();
  }

  private @Nullable String username(Map<String, String> metadata, Peer peer) {
    AuthInfo client = authenticator.client(RequestContext.of("/a.B/C", metadata, peer));
    return client == null ? null : client.username();
  }

  /** A later view of one read may have keys that were written after a right was revoked. */
  @Test
  void endsAReadWhoseRightsChangeBetweenTwoViews() {
    Runnable permission = authenticator.permission(with("token", "prefix.3"), READ);
    permission.run();
    auth.set(auth.get().after(new AuthChange.RoleAdd("another")));
    assertThatThrownBy(permission::run)
        .isInstanceOf(EtcdException.class)
        .hasMessage(EtcdError.AUTH_OLD_REVISION.text());
    authenticator.permission(with("token", "prefix.3"), READ).run();
  }
}
