package io.quorate.examples;

import static io.quorate.testkit.Stages.failure;
import static io.quorate.testkit.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Compare;
import io.quorate.client.KeyValue;
import io.quorate.client.Put;
import io.quorate.client.Txn;
import io.quorate.client.fake.Http2FaultProxy;
import io.quorate.testkit.StoreFixture;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Takes every branch of {@link Once}, through a proxy that loses or delays messages. */
class OnceTest extends StoreFixture {
  private static final String OWNER = "first-owner";

  private Http2FaultProxy proxy;
  private Client behind;

  /** Delivers a request that the client has given up. */
  private interface LateRequest {
    void deliver() throws IOException;
  }

  @BeforeEach
  void connect() {
    proxy = new Http2FaultProxy(port);
    behind = clientAt(proxy.endpoint()).open();
  }

  @AfterEach
  void disconnect() {
    behind.close();
    proxy.close();
  }

  private long appliedIndex() {
    return get(client.maintenance().status()).raft().appliedIndex();
  }

  private void deliverAndAwait(LateRequest request) throws IOException {
    long before = appliedIndex();
    request.deliver();
    await().until(() -> appliedIndex() > before);
  }

  /** The next write is executed, and the connection breaks before its response arrives. */
  private void dropResponse() {
    proxy.on(
        OWNER,
        (connection, frame) -> {
          connection.mute();
          deliverAndAwait(() -> connection.forward(frame));
          connection.cut();
        });
  }

  /** The next write fails for the client, while it is still on its way to the member. */
  private CompletionStage<LateRequest> delayRequest() {
    CompletableFuture<LateRequest> late = new CompletableFuture<>();
    proxy.on(
        OWNER,
        (connection, frame) -> {
          late.complete(() -> connection.forward(frame));
          connection.resetClient(frame.stream(), Http2FaultProxy.INTERNAL_ERROR);
        });
    return late;
  }

  private void wasWrittenOnceBy(String owner) {
    KeyValue stored = get(client.get("k")).orElseThrow();
    assertThat(stored.valueText()).isEqualTo(owner);
    assertThat(stored.version()).isEqualTo(1);
  }

  @Test
  void firstCallerWins() {
    assertThat(get(Once.create(behind, "k", OWNER))).isTrue();
    assertThat(get(Once.create(behind, "k", "other"))).isFalse();
    wasWrittenOnceBy(OWNER);
  }

  @Test
  void winnerLearnsItDespiteALostResponse() {
    dropResponse();
    assertThat(get(Once.create(behind, "k", OWNER))).isTrue();
    assertThat(proxy.dials()).isGreaterThan(1);
    wasWrittenOnceBy(OWNER);
  }

  @Test
  void loserLearnsItDespiteALostResponse() {
    get(client.put("k", "other"));
    dropResponse();
    assertThat(get(Once.create(behind, "k", OWNER))).isFalse();
    assertThat(proxy.dials()).isGreaterThan(1);
    wasWrittenOnceBy("other");
  }

  @Test
  void delayedWriteChangesNothingAfterTheAnswer() throws IOException {
    CompletionStage<LateRequest> late = delayRequest();
    assertThat(get(Once.create(behind, "k", OWNER))).isTrue();
    deliverAndAwait(get(late));
    wasWrittenOnceBy(OWNER);
  }

  /** Why the example writes again instead of reading. */
  @Test
  void delayedWriteMayFollowAReadThatFoundNothing() throws IOException {
    CompletionStage<LateRequest> late = delayRequest();
    assertThat(failure(behind.txn(Txn.when(Compare.absent("k")).then(Put.of("k", OWNER)))))
        .isInstanceOf(ClientException.Ambiguous.class);
    assertThat(get(behind.get("k"))).isEmpty();
    deliverAndAwait(get(late));
    wasWrittenOnceBy(OWNER);
  }

  @Test
  void staysAmbiguousIfTheSecondAttemptFails() {
    dropResponse();
    proxy.on(OWNER, (connection, frame) -> behind.close());
    assertThat(ClientException.unwrap(failure(Once.create(behind, "k", OWNER))))
        .isInstanceOf(ClientException.Ambiguous.class);
    wasWrittenOnceBy(OWNER);
  }

  @Test
  void passesOnARefusal() {
    assertThat(ClientException.unwrap(failure(Once.create(behind, "", OWNER))))
        .isInstanceOf(ClientException.Refused.class);
  }
}
