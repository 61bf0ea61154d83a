package io.quorate.tools.offline;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.core.mvcc.WriteLimits;
import io.quorate.core.raft.ConfChange;
import io.quorate.core.raft.HardState;
import io.quorate.core.raft.LogEntry;
import io.quorate.core.statemachine.CommandCodec;
import io.quorate.core.statemachine.MemberChange;
import io.quorate.core.statemachine.Requester;
import io.quorate.core.statemachine.StateMachine;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.storage.journal.LogEvent;
import io.quorate.storage.journal.LogFiles;
import io.quorate.storage.lmdb.SnapshotFile;
import io.quorate.tools.values.Decoded;
import io.quorate.tools.values.Values;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Prints what a log or a store holds, one thing a line. The hashes of passwords are left out. Not
 * thread-safe; blocks.
 */
public final class Dump {
  private final PrintWriter out;
  private final DumpFormat format;
  private final boolean isDecoded;

  /** A dump that is written to {@code out}; if {@code isDecoded}, also with values for people. */
  public Dump(PrintWriter out, DumpFormat format, boolean isDecoded) {
    this.out = out;
    this.format = format;
    this.isDecoded = isDecoded;
  }

  /** Prints the log in {@code directory}, in the order in which it was written. */
  public void log(Path directory) throws IOException {
    LogFiles.open(directory).read(new LogPrinter());
  }

  /**
   * Prints the store in {@code path}, which may be a snapshot: all revisions, and then the rest.
   *
   * @throws io.quorate.storage.lmdb.BadSnapshotException if it is corrupt, or not one of Quorate
   */
  public void store(Path path) throws IOException {
    try (SnapshotFile file = SnapshotFile.open(path)) {
      file.checkFormat();
      file.read((state, view) -> {
        print("store", state);
        printRevisions(view);
        printTables(state, view);
        return state;
      });
    }
  }

  private void printRevisions(DiskView view) {
    try (DiskView.RevisionCursor rows = view.revisions(0)) {
      while (rows.next()) {
        print("revision", fieldsOf(rows.row()));
      }
    }
  }

  private static Map<String, Object> fieldsOf(RevisionRow row) {
    MvccKeyValue kv = row.kv();
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("main", row.main());
    fields.put("sub", row.sub());
    fields.put("key", kv.key());
    if (row.isTombstone()) {
      fields.put("deleted", true);
    } else {
      fields.put("value", kv.value().bytes());
      RecordTree.put(fields, "create", kv.createRevision());
      RecordTree.put(fields, "version", kv.version());
      RecordTree.put(fields, "lease", kv.lease());
    }
    return fields;
  }

  /** The state machine is only restored: it knows everything besides the keys. */
  private void printTables(StoreMeta state, DiskView view) {
    StateMachine machine = new StateMachine(state, view, 0, 1, WriteLimits.DEFAULT);
    machine.leases().forEach(lease -> print("lease", lease));
    machine.alarms().forEach(alarm -> print("alarm", alarm));
    machine.members().forEach(member -> print("member", member));
    machine
        .removedMembers()
        .forEach(id -> print("removed-member", Map.of("id", new RecordTree.Id(id))));
    print("versions", machine.versions());
    machine.auth().users().forEach(user -> print("user", user));
    machine.auth().roles().forEach(role -> print("role", role));
    if (machine.auth().isEnabled()) {
      print("authentication", Map.of("revision", machine.auth().revision()));
    }
  }

  /** Prints events; the hard state only when term or vote change. */
  private final class LogPrinter implements LogFiles.Visitor {
    private HardState hardState = HardState.INITIAL;

    @Override
    public void segment(Path file) {
      print("segment", Map.of("file", file.toString()));
    }

    @Override
    public void event(LogEvent event) {
      switch (event) {
        case LogEvent.EntriesAppended appended -> {
          HardState next = appended.hardState();
          if (next.term() != hardState.term() || next.vote() != hardState.vote()) {
            print("hard-state", next);
          }
          hardState = next;
          appended.entries().forEach(entry -> print("entry", fieldsOf(entry)));
        }
        case LogEvent.MembersChanged changed -> print("members", changed);
        case LogEvent.LogReset reset -> {
          hardState = reset.hardState();
          print("reset", reset);
        }
      }
    }

    private Map<String, Object> fieldsOf(LogEntry entry) {
      Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("index", entry.index());
      fields.put("term", entry.term());
      if (entry.data().isEmpty()) {
        return fields;
      }
      if (entry.kind() == LogEntry.Kind.CONF_CHANGE) {
        Bytes context = ConfChange.decode(entry.data()).context();
        RecordTree.put(
            fields, "members", context.isEmpty() ? "leave-joint" : MemberChange.decode(context));
      } else {
        CommandCodec.DecodedCommand decoded = CommandCodec.decode(entry.data());
        RecordTree.put(fields, "proposalId", decoded.proposalId());
        RecordTree.put(fields, "client", decoded.client());
        if (decoded.requester() instanceof Requester.Client requester) {
          RecordTree.put(fields, "requester", requester);
        }
        RecordTree.put(fields, "command", decoded.command());
      }
      return fields;
    }
  }

  private void print(String type, Record record) {
    print(type, RecordTree.of(record));
  }

  private void print(String type, Map<String, Object> fields) {
    List<Decoded> values = isDecoded ? valuesIn(fields).map(Values::decode).toList() : List.of();
    out.println(values.isEmpty() ? format.line(type, fields) : format.line(type, fields, values));
  }

  /** The values of keys in a row or a command, in the order in which they are printed. */
  private static Stream<Bytes> valuesIn(Object node) {
    if (node instanceof Map<?, ?> fields) {
      return fields.entrySet().stream()
          .flatMap(field ->
              field.getKey().equals("value") && field.getValue() instanceof Bytes value
                  ? Stream.of(value)
                  : valuesIn(field.getValue()));
    }
    return node instanceof List<?> all ? all.stream().flatMap(Dump::valuesIn) : Stream.empty();
  }
}
