package io.quorate.client.wire;

import static io.quorate.client.wire.Outcomes.assertServed;
import static io.quorate.client.wire.Outcomes.assertUnavailable;
import static io.quorate.client.wire.TestStores.password;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.WaitLimit;
import io.quorate.client.Client;
import io.quorate.client.ClientBuilder;
import io.quorate.client.ConnectionState.Status;
import io.quorate.client.fake.BrokenServer;
import io.quorate.net.tls.TestAuthority;
import io.quorate.net.tls.TlsContext.KeyFiles;
import io.quorate.net.x509.Pem;
import io.quorate.platform.freeports.FreePorts;
import io.quorate.testkit.ProgramRunner;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import io.quorate.testkit.Stages;
import io.quorate.testkit.SystemError;
import io.quorate.tools.ctl.CtlMain;
import io.quorate.tools.ctl.output.Output;
import io.quorate.tools.ctl.session.Session.Standard;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.PKCS8Generator;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.openssl.jcajce.JceOpenSSLPKCS8EncryptorBuilder;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Connects to Quorate and to etcd in every way, and with every common mistake. */
@Tag("java-client")
class ConnectingIT {
  private static final TestAuthority AUTHORITY = new TestAuthority("authority");
  private static final List<Member> MEMBERS = new ArrayList<>();

  @TempDir static Path dir;
  private static Path ca;
  private static KeyFiles alice;
  private static KeyFiles foreign;

  /**
   * A server that requires client certificates at its URLs with TLS.
   *
   * @param bystander is advertised with {@code http}, and must never be dialled
   */
  record Member(String name, ServerProcess process, int plainPort, BrokenServer bystander) {
    String http() {
      return "http://127.0.0.1:" + plainPort;
    }

    ClientBuilder tls() {
      return Client.at(process.clientUrl()).caCertificate(ca);
    }

    @Override
    public String toString() {
      return name;
    }
  }

  static List<Member> members() {
    return MEMBERS;
  }

  private static Path socket(String name) {
    return dir.resolve(name).resolve("plain.sock");
  }

  private static Path tlsSocket(String name) {
    return dir.resolve(name).resolve("localhost:1");
  }

  @BeforeAll
  static void start() throws IOException {
    ca = AUTHORITY.writeTo(dir.resolve("ca.pem"));
    alice = AUTHORITY.issue(dir.resolve("alice"), "alice");
    foreign = new TestAuthority("foreign").issue(dir.resolve("mallory"), "mallory");
    start("ours", Servers.underTest());
    if (Servers.hasEtcd()) {
      start("etcd", Servers.etcd());
    }
  }

  private static void start(String name, List<String> command) throws IOException {
    KeyFiles own = AUTHORITY.issue(dir.resolve(name), "m", "127.0.0.1", "localhost", "etcd_1");
    ServerProcess base = ServerProcess.cluster(1, command, dir.resolve(name), List.of()).get(0);
    String https = "https://" + base.endpoint();
    int plainPort = FreePorts.find(1).get(0);
    BrokenServer bystander = new BrokenServer(BrokenServer.Behavior.SAYS_NOTHING);
    String sockets = "unix://" + socket(name) + ",unixs://" + tlsSocket(name);
    ServerProcess process =
        base.withFlags(
            List.of(
                "--listen-client-urls=" + https + ",http://127.0.0.1:" + plainPort + "," + sockets,
                "--advertise-client-urls=" + https + ",http://" + bystander.endpoint(),
                "--cert-file",
                own.certificate().toString(),
                "--key-file=" + own.key(),
                "--client-cert-auth",
                "--trusted-ca-file=" + ca));
    MEMBERS.add(new Member(name, process, plainPort, bystander));
    process.start();
  }

  @AfterAll
  static void stop() throws IOException {
    for (Member member : MEMBERS) {
      member.process().close();
      member.bystander().close();
    }
    MEMBERS.clear();
  }

  private static ClientBuilder asAlice(ClientBuilder builder) {
    return builder.caCertificate(ca).clientCertificate(alice.certificate(), alice.key());
  }

