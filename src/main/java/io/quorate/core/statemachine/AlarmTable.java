package io.quorate.core.statemachine;

import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.CodedEnum;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.SystemTable;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The active alarms. Used by one thread. */
final class AlarmTable {
  private final KvStore store;
  // Each active alarm, and whether the quota raised it.
  private final SortedMap<Alarm, Boolean> alarms = new TreeMap<>();

  /** Reads the table from {@code disk}; changes go to {@code store}. */
  AlarmTable(DiskView disk, KvStore store) {
    this.store = store;
    disk.scan(
        SystemTable.ALARM,
        Bytes.EMPTY,
        (key, value) -> {
          alarms.put(
              new Alarm(key.longAt(0), CodedEnum.ofCode(Alarm.Type.values(), key.at(8))),
              value.at(0) != 0);
          return true;
        });
  }

  /** The active alarms, in order. */
  List<Alarm> all() {
    return List.copyOf(alarms.keySet());
  }

  /** Those of {@link #all} that the quota raised. */
  List<Alarm> byQuota() {
    return alarms.keySet().stream().filter(alarm -> alarms.get(alarm)).toList();
  }

  /** Whether an alarm of {@code type} is active for any member. */
  boolean isRaised(Alarm.Type type) {
    return alarms.keySet().stream().anyMatch(alarm -> alarm.type() == type);
  }

  /** Applies {@code command}; returns the alarms that its response lists. */
  List<Alarm> change(StateMachineCommand.ChangeAlarm command) {
    Alarm alarm = command.alarm();
    if (alarm.type() == Alarm.Type.NONE && command.raise()) {
      return List.of();
    }
    Boolean before = alarms.get(alarm);
    Boolean after = raisedBy(command, before);
    boolean changed = !Objects.equals(before, after);
    if (changed) {
      if (after == null) {
        alarms.remove(alarm);
        store.putTable(SystemTable.ALARM, alarm.key(), null);
      } else {
        alarms.put(alarm, after);
        store.putTable(SystemTable.ALARM, alarm.key(), new ByteWriter(1).put(after).toBytes());
      }
    }
    return command.raise() || changed ? List.of(alarm) : List.of();
  }

  /** Whether the alarm is then one that the quota raised; null when it is not active. */
  private static @Nullable Boolean raisedBy(
      StateMachineCommand.ChangeAlarm command, @Nullable Boolean before) {
    if (command.raise()) {
      // An alarm that an operator has raised, perhaps over that of the quota, stays until an
      // operator disarms it.
      return command.byQuota() && !Boolean.FALSE.equals(before);
    }
    boolean stays = command.byQuota() && Boolean.FALSE.equals(before);
    return stays ? before : null;
  }
}
