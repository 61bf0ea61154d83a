package io.quorate.node.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.quorate.base.WaitLimit;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.net.peer.LogCapture;
import io.quorate.net.tls.TestAuthority;
import io.quorate.net.tls.TestHandshake;
import io.quorate.net.tls.TlsContext;
import io.quorate.node.fleet.FleetView.Reach;
import io.quorate.platform.freeports.FreePorts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import javax.net.ssl.SSLSession;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.SystemGuardian;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests whole fleets in one JVM, over real sockets, with a fake Raft group. */
@Tag("member")
class FleetTest {
  private static final FleetTiming QUICK = new FleetTiming(Duration.ofMillis(400));

  /** Long enough to notice an event that must not happen. */
  private static final Duration FOR_LONG = QUICK.reportInterval().multipliedBy(8);

  private static final String HERE = "127.0.0.1";

  @TempDir Path dir;

  private final TestAuthority ours = new TestAuthority("ours");
  private final FakeRaftGroup group = new FakeRaftGroup();
  private final Map<Long, Fleet> fleets = new TreeMap<>();

  @AfterEach
  void stopAll() {
    fleets.values().forEach(fleet -> fleet.stop().toCompletableFuture().join());
  }

  @Test
  void showsAllMembersToEachMember() throws IOException {
    bootstrap(3);
    awaitTogether(1, 2, 3);
    for (Fleet fleet : fleets.values()) {
      await()
          .untilAsserted(() -> {
            assertThat(fleet.view().leader()).isEqualTo(2);
            assertThat(fleet.view().term()).isEqualTo(5);
            assertThat(fleet.view().members())
                .extracting(seen -> seen.last() == null ? 0 : seen.last().raft().applied())
                .containsExactly(101L, 102L, 103L);
          });
    }
  }

  @Test
  void startsLateOnABusyMember() throws IOException {
    group.isBusy = true;
    group.add(1);
    group.add(2);
    start(1, Optional.empty());
    await().until(() -> fleets.get(1L).view().running());
    assertThat(group.busyChecks).hasValue(FleetTiming.BUSY_CHECKS_MAX + 1);
  }

  @Test
  void repeatsAnUnchangedReportRarely() throws IOException {
    bootstrap(2);
    awaitTogether(1, 2);
    long begin = System.nanoTime();
    Set<Long> heard = new HashSet<>();
    await()
        .until(() ->
            heard.add(fleets.get(1L).view().members().get(1).heardNanos()) && heard.size() > 8);
    // Up to three of the eight reports may still be news.
    assertThat(Duration.ofNanos(System.nanoTime() - begin))
        .isGreaterThan(QUICK.repeatInterval().multipliedBy(4));
  }

  @Test
  void believesRaftBeforeTheReports() throws IOException {
    bootstrap(3);
    awaitTogether(1, 2, 3);
    Fleet first = fleets.get(1L);
    Fleet leader = fleets.get(2L);
    await().until(() -> first.view().leader() == 2 && leader.view().leader() == 2);
    await().until(() -> first.view().members().get(1).isServing());
    group.disconnected.add(2L);
    assertThat(first.view().leader()).isZero();
    assertThat(first.view().members().get(1).isServing()).isFalse();
    assertThat(leader.view().leader()).isEqualTo(2);
    // A leader without a majority steps down within its term.
    group.leader = 0;
    assertThat(leader.view().leader()).isZero();
  }

  @Test
  void keepsUnreachableMembersUntilRaftRemovesThem() throws IOException {
    bootstrap(3);
    awaitTogether(1, 2, 3);
    fleets.remove(3L).stop().toCompletableFuture().join();
    await().until(() -> reach(1, 3) == Reach.UNREACHABLE);
    await().until(fleets.get(1L)::view, view -> view.size() == 3 && view.unreachable() == 1);
    start(3, Optional.empty());
    awaitTogether(1, 2, 3);
    group.remove(3);
    awaitTogether(1, 2);
    assertThat(fleets.get(1L).view().members())
        .extracting(FleetView.MemberView::id)
        .containsExactly(1L, 2L);
  }

