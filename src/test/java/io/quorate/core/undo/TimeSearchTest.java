package io.quorate.core.undo;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.mvcc.RevisionTimes.TimeMark;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimeSearchTest {
  /** The times of the revisions from 1 on, of which 0 is unknown. The present is 1,000. */
  @ParameterizedTest
  @CsvSource({
    "10 20 30, 25, 2",
    "10 20 30, 5, 0",
    "10 0 30, 25, 0",
    "10 0 30, 35, 3",
    "10 20 0, 15, 1",
    // Ahead, and then corrected.
    "10 90 30 40, 35, 0",
    "10 90 95 40, 25, 0",
    "5 10 90 30, 7, 1",
    "10 90 30 100, 100, 4",
    "10 9000 30 40, 35, 3",
    "10 9000 30 40, 25, 0",
    // Behind.
    "10 20 1 40, 15, 0",
    "10 20 1 40, 25, 0"
  })
  void answersOnlyWhatNoClockContradicts(String times, long wanted, long revision) {
    TimeSearch search = new TimeSearch(wanted, 1_000);
    long last = 0;
    for (String time : times.split(" ", -1)) {
      search.add(new TimeMark(++last, Long.parseLong(time)));
    }
    assertThat(search.revision(last)).isEqualTo(revision);
  }
}
