package io.quorate.core.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.base.Membership;
import io.quorate.base.SeededRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Member 1, after its disk or those of the others have returned to earlier states. */
class DivergedHistoryTest {
  private static final Membership THREE = Membership.of(Set.of(1L, 2L, 3L));
  private static final int ELECTION_TICKS = 10;

  /** Has committed the entries 2 to 4 of term 2, and 5 to 7 of term 4. */
  private final RaftCore ahead = member(4, 7, 2, 2, 2, 4, 4, 4);

  /** A member whose entries from index 2 on have {@code terms}. */
  private static RaftCore member(long term, long commit, long... terms) {
    RaftLog log = new RaftLog(LogSource.NONE, 1 << 20);
    log.base(1, 1);
    List<LogEntry> entries = new ArrayList<>();
    for (long each : terms) {
      entries.add(entry(entries.size() + 2, each));
    }
    log.replay(entries);
    RaftConfig config = new RaftConfig(1, ELECTION_TICKS, 1, true, RaftConfig.Limits.DEFAULT);
    return new RaftCore(
        config, log, new HardState(term, 0, commit), THREE, commit, new SeededRandom(1));
  }

  private static LogEntry entry(long index, long term) {
    return new LogEntry(term, index, LogEntry.Kind.NORMAL, Bytes.EMPTY);
  }

  private List<Message> responsesTo(Message m) {
    ahead.step(m);
    return Cores.settle(ahead);
  }

  static Stream<Message> otherHistories() {
    return Stream.of(
        new Message.Append(2, 1, 5, 3, 2, 4, List.of(entry(4, 5))),
        new Message.Append(2, 1, 5, 4, 2, 9, List.of(entry(5, 3), entry(6, 3))),
        new Message.Append(2, 1, 5, 6, 5, 6, List.of()),
        new Message.Append(2, 1, 5, 20, 3, 20, List.of(entry(21, 5))),
        new Message.Commit(2, 1, 5, 6, 5),
        new Message.InstallSnapshot(2, 1, 5, new SnapshotMeta(6, 5, THREE)),
        new Message.InstallSnapshot(2, 1, 5, new SnapshotMeta(20, 3, THREE)));
  }

  @ParameterizedTest
  @MethodSource("otherHistories")
  void ignoresALeaderThatContradictsACommittedEntry(Message m) {
    assertThat(responsesTo(m)).isEmpty();
    assertThat(responsesTo(new Message.Heartbeat(2, 1, 5, 0, 0))).isEmpty();
    assertThat(ahead.leader()).isEqualTo(HardState.NOBODY);
    assertThat(ahead.log().position()).isEqualTo(new LogPosition(7, 4, 7, 4));

    assertThat(responsesTo(new Message.Heartbeat(3, 1, 6, 0, 0))).as("the next leader").hasSize(1);
  }

  @Test
  void recognizesALaterTermAmongCompactedEntries() {
    ahead.compact(7);
    assertThat(responsesTo(new Message.Append(2, 1, 5, 2, 2, 7, List.of(entry(3, 2)))))
        .containsExactly(new Message.AppendReply(1, 2, 5, 7, true, 0, 0));
    assertThat(responsesTo(new Message.Append(2, 1, 5, 3, 2, 4, List.of(entry(4, 5))))).isEmpty();
  }

  @Test
  void listensToTheLeaderAgainAfterADispute() {
    responsesTo(new Message.Commit(2, 1, 5, 6, 5));
    for (int i = 0; i < HistoryGuard.DISPUTE_TIMEOUTS * ELECTION_TICKS; i++) {
      ahead.tick();
    }
    responsesTo(new Message.Heartbeat(2, 1, 5, 0, 0));
    assertThat(ahead.leader()).isEqualTo(2);
  }

  @Test
  void doesNotDeposeALeaderThatHasLostACommittedTerm() {
    assertThat(responsesTo(new Message.Heartbeat(2, 1, 3, 0, 0))).isEmpty();
  }

