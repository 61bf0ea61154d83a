package io.quorate.client.pekko;

import static io.quorate.testkit.Stages.failure;
import static io.quorate.testkit.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.ConnectionState;
import io.quorate.client.KeyValue;
import io.quorate.client.VirtualClock;
import io.quorate.testkit.InterceptingProxy;
import io.quorate.testkit.SingleServerFixture;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.coordination.lease.LeaseException;
import org.apache.pekko.coordination.lease.LeaseSettings;
import org.apache.pekko.coordination.lease.LeaseTimeoutException;
import org.apache.pekko.coordination.lease.internal.LeaseAdapter;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The contract of Pekko's leases, with a real server. */
@Tag("java-client")
class QuorateLeaseIT extends SingleServerFixture {
  /** Of all requests, only the write of the key has the name of the owner. */
  private static final String OWNER = "first-owner";

  private final Systems systems = new Systems();
  private final String name = UUID.randomUUID().toString();
  private final String key = "pekko/leases/" + name;
  private final List<Optional<Throwable>> losses = new CopyOnWriteArrayList<>();
  private final List<CompletableFuture<?>> timed = new CopyOnWriteArrayList<>();
  private InterceptingProxy proxy;

  @BeforeEach
  void openProxy() throws IOException {
    proxy = new InterceptingProxy(server.clientPort());
  }

  @AfterEach
  void close() throws IOException {
    systems.close();
    proxy.close();
  }

  private ActorSystem system(String... settings) {
    ActorSystem system = systems.start(proxy.endpoint(), settings);
    get(SharedClient.of(system).get(key));
    return system;
  }

  private Lease lease(ActorSystem system, String owner) {
    return LeaseProvider.get(system).getLease(name, "quorate.lease", owner);
  }

  /** A lease whose operations time out only if the test fails them in {@link #timed}. */
  private Lease leaseWithoutTimer(ActorSystem system, Client of) {
    LeaseSettings settings = lease(system, OWNER).getSettings();
    return new LeaseAdapter(
        new QuorateLease(
            settings, (ExtendedActorSystem) system, of, (future, nanos) -> timed.add(future)),
        system.dispatcher());
  }

  private Optional<String> owner() {
    return get(client.get(key)).map(KeyValue::valueText);
  }

  private static Throwable cause(CompletionStage<?> stage) {
    return ClientException.unwrap(failure(stage));
  }

  private void reconnect() {
    proxy.disconnect();
    proxy.restore();
  }

  @Test
  void hasOneOwnerWhoMayAcquireItAgain() {
    ActorSystem system = system();
    Lease first = lease(system, OWNER);
    Lease second = lease(system, "second");
    assertThat(first.checkLease()).isFalse();
    assertThat(get(first.acquire(losses::add))).isTrue();
    Optional<KeyValue> written = get(client.get(key));
    assertThat(get(first.acquire())).isTrue();
    assertThat(get(second.acquire())).isFalse();
    assertThat(get(second.release())).isTrue();
    assertThat(get(client.get(key))).isPresent().isEqualTo(written);
    assertThat(List.of(first.checkLease(), second.checkLease())).containsExactly(true, false);
    assertThat(get(first.release())).isTrue();
    assertThat(first.checkLease()).isFalse();
    assertThat(get(second.acquire())).isTrue();
    assertThat(get(first.release())).isTrue();
    assertThat(owner()).hasValue("second");
    assertThat(losses).isEmpty();
  }

  @Test
  void oneOfManyContendersWinsAndTheOthersKeepNoLeaseOfTheStore() {
    ActorSystem system = system();
    List<Long> before = get(client.leases().list());
    List<CompletionStage<Boolean>> all =
        IntStream.range(0, 20).mapToObj(i -> lease(system, "owner-" + i).acquire()).toList();
    assertThat(all.stream().filter(each -> get(each))).hasSize(1);
    assertThat(get(client.leases().list())).filteredOn(id -> !before.contains(id)).hasSize(1);
  }

  @Test
  void operationsTakeEffectInTheOrderOfTheirCalls() {
    Lease lease = lease(system(), OWNER);
    List<CompletionStage<Boolean>> all =
        List.of(lease.acquire(), lease.release(), lease.acquire(), lease.release());
    assertThat(all).allMatch(each -> get(each));
    assertThat(lease.checkLease()).isFalse();
    assertThat(owner()).isEmpty();
  }

  @Test
  void tellsTheLatestCallbackOnceThatItsKeyIsDeleted() {
    Lease lease = lease(system(), OWNER);
    assertThat(get(lease.acquire(replaced -> losses.add(Optional.empty())))).isTrue();
    assertThat(get(lease.acquire(losses::add))).isTrue();
    assertThat(get(lease.acquire())).isTrue();
    get(client.delete(key));
    await().until(() -> !losses.isEmpty());
    assertThat(lease.checkLease()).isFalse();
    CompletableFuture<Optional<Throwable>> again = new CompletableFuture<>();
    assertThat(get(lease.acquire(again::complete))).isTrue();
    get(client.put(key, "intruder"));
    assertThat(get(again)).isPresent();
    assertThat(losses).hasSize(1);
    assertThat(losses.get(0).orElseThrow())
        .isInstanceOf(LeaseException.class)
        .hasMessage("lease " + name + " is lost: its key was deleted or overwritten");
  }

  @Test
  void isLostBeforeTheStoreExpiresItsKey() {
    Lease lease = lease(system("quorate.lease.heartbeat-timeout = 4s"), OWNER);
    assertThat(get(lease.acquire(losses::add))).isTrue();
    proxy.disconnect();
    await().until(() -> owner().isEmpty());
    assertThat(lease.checkLease()).isFalse();
    await().until(() -> losses.size() == 1);
    proxy.restore();
    assertThat(get(lease.acquire())).isTrue();
    assertThat(owner()).hasValue(OWNER);
    assertThat(losses).hasSize(1);
  }

