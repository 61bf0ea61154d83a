package io.quorate.client.wire;

import static io.quorate.client.wire.Outcomes.assertServed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.client.Client;
import io.quorate.client.ClientBuilder;
import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.fake.FakeStore;
import io.quorate.net.tls.TestAuthority;
import io.quorate.net.tls.TlsContext;
import io.quorate.testkit.Stages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients of {@code https} endpoints. */
class CertificatesTest {
  @TempDir private Path dir;
  private final TestAuthority authority = new TestAuthority("authority");
  private final FakeStore store = new FakeStore();
  private Path trusted = Path.of("");

  @BeforeEach
  void trust() throws IOException {
    trusted = authority.writeTo(dir.resolve("ca.pem"));
  }

  private static ClientBuilder at(FakeGrpcMember member) {
    return Client.at("https://" + member.endpoint()).withoutMemberSync();
  }

  private FakeGrpcMember member(TestAuthority issuer, String host) throws IOException {
    return new FakeGrpcMember(store, issuer.issue(dir.resolve("m"), "m", host));
  }

  private static void assertUnavailable(ClientBuilder builder, String why) {
    Outcomes.assertUnavailable(builder, "https://127.0.0.1:", why);
  }

  @Test
  void acceptsCertificateOfTrustedAuthority() throws IOException {
    try (FakeGrpcMember member = member(authority, "127.0.0.1")) {
      assertServed(at(member).caCertificate(trusted));
    }
  }

  @Test
  void rejectsCertificateOfUnknownAuthority() throws IOException {
    try (FakeGrpcMember member = member(new TestAuthority("other"), "127.0.0.1")) {
      assertUnavailable(at(member).caCertificate(trusted), "TLS handshake failed");
      assertUnavailable(at(member), "TLS handshake failed");
    }
  }

  @Test
  void acceptsEveryCertificateIfToldTo() throws IOException {
    try (FakeGrpcMember member = member(new TestAuthority("other"), "etcd.example")) {
      assertServed(at(member).insecureSkipTlsVerify());
    }
  }

  @Test
  void rejectsOtherNameUnlessItIsExpected() throws IOException {
    try (FakeGrpcMember member = member(authority, "etcd.example")) {
      ClientBuilder builder = at(member).caCertificate(trusted);
      assertUnavailable(builder, "TLS handshake failed");
      assertServed(builder.serverName("etcd.example"));
      assertUnavailable(builder.serverName("other.example"), "TLS handshake failed");
    }
  }

  @Test
  void rejectsPlaintextMember() {
    try (FakeGrpcMember member = new FakeGrpcMember(store)) {
      assertUnavailable(at(member).caCertificate(trusted), "TLS");
    }
  }

  @Test
  void plaintextClientCannotUseTlsMember() throws IOException {
    try (FakeGrpcMember member = member(authority, "127.0.0.1")) {
      Outcomes.assertUnavailable(Client.at(member.endpoint()), "if it expects TLS");
    }
  }

  @Test
  void rejectsUnusableFilesOnOpen() throws IOException {
    Path empty = Files.writeString(dir.resolve("empty.pem"), "");
    Path absent = dir.resolve("absent.pem");
    for (Path file : new Path[] {absent, empty}) {
      assertThatThrownBy(() -> Client.at("https://127.0.0.1:1").caCertificate(file).open().close())
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining(file.toString());
      assertThatThrownBy(
              () -> Client.at("https://127.0.0.1:1").clientCertificate(file, file).open().close())
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining(file.toString());
    }
  }

  /** The member without TLS is first in the list, so it would be dialled first. */
  @Test
  void dialsNoAdvertisedHttpUrlUnlessOneIsConfigured() throws IOException {
    TlsContext.KeyFiles files = authority.issue(dir.resolve("m"), "m", "127.0.0.1");
    try (FakeGrpcMember plain = new FakeGrpcMember(store);
        FakeGrpcMember one = new FakeGrpcMember(store, files);
        FakeGrpcMember two = new FakeGrpcMember(store, files)) {
      try (Client client = Client.at("https://" + one.endpoint()).caCertificate(trusted).open()) {
        awaitReadAt(two, client);
        assertThat(plain.connections()).isZero();
        assertThat(plain.count(RpcMethods.RANGE)).isZero();
      }
      try (FakeGrpcMember known = new FakeGrpcMember(store);
          Client client = Client.at(known.endpoint()).open()) {
        awaitReadAt(plain, client);
      }
    }
  }

  private static void awaitReadAt(FakeGrpcMember member, Client client) {
    await()
        .until(() -> {
          Stages.get(client.get("k"));
          return member.count(RpcMethods.RANGE) > 0;
        });
  }
}
