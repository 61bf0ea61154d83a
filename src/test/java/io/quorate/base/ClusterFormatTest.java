package io.quorate.base;

import static io.quorate.base.ClusterFormat.INITIAL;
import static io.quorate.base.ClusterFormat.PIECES;
import static io.quorate.base.ClusterFormat.REQUESTERS;
import static io.quorate.base.ClusterFormat.TIMES;
import static io.quorate.base.ClusterFormat.USERS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ClusterFormatTest {
  @Test
  void releasedNumbersNeverChange() {
    assertThat(
            Stream.of(INITIAL, USERS, REQUESTERS, TIMES, PIECES, ClusterFormat.COMPRESSION)
                .map(ClusterFormat::number))
        .containsExactly(1, 2, 3, 4, 5, 6);
    assertThat(ClusterFormat.FORKS.number()).isEqualTo(7);
    assertThat(ClusterFormat.upTo(5).isSupported()).isFalse();
    assertThat(ClusterFormat.upTo(6).isSupported()).isTrue();
    assertThat(ClusterFormat.upTo(99)).isEqualTo(ClusterFormat.LATEST);
  }

  @Test
  void risesToWhatAllMembersSupportAndNeverFalls() {
    assertThat(USERS.raisedBy(List.of(Optional.of(PIECES), Optional.of(TIMES)))).isEqualTo(TIMES);
    assertThat(USERS.raisedBy(List.of())).as("before the members are known").isEqualTo(USERS);
    assertThat(USERS.raisedBy(List.of(Optional.of(PIECES), Optional.empty()))).isEqualTo(USERS);
    assertThat(TIMES.raisedBy(List.of(Optional.of(INITIAL), Optional.empty()))).isEqualTo(TIMES);
  }
}
