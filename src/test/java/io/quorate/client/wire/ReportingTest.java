package io.quorate.client.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.EtcdError;
import io.quorate.base.WaitLimit;
import io.quorate.client.CallListener;
import io.quorate.client.Client;
import io.quorate.client.ClientBuilder;
import io.quorate.client.ClientException;
import io.quorate.client.ConnectionState;
import io.quorate.client.ConnectionState.Status;
import io.quorate.client.VirtualClock;
import io.quorate.client.Watch;
import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.fake.FakeStore;
import io.quorate.client.fake.Http2FaultProxy;
import io.quorate.testkit.SignalRecorder;
import io.quorate.testkit.Stages;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The state, the log and the call listeners of a client. */
class ReportingTest {
  private final FakeGrpcMember member = new FakeGrpcMember(new FakeStore());
  private final Http2FaultProxy endpoint = new Http2FaultProxy(member);
  private final ClientBuilder builder =
      Client.at(endpoint.endpoint()).withoutMemberSync().callTimeout(WaitLimit.MAX);
  private final Logger logger = Logger.getLogger("io.quorate.client");
  private final List<String> lines = new CopyOnWriteArrayList<>();
  private final List<String> events = new CopyOnWriteArrayList<>();
  private final Handler handler =
      new Handler() {
        @Override
        public void publish(LogRecord line) {
          if (line.getMessage().contains(endpoint.endpoint())) {
            lines.add(line.getLevel() + " " + line.getMessage());
          }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
      };

  @BeforeEach
  void listen() {
    logger.addHandler(handler);
  }

  @AfterEach
  void close() {
    logger.removeHandler(handler);
    endpoint.close();
    member.close();
  }

  private CallListener.Call record(String method) {
    events.add("start " + method);
    return new CallListener.Call() {
      @Override
      public void onRetry(String where, String reason) {
        events.add("retry " + where + " " + reason);
      }

      @Override
      public void onEnd(@Nullable Throwable failure) {
        events.add("end " + (failure == null ? "OK" : failure.getClass().getSimpleName()));
      }
    };
  }

  @Test
  void aProgramThatOnlyWatchesGetsOneLineForAnOutageAndOneForItsEnd() {
    endpoint.setMode(Http2FaultProxy.Mode.REFUSE);
    SignalRecorder<ConnectionState> states = new SignalRecorder<>();
    try (Client client = builder.open()) {
      client.connectionStates().subscribe(states);
      client.watch(Watch.prefix("app/").withList()).subscribe(new SignalRecorder<>(1));
      await().until(() -> endpoint.dials() > 3);
      assertThat(client.connectionState().status()).isEqualTo(Status.UNAVAILABLE);
      assertThat(client.connectionState().detail()).contains(endpoint.endpoint());
      endpoint.setMode(Http2FaultProxy.Mode.PASS);
      await().until(() -> lines.size() > 1);
      await().until(() -> states.items().stream().anyMatch(is -> is.status() == Status.READY));
    }
    assertThat(lines).hasSize(2);
    assertThat(lines.get(0)).startsWith("WARNING cannot connect to the cluster");
    assertThat(lines.get(1)).startsWith("INFO connected to the cluster");
    await().until(states::isComplete);
    assertThat(states.items())
        .map(ConnectionState::status)
        .endsWith(Status.UNAVAILABLE, Status.READY, Status.CLOSED);
    assertThat(states.hasViolation()).isFalse();
  }

  @Test
  void aConnectionThatComesBackAtOnceIsNotLogged() {
    try (Client client = builder.open()) {
      Stages.get(client.get("k"));
      endpoint.cut();
      Stages.get(client.get("k"));
    }
    assertThat(lines).isEmpty();
  }

  @Test
  void oneSlowDialAtTheStartIsNotLogged() {
    endpoint.setMode(Http2FaultProxy.Mode.HOLD);
    VirtualClock clock = new VirtualClock();
    try (Client client = clock.open(builder)) {
      // A dial times out after 2 s.
      assertThat(clock.advanceUntil(() -> !lines.isEmpty())).isGreaterThan(Duration.ofSeconds(4));
      assertThat(client.connectionState().status()).isEqualTo(Status.UNAVAILABLE);
    }
  }

  @Test
  void theLogCanBeOmitted() {
    endpoint.setMode(Http2FaultProxy.Mode.REFUSE);
    try (Client client = builder.withoutConnectionLog().open()) {
      await().until(() -> endpoint.dials() > 2);
      assertThat(client.connectionState().status()).isEqualTo(Status.UNAVAILABLE);
    }
    assertThat(lines).isEmpty();
  }

  @Test
  void aLateSubscriberGetsTheLastState() {
    Client client = builder.open();
    client.close();
    SignalRecorder<ConnectionState> states = new SignalRecorder<>(1);
    client.connectionStates().subscribe(states);
    assertThat(states.items()).map(ConnectionState::status).containsExactly(Status.CLOSED);
    assertThat(states.isComplete()).isTrue();
  }

  @Test
  void listenerSeesRetriesAndEachEndOnce() {
    member.on(
        RpcMethods.RANGE,
        call -> {
          member.resume(RpcMethods.RANGE);
          call.fail(EtcdError.LEADER_CHANGED);
        });
    member.on(RpcMethods.PUT, call -> call.fail(EtcdError.PERMISSION_DENIED));
    member.on(RpcMethods.DELETE, call -> {});
    try (Client client = builder.listener(this::record).open()) {
      Stages.get(client.get("k"));
      Stages.failure(client.put("k", "v"));
      client.delete("k").toCompletableFuture().cancel(false);
    }
    assertThat(events)
        .containsExactly(
            "start etcdserverpb.KV/Range",
            "retry http://" + endpoint.endpoint() + " etcdserver: leader changed",
            "end OK",
            "start etcdserverpb.KV/Put",
            "end Refused",
            "start etcdserverpb.KV/DeleteRange",
            "end CancellationException");
  }

  @Test
  void aListenerThatThrowsHarmsNeitherTheCallNorOtherListeners() {
    CallListener atStart =
        method -> {
          throw new IllegalStateException("expected");
        };
    CallListener atEnd = method -> failure -> atStart.onStart(method);
    try (Client client = builder.listener(atStart).listener(atEnd).listener(this::record).open()) {
      assertThat(Stages.get(client.put("k", "v")).revision()).isEqualTo(2);
    }
    assertThat(events).containsExactly("start etcdserverpb.KV/Put", "end OK");
  }

  @Test
  void unwrapRemovesOnlyTheWrappersOfFutures() {
    Throwable own = new IllegalStateException(new ClientException.Closed());
    assertThat(ClientException.unwrap(new CompletionException(new ExecutionException(own))))
        .isSameAs(own);
  }
}
