package io.quorate.node.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.net.peer.LogCapture;
import io.quorate.net.tls.TestHandshake;
import io.quorate.net.tls.TlsContext;
import io.quorate.net.x509.ChainTable;
import io.quorate.net.x509.RecordedOutcomes;
import io.quorate.net.x509.RecordedOutcomes.Judge;
import io.quorate.net.x509.TestChain;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link ChainTable} against the engines of the fleet, and expects the outcomes of etcd. */
@Tag("member")
class FleetCertificatesTest {
  private static final String HERE = "127.0.0.1";
  private static final List<TlsContext> SHOWING = new ArrayList<>();

  @TempDir static Path dir;
  private static TlsContext.KeyFiles own;

  @BeforeAll
  static void writeFiles() throws IOException {
    own = ChainTable.ROWS.get(0).write(dir.resolve("member"));
    for (TestChain chain : ChainTable.ROWS) {
      TlsContext.KeyFiles files = chain.write(dir.resolve("row" + SHOWING.size()));
      SHOWING.add(
          TlsContext.open(TlsContext.Settings.selfSigned(files, TlsContext.Protocol.DEFAULT)));
    }
  }

  private static TlsContext member(TestChain chain, Optional<Path> revoked) throws IOException {
    Path trusted = Files.writeString(dir.resolve("ca.pem"), TestChain.pem(chain.trusted()));
    return TlsContext.open(
        new TlsContext.Settings(
            Optional.of(own),
            Optional.empty(),
            new TlsContext.TrustPolicy(
                Optional.of(trusted), revoked, true, List.of(), List.of(), false),
            TlsContext.Protocol.DEFAULT));
  }

  @Test
  void acceptsWhomThePeerPortOfEtcdAdmitsAndLogsTheOthers() throws Exception {
    Path revoked = ChainTable.writeRevoked(dir.resolve("revoked.crl"));
    List<String> outcomes = new ArrayList<>();
    for (TestChain chain : ChainTable.ROWS) {
      try (LogCapture log = LogCapture.of(RefusedCertificates.class.getName())) {
        boolean isAdmitted =
            accepts(member(chain, Optional.of(revoked)), SHOWING.get(outcomes.size()));
        assertThat(log.lines()).as(chain.name()).hasSize(isAdmitted ? 0 : 1);
        outcomes.add(RecordedOutcomes.outcome(chain, isAdmitted));
      }
    }
    assertThat(outcomes).isEqualTo(RecordedOutcomes.of(Judge.PEER_PORT));
  }

  @Test
  void dialsWhomEtcdctlTrusts() throws Exception {
    List<String> outcomes = new ArrayList<>();
    for (TestChain chain : ChainTable.ROWS) {
      FleetEngines engines = new FleetEngines(Optional.of(member(chain, Optional.empty())));
      try (LogCapture log = LogCapture.of(RefusedCertificates.class.getName())) {
        TlsContext dialled = SHOWING.get(outcomes.size());
        try {
          TestHandshake.serverSession(
              engines.createClientSSLEngine(chain.host(), 1), dialled.serverEngine());
          outcomes.add(RecordedOutcomes.outcome(chain, true));
        } catch (SSLException refused) {
          assertThat(log.lines()).as(chain.name()).hasSize(1);
          outcomes.add(RecordedOutcomes.outcome(chain, false));
        }
      }
    }
    assertThat(outcomes).isEqualTo(RecordedOutcomes.of(Judge.CLIENT));
  }

  /** Whether the fleet accepts {@code dialling}, which has tried the peer port, too. */
  private static boolean accepts(TlsContext member, TlsContext dialling) {
    FleetEngines engines = new FleetEngines(Optional.of(member));
    try {
      SSLSession session =
          TestHandshake.serverSession(
              dialling.clientEngine(HERE, 1), engines.createServerSSLEngine(HERE, 1));
      member
          .addressCheck()
          .orElseThrow()
          .check(session, HERE)
          .exceptionally(refused -> null)
          .toCompletableFuture()
          .join();
      return engines.verifyServerSession(HERE, session).isEmpty();
    } catch (SSLException refused) {
      return false;
    }
  }
}
