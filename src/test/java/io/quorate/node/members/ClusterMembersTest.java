package io.quorate.node.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.Bytes;
import io.quorate.base.WaitLimit;
import io.quorate.core.raft.Message;
import io.quorate.net.peer.LinkListener;
import io.quorate.net.peer.LinkTiming;
import io.quorate.net.peer.LogCapture;
import io.quorate.net.peer.PeerTransport;
import io.quorate.net.tls.TlsContext;
import io.quorate.platform.freeports.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests how a process asks a cluster for its members. */
class ClusterMembersTest {
  private static final long CLUSTER = 7;

  @AutoClose("terminate")
  private final ActorSystem system = ActorSystem.create("asked");

  /** Answers each request with {@code answer}. */
  private record Answering(CompletionStage<Bytes> answer) implements LinkListener {
    @Override
    public long incarnation() {
      return 0;
    }

    @Override
    public boolean admits(long member) {
      return true;
    }

    @Override
    public void onMessage(Message message) {}

    @Override
    public void onUp(long member) {}

    @Override
    public void onDown(long member, boolean refused) {}

    @Override
    public CompletionStage<Bytes> onRequest(long from, int kind, Bytes request) {
      return answer;
    }

    @Override
    public boolean answersNonMembers(int kind) {
      return true;
    }

    @Override
    public CompletionStage<Bytes> onTransfer(
        long from, Bytes header, Source<Bytes, NotUsed> chunks) {
      return answer;
    }
  }

  /** Starts a member that gives {@code answer}; its URL. */
  private String listen(long id, CompletionStage<Bytes> answer) {
    return listen(id, answer, 0);
  }

  private String listen(long id, CompletionStage<Bytes> answer, int port) {
    PeerTransport.Endpoint any =
        new PeerTransport.Endpoint(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), port), false);
    PeerTransport.Settings settings =
        new PeerTransport.Settings(
            CLUSTER, id, List.of(any), LinkTiming.DEFAULT, TlsContext.none());
    PeerTransport bound;
    try {
      bound = PeerTransport.bind(system, settings, new Answering(answer));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return "http://127.0.0.1:" + ((InetSocketAddress) bound.addresses().get(0)).getPort();
  }

  private CompletableFuture<List<Long>> fetch(String... urls) {
    MembersClient patient = new MembersClient(() -> system, TlsContext.none(), Duration.ofHours(1));
    return CompletableFuture.supplyAsync(
            () -> patient.fetch(List.of(urls)).stream().map(ClusterMembers::id).toList())
        .orTimeout(WaitLimit.SECONDS, TimeUnit.SECONDS);
  }

  @Test
  void theFirstAnswerSuffices() {
    String silent = listen(1, new CompletableFuture<>());
    Bytes members = new ClusterMembers(CLUSTER, 0, List.of(), List.of()).encode();
    String answers = listen(2, CompletableFuture.completedFuture(PeerRequest.wrap(members, null)));
    assertThat(fetch(silent, answers).join()).containsExactly(CLUSTER);
  }

  @Test
  void endsWithoutAnAnswerIfAllRefuse() {
    String refuses = listen(1, CompletableFuture.failedFuture(new IllegalStateException("no")));
    assertThat(fetch(refuses, refuses).join()).isEmpty();
  }

  @Test
  void anAnswerHoldsTenYearsOfRemovedMembers() {
    List<Long> removed = LongStream.rangeClosed(1, 3_653).boxed().toList();
    Bytes members = new ClusterMembers(CLUSTER, 0, List.of(), removed).encode();
    String url = listen(1, CompletableFuture.completedFuture(PeerRequest.wrap(members, null)));
    assertThat(fetch(url).join()).containsExactly(CLUSTER);
  }

  @Test
  void aMemberThatJoinsAsksUntilAPeerAnswers() throws Exception {
    int port = FreePorts.find(1).get(0);
    String late = "http://127.0.0.1:" + port;
    String refuses = listen(1, CompletableFuture.failedFuture(new IllegalStateException("no")));
    String silent = listen(2, new CompletableFuture<>());
    MembersClient patient = new MembersClient(() -> system, TlsContext.none(), Duration.ofHours(1));
    try (LogCapture log = LogCapture.of(JoinInquiry.class.getName());
        JoinInquiry inquiry = new JoinInquiry(List.of(silent, refuses, late), patient)) {
      CompletableFuture<ClusterMembers> answer = inquiry.start(WaitLimit.MAX);
      await()
          .untilAsserted(() ->
              assertThat(inquiry.reasons().split("; "))
                  .containsExactly(
                      silent + ": no response",
                      refuses + ": no",
                      late + ": dial tcp 127.0.0.1:" + port + ": connection refused"));
      await().until(() -> log.lines().size() >= 2);
      Bytes members = new ClusterMembers(CLUSTER, 0, List.of(), List.of()).encode();
      listen(3, CompletableFuture.completedFuture(PeerRequest.wrap(members, null)), port);
      assertThat(answer.get().id()).isEqualTo(CLUSTER);
      assertThat(log.lines()).containsOnly("failed to get cluster response");
    }
  }
}