  @Test
  void acquiresAlthoughTheResponseIsLost() throws InterruptedException {
    Lease lease = lease(system(), OWNER);
    proxy.dropResponseTo(OWNER);
    CompletionStage<Boolean> acquired = lease.acquire();
    proxy.awaitForwarded();
    await().until(() -> owner().isPresent());
    assertThat(lease.checkLease()).isFalse();
    reconnect();
    assertThat(get(acquired)).isTrue();
    assertThat(lease.checkLease()).isTrue();
  }

  @Test
  void operationWithoutAMemberTimesOut() {
    Lease lease = lease(system("quorate.lease.lease-operation-timeout = 1ms"), OWNER);
    proxy.disconnect();
    assertThat(cause(lease.acquire()))
        .isInstanceOf(LeaseTimeoutException.class)
        .hasMessageStartingWith("cannot acquire lease " + name + ": timed out after PT0.001S");
  }

  @Test
  void acquisitionThatTimesOutLeavesNoKey() {
    ActorSystem system = system();
    Lease lease = leaseWithoutTimer(system, SharedClient.of(system));
    proxy.dropResponseTo(OWNER);
    CompletionStage<Boolean> acquired = lease.acquire(losses::add);
    await().until(() -> owner().isPresent());
    timed.get(0).completeExceptionally(new TimeoutException());
    assertThat(cause(acquired)).isInstanceOf(LeaseTimeoutException.class);
    reconnect();
    await().until(() -> owner().isEmpty());
    assertThat(lease.checkLease()).isFalse();
    assertThat(losses).isEmpty();
  }

  @Test
  void releaseWithoutAResponseTimesOutAndCanBeRepeated() {
    VirtualClock clock = new VirtualClock();
    try (Client own = clock.open(Client.at(proxy.endpoint()).withoutMemberSync())) {
      Lease lease = leaseWithoutTimer(system(), own);
      assertThat(get(lease.acquire(losses::add))).isTrue();
      proxy.disconnect();
      CompletionStage<Boolean> released = lease.release();
      // This call ends after that of the release, which goes on until its own limit.
      clock.advance(Duration.ofSeconds(1));
      clock.advanceUntil(own.get(key).toCompletableFuture()::isDone);
      timed.get(1).completeExceptionally(new TimeoutException());
      assertThat(cause(released)).isInstanceOf(LeaseTimeoutException.class);
      assertThat(lease.checkLease()).isFalse();
      assertThat(owner()).hasValue(OWNER);
      proxy.restore();
      await()
          .until(() -> {
            clock.advance(Duration.ofMillis(100));
            return own.connectionState().status() == ConnectionState.Status.READY;
          });
      assertThat(get(lease.release())).isTrue();
    }
    assertThat(owner()).isEmpty();
    assertThat(losses).isEmpty();
  }

  @Test
  void refusesOperationsBeyondItsLimit() {
    Lease lease = lease(system(), OWNER);
    proxy.disconnect();
    List<CompletionStage<Boolean>> waiting = new ArrayList<>();
    while (waiting.size() < QuorateLease.OPERATIONS_MAX) {
      waiting.add(lease.acquire());
    }
    assertThat(cause(lease.acquire())).hasMessageEndingWith("64 operations are in progress");
    proxy.restore();
    assertThat(waiting).allMatch(each -> get(each));
  }

  @Test
  void laterProcessOfTheSameOwnerTakesOver() {
    Lease earlier = lease(system(), OWNER);
    assertThat(get(earlier.acquire(losses::add))).isTrue();
    Lease later = lease(system(), OWNER);
    assertThat(get(later.acquire())).isTrue();
    await().until(() -> losses.size() == 1);
    assertThat(earlier.checkLease()).isFalse();
    assertThat(get(earlier.release())).isTrue();
    assertThat(owner()).hasValue(OWNER);
    assertThat(later.checkLease()).isTrue();
  }

  @Test
  void isLostAndReleasedWhenItsSystemTerminates() {
    ActorSystem system = system();
    Lease lease = lease(system, OWNER);
    assertThat(get(lease.acquire(losses::add))).isTrue();
    Systems.terminate(system);
    assertThat(lease.checkLease()).isFalse();
    assertThat(losses).hasSize(1);
    assertThat(owner()).isEmpty();
  }

  @Test
  void leaseOfTheResolverOutlivesItsSystemUntilTheOwnerReleasesIt() {
    ActorSystem system =
        system("pekko.cluster.split-brain-resolver.lease-majority.lease-name = \"" + name + "\"");
    Lease lease = lease(system, OWNER);
    assertThat(get(lease.acquire(losses::add))).isTrue();
    Systems.terminate(system);
    assertThat(lease.checkLease()).isFalse();
    await().until(() -> losses.size() == 1);
    assertThat(owner()).hasValue(OWNER);
    assertThat(get(lease(system(), OWNER).release())).isTrue();
    assertThat(owner()).isEmpty();
  }

  @Test
  void clientClosesWithTheSystemButAfterARelease() {
    ActorSystem system = system();
    Client shared = SharedClient.of(system);
    Lease lease = lease(system, OWNER);
    assertThat(get(lease.acquire())).isTrue();
    proxy.disconnect();
    lease.release();
    // The last callback that is registered runs first.
    system.registerOnTermination((Runnable) proxy::restore);
    Systems.terminate(system);
    assertThat(owner()).isEmpty();
    assertThat(cause(shared.get(key))).isInstanceOf(ClientException.Closed.class);
  }
}
