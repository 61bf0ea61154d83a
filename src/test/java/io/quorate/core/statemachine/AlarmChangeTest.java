package io.quorate.core.statemachine;

import static io.quorate.core.mvcc.KvOps.putOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.base.Membership;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.Memtable;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.core.mvcc.SystemTable;
import io.quorate.core.mvcc.WriteLimits;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.Test;

/**
 * An alarm that an operator raised is disarmed only by an operator; the quota disarms only its own.
 */
class AlarmChangeTest {
  private static final Alarm NOSPACE = new Alarm(1, Alarm.Type.NOSPACE);
  private static final Alarm CORRUPT = new Alarm(1, Alarm.Type.CORRUPT);
  private static final StateMachineCommand RAISE_BY_OPERATOR =
      StateMachineCommand.ChangeAlarm.of(true, NOSPACE);
  private static final StateMachineCommand DISARM_BY_OPERATOR =
      StateMachineCommand.ChangeAlarm.of(false, NOSPACE);
  private static final StateMachineCommand RAISE_BY_QUOTA =
      StateMachineCommand.ChangeAlarm.byQuota(true, 1);
  private static final StateMachineCommand DISARM_BY_QUOTA =
      StateMachineCommand.ChangeAlarm.byQuota(false, 1);
  private static final KvOp PUT = putOf("a", "1");

  private final AlarmDisk disk = new AlarmDisk();
  private StateMachine machine = open();

  /** The system tables of a store without keys. */
  private static final class AlarmDisk implements DiskView {
    private final SortedMap<Bytes, Bytes> alarms = new TreeMap<>();

    @Override
    public RevisionRow newest(Bytes key, boolean withValue) {
      return null;
    }

    @Override
    public RevisionRow at(Revision revision) {
      return null;
    }

    @Override
    public KeyCursor keys(Bytes from, Bytes to) {
      throw new AssertionError("no scan is needed");
    }

    @Override
    public KeyCursor keysDescending(Bytes from, Bytes to) {
      throw new AssertionError("no scan is needed");
    }

    @Override
    public RevisionCursor revisions(Revision from) {
      throw new AssertionError("no scan is needed");
    }

    @Override
    public void scanFrom(SystemTable table, Bytes from, BiPredicate<Bytes, Bytes> visitor) {
      if (table == SystemTable.ALARM) {
        alarms.forEach(visitor::test);
      }
    }

    @Override
    public void close() {}
  }

  private StateMachine open() {
    StoreMeta meta = new StoreMeta(0, 0, 1, -1, 0, Membership.of(Set.of(1L)));
    return new StateMachine(meta, disk, 0, 1, WriteLimits.DEFAULT);
  }

  /** Applies {@code command} after encoding and decoding it, as from the log. */
  private StateMachine.Applied apply(StateMachineCommand command) {
    machine.beginBatch(disk);
    CommandCodec.DecodedCommand decoded = CommandCodec.decode(CommandCodec.encode(5, command));
    assertThat(decoded.command()).isEqualTo(command);
    StateMachine.Applied applied = machine.apply(machine.appliedIndex() + 1, 1, decoded, null);
    machine.endBatch();
    return applied;
  }

  /** Writes the alarms to disk and reads them back. */
  private void restart() {
    Memtable memtable = machine.switchMemtable();
    memtable.forEachChange(row -> {
      if (row.table() == SystemTable.ALARM) {
        disk.alarms.compute(row.key(), (_, _) -> row.value());
      }
    });
    machine = open();
  }

  @Test
  void quotaDisarmsWhatItRaised() {
    apply(RAISE_BY_QUOTA);
    assertThat(machine.alarms()).containsExactly(NOSPACE);
    assertThat(machine.alarmsByQuota()).containsExactly(NOSPACE);
    assertThat(apply(put()).error()).hasMessage(EtcdError.NO_SPACE.text());
    apply(DISARM_BY_QUOTA);
    assertThat(machine.alarms()).isEmpty();
    assertThat(apply(put()).error()).isNull();
  }

  private static StateMachineCommand put() {
    return new StateMachineCommand.Write(PUT);
  }

  @Test
  void quotaLeavesWhatAnOperatorRaised() {
    apply(RAISE_BY_OPERATOR);
    apply(RAISE_BY_QUOTA);
    assertThat(apply(DISARM_BY_QUOTA).response())
        .isEqualTo(new CommandResponse.Alarms(1, List.of()));
    assertThat(machine.alarms()).containsExactly(NOSPACE);
    assertThat(machine.alarmsByQuota()).isEmpty();
  }

  @Test
  void anOperatorMayTakeOverWhatTheQuotaRaised() {
    apply(RAISE_BY_QUOTA);
    apply(RAISE_BY_OPERATOR);
    apply(DISARM_BY_QUOTA);
    assertThat(machine.alarms()).containsExactly(NOSPACE);
    apply(DISARM_BY_OPERATOR);
    assertThat(machine.alarms()).isEmpty();
  }

  @Test
  void anOperatorDisarmsWhatTheQuotaRaised() {
    apply(RAISE_BY_QUOTA);
    apply(DISARM_BY_OPERATOR);
    assertThat(machine.alarms()).isEmpty();
  }

  @Test
  void whoRaisedItSurvivesARestart() {
    apply(RAISE_BY_QUOTA);
    restart();
    assertThat(machine.alarmsByQuota()).containsExactly(NOSPACE);
    apply(RAISE_BY_OPERATOR);
    restart();
    assertThat(machine.alarms()).containsExactly(NOSPACE);
    assertThat(machine.alarmsByQuota()).isEmpty();
    apply(DISARM_BY_OPERATOR);
    restart();
    assertThat(machine.alarms()).isEmpty();
  }

  @Test
  void deletionsAndCompactionsPassWhileThereIsNoSpace() {
    apply(put());
    apply(RAISE_BY_QUOTA);
    KeyRange key = KeyRange.single(Bytes.utf8("a"));
    assertThat(apply(new StateMachineCommand.Write(new KvOp.DeleteRange(key, false))).error())
        .isNull();
    assertThat(apply(new StateMachineCommand.Compact(2)).error()).isNull();
  }

  @Test
  void noMemberRaisesCorruptByQuota() {
    assertThatThrownBy(() -> new StateMachineCommand.ChangeAlarm(true, CORRUPT, true))
        .hasMessageContaining("CORRUPT by quota");
  }
}
