package io.quorate.platform.heap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.EtcdError;
import io.quorate.base.SeededRandom;
import io.quorate.testkit.MetricsPages;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HeapAccountTest {
  private static final int KIB = 1 << 10;
  private static final long MIB = 1 << 20;
  private static final long SHARE = 128 * MIB;
  private static final long RESERVE = 16 * MIB;

  private final HeapAccount account = new HeapAccount(SHARE, 64 * MIB);

  private static HeapClaim fill(HeapHolder holder, HeapUse use, long step) {
    HeapClaim claim = holder.claim(use);
    while (claim.tryAdd(step)) {
      assertThat(claim.bytes()).isLessThanOrEqualTo(SHARE);
    }
    return claim;
  }

  private List<HeapClaim> fillByMany(HeapUse use, long step) {
    return Stream.generate(() -> fill(account.newHolder(), use, step)).limit(20).toList();
  }

  @Test
  void theLargestMessageIsAdmittedBesideAFewConnections() {
    account.newHolder().claim(HeapUse.CONNECTIONS).add(MIB);
    assertThat(admitsNewcomer(HeapUse.PARTIAL_REQUESTS, account.messageBytesMax())).isTrue();
  }

  private boolean admitsNewcomer(HeapUse use, long bytes) {
    try (HeapClaim claim = account.newHolder().claim(use)) {
      return claim.tryAdd(bytes);
    }
  }

  private long total() {
    return Arrays.stream(HeapUse.values()).mapToLong(account::bytes).sum();
  }

  @Test
  void oneClientAloneGetsMostOfTheShare() {
    HeapClaim claim = fill(account.newHolder(), HeapUse.RESPONSES, MIB);
    assertThat(claim.bytes()).isBetween(claim.bytesMax(), SHARE - RESERVE);
    assertThat(claim.bytesMax()).isEqualTo(98 * MIB);
  }

  @Test
  void theClientThatHoldsMostIsRefusedFirst() {
    HeapClaim largest = fill(account.newHolder(), HeapUse.RESPONSES, MIB);
    HeapClaim second = fill(account.newHolder(), HeapUse.RESPONSES, MIB);
    assertThat(second.bytes()).isGreaterThan(8 * MIB);
    second.release(4 * MIB);
    assertThat(largest.tryAdd(MIB)).isFalse();
    assertThat(second.tryAdd(MIB)).isTrue();
  }

  @Test
  void theReserveServesLightClientsAndSmallReservations() {
    HeapHolder largest = account.newHolder();
    fill(largest, HeapUse.RESPONSES, MIB);
    fillByMany(HeapUse.RESPONSES, MIB);
    assertThat(admitsNewcomer(HeapUse.RESPONSES, MIB)).isFalse();
    assertThat(largest.claim(HeapUse.REQUESTS).tryAdd(100)).isTrue();

    fill(largest, HeapUse.REQUESTS, 100);
    assertThat(admitsNewcomer(HeapUse.RESPONSES, 100 * KIB)).isTrue();
    assertThat(admitsNewcomer(HeapUse.CONNECTIONS, 20 * KIB)).isTrue();
  }

  @Test
  void watchesAndLeasesLeaveRoomForCalls() {
    account.newHolder().claim(HeapUse.LEASES).add(32 * MIB);
    fillByMany(HeapUse.WATCHES, 400);
    assertThat(total()).isBetween(SHARE - 3 * RESERVE, SHARE - 2 * RESERVE);
    assertThat(admitsNewcomer(HeapUse.WATCHES, 400)).isTrue();
    assertThat(admitsNewcomer(HeapUse.PARTIAL_REQUESTS, 3 * MIB)).isTrue();
    assertThat(admitsNewcomer(HeapUse.RESPONSES, 16 * MIB)).isTrue();
    assertThat(account.longLivedExcessBytes()).isNegative();
  }

  @Test
  void followsTheExampleOfItsJavadoc() {
    account.newHolder().claim(HeapUse.LEASES).add(32 * MIB);
    assertThat(fill(account.newHolder(), HeapUse.WATCHES, KIB).bytes() / KIB).isEqualTo(43_690);
    assertThat(fill(account.newHolder(), HeapUse.RESPONSES, 16 * KIB).bytes() / KIB)
        .isEqualTo(33_968);
    account.newHolder().claim(HeapUse.RESPONSES).add(SHARE - RESERVE - total());
    assertThat(admitsNewcomer(HeapUse.RESPONSES, 252 * KIB)).isTrue();
    assertThat(admitsNewcomer(HeapUse.RESPONSES, 253 * KIB)).isFalse();
  }

  /** The inequalities of the Javadoc, where they are tightest: replicated state takes all. */
  @ParameterizedTest
  @ValueSource(longs = {8 * MIB, 100 * MIB, SHARE, 1350 * MIB})
  void eachUseLeavesRoomForTheNext(long share) {
    long reserve = Math.min(share / 8, RESERVE);
    HeapAccount full = new HeapAccount(share, 0);
    full.newHolder().claim(HeapUse.LEASES).add(share);
    HeapHolder first = full.newHolder();
    assertThat(fill(first, HeapUse.WATCHES, KIB).bytes()).isPositive();

    fillByLightHolders(full, HeapUse.WATCHES);
    assertThat(full.bytes(HeapUse.WATCHES)).isBetween(reserve * 3 / 4, reserve);
    assertThat(full.isEvictable(first)).isFalse();
    try (HeapClaim heavy = fill(full.newHolder(), HeapUse.REQUESTS, 16 * KIB)) {
      assertThat(heavy.bytes()).isBetween(reserve / 2, reserve);
    }
    fillByLightHolders(full, HeapUse.PARTIAL_REQUESTS);
    assertThat(full.newHolder().claim(HeapUse.REQUESTS).tryAdd(KIB)).isTrue();
    assertThat(full.newHolder().claim(HeapUse.RESPONSES).tryAdd(KIB)).isTrue();
  }

  private static void fillByLightHolders(HeapAccount account, HeapUse use) {
    while (account.newHolder().claim(use).tryAdd(KIB)) {
      assertThat(account.isExhausted()).isFalse();
    }
  }

  @Test
  void leasesDisplaceWatchesButNeverAllClients() {
    List<HeapClaim> watches = fillByMany(HeapUse.WATCHES, 400);
    account.newHolder().claim(HeapUse.LEASES).add(2 * SHARE);
    assertThat(account.longLivedExcessBytes()).isPositive();
    watches.forEach(HeapClaim::close);
    assertThat(account.longLivedExcessBytes()).isNegative();
    assertThat(admitsNewcomer(HeapUse.CONNECTIONS, 20 * KIB)).isTrue();
  }

  @Test
  void incomingRequestsLeaveRoomForResponsesAndDoNotGrowWithTheHeap() {
    fillByMany(HeapUse.PARTIAL_REQUESTS, 2 * MIB);
    assertThat(total()).isBetween(SHARE / 4, SHARE / 3);
    assertThat(admitsNewcomer(HeapUse.REQUESTS, 2 * MIB)).isTrue();

    HeapAccount large = new HeapAccount(100 * SHARE, 0);
    for (int i = 0; i < 1000; i++) {
      fill(large.newHolder(), HeapUse.PARTIAL_REQUESTS, 2 * MIB);
    }
    assertThat(large.bytes(HeapUse.PARTIAL_REQUESTS)).isBetween(60 * MIB, 64 * MIB);
  }

  @Test
  void replicationIsNeitherRefusedNorTakenFromClients() {
    account.newHolder().claim(HeapUse.MEMTABLES).add(SHARE);
    assertThat(admitsNewcomer(HeapUse.RESPONSES, 90 * MIB)).isTrue();
  }

  @Test
  void noSequenceOfReservationsExceedsTheShare() {
    List<HeapUse> uses =
        Arrays.stream(HeapUse.values())
            .filter(
                use -> use.kind == HeapUse.Kind.LONG_LIVED || use.kind == HeapUse.Kind.TRANSIENT)
            .toList();
    SeededRandom random = new SeededRandom(1);
    List<HeapHolder> holders = Stream.generate(account::newHolder).limit(5000).toList();
    List<HeapClaim> claims = new ArrayList<>();
    for (int i = 0; i < 200_000; i++) {
      HeapHolder holder = holders.get(random.nextInt(1 + random.nextInt(holders.size())));
      HeapClaim claim = holder.claim(uses.get(random.nextInt(uses.size())));
      if (claim.tryAdd(1L << random.nextInt(24))) {
        claims.add(claim);
      }
      if (random.nextInt(10) == 0) {
        claims.get(random.nextInt(claims.size())).close();
      }
      assertThat(total()).isLessThanOrEqualTo(SHARE);
    }
    assertThat(total()).isGreaterThan(SHARE - RESERVE);
    claims.forEach(HeapClaim::close);
    assertThat(total()).isZero();
  }

  @Test
  void aClosedClaimHoldsNothing() {
    AtomicInteger closed = new AtomicInteger();
    HeapClaim claim = account.newHolder().claim(HeapUse.REQUESTS, closed::incrementAndGet);
    claim.reserve(100);
    claim.close();
    claim.close();
    claim.add(5);
    claim.release(100);
    assertThatThrownBy(() -> claim.reserve(1)).hasMessage(EtcdError.CANCELED.text());
    assertThat(total()).isZero();
    assertThat(closed).hasValue(1);
  }

  @Test
  void metricsShowWhoHoldsWhatAndWhatWasRefused() {
    account.track(HeapUse.AUDIT, () -> 7);
    account.reportLimit(HeapUse.LEASES, () -> 9);
    HeapClaim claim = account.newHolder().claim(HeapUse.RESPONSES);
    claim.reserve(5);
    assertThat(account.pollShortage()).isFalse();
    assertThatThrownBy(() -> claim.reserve(SHARE))
        .hasMessage(EtcdError.REQUEST_TOO_MANY_REQUESTS.text());
    assertThat(account.pollShortage()).isTrue();
    assertThat(account.pollShortage()).isFalse();

    assertThat(MetricsPages.page(account).lines())
        .contains(
            "quorate_budget_used_bytes{budget=\"responses\"} 5",
            "quorate_budget_used_bytes{budget=\"audit\"} 7",
            "quorate_budget_limit_bytes{budget=\"leases\"} 9",
            "quorate_budget_refused_total{budget=\"responses\"} 1");
  }
}
