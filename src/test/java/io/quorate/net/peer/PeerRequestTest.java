package io.quorate.net.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.Bytes;
import io.quorate.base.WaitLimit;
import io.quorate.net.peer.LinkException.Reason;
import io.quorate.net.tls.TlsContext;
import io.quorate.testkit.Stages;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;

class PeerRequestTest extends PeerFixture {
  private static LinkException failure(CompletionStage<Bytes> stage) {
    try {
      Bytes unexpected = stage.toCompletableFuture().join();
      throw new AssertionError("answered: " + unexpected);
    } catch (CompletionException e) {
      assertThat(e.getCause()).isInstanceOf(LinkException.class);
      return (LinkException) e.getCause();
    }
  }

  @Test
  void answersARequest() {
    try (TestPeer a = new TestPeer(system, 1);
        TestPeer b = new TestPeer(system, 2)) {
      b.answer =
          asked ->
              CompletableFuture.completedFuture(
                  Bytes.utf8(asked.from() + " " + asked.kind() + " " + asked.request().utf8()));
      a.links.connect(2, List.of(b.url()));
      assertThat(Stages.get(a.links.request(2, 7, Bytes.utf8("why"), WaitLimit.MAX)).utf8())
          .isEqualTo("1 7 why");
      assertThat(Stages.get(a.links.request(2, 8, Bytes.EMPTY, WaitLimit.MAX)).utf8())
          .isEqualTo("1 8 ");
    }
  }

  @Test
  void answersConcurrentRequestsAsTheyComplete() {
    try (TestPeer a = new TestPeer(system, 1);
        TestPeer b = new TestPeer(system, 2)) {
      Queue<Runnable> ready = new ConcurrentLinkedQueue<>();
      b.answer =
          asked -> {
            CompletableFuture<Bytes> later = new CompletableFuture<>();
            ready.add(() -> later.complete(asked.request()));
            return later;
          };
      a.connect(b);
      List<CompletionStage<Bytes>> stages = new ArrayList<>();
      for (int i = 0; i < LinkLimits.REQUESTS_MAX; i++) {
        stages.add(a.links.request(2, 1, Bytes.ofLong(i), WaitLimit.MAX));
      }
      assertThat(failure(a.links.request(2, 1, Bytes.EMPTY, WaitLimit.MAX)).reason())
          .isEqualTo(Reason.TOO_MANY);
      await().until(() -> ready.size() == LinkLimits.REQUESTS_MAX);
      List<Runnable> backwards = new ArrayList<>(ready);
      Collections.reverse(backwards);
      backwards.forEach(Runnable::run);
      for (int i = 0; i < stages.size(); i++) {
        assertThat(Stages.get(stages.get(i))).isEqualTo(Bytes.ofLong(i));
      }
      b.answer = asked -> CompletableFuture.completedFuture(asked.request());
      assertThat(Stages.get(a.links.request(2, 1, Bytes.ofLong(-1), WaitLimit.MAX)))
          .isEqualTo(Bytes.ofLong(-1));
    }
  }

  @Test
  void aRequestTimesOutAndOthersContinue() {
    try (TestPeer a = new TestPeer(system, 1);
        TestPeer b = new TestPeer(system, 2)) {
      b.answer =
          asked ->
              asked.kind() == 1
                  ? new CompletableFuture<>()
                  : CompletableFuture.completedFuture(asked.request());
      a.connect(b);
      CompletionStage<Bytes> never = a.links.request(2, 1, Bytes.EMPTY, Duration.ofMillis(100));
      assertThat(failure(never).reason()).isEqualTo(Reason.TIMED_OUT);
      assertThat(Stages.get(a.links.request(2, 2, Bytes.utf8("x"), WaitLimit.MAX)).utf8())
          .isEqualTo("x");
    }
  }

  @Test
  void aRefusalCarriesItsText() {
    try (TestPeer a = new TestPeer(system, 1);
        TestPeer b = new TestPeer(system, 2)) {
      a.connect(b);
      b.answer = asked -> CompletableFuture.failedFuture(new IllegalStateException("not now\nx"));
      LinkException failed = failure(a.links.request(2, 1, Bytes.EMPTY, WaitLimit.MAX));
      assertThat(failed.reason()).isEqualTo(Reason.REFUSED);
      assertThat(failed).hasMessage("not now x");
      b.answer =
          asked -> {
            throw new IllegalStateException("thrown");
          };
      LinkException thrown = failure(a.links.request(2, 1, Bytes.EMPTY, WaitLimit.MAX));
      assertThat(thrown.reason()).isEqualTo(Reason.REFUSED);
      assertThat(thrown).hasMessage("thrown");
    }
  }

