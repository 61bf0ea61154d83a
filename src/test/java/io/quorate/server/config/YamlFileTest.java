package io.quorate.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.flags.Flag;
import io.quorate.flags.FlagValues;
import io.quorate.net.peer.LogCapture;
import io.quorate.net.tls.TlsContext;
import io.quorate.net.urls.EtcdUrl;
import io.quorate.node.config.NodeSettings.Elections;
import io.quorate.node.config.NodeSettings.Membership;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class YamlFileTest {
  @TempDir Path dir;

  private static FlagValues read(String path) throws ConfigException {
    Findings findings = new Findings();
    FlagValues values = YamlFile.read(path, findings);
    findings.throwFirstProblem();
    return values;
  }

  private ServerConfig resolve(String text) throws Exception {
    Path file = Files.writeString(dir.resolve("c.yaml"), text);
    return new ConfigResolver(read(file.toString()), true, dir).resolve();
  }

  @Test
  void readsTheKeysOfEtcdInAnyCase() throws Exception {
    ServerConfig config =
        resolve(
            """
            NAME: a
            data-dir: /d
            wal-dir:
            unknown-key: [1, 2]
            discovery-fallback: proxy
            max-txn-ops: 5
            watch-progress-notify-interval: 200000000
            listen-client-urls: http://127.0.0.1:1,http://127.0.0.1:2
            log-outputs: [stderr]
            cipher-suites: []
            client-transport-security:
              cert-file:
              client-cert-auth: false
            auto-compaction-retention: "1"
            heartbeat-interval: 50
            election-timeout: 999
            pre-vote: false
            initial-election-tick-advance: false
            strict-reconfig-check: false
            replace-lost-member: true
            socket-options: {reuse-port: true, reuse-address: true}
            """);
    assertThat(config.name()).isEqualTo("a");
    assertThat(config.dataDir()).isEqualTo(Path.of("/d"));
    assertThat(config.requests().txnOpsMax()).isEqualTo(5);
    assertThat(config.timing().watchProgress()).isEqualTo(Duration.ofMillis(200));
    assertThat(config.connections().reusePort()).isTrue();
    assertThat(config.urls().listenClient()).hasSize(2);
    assertThat(EtcdUrl.join(config.urls().advertiseClient())).isEqualTo("http://localhost:2379");
    assertThat(config.space().compaction().retention()).isEqualTo(Duration.ofHours(1).toNanos());
    assertThat(config.timing().tick()).hasMillis(50);
    assertThat(config.timing().electionTicks()).isEqualTo(19);
    assertThat(config.elections()).isEqualTo(new Elections(false, false, 0));
    assertThat(config.membership())
        .isEqualTo(new Membership(false, 1, true, true, false, Membership.NOBODY));
  }

  @Test
  void readsTheSecurityOfPeersUnderItsOwnKeys() throws Exception {
    TlsContext.Settings settings =
        resolve(
                """
                listen-peer-urls: https://127.0.0.1:1
                peer-transport-security:
                  cert-file: /c
                  key-file: /k
                  client-cert-file: /d
                  client-key-file: /e
                  client-cert-auth: true
                  trusted-ca-file: /ca
                  allowed-cn: [a, b]
                  skip-client-san-verification: true
                  unknown: 1
                  auto-tls:
                """)
            .urls()
            .peerSecurity()
            .settings();
    assertThat(settings)
        .isEqualTo(
            new TlsContext.Settings(
                Optional.of(new TlsContext.KeyFiles(Path.of("/c"), Path.of("/k"))),
                Optional.of(new TlsContext.KeyFiles(Path.of("/d"), Path.of("/e"))),
                new TlsContext.TrustPolicy(
                    Optional.of(Path.of("/ca")),
                    Optional.empty(),
                    true,
                    List.of("a", "b"),
                    List.of(),
                    false,
                    true),
                TlsContext.Protocol.DEFAULT));
    assertThat(
            resolve(
                    """
                    peer-transport-security: {auto-tls: true, allowed-hostname: [h]}
                    self-signed-cert-validity: 2
                    """)
                .urls()
                .peerSecurity())
        .isEqualTo(new ServerConfig.Security(TlsContext.Settings.NONE, true, 2));
  }

  @Test
  void readsTheSecurityOfClientsUnderItsOwnKeys() throws Exception {
    ServerConfig.Security security =
        resolve(
                """
                listen-client-urls: https://127.0.0.1:1
                tls-min-version: TLS1.3
                client-transport-security:
                  cert-file: /c
                  key-file: /k
                  client-cert-auth: true
                  trusted-ca-file: /ca
                  allowed-hostname: [h]
                """)
            .urls()
            .clientSecurity();
    assertThat(security.settings())
        .isEqualTo(
            new TlsContext.Settings(
                Optional.of(new TlsContext.KeyFiles(Path.of("/c"), Path.of("/k"))),
                Optional.empty(),
                new TlsContext.TrustPolicy(
                    Optional.of(Path.of("/ca")),
                    Optional.empty(),
                    true,
                    List.of(),
                    List.of("h"),
                    false),
                new TlsContext.Protocol(List.of("TLSv1.3"), List.of(), List.of("h2", "http/1.1"))));
  }

  @Test
  void allowedNamesStayAsTheyAreListed() throws Exception {
    ServerConfig.Urls urls =
        resolve(
                """
                client-transport-security: {allowed-cn: ["Acme, Inc", b], allowed-hostname: []}
                peer-transport-security: {allowed-cn: [""], allowed-hostname: [null]}
                """)
            .urls();
    TlsContext.TrustPolicy clients = urls.clientSecurity().settings().trust();
    assertThat(clients.allowedCommonNames()).containsExactly("Acme, Inc", "b");
    assertThat(clients.allowedHostnames()).isEmpty();
    assertThat(urls.peerSecurity().settings().trust().allowedCommonNames()).containsExactly("");
    assertThat(urls.peerSecurity().settings().trust().allowedHostnames()).containsExactly("");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "trusted-ca-file: ''",
        "client-cert-auth: false",
        "peer-cert-allowed-cn: ''",
        "peer-skip-client-san-verification: true",
        "auto-tls: true",
        "peer-auto-tls: true"
      })
  void keyOutsideTheSectionsTurnsNoCheckOff(String key) throws Exception {
    String sections =
        """
        client-transport-security: {trusted-ca-file: /ca, client-cert-auth: true}
        peer-transport-security: {trusted-ca-file: /ca, allowed-cn: [a]}
        """;
    ServerConfig.Urls expected = resolve(sections).urls();
    String inOtherSection = sections.replaceFirst("}", ", " + key + "}");
    for (String text :
        key.startsWith("peer-")
            ? List.of(key + "\n" + sections, sections + key, inOtherSection)
            : List.of(key + "\n" + sections, sections + key)) {
      try (LogCapture log = LogCapture.of(TlsFlags.class.getName())) {
        ServerConfig.Urls urls = resolve(text).urls();
        assertThat(urls.clientSecurity()).isEqualTo(expected.clientSecurity());
        assertThat(urls.peerSecurity()).isEqualTo(expected.peerSecurity());
        assertThat(log.lines()).filteredOn(line -> line.startsWith("ignoring TLS key")).hasSize(1);
      }
    }
  }

  @Test
  void keyOutsideTheSectionsStillTurnsTlsOn() throws Exception {
    ServerConfig.Urls urls =
        resolve(
                """
                cert-file: /c
                key-file: /k
                client-crl-file: /crl
                client-cert-allowed-cn: a,b
                client-cert-allowed-hostname: ""
                peer-auto-tls: true
                client-transport-security: {cert-file: , trusted-ca-file: /ca}
                peer-transport-security: {client-cert-auth: false}
                """)
            .urls();
    TlsContext.Settings clients = urls.clientSecurity().settings();
    assertThat(clients.keyFiles()).contains(new TlsContext.KeyFiles(Path.of("/c"), Path.of("/k")));
    assertThat(clients.trust().crlFile()).contains(Path.of("/crl"));
    assertThat(clients.trust().allowedCommonNames()).containsExactly("a", "b");
    assertThat(urls.peerSecurity().selfSigned()).isTrue();
  }

  @Test
  void readsTheNestedSettingsOfDiscovery() throws Exception {
    ServerConfig config =
        resolve(
            "discovery-config:\n"
                + "  token: t\n"
                + "  client:\n"
                + "    endpoints: ['h:1', 'http://i:2']\n"
                + "    request-timeout: 1000000000\n"
                + "    secure: {cacert: ca.pem}\n"
                + "    auth: {username: u, password: p}\n");
    RegistrySettings registry = config.bootstrap().registry().orElseThrow();
    assertThat(config.bootstrap().token()).isEqualTo("t");
    assertThat(registry.endpoints()).containsExactly("https://h:1", "http://i:2");
    assertThat(registry.requestTimeout()).isEqualTo(Duration.ofSeconds(3));
    assertThat(registry.security().trusted()).contains(dir.resolve("ca.pem"));
    assertThat(registry.login()).contains(new RegistrySettings.Login("u", "p"));
    assertThat(registry.toString()).doesNotContain("password");
  }

  /** The expected values are those that etcd 3.7.3 logs at its start. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "'quota-backend-bytes: 8.589934592e+09' | quota-backend-bytes | 8589934592",
        "'quota-backend-bytes: 8e9' | quota-backend-bytes | 8000000000",
        "'quota-backend-bytes: 1000.0' | quota-backend-bytes | 1000",
        "'quota-backend-bytes: 0o17' | quota-backend-bytes | 15",
        "'initial-cluster-token: 2026-12-26' | initial-cluster-token | 2026-12-26",
        "'initial-cluster-token: 12:30' | initial-cluster-token | 12:30",
        "'initial-cluster-token: 123e4567' | initial-cluster-token | 123e4567",
        "'pre-vote: n' | pre-vote | false",
        "'name:\ta\t# comment' | name | a",
        "'# \ud83d\ude00\nname:\t\"a\tb\"\t' | name | 'a\tb'",
        "'name: a\n---\n' | name | a",
        "'---\nname: a\n---\nname: b' | name | a",
        "'{\n\t\"x\": 1,\n\t\"name\":\t\"a\"\n}' | name | a",
        "'x: &x {name: a}\n<<: *x' | name | a"
      })
  void readsWhatEtcdReads(String text, String flag, String value) throws Exception {
    Path file = Files.writeString(dir.resolve("c.yaml"), text);
    assertThat(read(file.toString()).text(Flag.get(flag))).isEqualTo(value);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void byteOrderMarkSelectsTheEncoding(String charset) throws Exception {
    String text = "\ufeffname: \u00e4\r\npre-vote: false\r\n";
    Path file = Files.write(dir.resolve("c.yaml"), text.getBytes(charset));
    assertThat(read(file.toString()).text(Flag.NAME)).isEqualTo("\u00e4");
  }

  @Test
  void refusesAFileThatIsNotUtf8() throws Exception {
    Path file = Files.write(dir.resolve("c.yaml"), "a: b\nname: \u00e4".getBytes("ISO-8859-1"));
    assertThatThrownBy(() -> read(file.toString()))
        .hasMessageEndingWith("not valid UTF-8; save the file with this encoding");
  }

  @Test
  void takesSomeFilesThatEtcdRefuses() throws Exception {
    String text =
        "name: n\npeer-transport-security:\nlog-outputs: stderr\ndiscovery-config: &a {x: *a}";
    assertThat(resolve(text).name()).isEqualTo("n");
  }

  @Test
  void emptyFileMeansDefaults() throws Exception {
    assertThat(resolve("").name()).isEqualTo("default");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "snapshot-count: x | snapshot-count: expected an integer, got \"x\"",
        "snapshot-count: 2000.5 | snapshot-count: expected an integer, got \"2000.5\"",
        "snapshot-count: -1 | snapshot-count: parse error",
        "watch-progress-notify-interval: 5s | watch-progress-notify-interval: expected an"
            + " integer number of nanoseconds, got \"5s\"",
        "name: 5 | name: expected a string, got \"5\"",
        "'data-dir: [a, b]' | data-dir: expected a string, got a list",
        "peer-transport-security: \"\" | peer-transport-security: expected a mapping, got \"\"",
        "socket-options: x | socket-options: expected a mapping",
        "pre-vote: \"n\" | pre-vote: expected true or false",
        "snapshot-count: 1e999 | snapshot-count: expected an integer",
        "'client-transport-security:\n\tauto-tls: true' | is not valid YAML: line 2",
        "name: [ | is not valid YAML: line ",
        "- a | does not contain a mapping",
        "listen-client-urls: foo | unexpected error setting up listen-client-urls:"
            + " URL scheme must be http, https, unix, or unixs: foo",
        "initial-cluster-state: z | unexpected clusterState \"z\"",
        "listen-peer-urls: http://x:1 | expected IP in URL for binding (http://x:1)",
        "heartbeat-interval: 0 | --heartbeat-interval must be >0 (set to 0ms)",
        "heartbeat-interval: '50' | heartbeat-interval: expected an integer, got \"50\"",
        "heartbeat-interval: -1 | heartbeat-interval: parse error",
        "election-timeout: 60000 | --election-timeout[60000ms] is too long,"
            + " and should be set less than 50000ms",
        "pre-vote: x | pre-vote: expected true or false, got \"x\"",
        "'peer-transport-security: {client-cert-auth: x}'"
            + " | peer-client-cert-auth: expected true or false, got \"x\"",
        "'peer-transport-security: {allowed-hostname: [h], allowed-cn: [c], cert-file: c,"
            + " key-file: k}' | AllowedCNs and AllowedHostnames are mutually exclusive",
        "'client-transport-security: {cert-file: x}' | KeyFile and CertFile must both be present",
        "'client-transport-security: {allowed-hostname: [h], allowed-cn: [c], cert-file: c,"
            + " key-file: k}' | AllowedCNs and AllowedHostnames are mutually exclusive",
        "'client-transport-security: {allowed-cn: x}'"
            + " | allowed-cn: expected a list of strings, got \"x\"",
        "'discovery-config: {token: x}'"
            + " | both --discovery-token and --discovery-endpoints must be set"
      })
  void refusesInOneLine(String text, String part) {
    assertThatThrownBy(() -> resolve(text))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(part)
        .message()
        .doesNotContain("\n");
  }

  @Test
  void refusesTagsThatMakeObjects() {
    assertThatThrownBy(() -> resolve("name: !!java.net.URL [http://localhost]"))
        .isInstanceOf(ConfigException.class);
  }

  @Test
  void namesTheFileThatIsNotThere() {
    assertThatThrownBy(() -> read("/nonexistent"))
        .hasMessage("open /nonexistent: no such file or directory");
  }
}
