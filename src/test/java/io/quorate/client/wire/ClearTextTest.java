package io.quorate.client.wire;

import static io.quorate.client.wire.Outcomes.assertRefused;
import static io.quorate.client.wire.Outcomes.assertServed;
import static io.quorate.client.wire.Outcomes.assertUnavailable;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.sun.management.UnixOperatingSystemMXBean;
import io.quorate.client.Client;
import io.quorate.client.ClientBuilder;
import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.fake.FakeStore;
import io.quorate.net.tls.TestAuthority;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which endpoints use TLS, and which settings go together. */
@Tag("slow")
class ClearTextTest {
  @TempDir private Path dir;
  @AutoClose private final FakeGrpcMember plain = new FakeGrpcMember(new FakeStore());
  private final String http = "http://" + plain.endpoint();
  @AutoClose private FakeGrpcMember secure;
  private Path ca;
  private Map<String, UnaryOperator<ClientBuilder>> settings;

  @BeforeEach
  void start() throws Exception {
    TestAuthority authority = new TestAuthority("authority");
    ca = authority.writeTo(dir.resolve("ca.pem"));
    var own = authority.issue(dir.resolve("m"), "m", "127.0.0.1");
    secure = new FakeGrpcMember(new FakeStore(), own);
    var trusted = TestStores.trusting("JKS", ca);
    var keys = TestStores.holding("JKS", own);
    SSLContext context = TestStores.context(ca);
    settings =
        Map.of(
            "caCertificate", builder -> builder.caCertificate(ca),
            "trustStore", builder -> builder.trustStore(trusted),
            "clientCertificate", builder -> builder.clientCertificate(own.certificate(), own.key()),
            "keyStore", builder -> builder.keyStore(keys, TestStores.password()),
            "sslContext", builder -> builder.sslContext(context),
            "serverName", builder -> builder.serverName("m"),
            "insecureSkipTlsVerify", ClientBuilder::insecureSkipTlsVerify);
  }

  @Test
  void endpointWithoutSchemeFollowsEveryTlsSetting() {
    settings.forEach((name, setting) ->
        assertUnavailable(
            setting.apply(Client.at(plain.endpoint())), "https://" + plain.endpoint()));
    assertThat(plain.count(RpcMethods.MEMBER_LIST)).isZero();
    assertServed(Client.at(secure.endpoint()).caCertificate(ca));
    assertServed(Client.at(plain.endpoint()));
  }

  @Test
  void endpointWithoutSchemeFollowsOneWithHttps() {
    assertUnavailable(
        Client.at(plain.endpoint(), "https://" + secure.endpoint()), "https://" + plain.endpoint());
    assertThat(plain.count(RpcMethods.MEMBER_LIST)).isZero();
  }

  @Test
  void refusesHttpBesideTls() {
    String refusal = "cannot use endpoint " + http + ": it is in clear text, but ";
    settings.forEach((name, setting) ->
        assertRefused(setting.apply(Client.at(http)), refusal + name + " asks for TLS"));
    String https = "https://" + secure.endpoint();
    assertRefused(Client.at(http, https), refusal + https + " asks for TLS");
  }

  @Test
  void refusesSettingsThatContradictEachOther() {
    ClientBuilder builder = Client.at(secure.endpoint());
    for (String pair :
        List.of(
            "caCertificate and trustStore",
            "caCertificate and insecureSkipTlsVerify",
            "trustStore and insecureSkipTlsVerify",
            "clientCertificate and keyStore",
            "sslContext and caCertificate",
            "sslContext and trustStore",
            "sslContext and clientCertificate",
            "sslContext and keyStore",
            "sslContext and insecureSkipTlsVerify")) {
      String[] names = pair.split(" and ");
      assertRefused(
          settings.get(names[0]).andThen(settings.get(names[1])).apply(builder),
          "cannot use both " + pair + "; remove one of them");
    }
    assertRefused(
        builder.token("t").user("u", "p"), "cannot use both user and token; remove one of them");
    assertRefused(
        builder.keyPassword(new char[1]), "keyPassword needs clientCertificate or keyStore");
    assertRefused(builder.keyAlias("a"), "keyAlias needs keyStore");
    assertServed(builder.caCertificate(ca).token("").user("u", "p"));
  }

  @Test
  void refusedOpenLeavesNoEventLoopBehind() {
    var system = ManagementFactory.getOperatingSystemMXBean();
    assumeThat(system).isInstanceOf(UnixOperatingSystemMXBean.class);
    long before = ((UnixOperatingSystemMXBean) system).getOpenFileDescriptorCount();
    ClientBuilder builder =
        Client.at(secure.endpoint())
            .caCertificate(dir.resolve("absent"))
            .ioThreads(ClientBuilder.IO_THREADS_MAX);
    assertThatThrownBy(builder::open).isInstanceOf(IllegalArgumentException.class);
    assertThat(((UnixOperatingSystemMXBean) system).getOpenFileDescriptorCount())
        .isLessThan(before + ClientBuilder.IO_THREADS_MAX);
  }

  @Test
  void flagsMayContradictEachOtherButAMixedListUsesOnlyTls() {
    TlsFiles flags = new TlsFiles(Optional.of(ca), Optional.empty(), Optional.empty(), false);
    Endpoint clear = Endpoint.parse(http);
    Endpoint tls = Endpoint.parse(secure.endpoint(), true);
    assertServed(flags.client(List.of(clear)));
    assertThat(secure.count(RpcMethods.PUT)).isZero();
    assertServed(flags.client(List.of(tls, clear)));
    assertServed(flags.client(List.of(clear, tls)));
    assertThat(secure.count(RpcMethods.PUT)).isEqualTo(2);
  }

  @Test
  void takesListsAndUris() {
    URI uri = URI.create(http);
    assertServed(Client.at(http + ", " + plain.endpoint() + ","));
    assertServed(Client.at(uri));
    assertServed(Client.at(List.of(uri)));
    assertServed(Client.at(Set.of(http)));
    assertThatThrownBy(() -> Client.at(new ArrayList<>()))
        .hasMessage("a client needs at least one endpoint");
    assertThatThrownBy(() -> Client.at(" , ")).hasMessage("a client needs at least one endpoint");
    assertThatThrownBy(() -> Client.at(http + ",b"))
        .hasMessage("cannot use endpoint b: it needs a host and a port");
    assertThatThrownBy(() -> Client.at(List.of(1)))
        .hasMessage("cannot use endpoint 1: it is neither a string nor a URI");
  }
}
