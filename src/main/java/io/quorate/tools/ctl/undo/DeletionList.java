package io.quorate.tools.ctl.undo;

import io.quorate.tools.ctl.flags.Flag;
import io.quorate.tools.ctl.flags.Flags;
import io.quorate.tools.ctl.output.Cells;
import io.quorate.tools.ctl.output.Columns;
import io.quorate.tools.ctl.session.Session;
import io.quorate.tools.ctl.text.GoJson;
import io.quorate.tools.inspect.Inspector;
import io.quorate.tools.revert.DeletionBurst;
import io.quorate.tools.revert.RecycleBin;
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

  static RecycleBin.Span span(Flags flags, Inspector inspector) {
    return RecycleBin.Span.parse(
        flags.text("since"),
        flags.text("until"),
        flags.isSet("all"),
        inspector,
        ZoneId.systemDefault());
  }

  /** Prints each deletion with its command. */
  static void print(
      Session session,
      List<DeletionBurst> bursts,
      CommandText text,
      Predicate<DeletionBurst> isUndone) {
    Columns table = new Columns(session.out(), "TIME", "REVISION BEFORE", "KEYS", "WHERE");
    for (DeletionBurst burst : bursts) {
      boolean isBack = isUndone.test(burst);
      if (session.format().isJsonInsteadOfColumns()) {
        session.out().line(json(burst, text.revert(burst), isBack));
      } else {
        table.add(
            Cells.time(burst.unixSeconds()),
            Long.toString(burst.first() - 1),
            Long.toString(burst.keys()),
            burst.description()
                + (isBack ? " (exists again)" : burst.isRoutine() ? " (routine)" : "")
                + "\n  "
                + text.revert(burst));
      }
    }
    table.print();
  }

  private static String json(DeletionBurst burst, String command, boolean isUndone) {
    GoJson json =
        new GoJson().begin('{').name("unix_seconds").raw(Long.toString(burst.unixSeconds()));
    json.name("revision_before").raw(Long.toString(burst.first() - 1));
    json.name("keys").raw(Long.toString(burst.keys()));
    json.name("prefix").string(Base64.getEncoder().encodeToString(burst.prefix().unsafeArray()));
    if (burst.namespaces().size() == 1) {
      json.name("namespace").string(burst.namespaces().get(0));
    }
    json.name("namespaces").begin('[');
    burst.namespaces().forEach(json::string);
    json.end(']').name("kinds").begin('{');
    burst.kinds().forEach((kind, count) -> json.name(kind).raw(Long.toString(count)));
    json.end('}').name("routine").raw(Boolean.toString(burst.isRoutine()));
    json.name("exists_again").raw(Boolean.toString(isUndone));
    json.name("deletion").string(burst.id().toString());
    return json.name("command").string(command).end('}').toString();
  }
}
