package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.WaitLimit;
import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.fake.FakeStore;
import io.quorate.client.fake.Http2FaultProxy;
import io.quorate.client.wire.RpcMethods;
import io.quorate.testkit.Stages;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Which writes are ambiguous when the network or a member fails. */
class AmbiguousWriteTest {
  private final FakeStore store = new FakeStore();
  private final FakeGrpcMember member = new FakeGrpcMember(store);
  private final Http2FaultProxy proxy = new Http2FaultProxy(member);
  private final Client client =
      Client.at(proxy.endpoint()).withoutMemberSync().callTimeout(WaitLimit.MAX).open();

  @AfterEach
  void close() {
    client.close();
    proxy.close();
    member.close();
  }

  /**
   * The member applies a write, but its response is lost; the connection breaks after {@code
   * action}.
   */
  private void isAmbiguousAfter(Http2FaultProxy.FrameAction action) {
    Stages.get(client.get("k"));
    proxy.on(
        "marked",
        (connection, frame) -> {
          connection.mute();
          connection.forward(frame);
          await().until(() -> member.count(RpcMethods.PUT) == 1);
          action.run(connection, frame);
          connection.cut();
        });
    assertThat(Stages.failure(client.put("k", "marked")))
        .isExactlyInstanceOf(ClientException.Ambiguous.class);
    assertThat(member.count(RpcMethods.PUT)).isEqualTo(1);
  }

  @Test
  void writeIsRetriedAfterRefusedStream() {
    Stages.get(client.get("k"));
    proxy.on(
        "marked",
        (connection, frame) -> connection.reset(frame.stream(), Http2FaultProxy.REFUSED_STREAM));
    Stages.get(client.put("k", "marked"));
    assertThat(member.count(RpcMethods.PUT)).isEqualTo(1);
    assertThat(store.revision()).isEqualTo(2);
  }

  @Test
  void writeIsRetriedWhenGoAwayExcludesIt() {
    Stages.get(client.get("k"));
    proxy.on(
        "marked",
        (connection, frame) -> {
          connection.goAway(frame.stream() - 2, Http2FaultProxy.NO_ERROR);
          connection.mute();
        });
    Stages.get(client.put("k", "marked"));
    assertThat(member.count(RpcMethods.PUT)).isEqualTo(1);
    assertThat(store.revision()).isEqualTo(2);
  }

  @Test
  void writeIsAmbiguousWhenConnectionBreaksBeforeItArrives() {
    Stages.get(client.get("k"));
    proxy.on("marked", (connection, frame) -> connection.cut());
    assertThat(Stages.failure(client.put("k", "marked")))
        .isExactlyInstanceOf(ClientException.Ambiguous.class);
    assertThat(member.count(RpcMethods.PUT)).isZero();
  }

  @Test
  void writeIsAmbiguousWhenConnectionBreaksBeforeItsAnswer() {
    isAmbiguousAfter((connection, frame) -> {});
    Stages.get(client.get("k"));
    assertThat(member.count(RpcMethods.PUT)).isEqualTo(1);
    assertThat(store.revision()).isEqualTo(2);
  }

  @Test
  void writeIsAmbiguousWhenGoAwayIncludesIt() {
    isAmbiguousAfter(
        (connection, frame) -> connection.goAway(frame.stream(), Http2FaultProxy.NO_ERROR));
  }

  @Test
  void writeIsAmbiguousAfterEnhanceYourCalm() {
    isAmbiguousAfter((connection, frame) ->
        connection.goAway(frame.stream(), Http2FaultProxy.ENHANCE_YOUR_CALM));
  }

  @Test
  void writeIsAmbiguousWhenItsStreamIsReset() {
    Stages.get(client.get("k"));
    int written = 0;
    for (int code :
        new int[] {
          Http2FaultProxy.INTERNAL_ERROR,
          Http2FaultProxy.ENHANCE_YOUR_CALM,
          Http2FaultProxy.NO_ERROR
        }) {
      proxy.on(
          "marked",
          (connection, frame) -> {
            connection.forward(frame);
            connection.reset(frame.stream(), code);
          });
      member.on(RpcMethods.PUT, FakeGrpcMember.Call::perform);
      assertThat(Stages.failure(client.put("k", "marked")))
          .as("code %s", code)
          .isExactlyInstanceOf(ClientException.Ambiguous.class);
      // The member may see the last write late or not at all.
      assertThat(member.count(RpcMethods.PUT)).isLessThanOrEqualTo(++written);
    }
  }

  @Test
  void readsAreRetriedWhateverBreaks() {
    Stages.get(client.put("k", "v"));
    proxy.on(
        "read-1",
        (connection, frame) -> connection.reset(frame.stream(), Http2FaultProxy.INTERNAL_ERROR));
    proxy.on("read-2", (connection, frame) -> connection.cut());
    proxy.on(
        "read-3",
        (connection, frame) ->
            connection.goAway(frame.stream(), Http2FaultProxy.ENHANCE_YOUR_CALM));
    proxy.on(
        "read-4",
        (connection, frame) -> connection.reset(frame.stream(), Http2FaultProxy.ENHANCE_YOUR_CALM));
    proxy.on("read-5", (connection, frame) -> connection.goAway(0, Http2FaultProxy.NO_ERROR));
    for (int i = 1; i <= 5; i++) {
      assertThat(Stages.get(client.get("read-" + i))).isEmpty();
    }
  }
}
