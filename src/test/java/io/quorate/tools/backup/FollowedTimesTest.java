package io.quorate.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.mvcc.RevisionTimes;
import io.quorate.core.mvcc.RevisionTimes.TimeMark;
import org.junit.jupiter.api.Test;

class FollowedTimesTest {
  /** At second 105, a cluster that has made revision N in second N. */
  private record Cluster(long compacted) implements FollowedTimes.Source {
    @Override
    public long revision() {
      return now();
    }

    @Override
    public long now() {
      return 105;
    }

    @Override
    public long revisionAt(long second) {
      return second < compacted ? RevisionTimes.UNKNOWN : second;
    }
  }

  @Test
  void givesNoTimeToRevisionsWhoseSecondWasCompacted() throws Exception {
    assertThat(new FollowedTimes(new Cluster(104), 100, 100).marks(100, 105))
        .containsExactly(new TimeMark(101, RevisionTimes.UNKNOWN), new TimeMark(105, 105));
  }

  @Test
  void needsNoSecondBeforeItsBeginning() throws Exception {
    assertThat(new FollowedTimes(new Cluster(103), 102, 103).marks(102, 104))
        .containsExactly(new TimeMark(103, 103), new TimeMark(104, 104));
  }
}
