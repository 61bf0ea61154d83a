package io.quorate.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.StreamHandler;
import io.quorate.net.grpc.StreamMethod;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class RequireLeaderInterceptorTest {
  private static final RequestContext CONTEXT =
      RequestContext.of("/etcdserverpb.Watch/Watch", Map.of("hasleader", "true"));

  private final FakeMemberFacts facts = new FakeMemberFacts();
  private final RequireLeaderInterceptor interceptor = new RequireLeaderInterceptor(facts);
  private final FakeResponseStream out = new FakeResponseStream();
  private final List<String> calls = new CopyOnWriteArrayList<>();
  private final Thread scheduler = new Thread(this::loseLeader);

  private void loseLeader() {
    facts.leader = false;
    for (int i = 0; i < 3; i++) {
      interceptor.check();
    }
  }

  /** A handler whose stream ends for want of a leader while it handles a message. */
  private final class Handler implements StreamHandler {
    @Override
    public void onMessage(byte[] message) {
      scheduler.start();
      await()
          .until(() ->
              Set.of(Thread.State.BLOCKED, Thread.State.TERMINATED).contains(scheduler.getState()));
      calls.add("message");
    }

    @Override
    public void onHalfClose() {
      calls.add("half-close");
    }

    @Override
    public void onCancel() {
      calls.add("cancel");
    }
  }

  @Test
  void cancelsAStreamAfterItsCurrentMessageAndOnlyOnce() throws Exception {
    StreamHandler stream =
        interceptor.stream("/etcdserverpb.Watch/Watch", (context, o) -> new Handler())
            .open(CONTEXT, out);
    stream.onMessage(new byte[0]);
    scheduler.join();
    stream.onHalfClose();
    stream.onCancel();
    assertThat(calls).containsExactly("message", "cancel");
    assertThat(out.status()).isEqualTo("unavailable etcdserver: no leader");
  }

  @Test
  void theGoClientTriesAnotherEndpointBeforeItHearsOfNoLeader() {
    RequestContext go =
        RequestContext.of(CONTEXT.path(), Map.of("hasleader", "true", "client-api-version", "3.7"));
    StreamMethod watch = interceptor.stream(go.path(), (context, o) -> new Handler());
    watch.open(go, out);
    loseLeader();
    assertThat(out.status()).isEqualTo("unavailable there is no connection available");
    assertThatThrownBy(() -> watch.open(go, new FakeResponseStream()))
        .hasMessageContaining("no leader");
  }
}
