package io.quorate.net.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.base.Bytes;
import io.quorate.base.WaitLimit;
import io.quorate.core.raft.Message;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class PeerTransportTest extends PeerFixture {
  private static LinkTiming idleTimeout(Duration idle) {
    return TestPeer.timing(Duration.ofHours(1), idle, Duration.ofHours(1));
  }

  /** Refuses all later connections. */
  private static void stopListening(ServerSocket socket) throws IOException {
    socket.close();
  }

  @Test
  void messagesArriveInOrderAndComplete() {
    try (TestPeer a = new TestPeer(system, 1);
        TestPeer b = new TestPeer(system, 2);
        TestPeer c = new TestPeer(system, 3)) {
      a.connect(b);
      a.connect(c);
      b.connect(a);
      List<Message> sent = new ArrayList<>();
      for (int i = 0; i < 3_000; i++) {
        sent.add(i % 7 == 0 ? append(1, 2, i, i) : heartbeat(1, 2, i));
      }
      sent.forEach(a.links::send);
      a.links.send(List.of(heartbeat(1, 2, -1), heartbeat(1, 3, 5), heartbeat(1, 2, -2)));
      b.links.send(heartbeat(2, 1, 9));
      sent.addAll(List.of(heartbeat(1, 2, -1), heartbeat(1, 2, -2)));
      await().until(() -> b.messages.size() >= sent.size());
      assertThat(b.messages).containsExactlyElementsOf(sent);
      await().until(() -> !c.messages.isEmpty());
      assertThat(c.messages).containsExactly(heartbeat(1, 3, 5));
      await().until(() -> !a.messages.isEmpty());
      assertThat(a.messages).containsExactly(heartbeat(2, 1, 9));
    }
  }

  @Test
  void anEntryOfSixteenMebibytesPasses() {
    try (TestPeer a = new TestPeer(system, 1);
        TestPeer b = new TestPeer(system, 2)) {
      a.connect(b);
      Message large = append(1, 2, 1, 16 * 1024 * 1024);
      a.links.send(large);
      await().until(() -> !b.messages.isEmpty());
      assertThat(b.messages).containsExactly(large);
    }
  }

  @Test
  void dropsALargerMessageAndKeepsTheConnection() {
    try (TestPeer a = new TestPeer(system, 1);
        TestPeer b = new TestPeer(system, 2)) {
      a.connect(b);
      a.links.send(append(1, 2, 1, LinkLimits.MESSAGE_BYTES_MAX));
      a.links.send(heartbeat(1, 2, 1));
      await().until(() -> !b.messages.isEmpty());
      assertThat(b.messages).containsExactly(heartbeat(1, 2, 1));
      assertThat(a.events).containsExactly("up 2");
    }
  }

  @Test
  void reportsAnEndedProcessAsRefusedAndItsRestartAsUp() {
    try (TestPeer a = new TestPeer(system, TestPeer.CLUSTER, 1, 0, TestPeer.PATIENT)) {
      TestPeer b = new TestPeer(system, 2);
      a.connect(b);
      int port = b.port();
      b.close();
      await().until(() -> a.events.size() == 2);
      assertThat(a.events).containsExactly("up 2", "down 2 refused");
      assertThat(a.links.connectedFor(2)).isZero();
      a.links.send(heartbeat(1, 2, 1));
      try (TestPeer again = new TestPeer(system, TestPeer.CLUSTER, 2, port, TestPeer.PATIENT)) {
        a.awaitUp(2);
        a.links.send(heartbeat(1, 2, 2));
        await().until(() -> !again.messages.isEmpty());
        assertThat(again.messages).containsExactly(heartbeat(1, 2, 2));
        await().until(() -> a.events.size() == 3);
        assertThat(a.events).endsWith("up 2");
      }
    }
  }

  @Test
  void anIdleConnectionStaysOpen() {
    LinkTiming quick = idleTimeout(Duration.ofMillis(800));
    try (TestPeer a = new TestPeer(system, TestPeer.CLUSTER, 1, 0, quick);
        TestPeer b = new TestPeer(system, TestPeer.CLUSTER, 2, 0, quick)) {
      a.connect(b);
      // Without keep-alives, no connection would live that long.
      await().until(() -> a.links.connectedFor(2).compareTo(Duration.ofSeconds(2)) > 0);
    }
  }

  @Test
  void anIdleTimeoutIsDownButNotRefused() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        TestPeer a =
            new TestPeer(system, TestPeer.CLUSTER, 1, 0, idleTimeout(Duration.ofMillis(200)))) {
      a.links.connect(2, List.of("http://127.0.0.1:" + silent.getLocalPort()));
      try (Socket socket = silent.accept()) {
        RawPeerSocket.read(socket);
        RawPeerSocket.write(socket, Preface.accepted(0));
        stopListening(silent);
        await().until(() -> a.events.size() == 2);
        assertThat(a.events).containsExactly("up 2", "down 2");
      }
    }
  }

  @Test
  void aClosedConnectionOfARunningProcessIsNotRefused() throws Exception {
    LinkTiming probing =
        TestPeer.timing(Duration.ofHours(1), Duration.ofHours(1), Duration.ofMillis(50));
    try (ServerSocket silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        TestPeer a = new TestPeer(system, TestPeer.CLUSTER, 1, 0, probing)) {
      a.links.connect(2, List.of("http://127.0.0.1:" + silent.getLocalPort()));
      try (Socket socket = silent.accept()) {
        RawPeerSocket.read(socket);
        RawPeerSocket.write(socket, Preface.accepted(0));
        a.awaitUp(2);
      }
      try (Socket next = silent.accept()) {
        // The peer listens but sends nothing: the end is reported all the same.
        RawPeerSocket.read(next);
        await().until(() -> a.events.size() == 2);
        assertThat(a.events).containsExactly("up 2", "down 2");
      }
    }
  }

  /** The next connection that {@code proxy} accepts; its type is {@code expected}. */
  private static Socket accept(ServerSocket proxy, ConnectionType expected) throws IOException {
    Socket socket = proxy.accept();
    assertThat(Preface.decode(RawPeerSocket.read(socket)).type()).isEqualTo(expected);
    return socket;
  }

  /**
   * A proxy accepts connections while the process behind it is down, and says nothing. When that
   * process has started and connects, it is dialled again.
   */
  @Test
  void dialsASilentPeerAgainOnceItConnects() throws Exception {
    Preface raft = new Preface(ConnectionType.RAFT, TestPeer.CLUSTER, 2, 1);
    try (ServerSocket proxy = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        TestPeer a = new TestPeer(system, 1)) {
      proxy.setSoTimeout((int) WaitLimit.MAX.toMillis());
      a.links.connect(2, List.of("http://127.0.0.1:" + proxy.getLocalPort()));
      try (Socket silent = accept(proxy, ConnectionType.RAFT)) {
        a.links.request(2, 1, Bytes.EMPTY, WaitLimit.MAX);
        try (Socket silentToo = accept(proxy, ConnectionType.REQUEST);
            Socket started = RawPeerSocket.open(a, raft);
            Socket dialled = accept(proxy, ConnectionType.RAFT);
            // Each of two members that dial each other must leave the other's attempt alone.
            Socket again = RawPeerSocket.open(a, raft)) {
          RawPeerSocket.awaitEnd(silent);
          RawPeerSocket.awaitEnd(started);
          RawPeerSocket.write(dialled, Preface.accepted(0));
          a.awaitUp(2);
          RawPeerSocket.write(again, MessageCodec.encode(heartbeat(2, 1, 7)));
          await().until(() -> !a.messages.isEmpty());
          a.links.request(2, 1, Bytes.EMPTY, WaitLimit.MAX);
          accept(proxy, ConnectionType.REQUEST).close();
          RawPeerSocket.write(silentToo, Preface.accepted(0));
          RawPeerSocket.awaitEnd(silentToo);
        }
      }
    }
  }

  /**
   * A proxy may also close such connections without a word. The proxies of etcd's tests accept no
   * more after 16 of them, so this one must not be dialled all the time, unlike a peer that
   * answers.
   */
  @Test
  void waitsForAPeerWhoseProxyClosesConnections() throws Exception {
    Preface raft = new Preface(ConnectionType.RAFT, TestPeer.CLUSTER, 2, 1);
    try (ServerSocket proxy = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        ServerSocket answering = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        TestPeer a = new TestPeer(system, 1)) {
      answering.setSoTimeout((int) WaitLimit.MAX.toMillis());
      proxy.setSoTimeout((int) WaitLimit.MAX.toMillis());
      a.links.connect(2, List.of("http://127.0.0.1:" + proxy.getLocalPort()));
      accept(proxy, ConnectionType.RAFT).close();
      a.links.connect(3, List.of("http://127.0.0.1:" + answering.getLocalPort()));
      for (int i = 0; i < 6; i++) {
        try (Socket refused = accept(answering, ConnectionType.RAFT)) {
          RawPeerSocket.write(refused, Bytes.utf8("no"));
        }
      }
      proxy.setSoTimeout(1);
      assertThatThrownBy(proxy::accept).isInstanceOf(SocketTimeoutException.class);
      proxy.setSoTimeout((int) WaitLimit.MAX.toMillis());
      RawPeerSocket.open(a, raft).close();
      accept(proxy, ConnectionType.RAFT).close();
    }
  }

  @Test
  void logsAFailedDialAndTellsItFromARefusal() throws Exception {
    try (LogCapture log = new LogCapture();
        Socket closedPort = RawPeerSocket.closedPort();
        TestPeer a = new TestPeer(system, 1);
        TestPeer b = new TestPeer(system, 2)) {
      String closed = "127.0.0.1:" + closedPort.getLocalPort();
      b.banned.add(1L);
      a.links.connect(2, List.of(b.url()));
      a.links.connect(3, List.of("http://" + closed));
      String line =
          "cannot connect to the peer: http://%s: dial tcp %1$s: connection refused"
              .formatted(closed);
      await().until(() -> log.withValues().contains(line) && a.links.isRefusedBy(2));
      assertThat(a.links.isRefusedBy(3)).isFalse();
      b.banned.clear();
      a.awaitUp(2);
      assertThat(a.links.isRefusedBy(2)).isFalse();
    }
  }

  @Test
  void triesUrlsInTurnAndDialsChangedUrls() throws Exception {
    try (Socket closedPort = RawPeerSocket.closedPort();
        TestPeer a = new TestPeer(system, 1);
        TestPeer b = new TestPeer(system, 2);
        TestPeer moved = new TestPeer(system, 2)) {
      a.links.connect(2, List.of("http://127.0.0.1:" + closedPort.getLocalPort(), b.url()));
      a.awaitUp(2);
      a.links.connect(2, List.of(moved.url()));
      await().until(() -> a.events.size() == 3);
      assertThat(a.events).containsExactly("up 2", "down 2", "up 2");
      a.links.send(heartbeat(1, 2, 1));
      await().until(() -> !moved.messages.isEmpty());
      assertThat(b.messages).isEmpty();
    }
  }

  @Test
  void disconnectStopsMessagesInBothDirections() {
    try (TestPeer a = new TestPeer(system, 1);
        TestPeer b = new TestPeer(system, 2)) {
      a.connect(b);
      b.connect(a);
      a.banned.add(2L);
      a.links.disconnect(2);
      await().until(() -> b.links.connectedFor(1).isZero());
      await().until(() -> a.events.size() == 2);
      await().until(() -> b.events.size() == 2);
      assertThat(a.events).containsExactly("up 2", "down 2");
      // The connection was closed, and then the preface was refused: that process is running.
      assertThat(b.events).containsExactly("up 1", "down 1");
      a.links.send(heartbeat(1, 2, 1));
      b.links.send(heartbeat(2, 1, 1));
      a.banned.clear();
      b.awaitUp(1);
      a.connect(b);
      a.links.send(heartbeat(1, 2, 2));
      b.links.send(heartbeat(2, 1, 2));
      await().until(() -> !a.messages.isEmpty());
      await().until(() -> !b.messages.isEmpty());
      assertThat(b.messages).containsExactly(heartbeat(1, 2, 2));
      assertThat(a.messages).containsExactly(heartbeat(2, 1, 2));
    }
  }

  @Test
  void aNewConnectionOfASenderReplacesItsOldOne() throws Exception {
    try (TestPeer a = new TestPeer(system, 1);
        Socket first =
            RawPeerSocket.open(a, new Preface(ConnectionType.RAFT, TestPeer.CLUSTER, 2, 1));
        Socket second =
            RawPeerSocket.open(a, new Preface(ConnectionType.RAFT, TestPeer.CLUSTER, 2, 1));
        Socket other =
            RawPeerSocket.open(a, new Preface(ConnectionType.RAFT, TestPeer.CLUSTER, 3, 1))) {
      first.setSoTimeout((int) WaitLimit.MAX.toMillis());
      InputStream in = first.getInputStream();
      while (in.read() >= 0) {
        assertThat(in.available()).isLessThan(100);
      }
      RawPeerSocket.write(second, MessageCodec.encode(heartbeat(2, 1, 7)));
      RawPeerSocket.write(other, MessageCodec.encode(heartbeat(3, 1, 8)));
      await().until(() -> a.messages.size() == 2);
    }
  }

  @Test
  void aLatePrefaceOfAnOldConnectionDoesNotReplaceTheNewOne() throws Exception {
    Preface raft = new Preface(ConnectionType.RAFT, TestPeer.CLUSTER, 2, 1);
    try (TestPeer a = new TestPeer(system, 1);
        Socket abandoned = RawPeerSocket.open(a);
        Socket current = RawPeerSocket.open(a, raft)) {
      RawPeerSocket.write(abandoned, raft.encode());
      abandoned.shutdownOutput();
      RawPeerSocket.awaitEnd(abandoned);
      RawPeerSocket.write(current, MessageCodec.encode(heartbeat(2, 1, 7)));
      await().untilAsserted(() -> assertThat(a.messages).containsExactly(heartbeat(2, 1, 7)));
    }
  }

  @Test
  void membersThatDialEachOtherAtOnceReportNoDisconnection() {
    for (int round = 0; round < 200; round++) {
      try (TestPeer a = new TestPeer(system, 1);
          TestPeer b = new TestPeer(system, 2)) {
        a.links.connect(2, List.of(b.url()));
        b.links.connect(1, List.of(a.url()));
        await()
            .pollInterval(Duration.ofMillis(1))
            .until(() -> {
              a.links.send(heartbeat(1, 2, 1));
              b.links.send(heartbeat(2, 1, 1));
              return !a.messages.isEmpty() && !b.messages.isEmpty();
            });
        assertThat(a.links.metrics().of(2).disconnects.sum()).isZero();
        assertThat(b.links.metrics().of(1).disconnects.sum()).isZero();
      }
    }
  }

  @Test
  void closesAConnectionAfterForeignOrMalformedMessages() throws Exception {
    Bytes foreign = MessageCodec.encode(heartbeat(3, 1, 1));
    Bytes misdirected = MessageCodec.encode(heartbeat(2, 4, 1));
    for (Bytes frame : List.of(foreign, misdirected, Bytes.utf8("garbage"))) {
      try (LogCapture log = new LogCapture();
          TestPeer a = new TestPeer(system, 1);
          Socket socket =
              RawPeerSocket.open(a, new Preface(ConnectionType.RAFT, TestPeer.CLUSTER, 2, 1))) {
        OutputStream out = socket.getOutputStream();
        RawPeerSocket.write(socket, frame);
        out.flush();
        RawPeerSocket.awaitEnd(socket);
        await().until(() -> log.withValues().size() == 1);
        assertThat(a.messages).isEmpty();
      }
    }
  }

  @Test
  void closeEndsConnectionsInBothDirections() {
    TestPeer a = new TestPeer(system, 1);
    try (TestPeer b = new TestPeer(system, 2)) {
      a.connect(b);
      b.connect(a);
      a.close();
      await().until(() -> b.links.connectedFor(1).isZero());
    }
  }

  private static TestPeer redialling() {
    Duration never = Duration.ofHours(1);
    LinkTiming timing = TestPeer.timing(never, never, never, Duration.ofMillis(100));
    return new TestPeer(system, TestPeer.CLUSTER, 1, 0, timing);
  }

  /** The next connection of {@code type}. Earlier ones are accepted, as by a healthy peer. */
  private static Socket acceptUntil(ServerSocket proxy, ConnectionType type) throws IOException {
    long deadline = System.nanoTime() + WaitLimit.MAX.toNanos();
    proxy.setSoTimeout((int) WaitLimit.MAX.toMillis());
    while (System.nanoTime() - deadline < 0) {
      Socket socket = proxy.accept();
      try {
        if (Preface.decode(RawPeerSocket.read(socket)).type() == type) {
          return socket;
        }
        RawPeerSocket.write(socket, Preface.accepted(0));
        RawPeerSocket.awaitEnd(socket);
      } catch (IOException replaced) {
        // The next probe has replaced this one.
      }
      socket.close();
    }
    throw new AssertionError("no connection for " + type);
  }

  @Test
  void givesUpASilentConnectionThatAnotherOneOvertakes() throws Exception {
    try (ServerSocket proxy = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        TestPeer a = redialling()) {
      a.links.connect(2, List.of("http://127.0.0.1:" + proxy.getLocalPort()));
      try (Socket lost = acceptUntil(proxy, ConnectionType.RAFT);
          Socket next = acceptUntil(proxy, ConnectionType.RAFT)) {
        RawPeerSocket.awaitEnd(lost);
        RawPeerSocket.write(next, Preface.accepted(0));
        a.awaitUp(2);
      }
    }
  }

  @Test
  void waitsForAPeerThatIsSlowOnEveryConnection() throws Exception {
    try (ServerSocket proxy = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        TestPeer a = redialling()) {
      a.links.connect(2, List.of("http://127.0.0.1:" + proxy.getLocalPort()));
      try (Socket slow = acceptUntil(proxy, ConnectionType.RAFT)) {
        for (int i = 0; i < 3; i++) {
          try (Socket probe = acceptUntil(proxy, ConnectionType.REQUEST)) {
            RawPeerSocket.awaitEnd(probe);
          }
        }
        RawPeerSocket.write(slow, Preface.accepted(0));
        a.awaitUp(2);
      }
    }
  }

  @Test
  void aProbeThatOpensAfterSeveralChecksEndsASilentConnection() throws Exception {
    List<Socket> probes = new ArrayList<>();
    try (ServerSocket proxy = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        TestPeer a = redialling()) {
      a.links.connect(2, List.of("http://127.0.0.1:" + proxy.getLocalPort()));
      try (Socket lost = acceptUntil(proxy, ConnectionType.RAFT)) {
        await()
            .pollInterval(Duration.ofMillis(1))
            .until(() -> {
              Socket next = proxy.accept();
              probes.add(next);
              try {
                if (Preface.decode(RawPeerSocket.read(next)).type() == ConnectionType.RAFT) {
                  return true;
                }
                // Each probe is answered only when three more have been dialled.
                if (probes.size() > 3) {
                  RawPeerSocket.write(probes.get(probes.size() - 4), Preface.accepted(0));
                }
              } catch (IOException replaced) {
                // Only some probes stay that long.
              }
              return false;
            });
        RawPeerSocket.awaitEnd(lost);
      }
    } finally {
      for (Socket probe : probes) {
        probe.close();
      }
    }
  }
}