  @Test
  void doesNotCountTheVoteOfAMemberWithAnotherHistory() {
    ahead.campaign();
    responsesTo(new Message.PreVoteReply(2, 1, 5, true, 6, 3));
    assertThat(ahead.roleKind()).isEqualTo(RoleKind.PRE_CANDIDATE);
    responsesTo(new Message.PreVoteReply(3, 1, 5, true, 4, 2));
    responsesTo(new Message.VoteReply(2, 1, 5, true, 6, 3));
    assertThat(ahead.roleKind()).isEqualTo(RoleKind.CANDIDATE);
    responsesTo(new Message.VoteReply(3, 1, 5, true, 4, 2));
    assertThat(ahead.roleKind()).isEqualTo(RoleKind.LEADER);
  }

  @Test
  void stopsAtAReadIndexThatDoesNotCoverItsCommittedEntries() {
    responsesTo(new Message.Heartbeat(2, 1, 4, 0, 0));
    ahead.readIndex(1);
    ahead.step(new Message.ReadIndexReply(2, 1, 1, 7));
    assertThat(ahead.ready().reads()).containsExactly(new ReadState(1, 7));

    ahead.readIndex(2);
    assertThatThrownBy(() -> ahead.step(new Message.ReadIndexReply(2, 1, 2, 6)))
        .isInstanceOf(DivergedLogException.class)
        .hasMessageContaining("ends at entry 7 of term 4");
  }

  @Test
  void stopsAtAReadIndexThatIsNotOfTheTermOfTheLeader() {
    responsesTo(new Message.Heartbeat(2, 1, 5, 0, 0));
    ahead.readIndex(1);
    assertThatThrownBy(() -> ahead.step(new Message.ReadIndexReply(2, 1, 1, 7)))
        .isInstanceOf(DivergedLogException.class);
  }

  @Test
  void knowsWhichLogsAreNoPrefixOfItsOwn() {
    assertThat(ahead.lacks(new LogPosition(9, 3, 4, 2))).as("an uncommitted tail").isFalse();
    assertThat(ahead.lacks(new LogPosition(8, 4, 8, 4))).as("a higher commit index").isTrue();
    assertThat(ahead.lacks(new LogPosition(5, 2, 5, 2))).as("another term").isTrue();

    ahead.campaign();
    responsesTo(new Message.PreVoteReply(3, 1, 5, true, 4, 2));
    responsesTo(new Message.VoteReply(3, 1, 5, true, 4, 2));
    assertThat(ahead.lacks(new LogPosition(8, 5, 7, 4))).as("what it has sent").isFalse();
    assertThat(ahead.lacks(new LogPosition(9, 5, 7, 4))).as("more of its own term").isTrue();
  }

  @Test
  void anOlderCopyStopsIfItLacksWhatItHasAcknowledged() {
    RaftCore behind = member(2, 2, 2, 2);
    assertThatThrownBy(() -> behind.step(new Message.Heartbeat(2, 1, 3, 4, 0)))
        .isInstanceOf(DivergedLogException.class)
        .hasMessageContaining("lacks entry 4");
  }

  @Test
  void anOlderCopyDoesNotCommitEntriesThatItsLeaderHadReplaced() {
    RaftCore behind = member(2, 2, 2, 2, 2);
    behind.step(new Message.Heartbeat(2, 1, 3, 4, 0));
    assertThat(behind.log().commit()).isEqualTo(2);
    assertThatThrownBy(() -> behind.step(new Message.Append(2, 1, 3, 4, 3, 4, List.of())))
        .isInstanceOf(DivergedLogException.class);
  }

  @Test
  void readmittedLearnerIgnoresOnlyHeartbeatsThatItsAnswerMayHaveOvertaken() {
    RaftCore wiped = member(4, 1);
    Message stale = new Message.Heartbeat(2, 1, 4, 7, 0);
    wiped.suspend();
    wiped.resume(4);
    for (int tick = 0; tick < ELECTION_TICKS; tick++) {
      wiped.step(stale);
      wiped.tick();
    }
    assertThatThrownBy(() -> wiped.step(stale)).isInstanceOf(DivergedLogException.class);
  }
}