  @Test
  void acceptsAgainAfterConnectionsHaveFilledItsPort() throws IOException {
    bootstrap(2);
    awaitTogether(1, 2);
    List<Socket> leaked = new ArrayList<>();
    try (LogCapture log = LogCapture.of(FleetPort.class.getName())) {
      for (int i = 0; i < FleetPort.SOCKETS_MAX; i++) {
        leaked.add(new Socket(HERE, group.fleetPort(1)));
      }
      await().until(() -> log.lines().size() == 1);
    } finally {
      for (Socket socket : leaked) {
        socket.close();
      }
    }
    fleets.remove(2L).stop().toCompletableFuture().join();
    await().until(() -> reach(1, 2) == Reach.UNREACHABLE);
    start(2, Optional.empty());
    awaitTogether(1, 2);
  }

  @Test
  void admitsAMemberAfterVanishedHostsHaveFilledItsPort() throws IOException {
    bootstrap(2);
    awaitTogether(1, 2);
    List<Socket> silent = new ArrayList<>();
    try {
      for (int i = 0; i < FleetPort.SOCKETS_MAX; i++) {
        silent.add(new Socket(HERE, group.fleetPort(1)));
      }
      group.add(3);
      start(3, Optional.empty());
      await()
          .until(() ->
              fleets.get(1L).view().members().stream()
                  .anyMatch(seen -> seen.id() == 3 && seen.isServing()));
      awaitTogether(1, 2, 3);
    } finally {
      for (Socket socket : silent) {
        socket.close();
      }
    }
  }

  /** Its system never ends by itself, as when a stream of the transport does not complete. */
  public static final class Stuck extends AbstractExtensionId<Stuck> implements Extension {
    static final CompletableFuture<ExtendedActorSystem> SYSTEM = new CompletableFuture<>();

    @Override
    public Stuck createExtension(ExtendedActorSystem system) {
      ActorRef silent = system.systemActorOf(Props.empty(), "silent");
      system.systemGuardian().tell(SystemGuardian.RegisterTerminationHook$.MODULE$, silent);
      SYSTEM.complete(system);
      return this;
    }
  }

  @Test
  void stopsASystemThatDoesNotTerminateByItself() throws IOException {
    group.add(1);
    group.add(2);
    Fleet fleet =
        new Fleet(
            group.factsOf(1),
            new Fleet.ListenSettings(HERE, group.fleetPort(1), Optional.empty()),
            QUICK,
            ConfigFactory.parseMap(Map.of("pekko.extensions", List.of(Stuck.class.getName()))));
    fleet.start();
    await().until(() -> fleet.view().running());

    fleet.stop().toCompletableFuture().join();

    await().until(Stuck.SYSTEM.join().whenTerminated()::isCompleted);
  }

  @Test
  void opensNoPortForASoleMember() throws IOException {
    bootstrap(1);
    int port = group.fleetPort(1);
    await().during(FOR_LONG).until(() -> !isListening(port) && !fleets.get(1L).view().running());
    group.add(2);
    start(2, Optional.empty());
    awaitTogether(1, 2);
  }

  @Test
  void formsWithoutALeaderWhosePortIsTaken() throws IOException {
    for (long id = 1; id <= 3; id++) {
      group.add(id);
    }
    group.leader = 2;
    // The socket accepts connections and never sends anything.
    try (ServerSocket silent = new ServerSocket();
        LogCapture log = LogCapture.of(Fleet.class.getName())) {
      silent.bind(new InetSocketAddress(HERE, group.fleetPort(2)));
      for (long id = 1; id <= 3; id++) {
        start(id, Optional.empty());
      }
      await().until(() -> reach(1, 3) == Reach.REACHABLE);
      await().until(() -> reach(3, 1) == Reach.REACHABLE);
      assertThat(reach(1, 2)).isEqualTo(Reach.ABSENT);
      assertThat(fleets.get(2L).view().running()).isFalse();
      await()
          .untilAsserted(() -> assertThat(group.announced).containsEntry(2L, FleetFacts.NO_PORT));
      await()
          .untilAsserted(() -> assertThat(log.lines()).containsOnlyOnce("serving without a fleet"));
    }
  }

