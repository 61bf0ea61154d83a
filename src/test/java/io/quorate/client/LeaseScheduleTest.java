package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.Scale;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LeaseScheduleTest {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;
  private static final int MANY = 1_024;

  /** Near an overflow, since the clock has no fixed origin. */
  private static final long T0 = Long.MAX_VALUE - 5 * SECOND;

  private final LeaseSchedule schedule = new LeaseSchedule(new Random(1));

  /** The first time from {@code from} on, in steps of 1 ms, at which {@code id} is renewed. */
  private long renewedAt(long id, long from) {
    for (long at = from; at - from < 100 * SECOND; at += MILLI) {
      if (schedule.work(at, MANY).renew().contains(id)) {
        return at;
      }
    }
    throw new AssertionError("never");
  }

  private long lostAt(long id, long from, int renewMax) {
    for (long at = from; at - from < 100 * SECOND; at += MILLI) {
      if (schedule.work(at, renewMax).lost().contains(id)) {
        return at;
      }
    }
    throw new AssertionError("never");
  }

  @Test
  void renewsShortlyBeforeAThirdOfTheTtl() {
    for (long id = 1; id <= 200; id++) {
      schedule.granted(id, 9 * SECOND, T0);
    }
    Set<Long> times = new HashSet<>();
    for (long at = T0; at - T0 <= 3 * SECOND; at += MILLI) {
      for (long id : schedule.work(at, MANY).renew()) {
        assertThat(at - T0).isBetween(2_400 * MILLI, 3_000 * MILLI);
        assertThat(times.add(id)).isTrue();
      }
    }
    assertThat(times).hasSize(200);
  }

  @Test
  void spreadsRenewalsOfLeasesGrantedTogether() {
    for (long id = 1; id <= 1_000; id++) {
      schedule.granted(id, 9 * SECOND, T0);
    }
    Set<Long> times = new HashSet<>();
    for (long at = T0; at - T0 <= 3 * SECOND; at += 10 * MILLI) {
      if (!schedule.work(at, MANY).renew().isEmpty()) {
        times.add(at);
      }
    }
    assertThat(times).hasSizeGreaterThan(50);
  }

  @Test
  void renewalCountsFromWhenItWasSent() {
    schedule.granted(1, 9 * SECOND, T0);
    long sent = renewedAt(1, T0);
    long lost = schedule.renewed(1, 9 * SECOND);
    assertThat(lost - sent).isBetween(8_700 * MILLI, 9 * SECOND - 1);
    assertThat(renewedAt(1, sent) - sent).isBetween(2_400 * MILLI, 3_000 * MILLI);
  }

  @Test
  void losesLeaseBeforeItExpiresWithoutAnswers() {
    long delivered = schedule.granted(1, 9 * SECOND, T0);
    assertThat(delivered - T0).isBetween(8_700 * MILLI, 9 * SECOND - 20 * MILLI);
    assertThat(lostAt(1, T0, MANY) - delivered).isBetween(0L, MILLI);
    assertThat(schedule.size()).isZero();
  }

  @Test
  void losesLeaseInTimeWithoutConnection() {
    long delivered = schedule.granted(1, SECOND, T0);
    assertThat(lostAt(1, T0, 0) - delivered).isBetween(0L, MILLI);
  }

  @Test
  void losesLeaseAtOnceWhenItsGrantArrivesTooLate() {
    schedule.granted(1, SECOND, T0);
    assertThat(schedule.work(T0 + 2 * SECOND, MANY))
        .isEqualTo(new LeaseSchedule.Work(List.of(), List.of(1L), false));
  }

  @Test
  void resendsStalledRenewalAfterDisconnect() {
    schedule.granted(1, 9 * SECOND, T0);
    long sent = renewedAt(1, T0);
    long at = sent;
    while (!schedule.work(at, MANY).isStalled()) {
      at += MILLI;
    }
    assertThat(at - sent).isBetween(250 * MILLI, 2_000 * MILLI);
    schedule.disconnected(at);
    assertThat(schedule.work(at, MANY).renew()).containsExactly(1L);
    assertThat(schedule.renewed(1, 9 * SECOND) - at).isGreaterThan(8_700 * MILLI);
  }

  @Test
  void ignoresAnswerOfEarlierConnection() {
    long delivered = schedule.granted(1, 9 * SECOND, T0);
    long sent = renewedAt(1, T0);
    schedule.disconnected(sent);
    assertThat(schedule.renewed(1, 9 * SECOND)).isEqualTo(delivered);
  }

  @Test
  void removedLeaseIsNeitherRenewedNorLost() {
    schedule.granted(1, 9 * SECOND, T0);
    assertThat(schedule.remove(1)).isTrue();
    assertThat(schedule.remove(1)).isFalse();
    assertThat(schedule.renewed(1, 9 * SECOND)).isZero();
    for (long at = T0; at - T0 < 20 * SECOND; at += 10 * MILLI) {
      assertThat(schedule.work(at, MANY))
          .isEqualTo(new LeaseSchedule.Work(List.of(), List.of(), false));
    }
  }

  @Test
  void memberMayChangeTheTtl() {
    schedule.granted(1, 9 * SECOND, T0);
    long sent = renewedAt(1, T0);
    assertThat(schedule.renewed(1, 3 * SECOND) - sent).isLessThan(3 * SECOND);
    long again = renewedAt(1, sent);
    assertThat(again - sent).isBetween(800 * MILLI, 1_000 * MILLI);
    assertThat(schedule.renewed(1, 60 * SECOND) - again).isGreaterThan(58 * SECOND);
  }

  @Test
  void acceptsLongestTtlOfEtcd() {
    long delivered = schedule.granted(1, 9_000_000_000L * SECOND, T0);
    assertThat(delivered - T0).isPositive();
    assertThat(schedule.work(T0 + 60 * SECOND, MANY))
        .isEqualTo(new LeaseSchedule.Work(List.of(), List.of(), false));
  }

  @Test
  void renewsManyLeasesInBoundedBatches() {
    int leases = 25_000;
    Set<Long> renewed = new HashSet<>();
    for (long id = 1; id <= leases; id++) {
      schedule.granted(id, 5 * SECOND, T0);
    }
    for (long at = T0; at - T0 < 4 * SECOND; at += 10 * MILLI) {
      LeaseSchedule.Work work = schedule.work(at, MANY);
      assertThat(work.renew()).hasSizeLessThanOrEqualTo(MANY);
      assertThat(work.lost()).isEmpty();
      for (long id : work.renew()) {
        renewed.add(id);
        schedule.renewed(id, 5 * SECOND);
      }
    }
    assertThat(renewed).hasSize(leases);
    assertThat(schedule.size()).isEqualTo(leases);
  }

  @Test
  void renewsManyLeasesAfterReconnect() {
    int leases = 25_000;
    for (long id = 1; id <= leases; id++) {
      schedule.granted(id, 5 * SECOND, T0);
    }
    for (long at = T0; at - T0 < 4 * SECOND; at += 10 * MILLI) {
      assertThat(schedule.work(at, 0).renew()).isEmpty();
    }
    Set<Long> renewed = new HashSet<>();
    for (long at = T0 + 4 * SECOND; at - T0 < 4_300 * MILLI; at += 10 * MILLI) {
      for (long id : schedule.work(at, MANY).renew()) {
        renewed.add(id);
        schedule.renewed(id, 5 * SECOND);
      }
    }
    assertThat(renewed).hasSize(leases);
  }

  @Test
  void removedLeasesLeaveNoWakeups() {
    for (long id = 1; id <= 100_000; id++) {
      schedule.granted(id, 86_400 * SECOND, T0);
      schedule.remove(id);
    }
    assertThat(schedule.wakeups()).isLessThan(1_000);
  }

  @Test
  void renewsLongestWaitingLeasesFirst() {
    for (long id = 1; id <= 300; id++) {
      schedule.granted(id, 30 * SECOND, T0 + id * 100 * MILLI);
      schedule.work(T0 + id * 100 * MILLI, 0);
    }
    List<Long> renewed = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      renewed.addAll(schedule.work(T0 + 31 * SECOND, 5).renew());
    }
    assertThat(renewed).hasSize(150);
    assertThat(renewed).allMatch(id -> id <= 230);
    assertThat(renewed.subList(0, 50)).allMatch(id -> id <= 80);
  }

  // Random schedules, with a member that expires leases as early as it may.

  /** The state of the member, and the messages in flight. */
  private static final class Model {
    final Map<Long, Long> expiry = new HashMap<>();
    final Map<Long, Long> held = new HashMap<>();
    final List<Answer> answers = new ArrayList<>();

    /** A response in flight. */
    record Answer(long id, long arrivesAt) {}
  }

  private static void assertNoneHeldBeyondItsTime(Model model, long now, int seed) {
    model.held.forEach((id, until) -> {
      if (now - until < 0) {
        assertThat(now - model.expiry.get(id)).as("seed %s, lease %s", seed, id).isNegative();
      }
    });
  }

  @Test
  void neverHoldsLeaseThatMayHaveExpired() {
    for (int seed = 0; seed < Scale.of(60, 300); seed++) {
      Random random = new Random(seed);
      LeaseSchedule tried = new LeaseSchedule(random);
      Model model = new Model();
      long ttl = (1 + random.nextInt(5)) * SECOND;
      int lossPercent = random.nextInt(3) * 40;
      for (long at = T0; at - T0 < 20 * SECOND; at += (1 + random.nextInt(60)) * MILLI) {
        if (random.nextInt(20) == 0) {
          // Granted at the moment of the request, the earliest possible time.
          long id = model.expiry.size();
          long asked = at - random.nextInt(300) * MILLI;
          model.expiry.put(id, asked + ttl);
          model.held.put(id, tried.granted(id, ttl, asked));
        }
        step(tried, model, at, ttl, lossPercent, random);
        assertNoneHeldBeyondItsTime(model, at, seed);
      }
    }
  }

  private static void step(
      LeaseSchedule schedule, Model model, long at, long ttl, int lossPercent, Random random) {
    LeaseSchedule.Work work = schedule.work(at, random.nextInt(4));
    work.lost().forEach(model.held::remove);
    for (long id : work.renew()) {
      if (random.nextInt(100) >= lossPercent) {
        model.expiry.put(id, at + ttl);
        if (random.nextInt(100) >= lossPercent) {
          model.answers.add(new Model.Answer(id, at + random.nextInt(400) * MILLI));
        }
      }
    }
    if (work.isStalled() || random.nextInt(200) == 0) {
      schedule.disconnected(at);
      model.answers.clear();
    }
    for (Model.Answer answer : List.copyOf(model.answers)) {
      if (at - answer.arrivesAt() >= 0) {
        model.answers.remove(answer);
        if (model.held.containsKey(answer.id())) {
          model.held.put(answer.id(), schedule.renewed(answer.id(), ttl));
        }
      }
    }
  }

  @Test
  void keepsLeasesWhileTheMemberAnswers() {
    for (int seed = 0; seed < Scale.of(10, 100); seed++) {
      Random random = new Random(seed);
      LeaseSchedule tried = new LeaseSchedule(random);
      List<Model.Answer> answers = new ArrayList<>();
      long ttl = (1 + random.nextInt(5)) * SECOND;
      for (long id = 0; id < 200; id++) {
        tried.granted(id, ttl, T0 - random.nextInt(100) * MILLI);
      }
      for (long at = T0; at - T0 < 20 * SECOND; at += (8 + random.nextInt(10)) * MILLI) {
        LeaseSchedule.Work work = tried.work(at, 64);
        assertThat(work.lost()).as("seed %s", seed).isEmpty();
        for (long id : work.renew()) {
          answers.add(new Model.Answer(id, at + random.nextInt(150) * MILLI));
        }
        for (Model.Answer answer : List.copyOf(answers)) {
          if (at - answer.arrivesAt() >= 0) {
            answers.remove(answer);
            tried.renewed(answer.id(), ttl);
          }
        }
      }
    }
  }
}