  @Test
  void reportsAnUnreachablePeer() throws Exception {
    try (Socket closedPort = RawPeerSocket.closedPort();
        TestPeer a = new TestPeer(system, 1)) {
      String url = "http://127.0.0.1:" + closedPort.getLocalPort();
      assertThat(failure(a.links.request(2, 1, Bytes.EMPTY, WaitLimit.MAX)).reason())
          .isEqualTo(Reason.UNREACHABLE);
      a.links.connect(2, List.of(url));
      assertThat(failure(a.links.request(2, 1, Bytes.EMPTY, WaitLimit.MAX)).reason())
          .isEqualTo(Reason.UNREACHABLE);
      assertThat(
              failure(
                      PeerTransport.requestUrl(
                          system, TlsContext.none(), url, 1, Bytes.EMPTY, WaitLimit.MAX))
                  .reason())
          .isEqualTo(Reason.UNREACHABLE);
    }
  }

  /** Even if a connection ends at once, the next request opens another. */
  @Test
  void neverUsesAClosedConnection() throws Exception {
    try (Socket closedPort = RawPeerSocket.closedPort();
        TestPeer a = new TestPeer(system, 1)) {
      a.links.connect(2, List.of("http://127.0.0.1:" + closedPort.getLocalPort()));
      for (int i = 0; i < 300; i++) {
        assertThat(failure(a.links.request(2, 1, Bytes.EMPTY, WaitLimit.MAX)).reason())
            .isEqualTo(Reason.UNREACHABLE);
      }
    }
  }

  @Test
  void failsRequestsInFlightWhenThePeerCloses() {
    try (TestPeer a = new TestPeer(system, 1)) {
      TestPeer b = new TestPeer(system, 2);
      a.connect(b);
      CompletableFuture<Bytes> asked = new CompletableFuture<>();
      b.answer =
          question -> {
            asked.complete(question.request());
            return new CompletableFuture<>();
          };
      CompletionStage<Bytes> stage = a.links.request(2, 1, Bytes.utf8("q"), WaitLimit.MAX);
      asked.join();
      b.close();
      assertThat(failure(stage).reason()).isEqualTo(Reason.BROKEN);
    }
  }

  @Test
  void nonMembersMaySendAllowedRequests() {
    try (TestPeer b = new TestPeer(system, 2)) {
      b.banned.add(0L);
      b.answer = asked -> CompletableFuture.completedFuture(Bytes.utf8("for " + asked.from()));
      assertThat(
              Stages.get(
                      PeerTransport.requestUrl(
                          system, TlsContext.none(), b.url(), 1, Bytes.EMPTY, WaitLimit.MAX))
                  .utf8())
          .isEqualTo("for 0");
      LinkException refused =
          failure(
              PeerTransport.requestUrl(
                  system, TlsContext.none(), b.url(), 2, Bytes.EMPTY, WaitLimit.MAX));
      assertThat(refused.reason()).isEqualTo(Reason.REFUSED);
      assertThat(refused).hasMessage("non-members may not send requests of kind 2");
    }
  }

  @Test
  void nonMemberThatGivesUpClosesItsConnection() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        LogCapture log = new LogCapture()) {
      String url = "http://127.0.0.1:" + silent.getLocalPort();
      failure(
          PeerTransport.requestUrl(
              system, TlsContext.none(), url, 1, Bytes.EMPTY, Duration.ofMillis(500)));
      // Not the time-out of the preface, which would be logged.
      silent.setSoTimeout(1);
      try (Socket accepted = silent.accept()) {
        RawPeerSocket.awaitEnd(accepted);
      } catch (SocketTimeoutException neverDialled) {
        // It has given up even earlier.
      }
      await().during(Duration.ofMillis(100)).until(() -> log.withValues().isEmpty());
    }
  }

  @Test
  void refusesARemovedMember() {
    try (TestPeer a = new TestPeer(system, 1);
        TestPeer b = new TestPeer(system, 2)) {
      b.banned.add(1L);
      a.links.connect(2, List.of(b.url()));
      LinkException refused = failure(a.links.request(2, 1, Bytes.EMPTY, WaitLimit.MAX));
      assertThat(refused.reason()).isEqualTo(Reason.REFUSED);
      assertThat(refused).hasMessage("not a member of the cluster: 1");
    }
  }

  @Test
  void limitsRequestsAndResponsesToFourMebibytes() {
    try (TestPeer a = new TestPeer(system, 1);
        TestPeer b = new TestPeer(system, 2)) {
      a.connect(b);
      Bytes most = Bytes.wrap(new byte[LinkLimits.REQUEST_BYTES_MAX]);
      assertThat(Stages.get(a.links.request(2, 1, most, WaitLimit.MAX))).isEqualTo(most);
      Bytes more = Bytes.wrap(new byte[LinkLimits.REQUEST_BYTES_MAX + 1]);
      assertThat(failure(a.links.request(2, 1, more, WaitLimit.MAX)).reason())
          .isEqualTo(Reason.REFUSED);
      b.answer = asked -> CompletableFuture.completedFuture(more);
      assertThat(failure(a.links.request(2, 1, Bytes.EMPTY, WaitLimit.MAX)))
          .hasMessage("response of 4194305 bytes, at most 4194304");
    }
  }
}
