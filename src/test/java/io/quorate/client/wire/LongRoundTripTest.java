package io.quorate.client.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.client.Client;
import io.quorate.client.ClientBuilder;
import io.quorate.client.ConnectionState.Status;
import io.quorate.client.Lease;
import io.quorate.client.VirtualClock;
import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.fake.FakeStore;
import io.quorate.client.fake.Http2FaultProxy;
import io.quorate.client.fake.Http2FaultProxy.Mode;
import io.quorate.net.sockets.SilentPort;
import io.quorate.testkit.Stages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Links on which each response takes longer than the client waits on a fast one. */
class LongRoundTripTest {
  private static final Duration SLOW = Duration.ofMillis(1_200);

  private final VirtualClock clock = new VirtualClock();
  private final FakeStore store = new FakeStore();
  @AutoClose private final FakeGrpcMember one = new FakeGrpcMember(store);
  @AutoClose private final FakeGrpcMember two = new FakeGrpcMember(store);
  @AutoClose private final Http2FaultProxy link = new Http2FaultProxy(one);
  private final Queue<Delayed> delayed = new ConcurrentLinkedQueue<>();

  private record Delayed(long dueNanos, FakeGrpcMember.Call<?, ?> call) {}

  private static ClientBuilder at(String... endpoints) {
    return Client.at(endpoints).withoutMemberSync();
  }

  private void delay(FakeGrpcMember member, Duration roundTrip, RpcMethod<?, ?>... methods) {
    for (RpcMethod<?, ?> method : methods) {
      member.on(
          method, call -> delayed.add(new Delayed(clock.nanoTime() + roundTrip.toNanos(), call)));
    }
  }

  /** Advances until {@code isDone} or for {@code most}, and delivers the delayed responses. */
  private void run(Client client, Duration most, BooleanSupplier isDone) {
    long end = clock.nanoTime() + most.toNanos();
    clock.advanceUntil(
        client,
        () -> {
          while (!delayed.isEmpty() && delayed.element().dueNanos() <= clock.nanoTime()) {
            delayed.remove().call().answer();
          }
          return isDone.getAsBoolean() || clock.nanoTime() >= end;
        });
  }

  private static boolean uses(Client client, FakeGrpcMember member) {
    return isReady(client) && client.connectionState().detail().contains(member.endpoint());
  }

  private static boolean isReady(Client client) {
    return client.connectionState().status() == Status.READY;
  }

  /** Returns once the client has timed out its first two dials, before it begins a third. */
  private Client openWithOverdueDial() {
    link.setMode(Mode.HOLD);
    Client client = clock.open(at(link.endpoint()));
    await().until(() -> link.dials() == 1);
    clock.advance(Duration.ofMillis(4_060));
    return client;
  }

  @Test
  void overdueDialMayStillSucceed() {
    try (Client client = openWithOverdueDial()) {
      assertThat(client.connectionState().status()).isEqualTo(Status.UNAVAILABLE);
      link.setMode(Mode.PASS);
      await().until(() -> isReady(client));
    }
  }

  @Test
  void overdueDialReportsWhyItFailed() {
    try (Client client = openWithOverdueDial()) {
      link.cut();
      await().until(() -> client.connectionState().detail().contains("it closed the connection"));
    }
  }

  @Test
  void keepsAtMostTwoDialsToAnAddressThatDoesNotAccept() throws IOException {
    try (SilentPort silent = new SilentPort()) {
      int port = silent.address().getPort();
      long others = dialsTo(port);
      try (Client client = clock.open(at("127.0.0.1:" + port))) {
        clock.advance(Duration.ofMinutes(1));
        assertThat(dialsTo(port)).isLessThanOrEqualTo(others + 2);
        assertThat(client.connectionState().detail()).endsWith("accepted a connection in time");
      }
    }
  }

  /** The sockets in the state SYN-SENT. */
  private static long dialsTo(int port) throws IOException {
    long count = 0;
    for (Path table : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
      if (Files.exists(table)) {
        String peer = ":%04X 02 ".formatted(port);
        count += Files.readAllLines(table).stream().filter(row -> row.contains(peer)).count();
      }
    }
    return count;
  }

  @Test
  void firstProbeMayTakeAsLongAsTheDial() {
    delay(one, SLOW, RpcMethods.MEMBER_LIST);
    try (Client client = openWithOverdueDial()) {
      link.setMode(Mode.PASS);
      await().until(() -> !delayed.isEmpty());
      run(client, SLOW.multipliedBy(2), () -> isReady(client));
      assertThat(isReady(client)).isTrue();
      assertThat(one.count(RpcMethods.MEMBER_LIST)).isEqualTo(1);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1_200, 4_000})
  void lateResponseGivesLaterProbesMoreTime(int millis) {
    Duration roundTrip = Duration.ofMillis(millis);
    delay(one, roundTrip, RpcMethods.MEMBER_LIST);
    try (Client client = clock.open(at(one.endpoint()))) {
      run(client, roundTrip.multipliedBy(3), () -> isReady(client));
      assertThat(isReady(client)).isTrue();
    }
  }

