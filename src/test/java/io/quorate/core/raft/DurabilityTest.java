package io.quorate.core.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.base.Membership;
import io.quorate.base.SeededRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What member 1 may apply and announce while its writes are in progress, or after it lost some. */
class DurabilityTest {
  private final List<Message> sent = new ArrayList<>();
  private final List<LogEntry> applied = new ArrayList<>();

  private SimMember member(Long... voters) {
    return new SimMember(
            new RaftConfig(1, 10, 1, false, RaftConfig.Limits.DEFAULT),
            new SnapshotMeta(1, 1, Membership.of(Set.of(voters))),
            1 << 20,
            new SeededRandom(1),
            sent::add)
        .onApply(applied::add);
  }

  private static LogEntry entry(long term, long index) {
    return new LogEntry(term, index, LogEntry.Kind.NORMAL, Bytes.utf8(term + "." + index));
  }

  /** Completes all writes, and applies all that is committed. */
  private static void settle(SimMember member) {
    member.process();
    while (member.isWriting() || member.isApplying()) {
      if (member.isWriting()) {
        member.finishWrite();
      } else {
        member.finishApply();
      }
      member.process();
    }
  }

  @Test
  void appliesAnEntryThatReplacedOneBeingWrittenOnlyAfterItsOwnWrite() {
    SimMember member = member(1L, 2L, 3L);
    member.core().step(new Message.Append(2, 1, 2, 1, 1, 1, List.of(entry(2, 2))));
    member.process();
    member.core().step(new Message.Append(3, 1, 3, 1, 1, 2, List.of(entry(3, 2))));
    member.finishWrite();
    assertThat(member.process().committed()).isEmpty();
    assertThat(member.writing().entries()).containsExactly(entry(3, 2));
    settle(member);
    assertThat(applied).containsExactly(entry(3, 2));
  }

  /** The removed member stops at once, and a leader that forgot the commit would need its vote. */
  @Test
  void announcesARemovalOnlyOnceItsCommitIsDurable() {
    SimMember leader = member(1L, 2L);
    RaftCore core = leader.core();
    core.campaign();
    settle(leader);
    core.step(new Message.VoteReply(2, 1, 2, true, 1, 1));
    settle(leader);
    core.step(new Message.AppendReply(2, 1, 2, 2, true, 0, 0));
    settle(leader);
    core.proposeConfChange(ConfChange.of(ConfChange.Op.REMOVE, 2));
    settle(leader);
    core.step(new Message.AppendReply(2, 1, 2, 3, true, 0, 0));
    core.tick();
    assertThat(leader.process().committed()).isEmpty();
    assertThat(leader.writing().hardState().commit()).isEqualTo(3);
    assertThat(announcedCommit()).isEqualTo(2);
    settle(leader);
    assertThat(announcedCommit()).isEqualTo(3);
  }

  private long announcedCommit() {
    return sent.stream().mapToLong(DurabilityTest::commit).max().orElseThrow();
  }

  private static long commit(Message message) {
    if (message instanceof Message.Append append) {
      return append.commit();
    }
    if (message instanceof Message.Heartbeat heartbeat) {
      return heartbeat.commit();
    }
    return message instanceof Message.Commit commit ? commit.index() : 0;
  }

  /** Without a leader, nobody else could tell it of a membership change that it must apply. */
  @Test
  void learnsTheCommitIndexOfACandidateWithTheSameEntry() {
    SimMember member = member(1L, 2L, 3L);
    member.core().step(new Message.Append(2, 1, 2, 1, 1, 1, List.of(entry(2, 2))));
    settle(member);
    member.core().step(new Message.Vote(3, 1, 4, new LogPosition(2, 3, 2, 3), true));
    settle(member);
    assertThat(applied).as("after a candidate with another entry").isEmpty();

    member = member(1L, 2L, 3L);
    member.core().step(new Message.Append(2, 1, 2, 1, 1, 1, List.of(entry(2, 2))));
    settle(member);
    member.core().step(new Message.Vote(3, 1, 3, new LogPosition(2, 2, 2, 2), true));
    settle(member);
    assertThat(applied).containsExactly(entry(2, 2));
  }
}
