package io.quorate.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.WaitLimit;
import io.quorate.client.Client;
import io.quorate.net.tls.TlsContext;
import io.quorate.net.x509.ChainTable;
import io.quorate.net.x509.RecordedOutcomes;
import io.quorate.net.x509.RecordedOutcomes.Judge;
import io.quorate.net.x509.TestChain;
import io.quorate.server.TestMember;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs {@link ChainTable} against the client port and the peer port of a member, and against the
 * client, and expects the recorded outcomes of etcd. With {@code QUORATE_PEERS} it checks the
 * record against etcd and etcdctl; {@code -Dcompat.record=true} records it again.
 */
@Tag("slow")
class CertificateChainsTest {
  private static final String HERE = "127.0.0.1";
  private static final int WAIT_MILLIS = (int) WaitLimit.MAX.toMillis();

  /** That of the Java client. */
  private static final Duration DIAL_TIMEOUT = Duration.ofSeconds(2);

  @TempDir static Path dir;
  private static Path trusted;
  private static final List<String> FLAGS = new ArrayList<>();

  /** For each row, the side that shows its chain and trusts everybody. */
  private static final List<TlsContext> SHOWING = new ArrayList<>();

  /** Starts a client that trusts the CAs in a file. */
  private interface PeerDialer {
    AutoCloseable dial(String url, Path authorities) throws IOException;
  }

  @BeforeAll
  static void writeFiles() throws Exception {
    trusted = ChainTable.writeTrusted(dir.resolve("ca.pem"));
    Path revoked = ChainTable.writeRevoked(dir.resolve("revoked.crl"));
    TlsContext.KeyFiles own = ChainTable.ROWS.get(0).write(dir.resolve("member"));
    for (String side : List.of("--", "--peer-")) {
      FLAGS.addAll(List.of(side + "cert-file", own.certificate().toString()));
      FLAGS.addAll(List.of(side + "key-file", own.key().toString()));
      FLAGS.addAll(List.of(side + "trusted-ca-file", trusted.toString()));
    }
    FLAGS.addAll(List.of("--client-crl-file=" + revoked, "--peer-crl-file=" + revoked));
    for (TestChain chain : ChainTable.ROWS) {
      TlsContext.KeyFiles files = chain.write(dir.resolve("row" + SHOWING.size()));
      SHOWING.add(
          TlsContext.open(TlsContext.Settings.selfSigned(files, TlsContext.Protocol.DEFAULT)));
    }
  }

  @Test
  void memberAdmitsWhomEtcdAdmits() throws Exception {
    try (TestMember member = TestMember.startWithTls(dir, FLAGS.toArray(String[]::new))) {
      List<String> clients = outcomesAt(member.clients());
      List<String> peers = outcomesAt(member.peers());
      assertThat(
              List.of(
                  differences(RecordedOutcomes.of(Judge.CLIENT_PORT), clients),
                  differences(RecordedOutcomes.of(Judge.PEER_PORT), peers)))
          .containsOnly(List.of());
    }
  }

  @Test
  void flagAdmitsAPeerFromAnotherAddress(@TempDir Path own) throws Exception {
    List<String> flags = new ArrayList<>(FLAGS);
    flags.add("--peer-skip-client-san-verification");
    List<String> names = ChainTable.ROWS.stream().map(TestChain::name).toList();
    try (TestMember member = TestMember.startWithTls(own, flags.toArray(String[]::new))) {
      assertThat(admits(member.peers(), names.indexOf("another address"))).isTrue();
      assertThat(admits(member.peers(), names.indexOf("expired root"))).isFalse();
    }
  }

  @Test
  void clientTrustsWhomEtcdctlTrusts() throws Exception {
    List<String> outcomes =
        outcomesOf((url, authorities) ->
            Client.at(url).withoutMemberSync().caCertificate(authorities).open());
    assertThat(differences(RecordedOutcomes.of(Judge.CLIENT), outcomes)).isEmpty();
  }