  @Test
  void slowMemberGetsCallsOnlyWhileThereIsNoFastOne() {
    delay(one, SLOW, RpcMethods.MEMBER_LIST);
    try (Client client = clock.open(at(one.endpoint(), two.endpoint()))) {
      await().until(() -> uses(client, two));
      run(client, Duration.ofSeconds(5), () -> uses(client, one));
      assertThat(uses(client, one)).isFalse();
      two.close();
      await().until(() -> !isReady(client));
      run(client, Duration.ofSeconds(5), () -> uses(client, one));
      assertThat(uses(client, one)).isTrue();
    }
  }

  private Client openWithTwoSlowMembers() {
    delay(one, SLOW, RpcMethods.MEMBER_LIST, RpcMethods.LEASE_KEEP_ALIVE);
    delay(two, SLOW, RpcMethods.MEMBER_LIST, RpcMethods.LEASE_KEEP_ALIVE);
    Client client = clock.open(at(one.endpoint(), two.endpoint()));
    await().until(() -> delayed.size() == 2);
    run(client, Duration.ofSeconds(10), () -> uses(client, one) && uses(client, two));
    return client;
  }

  @Test
  void renewalStaysOnItsMemberIfAllAreSlow() {
    try (Client client = openWithTwoSlowMembers()) {
      Lease lease = Stages.get(client.lease(Duration.ofSeconds(4)));
      run(client, Duration.ofSeconds(5), () -> false);
      assertThat(lease.isHeld()).isTrue();
      assertThat(one.keepAliveStreams() + two.keepAliveStreams()).isEqualTo(1);
    }
  }

  @Test
  void renewalMovesAtOnceIfAnotherMemberHasBecomeFast() {
    try (Client client = openWithTwoSlowMembers()) {
      Lease lease = Stages.get(client.lease(Duration.ofSeconds(3)));
      run(client, Duration.ofSeconds(1), () -> one.keepAliveStreams() + two.keepAliveStreams() > 0);
      FakeGrpcMember paused = one.keepAliveStreams() > 0 ? one : two;
      FakeGrpcMember fast = paused == one ? two : one;
      paused.on(RpcMethods.LEASE_KEEP_ALIVE, call -> {});
      fast.resume(RpcMethods.MEMBER_LIST);
      fast.resume(RpcMethods.LEASE_KEEP_ALIVE);
      run(client, Duration.ofSeconds(3), () -> false);
      assertThat(lease.isHeld()).isTrue();
    }
  }

  @Test
  void comparesStoresOverASlowLink() {
    Duration roundTrip = Duration.ofSeconds(6);
    store.clock = clock;
    for (FakeGrpcMember member : List.of(one, two)) {
      delay(
          member,
          roundTrip,
          RpcMethods.MEMBER_LIST,
          RpcMethods.LEASE_GRANT,
          RpcMethods.LEASE_TIME_TO_LIVE);
    }
    try (Client client = clock.open(Client.at(one.endpoint()))) {
      run(client, roundTrip.multipliedBy(12), () -> uses(client, two));
      assertThat(client.connectionState().detail()).contains(one.endpoint(), two.endpoint());
      assertThat(isReady(client)).isTrue();
    }
  }

  @Test
  void pingMayTakeAsLongAsTwoProbes() {
    Duration roundTrip = Duration.ofSeconds(4);
    delay(one, roundTrip, RpcMethods.MEMBER_LIST);
    try (Client client = clock.open(at(link.endpoint()))) {
      run(client, roundTrip.multipliedBy(3), () -> isReady(client));
      await().until(() -> one.health().listeners() == 1);
      Stages.get(client.get("k"));
      link.setMode(Mode.HOLD);
      clock.advanceUntil(() -> !isReady(client));
      // The check at 20 s is the first after 10 s of silence.
      assertThat(Duration.ofNanos(clock.nanoTime())).isGreaterThanOrEqualTo(Duration.ofSeconds(28));
    }
  }

  @Test
  void waitsLongerForItsOwnClusterBeforeItJoinsAnother() {
    Duration roundTrip = Duration.ofSeconds(2);
    delay(one, roundTrip, RpcMethods.MEMBER_LIST);
    try (FakeGrpcMember foreign = new FakeGrpcMember(new FakeStore());
        Http2FaultProxy second = new Http2FaultProxy(one);
        Http2FaultProxy third = new Http2FaultProxy(one);
        Client client = clock.open(at(link.endpoint(), second.endpoint(), third.endpoint()))) {
      foreign.cluster = 0xbad;
      await().until(() -> delayed.size() == 3);
      run(client, roundTrip.multipliedBy(5), () -> one.health().listeners() == 3);
      Lease lease = Stages.get(client.lease(Duration.ofMinutes(5)));
      second.setMode(Mode.REFUSE);
      third.setMode(Mode.REFUSE);
      link.redirect(foreign);
      one.close();
      await().until(() -> !isReady(client));
      // The back-off before the first redial.
      clock.advance(Duration.ofMillis(50));
      await().until(() -> client.connectionState().detail().contains("cluster bad"));
      assertThat(clock.advanceUntil(() -> !lease.isHeld()))
          .isGreaterThan(roundTrip.multipliedBy(5));
    }
  }
}
