package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.EtcdError;
import io.quorate.base.WaitLimit;
import io.quorate.client.ConnectionState.Status;
import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.fake.FakeStore;
import io.quorate.client.wire.RpcMethods;
import io.quorate.testkit.SignalRecorder;
import io.quorate.testkit.Stages;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A supplier that learns of a rotation later than the cluster. */
class LateCredentialsTest {
  private static final String REJECTED = EtcdError.INVALID_AUTH_TOKEN.text();

  private final FakeStore store = new FakeStore();
  @AutoClose private final FakeGrpcMember member = new FakeGrpcMember(store);
  private final ClientBuilder builder = Client.at(member.endpoint()).callTimeout(WaitLimit.MAX);
  private final Logger logger = Logger.getLogger("io.quorate.client");
  private final List<String> lines = new CopyOnWriteArrayList<>();
  private volatile String token = "t1";

  @BeforeEach
  void listen() {
    store.requireTokens();
    logger.setFilter(line -> lines.add(line.getMessage()));
  }

  @AfterEach
  void stopListening() {
    logger.setFilter(null);
  }

  @Test
  void lateTokenIsAnOutageThatIsLoggedOnce() {
    try (Client client = builder.token(() -> token).open()) {
      Stages.get(client.put("k", "v"));
      for (int rotations = 1; rotations <= 2; rotations++) {
        store.requireTokens();
        for (int i = 0; i < 3; i++) {
          assertThat(Stages.failure(client.put("k", "v")))
              .isExactlyInstanceOf(ClientException.Unavailable.class)
              .hasMessage("the supplier of credentials has a token that was refused: " + REJECTED);
        }
        token = "t" + (rotations + 1);
        Stages.get(client.put("k", "v"));
        assertThat(lines).filteredOn(line -> line.contains("has a token")).hasSize(rotations);
      }
    }
  }

  @Test
  void tokensOfASuppliedPasswordThatAreAllRejectedAreAnOutage() {
    member.on(RpcMethods.PUT, call -> call.fail(EtcdError.INVALID_AUTH_TOKEN));
    try (Client client = builder.user("root", () -> "secret").open()) {
      assertThat(Stages.failure(client.put("k", "v")))
          .isExactlyInstanceOf(ClientException.Unavailable.class)
          .hasMessageEndingWith(REJECTED);
    }
  }

  @Test
  void tokenThatIsRenewedInTimeIsNotLogged() {
    try (Client client = builder.token(() -> token).open()) {
      Stages.get(client.put("k", "v"));
      store.requireTokens();
      token = "t2";
      Stages.get(client.put("k", "v"));
      assertThat(lines).noneMatch(line -> line.contains("has a token"));
    }
  }

  @Test
  void refusedTokenIsTriedAgainSinceTheClusterMayBeLate() {
    token = "t2";
    try (Client client = builder.token(() -> token).open()) {
      assertThat(Stages.failure(client.get("k"))).isInstanceOf(ClientException.Unavailable.class);
      store.requireTokens();
      Stages.get(client.get("k"));
    }
  }

  @Test
  void watchOutlastsALateToken() {
    member.refuseWatches = REJECTED;
    try (Client client = builder.token(() -> token).open()) {
      SignalRecorder<WatchSignal> signals = new SignalRecorder<>();
      client.watch(Watch.of("k")).subscribe(signals);
      await().until(() -> member.watches().size() > 6 || signals.isOver());
      member.refuseWatches = "";
      await().until(() -> !signals.items().isEmpty() || signals.isOver());
      assertThat(signals.isOver()).isFalse();
    }
  }

  @Test
  void stateAndWarningNameTheRefusalOfALatePassword() {
    member.on(RpcMethods.MEMBER_LIST, call -> call.fail(EtcdError.USER_EMPTY));
    member.on(RpcMethods.AUTHENTICATE, call -> call.fail(EtcdError.AUTH_FAILED));
    try (Client client = builder.user("alice", () -> "old").open()) {
      await().until(() -> lines.stream().anyMatch(line -> line.contains(member.endpoint())));
      assertThat(client.connectionState().status()).isEqualTo(Status.UNAVAILABLE);
      assertThat(client.connectionState().detail()).contains(EtcdError.AUTH_FAILED.text());
      assertThat(lines)
          .filteredOn(line -> line.contains(member.endpoint()))
          .allMatch(line -> line.contains(EtcdError.AUTH_FAILED.text()));
    }
  }
}
