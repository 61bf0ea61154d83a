package io.quorate.tools.ctl.undo;

import io.quorate.base.Bytes;
import io.quorate.base.RawText;
import io.quorate.client.Interval;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.ctl.flags.Flag;
import io.quorate.tools.ctl.output.Cells;
import io.quorate.tools.ctl.output.Columns;
import io.quorate.tools.ctl.session.Command;
import io.quorate.tools.ctl.session.Connection;
import io.quorate.tools.ctl.session.Session;
import io.quorate.tools.ctl.text.GoJson;
import io.quorate.tools.inspect.PastReads;
import io.quorate.tools.revert.ClusterTimeline;
import io.quorate.tools.revert.DeletionBurst;
import java.util.Base64;
import java.util.List;

/** {@code undo}: what the history has, and its deletion. */
public final class UndoCommands {
  private UndoCommands() {}

  /** The group. */
  public static Command command() {
    return Command.group(
        "undo <subcommand>",
        "Lists recent deletions, or purges the undo history",
        List.of("list", "purge"),
        UndoCommands::named);
  }

  private static Command named(String name) {
    return name.equals("list")
        ? Command.of(
                "list [options] [prefix]",
                "Lists the recent deletions: when, where, and how many keys",
                UndoCommands::list,
                Flag.number("limit", "maximum number of rows").by("20"))
            .withKeys()
        : PurgeCommand.command();
  }

  private static void list(Session session, List<String> arguments) {
    long limit = session.flags().number("limit");
    if (arguments.size() > 1 || limit <= 0) {
      throw CommandException.badArguments(
          "undo list takes at most one prefix, and a positive --limit");
    }
    Interval keys = Interval.prefix(Bytes.wrap(RawText.bytes(String.join("", arguments))));
    boolean isJson = session.format().isJsonInsteadOfColumns();
    Connection connection = session.connect();
    List<DeletionBurst> bursts =
        connection.inspectPast(
            on -> new ClusterTimeline(connection.client(), () -> on).recentDeletions(keys, limit));
    Columns table = new Columns(session.out(), "TIME", "REVISION BEFORE", "KEYS", "WHERE");
    for (DeletionBurst burst : bursts) {
      String before = Long.toString(burst.first() - 1);
      if (isJson) {
        GoJson json =
            new GoJson().begin('{').name("unix_seconds").raw(Long.toString(burst.unixSeconds()));
        json.name("revision_before").raw(before).name("keys").raw(Long.toString(burst.keys()));
        json.name("prefix")
            .string(Base64.getEncoder().encodeToString(burst.prefix().unsafeArray()));
        burst.namespace().ifPresent(name -> json.name("namespace").string(name));
        session.out().line(json.end('}').toString());
      } else {
        table.add(
            Cells.time(burst.unixSeconds()), before, Long.toString(burst.keys()), burst.where());
      }
    }
    table.print();
    printCoverage(session, connection, keys);
  }

  /** Says on standard error how far back a list of the deletions of {@code keys} reaches. */
  public static void printCoverage(Session session, Connection connection, Interval keys) {
    session.out().flush();
    connection.inspectPast(on -> PastReads.describeCoverage(on, keys)).forEach(session.err()::line);
  }
}
