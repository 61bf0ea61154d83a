package io.quorate.client.wire;

import static io.quorate.client.wire.Outcomes.assertRefused;
import static io.quorate.client.wire.Outcomes.assertServed;
import static io.quorate.client.wire.Outcomes.assertUnavailable;
import static io.quorate.client.wire.TestStores.password;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.WaitLimit;
import io.quorate.client.Client;
import io.quorate.client.ClientBuilder;
import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.fake.FakeStore;
import io.quorate.client.wire.TlsSource.KeyAccess;
import io.quorate.net.tls.TestAuthority;
import io.quorate.net.tls.TlsContext.KeyFiles;
import io.quorate.net.x509.Identity;
import io.quorate.net.x509.Pem;
import io.quorate.testkit.Stages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.logging.Filter;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TlsSourceTest {
  @TempDir private Path dir;
  private final TestAuthority authority = new TestAuthority("authority");
  @AutoClose private FakeGrpcMember member;
  private ClientBuilder builder;
  private KeyFiles own;
  private Path ca;

  @BeforeEach
  void start() throws IOException {
    ca = authority.writeTo(dir.resolve("ca.pem"));
    own = authority.issue(dir.resolve("own"), "own", "127.0.0.1");
    member = new FakeGrpcMember(new FakeStore(), own);
    builder = Client.at("https://" + member.endpoint());
  }

  private static String subject(Identity identity) {
    return identity.chain().get(0).getSubjectX500Principal().getName();
  }

  @Test
  void readsPemAsPeopleSaveIt() throws Exception {
    String both = Files.readString(own.certificate()) + Files.readString(own.key());
    String trusted = Files.readString(ca);
    for (String text : List.of(both, trusted)) {
      String windows = "\ufeff" + text.replace("\n", "\r\n");
      for (byte[] saved :
          List.of(windows.getBytes(UTF_8), text.indent(4).stripTrailing().getBytes(UTF_8))) {
        Path file = Files.write(dir.resolve("saved.pem"), saved);
        if (text.equals(trusted)) {
          assertServed(builder.caCertificate(file));
        } else {
          assertThat(subject(TlsSource.identity(file, file).open(KeyAccess.NONE).get()))
              .isEqualTo("CN=own");
        }
      }
    }
  }

  @Test
  void namesTheFileAndWhatIsWrongWithIt() throws Exception {
    Path absent = dir.resolve("absent");
    String missing = " in " + absent + ": open " + absent + ": no such file or directory";
    assertRefused(builder.caCertificate(absent), "cannot use the CA certificate" + missing);
    assertRefused(builder.keyStore(absent, password()), "cannot use the key store" + missing);
    assertRefused(
        builder.caCertificatePem(ca.toString()),
        "cannot use the CA certificate: tls: failed to find a CA certificate");
    assertRefused(
        builder.trustStore(ca, null),
        "cannot use the trust store in " + ca + ": it is not a key store in PKCS #12 or JKS");
    Path other = authority.issue(dir.resolve("other"), "other").key();
    assertRefused(
        builder.clientCertificate(own.certificate(), other),
        ("cannot use the client certificate in " + own.certificate() + " and " + other)
            + ": tls: private key does not match public key");
    for (String type : List.of("PKCS12", "JKS")) {
      Path file = TestStores.save(TestStores.trusting(type, ca), dir.resolve(type));
      String store = "cannot use the key store in " + file;
      assertRefused(builder.keyStore(file, password()), store + ": it has no private key");
      assertRefused(builder.keyStore(file, "no".toCharArray()), store + ": its password is wrong");
    }
  }

  @Test
  void choosesAKeyByItsAliasAndPassword() throws Exception {
    char[] secret = "secret".toCharArray();
    KeyStore store = TestStores.holding("JKS", own);
    TestStores.add(store, "second", authority.issue(dir.resolve("second"), "second"), secret);
    ClientBuilder two = builder.keyStore(store, password());
    String refusal = "cannot use the key store: ";
    assertRefused(two, refusal + "it has the keys [own, second]; choose one by its alias");
    assertRefused(two.keyAlias("x"), refusal + "it has the keys [own, second], but not x");
    assertRefused(two.keyAlias("second"), refusal + "the password of its key second is wrong");
    KeyAccess access = new KeyAccess(Optional.of(secret), Optional.of("second"));
    assertThat(subject(TlsSource.keyStore(store, password()).open(access).get()))
        .isEqualTo("CN=second");
  }

  @Test
  void logsOnceForAFileThatHasBecomeInvalidAndKeepsItsLastContent() throws Exception {
    Path file = TestStores.save(TestStores.holding("JKS", own), dir.resolve("keys"));
    char[] wiped = password();
    Supplier<Identity> current = TlsSource.keyStore(file, wiped).open(KeyAccess.NONE);
    wiped[0] = 0;
    List<String> lines = new CopyOnWriteArrayList<>();
    Logger log = Logger.getLogger("io.quorate.client");
    Filter former = log.getFilter();
    log.setFilter(
        line -> !lines.add(line.getLevel() + " " + new SimpleFormatter().formatMessage(line)));
    try {
      Files.writeString(file, "half written");
      assertThat(subject(current.get())).isEqualTo("CN=own");
      assertThat(subject(current.get())).isEqualTo("CN=own");
      TestStores.save(TestStores.holding("JKS", authority.issue(dir.resolve("n"), "new")), file);
      assertThat(subject(current.get())).isEqualTo("CN=new");
    } finally {
      log.setFilter(former);
    }
    assertThat(lines)
        .filteredOn(line -> line.contains(file.toString()))
        .containsExactly(
            ("WARNING cannot reload the key store in " + file)
                + ", so its last version stays: it is not a key store in PKCS #12 or JKS",
            "INFO reloaded the key store in " + file);
  }

  @Test
  void contextVerifiesTheNameOfTheMember() throws Exception {
    SSLContext context = TestStores.context(ca);
    assertServed(builder.sslContext(context));
    assertUnavailable(
        builder.sslContext(context).serverName("other.test"), "handshake failed", "other.test");
  }

  @Test
  void namesTheFailureOfATrustManager() throws Exception {
    TrustManagerFactory nobody = TrustManagerFactory.getInstance("PKIX");
    nobody.init(TestStores.empty("JKS"));
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, nobody.getTrustManagers(), null);
    assertUnavailable(builder.sslContext(context), "trustAnchors");
  }

  @Test
  void asksForAContextForEachConnectionOffTheIoThread() throws Exception {
    AtomicReference<SSLContext> current = new AtomicReference<>();
    List<Thread> askers = new CopyOnWriteArrayList<>();
    Supplier<SSLContext> contexts =
        () -> {
          askers.add(Thread.currentThread());
          return Optional.ofNullable(current.get())
              .orElseThrow(() -> new IllegalStateException("not loaded yet"));
        };
    try (Client client = builder.sslContext(contexts).callTimeout(WaitLimit.MAX).open()) {
      await().until(() -> client.connectionState().detail().contains("not loaded yet"));
      current.set(TestStores.context(ca));
      Stages.get(client.put("k", "v"));
    }
    assertThat(askers).noneMatch(IoThreads::isIoThread).doesNotContain(Thread.currentThread());
  }

  @Test
  void trustsEachCaOfFilesThatWereConcatenated() throws Exception {
    Path other = new TestAuthority("other").writeTo(dir.resolve("other.pem"));
    String bundle = "\ufeff" + Files.readString(other) + "\ufeff" + Files.readString(ca);
    assertThat(TlsSource.cas(bundle.getBytes(UTF_8)).open(KeyAccess.NONE).get().all())
        .hasSize(2)
        .containsAll(Pem.chain(Files.readString(ca)));
  }
}
