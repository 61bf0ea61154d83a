package io.quorate.tools.ctl.command;

import com.google.protobuf.ByteString;
import io.quorate.client.ClientBuilder;
import io.quorate.client.wire.RpcMethods;
import io.quorate.platform.log.ProgressBar;
import io.quorate.platform.threads.Daemons;
import io.quorate.proto.etcd.StatusRequest;
import io.quorate.proto.own.KeySummary;
import io.quorate.proto.own.PrefixUsage;
import io.quorate.proto.own.UsageRequest;
import io.quorate.proto.own.UsageResponse;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.cli.LongCall;
import io.quorate.tools.ctl.flags.Flag;
import io.quorate.tools.ctl.flags.Flags;
import io.quorate.tools.ctl.output.Cells;
import io.quorate.tools.ctl.output.Columns;
import io.quorate.tools.ctl.session.Command;
import io.quorate.tools.ctl.session.Connection;
import io.quorate.tools.ctl.session.Session;
import io.quorate.tools.ctl.text.GoJson;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** {@code usage}: what fills the store. */
final class UsageCommand {
  private UsageCommand() {}

  static Command command() {
    return Command.of(
        "usage [options] [prefix]",
        "Prints the space that each prefix takes, and the largest keys",
        UsageCommand::run,
        Flag.number("depth", "number of levels below the prefix that form a group").by("1"),
        Flag.number("limit", "maximum number of groups, and of largest keys").by("10"),
        Flag.duration("max-age", "0s", "accept the result of an earlier scan up to this age"),
        ListCommand.SEPARATOR);
  }

  private static void run(Session session, List<String> arguments) {
    Flags flags = session.flags();
    UsageRequest request =
        UsageRequest.newBuilder()
            .setPrefix(ListCommand.prefix("usage", arguments))
            .setSeparator(ListCommand.separator(flags))
            .setDepth((int) Math.min(ListCommand.count(flags, "depth"), Integer.MAX_VALUE))
            .setLimit(ListCommand.count(flags, "limit"))
            .setMaxAgeMillis(Math.max(0, flags.duration("max-age").toMillis()))
            .build();
    boolean isJson = session.format().isJsonInsteadOfColumns();
    UsageResponse usage = scan(session, request);
    if (isJson) {
      session.out().line(GoJson.of(usage));
    } else {
      print(usage, request.getPrefix(), session);
    }
  }

  private static UsageResponse scan(Session session, UsageRequest request) {
    Connection connection = connect(session);
    ProgressBar bar = ProgressBar.of(session.err().writer(), "scanning");
    try (bar) {
      return LongCall.await(
          Daemons.call("usage", () -> connection.inspect(on -> on.usage(request))),
          () -> status(connection));
    } catch (ExecutionException e) {
      throw e.getCause() instanceof CommandException known ? known : new CompletionException(e);
    } catch (TimeoutException e) {
      throw new CommandException(Exit.ERROR, String.valueOf(e.getMessage()), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandException(Exit.INTERRUPTED, "interrupted", e);
    }
  }

  private static CompletionStage<?> status(Connection connection) {
    return connection
        .channel()
        .call(RpcMethods.STATUS, StatusRequest.getDefaultInstance(), any -> any);
  }

  /** A scan may take long, but only on a member that has responded within the usual time-out. */
  private static Connection connect(Session session) {
    Duration usual = session.connector().timeout();
    if (session.flags().isGiven("command-timeout")) {
      return session.connect();
    }
    Connection connection = session.connector().connect(ClientBuilder.TIMEOUT_MAX);
    connection.await(status(connection), usual);
    return connection;
  }

  private static void print(UsageResponse usage, ByteString asked, Session session) {
    Columns groups = new Columns(session.out(), "KEYS", "LIVE", "HISTORY", "SHARE", "PREFIX");
    for (PrefixUsage group : usage.getPrefixesList()) {
      String prefix = session.cells().bytes(group.getPrefix());
      String level = group.getPrefix().equals(asked) ? " (keys at this level)" : "";
      add(groups, group, usage, prefix.isEmpty() ? "(no prefix)" : prefix + level);
    }
    if (bytes(usage.getOther()) > 0) {
      add(groups, usage.getOther(), usage, "(other)");
    }
    add(groups, usage.getTotal(), usage, "(total)");
    groups.print();
    session.out().line("");
    if (usage.getLargestCount() > 0) {
      Columns largest = new Columns(session.out(), "SIZE", "VERSION", "LARGEST KEYS");
      for (KeySummary key : usage.getLargestList()) {
        String name = session.cells().bytes(key.getKey());
        largest.add(Cells.size(key.getValueBytes()), Long.toString(key.getVersion()), name);
      }
      largest.print();
      session.out().line("");
    }
    session
        .out()
        .line(
            "Member %x began the scan %s ago at revision %s; it took %s."
                .formatted(
                    usage.getHeader().getMemberId(),
                    Cells.millis(usage.getAgeMillis()),
                    usage.getHeader().getRevision(),
                    Cells.millis(usage.getScanMillis())));
  }

  private static void add(Columns table, PrefixUsage group, UsageResponse usage, String name) {
    table.add(
        Long.toString(group.getKeys()),
        Cells.size(group.getLiveBytes()),
        Cells.size(group.getHistoryBytes()),
        Math.round(100.0 * bytes(group) / Math.max(1, bytes(usage.getTotal()))) + "%",
        name);
  }

  private static long bytes(PrefixUsage group) {
    return group.getLiveBytes() + group.getHistoryBytes();
  }
}
