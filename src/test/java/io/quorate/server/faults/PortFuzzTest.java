package io.quorate.server.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.WaitLimit;
import io.quorate.embedded.Quorate;
import io.quorate.embedded.QuorateOptions;
import io.quorate.proto.etcd.Member;
import io.quorate.proto.etcd.MemberListRequest;
import io.quorate.testkit.EtcdClient;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import javax.management.JMException;
import javax.management.ObjectName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Clients that send nonsense to a port of a member. Their neighbor notices nothing, every
 * connection ends, and nothing is left of them in memory.
 *
 * <p>{@code -Dfuzz.first=N} names the first seed, and {@code -Dfuzz.seconds=N} goes on for so long.
 * {@code -Dfuzz.members=N} sets the size of the cluster whose peer port gets the nonsense.
 */
@Tag("slow")
class PortFuzzTest {
  private static final long FIRST = Long.getLong("fuzz.first", 1);
  private static final int SEEDS = 400;
  private static final int SECONDS = Integer.getInteger("fuzz.seconds", 60);
  private static final int CLIENTS = 4;

  /** What a connection or a request holds; there is no such object without one. */
  private static final Set<String> HOLDERS =
      Set.of(
          "io.quorate.net.http.ConnectionStage$Logic",
          "io.quorate.net.http.Http1Exchange",
          "io.quorate.net.http.Http2Exchange",
          "io.quorate.net.http.WebSocketExchange",
          "io.quorate.net.http.PartialMessage",
          "io.quorate.net.grpc.StreamingServerCall",
          "io.quorate.net.grpc.UnaryServerCall",
          "io.quorate.net.peer.PeerAcceptor$InboundConnection",
          "io.quorate.net.peer.PeerConnectionStage$Logic");

  @Test
  void clientsNoticeNothing() throws Exception {
    fuzzClientPort(seed -> seed < FIRST + SEEDS);
  }

  @Test
  void membersNoticeNothing() throws Exception {
    fuzzPeerPort(1, seed -> seed < FIRST + SEEDS);
  }

  @Tag("member")
  @Test
  void clientsNoticeNothingForLong() throws Exception {
    fuzzClientPort(forLong());
  }

  @Tag("member")
  @Test
  void membersNoticeNothingForLong() throws Exception {
    fuzzPeerPort(Integer.getInteger("fuzz.members", 3), forLong());
  }

  private static LongPredicate forLong() {
    long begin = System.nanoTime();
    return seed -> System.nanoTime() - begin < SECONDS * 1_000_000_000L;
  }

  private static void fuzzClientPort(LongPredicate goesOn) throws Exception {
    try (Quorate quorate =
        Quorate.start(QuorateOptions.defaults().withStartTimeout(WaitLimit.MAX))) {
      URI endpoint = quorate.endpoints().get(0);
      fuzz(FuzzInput.Port.CLIENT, endpoint.getPort(), endpoint.getAuthority(), goesOn);
    }
  }

  /** With several members, the writes of the neighbor need the connections between them. */
  private static void fuzzPeerPort(int members, LongPredicate goesOn) throws Exception {
    QuorateOptions options =
        QuorateOptions.defaults()
            .withMembers(members)
            .withStartTimeout(WaitLimit.MAX)
            .withFlags("--heartbeat-interval=500", "--election-timeout=5000");
    try (Quorate quorate = Quorate.start(options)) {
      String leader = quorate.leader().orElseThrow().endpoint().getAuthority();
      fuzz(FuzzInput.Port.PEER, peerPort(leader), leader, goesOn);
    }
  }

  private static int peerPort(String endpoint) {
    try (EtcdClient client = new EtcdClient(endpoint)) {
      for (Member member :
          client
              .call(EtcdClient.MEMBER_LIST, MemberListRequest.getDefaultInstance())
              .getMembersList()) {
        if (member.getClientURLs(0).endsWith(endpoint)) {
          return URI.create(member.getPeerURLs(0)).getPort();
        }
      }
    }
    throw new AssertionError("no member at " + endpoint);
  }

  private static void fuzz(
      FuzzInput.Port protocols, int port, String endpoint, LongPredicate goesOn) throws Exception {
    try (FuzzNeighbor idle = new FuzzNeighbor(endpoint)) {
      idle.finish();
      TreeMap<String, Long> before = holders();
      AtomicLong seeds = new AtomicLong(FIRST);
      try (FuzzNeighbor neighbor = new FuzzNeighbor(endpoint)) {
        List<CompletableFuture<Void>> clients = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
          clients.add(
              CompletableFuture.runAsync(
                  () -> {
                    for (long seed = seeds.getAndIncrement();
                        goesOn.test(seed) && !neighbor.isDisturbed();
                        seed = seeds.getAndIncrement()) {
                      send(port, seed, FuzzInput.of(protocols, seed));
                    }
                  },
                  task -> new Thread(task, "fuzz").start()));
        }
        clients.forEach(CompletableFuture::join);
        long writes = neighbor.finish();
        System.out.printf(
            "%s port: seeds %d to %d beside %d writes%n",
            protocols, FIRST, seeds.get() - CLIENTS - 1, writes);
      }
      await().untilAsserted(() -> assertThat(holders()).isEqualTo(before));
    }
  }

  private static void send(int port, long seed, FuzzInput input) {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout((int) WaitLimit.MAX.toMillis());
      socket.setTcpNoDelay(true);
      for (byte[] piece : input.pieces()) {
        socket.getOutputStream().write(piece);
      }
      switch (input.end()) {
        case CLOSE -> {}
        case RESET -> socket.setSoLinger(true, 0);
        case HALF_CLOSE -> {
          socket.shutdownOutput();
          socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        }
      }
    } catch (SocketTimeoutException e) {
      throw new AssertionError("seed " + seed + ": the server keeps the connection", e);
    } catch (IOException closed) {
      // The server may close the connection at any time.
    }
  }

  /** How many of {@link #HOLDERS} are reachable. */
  private static TreeMap<String, Long> holders() throws JMException {
    String histogram =
        (String)
            ManagementFactory.getPlatformMBeanServer()
                .invoke(
                    new ObjectName("com.sun.management:type=DiagnosticCommand"),
                    "gcClassHistogram",
                    new Object[] {new String[0]},
                    new String[] {String[].class.getName()});
    TreeMap<String, Long> found = new TreeMap<>();
    histogram
        .lines()
        .map(line -> line.strip().split("\\s+"))
        .filter(words -> words.length > 3 && HOLDERS.contains(words[3]))
        .forEach(words -> found.put(words[3], Long.parseLong(words[1])));
    return found;
  }
}
