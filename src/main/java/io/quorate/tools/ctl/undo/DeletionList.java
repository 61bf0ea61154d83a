package io.quorate.tools.ctl.undo;

import io.quorate.tools.ctl.flags.Flag;
import io.quorate.tools.ctl.flags.Flags;
import io.quorate.tools.ctl.output.Cells;
import io.quorate.tools.ctl.output.Columns;
import io.quorate.tools.ctl.session.Session;
import io.quorate.tools.ctl.text.GoJson;
import io.quorate.tools.inspect.Inspector;
import io.quorate.tools.revert.Deletion;
import io.quorate.tools.revert.Deletions;
import java.time.ZoneId;
import java.util.Base64;
import java.util.List;
import java.util.function.Predicate;

/** The list of deletions, and the flags that choose among them by time. */
final class DeletionList {
  static final Flag SINCE =
      Flag.text("since", "deletions at or after this time, such as \"10m ago\"");
  static final Flag UNTIL = Flag.text("until", "deletions at or before this time");
  static final Flag ALL = Flag.isSet("all", "include routine deletions, such as those of pods");

  private DeletionList() {}

  static Deletions.Span span(Flags flags, Inspector inspector) {
    return Deletions.Span.parse(
        flags.text("since"),
        flags.text("until"),
        flags.isSet("all"),
        inspector,
        ZoneId.systemDefault());
  }

  /** Prints each deletion with its command. */
  static void print(
      Session session, List<Deletion> deletions, CommandText text, Predicate<Deletion> isUndone) {
    Columns table = new Columns(session.out(), "TIME", "REVISION BEFORE", "KEYS", "WHERE");
    for (Deletion deletion : deletions) {
      boolean isBack = isUndone.test(deletion);
      if (session.format().isJsonInsteadOfColumns()) {
        session.out().line(json(deletion, text.revert(deletion.id()), isBack));
      } else {
        table.add(
            Cells.time(deletion.unixSeconds()),
            Long.toString(deletion.first() - 1),
            Long.toString(deletion.keys()),
            deletion.description()
                + (isBack ? " (exists again)" : deletion.isRoutine() ? " (routine)" : "")
                + "\n  "
                + text.revert(deletion.id()));
      }
    }
    table.print();
  }

  private static String json(Deletion deletion, String command, boolean isUndone) {
    GoJson json =
        new GoJson().begin('{').name("unix_seconds").raw(Long.toString(deletion.unixSeconds()));
    json.name("revision_before").raw(Long.toString(deletion.first() - 1));
    json.name("keys").raw(Long.toString(deletion.keys()));
    json.name("prefix").string(Base64.getEncoder().encodeToString(deletion.prefix().unsafeArray()));
    if (deletion.namespaces().size() == 1) {
      json.name("namespace").string(deletion.namespaces().get(0));
    }
    json.name("namespaces").begin('[');
    deletion.namespaces().forEach(json::string);
    json.end(']').name("kinds").begin('{');
    deletion.kinds().forEach((kind, count) -> json.name(kind).raw(Long.toString(count)));
    json.end('}').name("routine").raw(Boolean.toString(deletion.isRoutine()));
    json.name("exists_again").raw(Boolean.toString(isUndone));
    json.name("deletion").string(deletion.id().toString());
    return json.name("command").string(command).end('}').toString();
  }
}
