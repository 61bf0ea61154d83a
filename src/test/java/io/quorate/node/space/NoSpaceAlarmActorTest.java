package io.quorate.node.space;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.quorate.base.WaitLimit;
import io.quorate.core.statemachine.Alarm;
import io.quorate.core.statemachine.AppliedTerms;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.core.statemachine.ClusterVersions;
import io.quorate.core.statemachine.CommandResponse;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.node.apply.StateSummary;
import io.quorate.platform.files.DiskSpace;
import io.quorate.platform.files.Volume;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.testkit.CallingThreadDispatcher;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests with a manual clock; the actor checks at each {@link NoSpaceAlarmActor#CHECK_INTERVAL}. */
@Tag("slow")
class NoSpaceAlarmActorTest {
  private static final long SELF = 7;
  private static final Alarm OWN = new Alarm(SELF, Alarm.Type.NOSPACE);
  private static final StateMachineCommand RAISE =
      StateMachineCommand.ChangeAlarm.byQuota(true, SELF);
  private static final StateMachineCommand DISARM =
      StateMachineCommand.ChangeAlarm.byQuota(false, SELF);
  private static final Duration CHECK = NoSpaceAlarmActor.CHECK_INTERVAL;
  private static final int CHECKS_PER_MINUTE = (int) Duration.ofMinutes(1).dividedBy(CHECK);

  @AutoClose("shutdownTestKit")
  private final ActorTestKit kit =
      ActorTestKit.create(ManualTime.config().withFallback(ConfigFactory.load()));

  private final ManualTime time = ManualTime.get(kit.system());
  private final TestProbe<StateMachineCommand> proposals = kit.createTestProbe();
  private long learner;
  private volatile StateSummary published = state(0, 1);
  private final AtomicInteger checks = new AtomicInteger();
  private final TestProbe<List<Long>> handovers = kit.createTestProbe();
  private volatile boolean refusesWrites;
  private volatile boolean leads = true;
  private volatile long usableBytes = 500;
  private volatile CompletableFuture<CommandResponse> answer =
      new CompletableFuture<CommandResponse>();

  /** Whether the other members have room; those that are missing do not answer. */
  private final Map<Long, Boolean> room = new ConcurrentHashMap<>();

  private final DiskSpace disk =
      new DiskSpace(
          Path.of("log"), Path.of("store"), any -> new Volume(2000, usableBytes), () -> 0);

  private final ActorRef<NoSpaceAlarmActor.Command> actor =
      kit.spawn(
          NoSpaceAlarmActor.create(
              new NoSpaceAlarmActor.Dependencies(SELF, () -> 1000, disk, new FakeCluster())),
          // On the thread of the clock, so that each check is complete when the time has passed.
          DispatcherSelector.fromConfig(CallingThreadDispatcher.Id()));

  private final class FakeCluster implements NoSpaceAlarmActor.Cluster {
    @Override
    public StateSummary summary() {
      checks.incrementAndGet();
      return published;
    }

    @Override
    public long unwrittenBytes() {
      return 0;
    }

    @Override
    public void refuseWrites(boolean refuses) {
      refusesWrites = refuses;
    }

    @Override
    public long leader() {
      return leads ? SELF : SELF + 1;
    }

    @Override
    public CompletionStage<Boolean> hasRoom(long member) {
      Boolean known = room.get(member);
      return known == null
          ? CompletableFuture.failedFuture(new IllegalStateException("down"))
          : CompletableFuture.completedFuture(known);
    }

    @Override
    public void handOver(List<Long> voters) {
      handovers.ref().tell(voters);
    }

    @Override
    public CompletionStage<?> propose(StateMachineCommand.ChangeAlarm change) {
      // Read first, since the receiver of the command may replace the field.
      CompletableFuture<CommandResponse> promised = answer;
      proposals.ref().tell(change);
      return promised;
    }
  }

  private StateSummary state(long countedBytes, int members, Alarm... byQuota) {
    List<Alarm> alarms = List.of(byQuota);
    return new StateSummary(
        LongStream.range(SELF, SELF + members)
            .mapToObj(id -> new ClusterMember(id, "m" + id, List.of(), List.of(), id == learner))
            .toList(),
        List.of(),
        0,
        new StateSummary.Alarms(alarms, alarms),
        ClusterVersions.INITIAL,
        countedBytes,
        1,
        AppliedTerms.NONE,
        false);
  }

  /** Lets the actor do {@code count} checks. */
  private void check(int count) {
    int before = checks.get();
    time.timePasses(CHECK.multipliedBy(count));
    assertThat(checks).hasValue(before + count);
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

  private void othersHaveRoom(Boolean... answers) {
    for (int i = 0; i < answers.length; i++) {
      room.put(SELF + 1 + i, answers[i]);
    }
  }

  @Test
  void aMinorityWithoutRoomRaisesNoAlarm() {
    published = state(1, 5);
    usableBytes = 0;
    othersHaveRoom(true, false, true, true);
    check(CHECKS_PER_MINUTE);
    expectSilence();
    othersHaveRoom(false);
    check(2);
    expect(RAISE);
  }

  @Test
  void aLearnerRaisesNoAlarm() {
    leads = false;
    learner = SELF;
    published = state(1, 2);
    usableBytes = 0;
    othersHaveRoom(false);
    check(CHECKS_PER_MINUTE);
    expectSilence();
  }

  @Test
  void theRoomOfALearnerDoesNotCount() {
    learner = SELF + 1;
    published = state(1, 2);
    usableBytes = 0;
    othersHaveRoom(true);
    check(2);
    expect(RAISE);
    handovers.expectNoMessage(Duration.ZERO);
  }

  @Test
  void aVoterThatIsDownCountsAsWithoutRoomAfterAWhile() {
    published = state(1, 3);
    usableBytes = 0;
    othersHaveRoom(true);
    check(NoSpaceAlarmActor.CHECKS_IN_DOUBT_MAX);
    expectSilence();
    check(1);
    expect(RAISE);
  }

  @Test
  void aMemberThatIsCutOffRaisesNoAlarm() {
    published = state(1, 3);
    usableBytes = 0;
    check(CHECKS_PER_MINUTE);
    othersHaveRoom(true);
    check(2);
    othersHaveRoom(true, true);
    check(CHECKS_PER_MINUTE);
    expectSilence();
  }

  @Test
  void aLeaderWithoutRoomHandsOverToAVoterThatHasSome() {
    published = state(1, 5);
    usableBytes = 0;
    othersHaveRoom(false, true, true, true);
    check(1 + NoSpaceAlarmActor.CHECKS_BETWEEN_HANDOVERS);
    handovers.expectMessage(WaitLimit.MAX, List.of(SELF + 2, SELF + 3, SELF + 4));
    handovers.expectNoMessage(Duration.ZERO);
  }

  @Test
  void disarmsItsOwnAlarmOnceAMajorityHasRoom() {
    leads = false;
    published = state(1, 3, OWN);
    usableBytes = 0;
    othersHaveRoom(true, false);
    check(2 * CHECKS_PER_MINUTE);
    expectSilence();
    othersHaveRoom(true, true);
    check(CHECKS_PER_MINUTE + 2);
    expect(DISARM);
  }

  @Test
  void theLeaderDisarmsTheAlarmOfAMinorityWithoutRoom() {
    published = state(1, 3, new Alarm(SELF + 1, Alarm.Type.NOSPACE));
    othersHaveRoom(false, false);
    check(2 * CHECKS_PER_MINUTE);
    expectSilence();
    othersHaveRoom(false, true);
    check(CHECKS_PER_MINUTE + 2);
    expect(StateMachineCommand.ChangeAlarm.byQuota(false, SELF + 1));
  }

  @Test
  void doesNotWaitForTheNextCheckIfTheStoreGrows() {
    usableBytes = 499;
    actor.tell(new NoSpaceAlarmActor.Grown());
    assertThat(refusesWrites).isTrue();
    expect(RAISE);
  }

  @Test
  void aMemberWithRoomKeepsWritesOutOfTheLogsOfAMajorityWithout() {
    leads = false;
    published = state(1, 3, new Alarm(SELF + 1, Alarm.Type.NOSPACE));
    othersHaveRoom(false, false);
    check(2);
    assertThat(refusesWrites).isTrue();
    othersHaveRoom(false, true);
    check(2);
    assertThat(refusesWrites).isFalse();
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