  @Test
  void mergesTwoFleetsIntoThatOfTheLeader() throws IOException {
    ClusterMember first = group.add(1);
    ClusterMember second = group.add(2);
    // Each member considers itself leader, as if leadership had moved while both started, and does
    // not know the port of the other one.
    FakeRaftGroup other = new FakeRaftGroup();
    other.add(1);
    other.members.add(second);
    group.members.set(1, new FakeRaftGroup().add(2));
    group.leader = 1;
    other.leader = 2;
    start(1, Optional.empty());
    fleets.put(2L, fleet(other, 2, Optional.empty()));
    fleets.get(2L).start();
    await().until(() -> reach(1, 1) == Reach.REACHABLE);
    await().until(() -> reach(2, 2) == Reach.REACHABLE);
    assertThat(reach(1, 2)).isEqualTo(Reach.ABSENT);
    assertThat(reach(2, 1)).isEqualTo(Reach.ABSENT);
    other.leader = 1;
    group.members.set(1, second);
    other.members.set(0, first);
    group.announced.put(2L, other.announced.get(2L));
    other.announced.put(1L, group.announced.get(1L));
    awaitTogether(1, 2);
  }

  @Test
  void followsALeaderThatHasRestartedInAFleetOfItsOwn() throws IOException {
    bootstrap(2);
    awaitTogether(1, 2);
    fleets.remove(2L).stop().toCompletableFuture().join();
    int port = group.announced.remove(1L);
    start(2, Optional.empty());
    await().until(() -> reach(2, 2) == Reach.REACHABLE);
    group.announced.put(1L, port);
    awaitTogether(1, 2);
  }

  @Test
  void findsAMemberAtThePortThatItAnnounces() throws IOException {
    group.add(1);
    group.add(2);
    group.leader = 1;
    start(1, Optional.empty());
    int port = FreePorts.find(1).get(0);
    fleets.put(
        2L,
        new Fleet(
            group.factsOf(2),
            new Fleet.ListenSettings(HERE, port, Optional.empty()),
            QUICK,
            ConfigFactory.empty()));
    fleets.get(2L).start();
    awaitTogether(1, 2);
    assertThat(fleets.get(1L).view().members().get(1).address()).isEqualTo(HERE + ":" + port);
  }

  @Test
  void takesAnyPortAndFindsAMemberThatStartsAtAnother() throws IOException {
    for (long id = 1; id <= 3; id++) {
      group.add(id);
    }
    group.leader = 1;
    for (long id = 1; id <= 3; id++) {
      startAtAnyPort(id);
    }
    awaitTogether(1, 2, 3);
    assertThat(isListening(group.fleetPort(1))).isFalse();
    fleets.remove(1L).stop().toCompletableFuture().join();
    startAtAnyPort(1);
    await()
        .until(() ->
            fleets.get(1L).view().members().stream().filter(seen -> seen.last() != null).count()
                == 3);
    awaitTogether(1, 2, 3);
    assertThat(fleets.get(2L).view().members().get(0).address())
        .isEqualTo(HERE + ":" + group.announced.get(1L));
  }

  private void startAtAnyPort(long id) {
    Fleet.ListenSettings listen =
        new Fleet.ListenSettings(HERE, Fleet.ListenSettings.ANY_PORT, Optional.empty());
    fleets.put(id, new Fleet(group.factsOf(id), listen, QUICK, ConfigFactory.empty()));
    fleets.get(id).start();
  }

  @Test
  void closesAConnectionThatAnnouncesAHugeFrame() throws IOException {
    bootstrap(2);
    awaitTogether(1, 2);
    for (int i = 0; i <= FleetPort.SOCKETS_MAX; i++) {
      try (Socket socket = new Socket(HERE, group.fleetPort(1))) {
        socket.setSoTimeout((int) WaitLimit.MAX.toMillis());
        socket.getOutputStream().write(new byte[] {'A', 'K', 'K', 'A', 2, 0, 0, 0, 0x7f});
        assertThat(socket.getInputStream().read()).isEqualTo(-1);
      } catch (SocketException reset) {
        // Closed as well.
      }
    }
    group.add(3);
    start(3, Optional.empty());
    awaitTogether(1, 2, 3);
  }

