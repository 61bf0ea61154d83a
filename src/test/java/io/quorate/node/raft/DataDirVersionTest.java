package io.quorate.node.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.core.raft.ConfChange;
import io.quorate.core.raft.LogEntry;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.core.statemachine.CommandCodec;
import io.quorate.core.statemachine.MemberChange;
import io.quorate.core.statemachine.StateMachineCommand;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DataDirVersionTest {
  private static final ClusterMember MEMBER =
      new ClusterMember(1, "a", List.of("http://a:1"), List.of(), true);

  private final List<Integer> raised = new ArrayList<>();
  private final DataDirVersion version = new DataDirVersion(raised::add);

  private static LogEntry entry(LogEntry.Kind kind, Bytes data) {
    return new LogEntry(1, 1, kind, data);
  }

  private static LogEntry command(StateMachineCommand command) {
    return entry(LogEntry.Kind.NORMAL, CommandCodec.encode(1, command));
  }

  private static LogEntry add(int learnersMax) {
    MemberChange.Step add = new MemberChange.Step(MemberChange.Kind.ADD, MEMBER);
    Bytes context = new MemberChange(1, List.of(add), learnersMax).encode();
    ConfChange.Step step = new ConfChange.Step(ConfChange.Op.ADD_LEARNER, 1);
    ConfChange change = new ConfChange(ConfChange.Mode.AUTO, List.of(step), context);
    return entry(LogEntry.Kind.CONF_CHANGE, change.encode());
  }

  @Test
  void staysForWhatTheFirstReleaseReads() {
    version.prepareFor(
        List.of(
            entry(LogEntry.Kind.NORMAL, Bytes.EMPTY),
            command(new StateMachineCommand.LeaseGrant(-1, -1)),
            command(new StateMachineCommand.Publish(MEMBER)),
            entry(LogEntry.Kind.CONF_CHANGE, ConfChange.LEAVE_JOINT.encode()),
            add(MemberChange.LEARNERS_MAX_DEFAULT)));
    assertThat(raised).isEmpty();
  }

  @Test
  void isRaisedOnceForWhatCameLater() {
    version.prepareFor(
        List.of(
            command(new StateMachineCommand.Compact(1)),
            command(new StateMachineCommand.Login("a", "")),
            command(new StateMachineCommand.Login("a", ""))));
    version.prepareFor(List.of(add(2)));
    assertThat(raised).containsExactly(2);
  }

  @Test
  void isRaisedForAMembershipThatTheFirstReleaseWouldRefuse() {
    version.prepareFor(List.of(add(2)));
    assertThat(raised).containsExactly(2);
  }

  @Test
  void isRaisedForAnIncarnation() {
    version.prepareFor(List.of(command(new StateMachineCommand.FirstPublish(MEMBER, 7))));
    assertThat(raised).containsExactly(3);
  }

  @Test
  void isRaisedForAForcedMembership() {
    ConfChange forced = ConfChange.forced(1, MemberChange.keepOnly(MEMBER).encode());
    version.prepareFor(List.of(entry(LogEntry.Kind.CONF_CHANGE, forced.encode())));
    assertThat(raised).containsExactly(2);
  }
}
