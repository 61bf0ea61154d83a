package io.quorate.node.space;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.quorate.base.WaitLimit;
import io.quorate.core.statemachine.Alarm;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.core.statemachine.ClusterVersions;
import io.quorate.core.statemachine.CommandResponse;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.node.apply.StateSummary;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests with a manual clock; the actor checks at each {@link NoSpaceAlarmActor#CHECK_INTERVAL}. */
class NoSpaceAlarmActorTest {
  private static final long SELF = 7;
  private static final Alarm OWN = new Alarm(SELF, Alarm.Type.NOSPACE);
  private static final StateMachineCommand RAISE =
      StateMachineCommand.ChangeAlarm.byQuota(true, SELF);
  private static final StateMachineCommand DISARM =
      StateMachineCommand.ChangeAlarm.byQuota(false, SELF);
  private static final Duration CHECK = NoSpaceAlarmActor.CHECK_INTERVAL;
  private static final int CHECKS_PER_MINUTE = (int) Duration.ofMinutes(1).dividedBy(CHECK);

  private final ActorTestKit kit =
      ActorTestKit.create(ManualTime.config().withFallback(ConfigFactory.load()));
  private final ManualTime time = ManualTime.get(kit.system());
  private final TestProbe<StateMachineCommand> proposals = kit.createTestProbe();
  private volatile StateSummary published = state(0, 1);
  private final AtomicInteger checks = new AtomicInteger();
  private volatile boolean leads = true;
  private volatile long usableBytes = 500;
  private volatile CompletableFuture<CommandResponse> answer =
      new CompletableFuture<CommandResponse>();

  private final ActorRef<NoSpaceAlarmActor.Command> actor =
      kit.spawn(
          NoSpaceAlarmActor.create(
              new NoSpaceAlarmActor.Dependencies(
                  SELF,
                  1000,
                  500,
                  () -> published,
                  () -> leads,
                  () -> {
                    long usable = usableBytes;
                    checks.incrementAndGet();
                    return usable;
                  },
                  command -> {
                    // Read first, since the receiver of the command may replace the field.
                    CompletableFuture<CommandResponse> promised = answer;
                    proposals.ref().tell(command);
                    return promised;
                  })));

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  private static StateSummary state(long countedBytes, int members, Alarm... byQuota) {
    List<Alarm> alarms = List.of(byQuota);
    return new StateSummary(
        LongStream.range(SELF, SELF + members)
            .mapToObj(id -> new ClusterMember(id, "m" + id, List.of(), List.of(), false))
            .toList(),
        List.of(),
        0,
        new StateSummary.Alarms(alarms, alarms),
        ClusterVersions.INITIAL,
        countedBytes,
        1);
  }

  /** Lets the actor do {@code count} checks. */
  private void check(int count) {
    int before = checks.get();
    time.timePasses(CHECK.multipliedBy(count));
    await().until(() -> checks.get() == before + count);
  }

  private void expectSilence() {
    proposals.expectNoMessage(Duration.ofMillis(50));
  }

  private void expect(StateMachineCommand proposal) {
    assertThat(proposals.receiveMessage(WaitLimit.MAX)).isEqualTo(proposal);
  }

  @Test
  void disarmsWhenThereHasBeenSpaceForAMinute() {
    published = state(899, 1, OWN);
    check(CHECKS_PER_MINUTE);
    expectSilence();
    check(1);
    expect(DISARM);
  }

  @Test
  void theMinuteBeginsAgainWhenSpaceRunsOut() {
    published = state(899, 1, OWN);
    check(CHECKS_PER_MINUTE);
    published = state(900, 1, OWN);
    check(1);
    published = state(899, 1, OWN);
    check(CHECKS_PER_MINUTE);
    usableBytes = 499;
    check(1);
    usableBytes = 500;
    check(CHECKS_PER_MINUTE);
    expectSilence();
    check(1);
    expect(DISARM);
  }

  @Test
  void theMinuteBeginsWithTheAlarm() {
    published = state(1, 1);
    check(CHECKS_PER_MINUTE);
    published = state(1, 1, OWN);
    check(CHECKS_PER_MINUTE);
    expectSilence();
    check(1);
    expect(DISARM);
  }

  @Test
  void aFollowerDisarmsItsOwnAlarm() {
    leads = false;
    published = state(1, 3, OWN);
    check(CHECKS_PER_MINUTE + 1);
    expect(DISARM);
  }

  @Test
  void theLeaderLeavesTheAlarmOfAnotherMember() {
    published = state(1, 3, new Alarm(SELF + 1, Alarm.Type.NOSPACE));
    check(CHECKS_PER_MINUTE + 1);
    expectSilence();
  }

  @Test
  void onlyTheLeaderDisarmsTheAlarmOfARemovedMember() {
    leads = false;
    published = state(1, 3, new Alarm(SELF + 3, Alarm.Type.NOSPACE));
    check(CHECKS_PER_MINUTE + 1);
    expectSilence();
    leads = true;
    check(CHECKS_PER_MINUTE + 1);
    expect(StateMachineCommand.ChangeAlarm.byQuota(false, SELF + 3));
  }

  @Test
  void raisesOnceOnAFullDisk() {
    usableBytes = 499;
    check(1);
    expect(RAISE);
    time.timePasses(CHECK);
    expectSilence();
  }

  @Test
  void retriesAFailedProposal() {
    published = state(1, 1, OWN);
    check(CHECKS_PER_MINUTE + 1);
    expect(DISARM);
    CompletableFuture<CommandResponse> failed = answer;
    answer = new CompletableFuture<>();
    failed.completeExceptionally(new IllegalStateException("lost"));
    proposals.awaitAssert(
        WaitLimit.MAX,
        () -> {
          time.timePasses(CHECK);
          return proposals.expectMessage(Duration.ofMillis(100), DISARM);
        });
  }
}