  @Test
  void requiresACertificateOfTheAuthority() throws IOException {
    Path trusted = ours.writeTo(dir.resolve("ca.pem"));
    for (long id = 1; id <= 3; id++) {
      group.add(id);
    }
    group.leader = 1;
    for (long id = 1; id <= 2; id++) {
      start(id, Optional.of(mutual(ours, id, trusted)));
    }
    awaitTogether(1, 2);
    // The member trusts the authority, but has a certificate of another one.
    start(3, Optional.of(mutual(new TestAuthority("others"), 3, trusted)));
    await()
        .during(FOR_LONG)
        .until(() -> reach(1, 3) == Reach.ABSENT && reach(3, 1) == Reach.ABSENT);
    fleets.remove(3L).stop().toCompletableFuture().join();
    start(3, Optional.empty());
    await()
        .during(FOR_LONG)
        .until(() -> reach(1, 3) == Reach.ABSENT && reach(3, 1) == Reach.ABSENT);
    fleets.remove(3L).stop().toCompletableFuture().join();
    // Its certificate is valid, but nobody has seen it at the peer port.
    TlsContext.KeyFiles client = ours.issue(dir.resolve("client"), "client", "10.0.0.1");
    TlsContext.Settings own = TestAuthority.mutual(ours.issue(dir, "m3", HERE), trusted);
    TlsContext stranger =
        TlsContext.open(
            new TlsContext.Settings(
                own.keyFiles(), Optional.of(client), own.trust(), own.protocol()));
    try (LogCapture log = LogCapture.of(RefusedCertificates.class.getName())) {
      start(3, Optional.of(seenAtThePeerPort(stranger, TlsContext.open(own))));
      await().until(() -> !log.lines().isEmpty());
      await().during(FOR_LONG).until(() -> reach(1, 3) == Reach.ABSENT);
    }
    fleets.remove(3L).stop().toCompletableFuture().join();
    start(3, Optional.of(mutual(ours, 3, trusted)));
    awaitTogether(1, 2, 3);
  }

  private TlsContext mutual(TestAuthority authority, long id, Path trusted) throws IOException {
    Path own = dir.resolve("tls" + id + "-" + System.nanoTime());
    TlsContext tls =
        TlsContext.open(TestAuthority.mutual(authority.issue(own, "m" + id, HERE), trusted));
    return authority == ours ? seenAtThePeerPort(tls, tls) : tls;
  }

  /** {@code tls} after {@code dialling} has connected to its peer port. */
  private static TlsContext seenAtThePeerPort(TlsContext tls, TlsContext dialling)
      throws IOException {
    SSLSession session = TestHandshake.serverSession(dialling, tls);
    tls.addressCheck().orElseThrow().check(session, HERE).toCompletableFuture().join();
    return tls;
  }

  private void bootstrap(int count) throws IOException {
    for (long id = 1; id <= count; id++) {
      group.add(id);
    }
    group.leader = Math.min(2, count);
    for (long id = 1; id <= count; id++) {
      start(id, Optional.empty());
    }
  }

  private void start(long id, Optional<TlsContext> tls) {
    fleets.put(id, fleet(group, id, tls));
    fleets.get(id).start();
  }

  private static Fleet fleet(FakeRaftGroup group, long id, Optional<TlsContext> tls) {
    int port = group.fleetPort(id);
    return new Fleet(
        group.factsOf(id), new Fleet.ListenSettings(HERE, port, tls), QUICK, ConfigFactory.empty());
  }

  private void awaitTogether(long... members) {
    await()
        .until(() ->
            Arrays.stream(members)
                .allMatch(from -> {
                  FleetView view = fleets.get(from).view();
                  return view.size() == members.length
                      && Arrays.stream(members).allMatch(to -> reach(from, to) == Reach.REACHABLE);
                }));
  }

  private Reach reach(long from, long to) {
    return fleets.get(from).view().members().stream()
        .filter(seen -> seen.id() == to)
        .map(FleetView.MemberView::reach)
        .findFirst()
        .orElse(Reach.ABSENT);
  }

  private static boolean isListening(int port) {
    try (Socket socket = new Socket(HERE, port)) {
      return socket.isConnected();
    } catch (ConnectException e) {
      return false;
    } catch (IOException e) {
      throw new CompletionException(e);
    }
  }
}