  @ParameterizedTest
  @MethodSource("members")
  void dialsNothingInClearText(Member member) {
    assertServed(asAlice(Client.at(member.process().clientUrl())));
    assertServed(asAlice(Client.at(member.process().endpoint())));
    assertServed(Client.at("unix://" + socket(member.name())));
    assertUnavailable(asAlice(Client.at("127.0.0.1:" + member.plainPort())), "not use TLS");
    assertThat(member.bystander().dials()).isZero();
  }

  @ParameterizedTest
  @MethodSource("members")
  void takesItsCertificatesFromEverySource(Member member) throws Exception {
    ClientBuilder at = Client.at(member.process().clientUrl());
    assertServed(at.sslContext(TestStores.context(ca, alice)));
    for (String type : List.of("PKCS12", "JKS")) {
      var trusted = TestStores.trusting(type, ca);
      var keys = TestStores.holding(type, alice);
      assertServed(at.trustStore(trusted).keyStore(keys, password()));
      assertServed(
          at.trustStore(TestStores.save(trusted, dir.resolve("trusted")), password())
              .keyStore(TestStores.save(keys, dir.resolve("keys")), password()));
    }
    var encryption =
        new JceOpenSSLPKCS8EncryptorBuilder(PKCS8Generator.AES_256_CBC)
            .setProvider(new BouncyCastleProvider())
            .setPassword(password());
    var key = new JcaPKCS8Generator(Pem.key(Files.readString(alice.key())), encryption.build());
    assertServed(
        at.caCertificatePem(Files.readString(ca))
            .clientCertificatePem(
                Files.readString(alice.certificate()),
                Pem.encode("ENCRYPTED PRIVATE KEY", key.generate().getContent()))
            .keyPassword(password()));
  }

  @ParameterizedTest
  @MethodSource("members")
  void recoversWhenARefusedCertificateIsReplaced(Member member) throws Exception {
    Path file = TestStores.save(TestStores.holding("JKS", foreign), dir.resolve("renewed"));
    try (Client client =
        member.tls().keyStore(file, password()).callTimeout(WaitLimit.MAX).open()) {
      await().until(() -> client.connectionState().detail().contains("CN=mallory"));
      TestStores.save(TestStores.holding("JKS", alice), file);
      Stages.get(client.put("k", "v"));
    }
  }

  @ParameterizedTest
  @MethodSource("members")
  void namesWhatIsWrongWithACertificate(Member member) throws Exception {
    ClientBuilder at = Client.at(member.process().clientUrl());
    String required = "it requires a client certificate from a CA that it trusts";
    assertUnavailable(at, "unknown authority");
    assertUnavailable(asAlice(at).serverName("other"), "is valid for", "not other");
    assertUnavailable(member.tls(), required);
    assertUnavailable(at.sslContext(TestStores.context(ca, foreign)), required);
    assertUnavailable(
        member.tls().clientCertificate(foreign.certificate(), foreign.key()),
        "it does not accept the client certificate CN=mallory, issued by CN=foreign");
    assertUnavailable(
        at.sslContext(TestStores.context(ca, new KeyFiles(alice.certificate(), foreign.key()))),
        "the private key does not belong to the client certificate CN=alice");
  }

  @ParameterizedTest
  @MethodSource("members")
  void namesAWrongSchemeOrPort(Member member) {
    ServerProcess process = member.process();
    assertUnavailable(Client.at("http://" + process.endpoint()), "it expects TLS", "use https://");
    assertUnavailable(Client.at("https://127.0.0.1:" + member.plainPort()), "not use TLS");
    assertUnavailable(Client.at("unix:" + tlsSocket(member.name())), "use unixs://");
    assertUnavailable(Client.at(process.peerUrl()), "it looks like a peer port");
  }

  @ParameterizedTest
  @MethodSource("members")
  void connectsToSockets(Member member) {
    assertServed(Client.at(URI.create("unix://" + socket(member.name()))));
    assertServed(
        Client.at("unix:" + Path.of("").toAbsolutePath().relativize(socket(member.name()))));
    assertServed(asAlice(Client.at("unixs://" + tlsSocket(member.name()))));
    assertServed(asAlice(Client.at("unix://" + tlsSocket(member.name()))));
    assertUnavailable(Client.at("unix://" + dir.resolve("absent")), "No such file or directory");
  }

