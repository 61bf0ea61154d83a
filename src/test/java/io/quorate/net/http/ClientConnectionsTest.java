package io.quorate.net.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.platform.heap.HeapAccount;
import io.quorate.platform.heap.HeapClaim;
import io.quorate.platform.heap.HeapUse;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which connections are closed or no longer read, and when. */
class ClientConnectionsTest {
  private static final int MIB = 1 << 20;

  private final HeapAccount account = new HeapAccount(128 * MIB, 0);
  private final ClientConnections clients = new ClientConnections(account);
  private final List<String> leaving = new ArrayList<>();
  private final List<String> closed = new ArrayList<>();

  private ConnectionMemory connection(String name) {
    return clients.open(name, () -> leaving.add(name), () -> closed.add(name));
  }

  private ConnectionMemory withUnreadResponses(String name, int mib) {
    ConnectionMemory connection = connection(name);
    connection.holder().claim(HeapUse.RESPONSES).add((long) mib * MIB);
    connection.addUnsentParts(1);
    assertThat(connection.holdBuffers(0, 0, 0)).isTrue();
    return connection;
  }

  private void deny() {
    assertThat(account.newHolder().claim(HeapUse.RESPONSES).tryAdd(128 * MIB)).isFalse();
  }

  @Test
  void closesTheLargestStalledConnectionsOnlyInAShortage() {
    ConnectionMemory reads = withUnreadResponses("reads", 40);
    withUnreadResponses("most", 30);
    connection("half a request").holder().claim(HeapUse.PARTIAL_REQUESTS).add(20 * MIB);
    withUnreadResponses("little", 5);
    for (int i = 0; i < 10; i++) {
      reads.sent(MIB);
      clients.sweep();
    }
    assertThat(closed).isEmpty();

    deny();
    reads.sent(MIB);
    clients.sweep();
    assertThat(closed).containsExactly("most", "half a request");
  }

  @Test
  void keepsConnectionsThatWaitForTheMember() {
    connection("writes").holder().claim(HeapUse.PROPOSALS).add(30 * MIB);
    connection("is being read for").holder().claim(HeapUse.RESPONSES).add(30 * MIB);
    ConnectionMemory waits = connection("waits for memory");
    waits.holder().claim(HeapUse.BUFFERS).add(30 * MIB);
    waits.addWaitingBytes(30 * MIB);
    for (int i = 0; i < 10; i++) {
      deny();
      clients.sweep();
    }
    assertThat(closed).isEmpty();
  }

  @Test
  void closesTheConnectionWithTheMostWatchesWhenLeasesNeedTheirRoom() {
    connection("few").holder().claim(HeapUse.WATCHES).add(10 * MIB);
    connection("many").holder().claim(HeapUse.WATCHES).add(60 * MIB);
    account.track(HeapUse.LEASES, () -> 20 * MIB);
    clients.sweep();
    assertThat(closed).isEmpty();
    account.track(HeapUse.USERS, () -> 10 * MIB);
    clients.sweep();
    assertThat(closed).containsExactly("many");
  }

  @Test
  void whenManyWatchersLeaveNoRoomTheLargestOneIsClosed() {
    connection("largest").holder().claim(HeapUse.WATCHES).add(70 * MIB);
    for (int i = 0; i < 22; i++) {
      connection("small").holder().claim(HeapUse.WATCHES).add(MIB);
    }
    clients.sweep();
    assertThat(closed).isEmpty();
    connection("small").holder().claim(HeapUse.WATCHES).add(MIB);
    clients.sweep();
    assertThat(closed).containsExactly("largest");
  }

  @Test
  void withoutRoomANewConnectionReplacesTheOldestOneThatFoundNone() {
    clients.admit(connection("early"), ConnectionMemory.PLAIN_BYTES);
    account.newHolder().claim(HeapUse.CONNECTIONS).add(96 * MIB);
    for (int i = 0; i < ClientConnections.OVER_BUDGET_MAX + 2; i++) {
      clients.admit(connection("late" + i), ConnectionMemory.PLAIN_BYTES);
    }
    assertThat(leaving).containsExactly("late0", "late1");
    assertThat(closed).isEmpty();
  }

  @Test
  void aConnectionThatFoundNoRoomIsAdmittedOnceThereIsSome() {
    HeapClaim others = account.newHolder().claim(HeapUse.CONNECTIONS);
    others.add(96 * MIB);
    clients.admit(connection("guest"), ConnectionMemory.PLAIN_BYTES);
    others.set(0);
    clients.sweep();
    others.add(96 * MIB);
    for (int i = 0; i <= ClientConnections.OVER_BUDGET_MAX; i++) {
      clients.admit(connection("late" + i), ConnectionMemory.PLAIN_BYTES);
    }
    assertThat(leaving).containsExactly("late0");
  }

  @Test
  void theLargestSendersAreTheRecentOnes() {
    connection("earlier").received(100 * MIB);
    for (int i = 0; i < 200; i++) {
      clients.sweep();
    }
    connection("first").received(4 * MIB);
    connection("second").received(3 * MIB);
    connection("third").received(2 * MIB);
    assertThat(clients.closeLargestSenders()).containsExactly("first", "second");
    assertThat(closed).containsExactly("first", "second");
  }

  @Test
  void healthChecksAreReadDuringAPause() {
    ConnectionMemory probe = connection("probe");
    ConnectionMemory busy = connection("busy");
    probe.received(200);
    busy.received(MIB);
    clients.pauseReading(true);
    assertThat(clients.mayRead(probe)).isTrue();
    assertThat(clients.mayRead(busy)).isFalse();
    clients.pauseReading(false);
    assertThat(clients.mayRead(busy)).isTrue();
  }

