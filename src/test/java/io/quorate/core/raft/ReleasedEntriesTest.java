package io.quorate.core.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.base.Membership;
import io.quorate.base.SeededRandom;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Three members, of which the first leads and the last may be cut off. */
class ReleasedEntriesTest {
  private static final int TAIL_BYTES_MAX = 160_000;
  private static final int KEPT_BYTES_MAX = TAIL_BYTES_MAX / 16;
  private static final int WRITTEN_BYTES = 100_000;

  private final Deque<Message> network = new ArrayDeque<>();
  private final List<SimMember> members =
      LongStream.rangeClosed(1, 3).mapToObj(this::member).toList();
  private final RaftCore first = members.get(0).core();
  private final RaftCore second = members.get(1).core();
  private final RaftCore third = members.get(2).core();
  private long cutOff;
  private boolean snapshotSent;

  private SimMember member(long id) {
    SnapshotMeta base = new SnapshotMeta(1, 1, Membership.of(Set.of(1L, 2L, 3L)));
    return new SimMember(
        RaftConfig.of(id), base, TAIL_BYTES_MAX, new SeededRandom(id), network::add);
  }

  @BeforeEach
  void elect() {
    first.campaign();
    settle();
  }

  private void settle() {
    for (int round = 0; round < 100; round++) {
      for (SimMember member : members) {
        member.process();
        if (member.isWriting()) {
          member.finishWrite();
        }
        if (member.isApplying()) {
          member.finishApply();
        }
      }
      for (Message next = network.poll(); next != null; next = network.poll()) {
        if (next.to() != cutOff && next.from() != cutOff) {
          snapshotSent |= next instanceof Message.InstallSnapshot;
          members.get((int) next.to() - 1).core().step(next);
        }
      }
    }
  }

  private void writeAndRelease() {
    first.propose(Collections.nCopies(100, Bytes.wrap(new byte[WRITTEN_BYTES / 100])));
    settle();
    members.forEach(member -> member.core().releaseEntries());
  }

  @Test
  void keepsOnlyTheNewestEntriesOnceAllMembersHaveThem() {
    writeAndRelease();
    for (SimMember member : members) {
      assertThat(member.core().log().tailBytes()).isBetween(1L, (long) KEPT_BYTES_MAX);
    }
  }

  @Test
  void leaderKeepsWhatAFollowerLacks() {
    cutOff = 3;
    writeAndRelease();
    assertThat(first.log().tailBytes()).isGreaterThan(WRITTEN_BYTES);
  }

  @Test
  void nextLeaderReadsReleasedEntriesFromItsLog() {
    cutOff = 3;
    writeAndRelease();
    assertThat(second.log().tailBytes()).isLessThanOrEqualTo(KEPT_BYTES_MAX);
    cutOff = 1;
    second.forgetLeader();
    third.forgetLeader();
    second.campaign();
    settle();
    assertThat(third.log().applied()).isGreaterThan(first.log().last());
    assertThat(snapshotSent).isFalse();
  }
}