  @ParameterizedTest
  @MethodSource("members")
  void ctlSendsNothingInClearTextIfOneEndpointHasTls(Member member) throws Exception {
    String closed = "https://127.0.0.1:" + FreePorts.find(1).get(0);
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    Output out = new Output(printed);
    Standard standard = new Standard(InputStream.nullInputStream(), out, out, Map.of());
    String endpoints = "--endpoints=" + member.http() + "," + closed;
    assertThat(
            CtlMain.execute(standard, new String[] {endpoints, "--command-timeout=1s", "get", "k"}))
        .as("%s", printed)
        .isNotZero();
  }

  /** Saving a snapshot needs a client of the builder, which would refuse these settings. */
  @ParameterizedTest
  @MethodSource("members")
  void ctlTakesWhatEtcdctlTakes(Member member) throws Exception {
    String trust = "--cacert=" + ca;
    String certificate = "--cert=" + alice.certificate();
    String key = "--key=" + alice.key();
    List<List<String>> accepted = new ArrayList<>();
    String https = member.process().clientUrl();
    for (List<String> flags :
        List.of(
            List.of("--endpoints=unix://" + socket(member.name())),
            List.of("--endpoints=unix://" + tlsSocket(member.name()), trust, certificate, key),
            List.of("--endpoints=" + member.http(), trust),
            List.of(
                "--endpoints=" + https, trust, certificate, key, "--insecure-skip-tls-verify"))) {
      List<String> words = new ArrayList<>(flags);
      words.addAll(List.of("--dial-timeout=60s", "snapshot", "save", dir.resolve("db").toString()));
      ByteArrayOutputStream printed = new ByteArrayOutputStream();
      Output out = new Output(printed);
      Standard standard = new Standard(InputStream.nullInputStream(), out, out, Map.of());
      int exit = CtlMain.execute(standard, words.toArray(String[]::new));
      assertThat(exit).as("%s: %s", flags, printed).isZero();
      accepted.add(words);
    }
    for (List<String> words : accepted) {
      words.add(0, Servers.etcdProgram("etcdctl").toString());
      var theirs = ProgramRunner.run(words, dir, dir.resolve("output.txt"), "", WaitLimit.MAX);
      assertThat(theirs.exit()).as("%s: %s", words, theirs.output()).isZero();
    }
  }

  /** The JVM of the program resolves names from a file, and has no epoll. */
  @ParameterizedTest
  @MethodSource("members")
  void programWithoutEpollConnectsToSocketsAndNames(Member member) throws Exception {
    Path hosts = Files.writeString(dir.resolve("hosts"), "127.0.0.1 etcd_1\n");
    ProgramRunner.Result run =
        ProgramRunner.run(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Djdk.net.hosts.file=" + hosts,
                "-Dio.netty.transport.noNative=true",
                "-cp",
                System.getProperty("java.class.path"),
                Program.class.getName(),
                "unix://" + socket(member.name()),
                "http://etcd_1:" + member.plainPort(),
                "etcd_2:" + member.plainPort(),
                "unix://" + dir.resolve("absent")),
            dir,
            dir.resolve("output.txt"),
            "",
            WaitLimit.MAX);
    assertThat(run.output())
        .contains(
            "READY unix://" + socket(member.name()),
            "READY http://etcd_1:",
            "its host name cannot be resolved",
            SystemError.ENOENT.text());
  }

  /** Prints what becomes of a client of each endpoint. */
  static final class Program {
    private Program() {}

    public static void main(String[] endpoints) {
      for (String endpoint : endpoints) {
        try (Client client = Client.at(endpoint).withoutMemberSync().open()) {
          var state =
              await()
                  .atMost(WaitLimit.MAX)
                  .pollInterval(Duration.ofMillis(20))
                  .until(
                      client::connectionState,
                      now -> now.status() != Status.CONNECTING && !now.detail().endsWith("time"));
          System.out.println(state.status() + " " + state.detail());
        }
      }
    }
  }
}