  @Test
  void aHeadThatNeverEndsAndFramesThatAreNotReadCount() {
    ConnectionMemory connection = connection("a");
    connection.received(10 * MIB);
    assertThat(connection.holdBuffers(0, 0, 0)).isTrue();
    assertThat(account.bytes(HeapUse.BUFFERS)).isGreaterThan(9 * MIB);
    connection.decoded();
    assertThat(connection.holdBuffers(0, 0, 0)).isTrue();
    assertThat(account.bytes(HeapUse.BUFFERS)).isZero();
    assertThat(connection.holdBuffers(0, 0, 20 * MIB)).isFalse();
  }

  @Test
  void aBufferCountsWithItsCapacity() {
    ConnectionMemory connection = connection("a");
    connection.received(1);
    assertThat(connection.holdBuffers(10 * MIB, 0, 0)).isTrue();
    assertThat(account.bytes(HeapUse.BUFFERS)).isBetween(9L * MIB, 10L * MIB);
  }

  /** Opens connections from {@code host} until one finds no room, and returns that one. */
  private ConnectionMemory leak(String host) {
    for (int port = 0; ; port++) {
      ConnectionMemory last = connection(host + ":" + port);
      clients.admit(last, ConnectionMemory.PLAIN_BYTES);
      if (account.refusals(HeapUse.CONNECTIONS) > 0) {
        return last;
      }
    }
  }

  @Test
  void aLeakLeavesRoomForOtherHostsAndForWatches() {
    HeapClaim watches = connection("leaks:watcher").holder().claim(HeapUse.WATCHES);
    watches.add(3 * MIB);
    leak("leaks");
    clients.sweep();
    assertThat(closed).isEmpty();
    assertThat(watches.tryAdd(3 * MIB)).isTrue();
    assertThat(connection("other:1").admit(ConnectionMemory.PLAIN_BYTES)).isTrue();
  }

  @Test
  void aLeakLosesTheConnectionThatHasBeenIdleLongest() {
    clients.admit(connection("other:idle"), ConnectionMemory.PLAIN_BYTES);
    connection("leaks:watcher").holder().claim(HeapUse.WATCHES).add(3 * MIB);
    connection("leaks:caller").holder().claim(HeapUse.CALLS).add(1);
    ConnectionMemory busy = connection("leaks:busy");
    clients.sweep();
    ConnectionMemory oldest = connection("leaks:oldest");
    clients.admit(oldest, ConnectionMemory.PLAIN_BYTES);
    for (int i = 0; i < 5; i++) {
      busy.received(1);
      clients.sweep();
    }
    leak("leaks");
    clients.sweep();
    assertThat(leaving).containsExactly("leaks:oldest");
    assertThat(closed).isEmpty();

    oldest.sent(1);
    clients.sweep();
    assertThat(closed).as("those that ignore the request to leave").containsExactly("leaks:oldest");
  }

  @Test
  void aHostWithManySmallConnectionsPaysBeforeOneWithALargeOne() {
    connection("apiserver:1").holder().claim(HeapUse.WATCHES).add(10 * MIB);
    for (int i = 0; i < 87; i++) {
      connection("many:" + i).holder().claim(HeapUse.WATCHES).add(MIB);
    }
    clients.sweep();
    assertThat(closed).singleElement().asString().startsWith("many:");
  }

  @Test
  void aClientThatAlwaysSendsMostIsTheLastSuspect() {
    ConnectionMemory steady = connection("apiserver");
    for (int i = 0; i < 300; i++) {
      steady.received(MIB);
      clients.sweep();
    }
    ConnectionMemory surging = connection("new");
    surging.received(4 * MIB);
    assertThat(clients.closeLargestSenders()).containsExactly("new");
    clients.close(surging);
    assertThat(clients.closeLargestSenders()).containsExactly("apiserver");
  }

  private void connect(String prefix, int count, boolean hasCall) {
    for (int i = 0; i < count; i++) {
      ConnectionMemory connection = connection(prefix + i);
      clients.admit(connection, ConnectionMemory.PLAIN_BYTES);
      if (hasCall) {
        connection.holder().claim(HeapUse.CALLS).add(1);
      }
    }
  }

  @Test
  void aLeakDisplacesNoWorkingConnectionOfItsHost() {
    leak("host");
    connect("host:working", 10, true);
    connect("host:leaked", 200, false);
    assertThat(leaving).isNotEmpty().noneMatch(name -> name.contains("working"));
    assertThat(closed)
        .isEqualTo(leaving.subList(0, leaving.size() - ClientConnections.OVER_BUDGET_MAX));
  }

  @Test
  void workingConnectionsOverBudgetAreBoundedAndLetAProbeIn() {
    account.newHolder().claim(HeapUse.CONNECTIONS).add(96 * MIB);
    connect("working", 2 * ClientConnections.OVER_BUDGET_MAX, true);
    assertThat(closed).isEmpty();
    connect("probe", 2, false);
    assertThat(closed).containsExactly("working0", "working1");
    assertThat(leaving).noneMatch(name -> name.startsWith("probe"));
  }

  @Test
  void evictionsKeepUpWithALeak() {
    // It holds no budget, so its eviction would not count.
    clients.close(leak("host"));
    for (int i = 0; i < 5; i++) {
      clients.sweep();
    }
    connect("host:more", 200, false);
    leaving.clear();
    clients.sweep();
    assertThat(leaving).hasSize(200);
  }
}
