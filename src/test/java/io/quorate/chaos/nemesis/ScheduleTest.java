package io.quorate.chaos.nemesis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ScheduleTest {
  private static final List<Kind> ALL = List.of(Kind.values());

  private static List<String> turns(long seed, int count) {
    Schedule schedule = new Schedule(ALL, seed);
    List<String> faults = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Schedule.ScheduledFault fault = schedule.next();
      faults.add(
          fault.pause()
              + " "
              + fault.kind()
              + " "
              + fault.duration()
              + " "
              + fault.random().nextLong());
    }
    return faults;
  }

  @Test
  void isTheSameForTheSameSeed() {
    assertThat(turns(7, 100)).isEqualTo(turns(7, 100)).isNotEqualTo(turns(8, 100));
  }

  @Test
  void knowsTheKindsThatHaveNotOccurred() {
    Schedule schedule = new Schedule(ALL, 3);
    List<Kind> left = new ArrayList<>(ALL);
    for (int i = 0; i < 2 * ALL.size(); i++) {
      assertThat(schedule.omitted()).containsExactlyInAnyOrderElementsOf(left);
      left.remove(schedule.next().kind());
    }
  }

  @Test
  void hasEachKindOnceInEachRound() {
    Schedule schedule = new Schedule(ALL, 3);
    for (int i = 0; i < 5; i++) {
      List<Kind> round = new ArrayList<>();
      for (int j = 0; j < ALL.size(); j++) {
        assertThat(schedule.roundsCompleted()).isEqualTo(i);
        round.add(schedule.next().kind());
      }
      assertThat(round).containsExactlyInAnyOrderElementsOf(ALL);
      assertThat(schedule.roundsCompleted()).isEqualTo(i + 1);
    }
  }

  @Test
  void pausesAndDurationsAreInRange() {
    Schedule schedule = new Schedule(ALL, 5);
    for (int i = 0; i < 1_000; i++) {
      Schedule.ScheduledFault fault = schedule.next();
      assertThat(fault.duration()).isBetween(Schedule.FAULT_MIN, Schedule.FAULT_MAX);
      assertThat(fault.pause()).isBetween(Schedule.PAUSE_MIN, Schedule.PAUSE_MAX);
    }
  }

  @Test
  void refusesAnEmptySchedule() {
    assertThatThrownBy(() -> new Schedule(List.of(), 1)).hasMessage("a schedule of no faults");
  }

  @Test
  void findsAKindByItsName() {
    assertThat(Kind.of("kill-leader")).contains(Kind.KILL_LEADER);
    assertThat(Kind.of("KILL")).isEmpty();
    assertThat(ALL).extracting(Kind::label).doesNotHaveDuplicates();
  }
}
