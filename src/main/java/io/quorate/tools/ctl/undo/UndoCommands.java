package io.quorate.tools.ctl.undo;

import io.quorate.client.Interval;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.ctl.flags.Flag;
import io.quorate.tools.ctl.flags.Flags;
import io.quorate.tools.ctl.session.Command;
import io.quorate.tools.ctl.session.Connection;
import io.quorate.tools.ctl.session.Session;
import io.quorate.tools.ctl.text.UserInput;
import io.quorate.tools.inspect.PastReads;
import io.quorate.tools.revert.ClusterTimeline;
import io.quorate.tools.revert.Deletions;
import io.quorate.tools.revert.Scope;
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
                "Lists the recent deletions, each with the command that undoes it",
                UndoCommands::list,
                DeletionList.ALL,
                Flag.text("kind", "deletions with a Kubernetes object of this kind"),
                Flag.number("limit", "maximum number of deletions").by("20"),
                Flag.text("namespace", "deletions with an object in this Kubernetes namespace"),
                DeletionList.SINCE,
                DeletionList.UNTIL)
            .withKeys()
        : PurgeCommand.command();
  }

  private static void list(Session session, List<String> arguments) {
    long limit = session.flags().number("limit");
    if (arguments.size() > 1 || limit <= 0) {
      throw CommandException.badArguments(
          "undo list takes at most one prefix, and a positive --limit");
    }
    Interval keys = Interval.prefix(UserInput.key(String.join("", arguments)));
    Flags flags = session.flags();
    Connection connection = session.connect();
    Deletions.Listing listed =
        connection.inspectPast(on -> {
          ClusterTimeline cluster = new ClusterTimeline(connection.client(), () -> on);
          Deletions.Span span = DeletionList.span(flags, on);
          Deletions history =
              Deletions.read(cluster, Scope.of(keys), cluster.present(keys), span.until());
          Deletions.Listing found =
              history.list(span, flags.text("namespace"), flags.text("kind"), limit);
          DeletionList.print(
              session,
              found.deletions(),
              CommandText.under(flags, history.prefix()),
              history::isUndone);
          return found;
        });
    session
        .err()
        .line(
            listed.deletions().isEmpty()
                ? "No deletion was found."
                : "These commands show a preview; add --yes to write.");
    listed.notes().forEach(session.err()::line);
    printCoverage(session, connection, keys);
  }

  /** Says on standard error how far back a list of the deletions of {@code keys} reaches. */
  public static void printCoverage(Session session, Connection connection, Interval keys) {
    session.out().flush();
    connection.inspectPast(on -> PastReads.describeCoverage(on, keys)).forEach(session.err()::line);
  }
}
