package io.quorate.core.statemachine;

import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.CodedEnum;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.SystemTable;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The active alarms. Used by one thread. */
final class AlarmTable {
  /** Who raised an alarm. Its row holds one byte: 1 for the quota, 0 for an operator. */
  private enum Raised {
    NO,
    BY_QUOTA,
    BY_OPERATOR
  }

  private final KvStore store;
  private final SortedMap<Alarm, Raised> alarms = new TreeMap<>();

  /** Reads the table from {@code disk}; changes go to {@code store}. */
  AlarmTable(DiskView disk, KvStore store) {
    this.store = store;
    disk.scan(
        SystemTable.ALARM,
        Bytes.EMPTY,
        (key, value) -> {
          alarms.put(
              new Alarm(key.longAt(0), CodedEnum.ofCode(Alarm.Type.values(), key.at(8))),
              value.at(0) != 0 ? Raised.BY_QUOTA : Raised.BY_OPERATOR);
          return true;
        });
  }

  /** The active alarms, in order. */
  List<Alarm> all() {
    return alarms.isEmpty() ? List.of() : List.copyOf(alarms.keySet());
  }

  /** Those of {@link #all} that the quota raised. */
  List<Alarm> byQuota() {
    return alarms.isEmpty()
        ? List.of()
        : all().stream().filter(alarm -> alarms.get(alarm) == Raised.BY_QUOTA).toList();
  }

  /** Whether an alarm of {@code type} is active for any member. */
  boolean isRaised(Alarm.Type type) {
    return !alarms.isEmpty() && alarms.keySet().stream().anyMatch(alarm -> alarm.type() == type);
  }

  /** Applies {@code command}; returns the alarms that its response lists. */
  List<Alarm> change(StateMachineCommand.ChangeAlarm command) {
    Alarm alarm = command.alarm();
    if (alarm.type() == Alarm.Type.NONE && command.raise()) {
      return List.of();
    }
    Raised before = alarms.getOrDefault(alarm, Raised.NO);
    Raised after = after(command, before);
    boolean changed = before != after;
    if (changed) {
      if (after == Raised.NO) {
        alarms.remove(alarm);
        store.putTable(SystemTable.ALARM, alarm.key(), null);
      } else {
        alarms.put(alarm, after);
        Bytes row = new ByteWriter(1).put(after == Raised.BY_QUOTA).toBytes();
        store.putTable(SystemTable.ALARM, alarm.key(), row);
      }
    }
    return command.raise() || changed ? List.of(alarm) : List.of();
  }

  private static Raised after(StateMachineCommand.ChangeAlarm command, Raised before) {
    if (command.byQuota() && before == Raised.BY_OPERATOR) {
      // An alarm that an operator has raised, perhaps over that of the quota, stays until an
      // operator disarms it.
      return before;
    }
    if (!command.raise()) {
      return Raised.NO;
    }
    return command.byQuota() ? Raised.BY_QUOTA : Raised.BY_OPERATOR;
  }
}
