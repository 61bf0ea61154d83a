package io.quorate.core.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.base.Membership;
import io.quorate.base.SeededRandom;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A follower whose leader has a larger heap, and so sends more than it can hold. */
class FollowerMemoryTest {
  private static final int ENTRY_BYTES = 100;

  private final RaftCore follower =
      new RaftCore(
          new RaftConfig(2, 10, 1, true, new RaftConfig.Limits(1000, 10, 1000, 700, 1000, 10)),
          new RaftLog(LogSource.NONE, 300),
          new HardState(1, HardState.NOBODY, 0),
          Membership.of(Set.of(1L, 2L, 3L)),
          0,
          new SeededRandom(1));

  /** Sends entries up to {@code last} without committing any. */
  private void sendUpTo(long last) {
    Bytes data = Bytes.wrap(new byte[ENTRY_BYTES - LogEntry.OVERHEAD_BYTES]);
    for (long index = follower.log().last() + 1; index <= last; index++) {
      List<LogEntry> entry = List.of(new LogEntry(1, index, LogEntry.Kind.NORMAL, data));
      follower.step(new Message.Append(1, 2, 1, index - 1, index == 1 ? 0 : 1, 0, entry));
    }
  }

  @Test
  void takesMoreEntriesOnlyWhenEarlierOnesAreDurable() {
    for (int round = 1; round <= 5; round++) {
      sendUpTo(1000);
      assertThat(follower.log().last()).isEqualTo(11L * round);
      assertThat(follower.log().tailBytes()).isEqualTo(11 * ENTRY_BYTES);
      follower.persisted(Objects.requireNonNull(follower.ready().persist()).ticket());
    }
  }
}