  @Test
  void etcdDecidesAsRecorded() throws Exception {
    ServerProcess plain = ServerProcess.cluster(1, Servers.etcd(), dir, FLAGS).get(0);
    String peerUrl = "https://" + HERE + ":" + plain.peerPort();
    List<List<String>> columns = new ArrayList<>();
    try (ServerProcess etcd =
        plain.withFlags(
            List.of(
                "--listen-peer-urls=" + peerUrl,
                "--initial-advertise-peer-urls=" + peerUrl,
                "--initial-cluster=" + plain.name() + "=" + peerUrl))) {
      etcd.start();
      columns.add(outcomesAt(etcd.clientPort()));
      columns.add(outcomesAt(etcd.peerPort()));
    }
    columns.add(outcomesOf(CertificateChainsTest::etcdctl));
    if (Boolean.getBoolean("compat.record")) {
      RecordedOutcomes.record(columns);
    }
    for (Judge judge : Judge.values()) {
      assertThat(differences(RecordedOutcomes.ofEtcd(judge), columns.get(judge.ordinal())))
          .as("%s", judge)
          .isEmpty();
    }
  }

  private static AutoCloseable etcdctl(String url, Path authorities) throws IOException {
    String program = Servers.etcdProgram("etcdctl").toString();
    Process process =
        new ProcessBuilder(program, "--endpoints=" + url, "--cacert=" + authorities, "get", "k")
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    return () -> process.destroyForcibly().waitFor();
  }

  /** The {@code outcomes} that are not among the {@code recorded} ones. */
  private static List<String> differences(List<String> recorded, List<String> outcomes) {
    assertThat(outcomes).hasSameSizeAs(recorded);
    return outcomes.stream().filter(outcome -> !recorded.contains(outcome)).toList();
  }

  private static List<String> outcomesAt(int port) throws IOException {
    List<String> outcomes = new ArrayList<>();
    for (TestChain chain : ChainTable.ROWS) {
      outcomes.add(RecordedOutcomes.outcome(chain, admits(port, outcomes.size())));
    }
    return outcomes;
  }

  /** Shows the chain of a row to a port, which has admitted it if it answers a request. */
  private static boolean admits(int port, int row) throws IOException {
    try (Socket socket =
        SHOWING.get(row).context(HERE).getSocketFactory().createSocket(HERE, port)) {
      return answers(socket, "GET /version HTTP/1.1\r\nHost: " + HERE + "\r\n\r\n", "HTTP/1.1 200");
    }
  }

  /** Shows each chain to a client, which has admitted it if it begins to speak HTTP/2. */
  private static List<String> outcomesOf(PeerDialer client) throws Exception {
    List<String> outcomes = new ArrayList<>();
    for (TestChain chain : ChainTable.ROWS) {
      SSLContext context = SHOWING.get(outcomes.size()).context(HERE);
      Path authorities =
          Files.writeString(
              Files.createTempFile(dir, "ca", ".pem"), TestChain.pem(chain.trusted()));
      Optional<Boolean> admitted =
          await()
              .pollInSameThread()
              .until(() -> admits(client, chain, context, authorities), Optional::isPresent);
      outcomes.add(RecordedOutcomes.outcome(chain, admitted.orElseThrow()));
    }
    return outcomes;
  }

  /** Empty if the client may have closed the connection because its dial timed out. */
  private static Optional<Boolean> admits(
      PeerDialer client, TestChain chain, SSLContext context, Path authorities) throws Exception {
    try (ServerSocket server =
        context.getServerSocketFactory().createServerSocket(0, 1, InetAddress.getByName(HERE))) {
      server.setSoTimeout(WAIT_MILLIS);
      long begin = System.nanoTime();
      AutoCloseable dialling =
          client.dial("https://" + chain.host() + ":" + server.getLocalPort(), authorities);
      try (dialling;
          SSLSocket socket = (SSLSocket) server.accept()) {
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {"h2"});
        socket.setSSLParameters(parameters);
        boolean admitted = answers(socket, "", "PRI * HTTP/2.0");
        boolean isInTime = System.nanoTime() - begin < DIAL_TIMEOUT.toNanos();
        return admitted || isInTime ? Optional.of(admitted) : Optional.empty();
      }
    }
  }

  private static boolean answers(Socket socket, String request, String answer) throws IOException {
    byte[] expected = answer.getBytes(StandardCharsets.US_ASCII);
    socket.setSoTimeout(WAIT_MILLIS);
    socket.setTcpNoDelay(true);
    try {
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      return Arrays.equals(socket.getInputStream().readNBytes(expected.length), expected);
    } catch (SSLException | SocketException refused) {
      return false;
    }
  }
}
