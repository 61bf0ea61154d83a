package io.quorate.tools.ctl.undo;

import io.quorate.base.Bytes;
import io.quorate.base.RawText;
import io.quorate.client.Interval;
import io.quorate.client.wire.GrpcChannel;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.MemberListResponse;
import io.quorate.proto.own.PurgeRequest;
import io.quorate.proto.own.PurgeResponse;
import io.quorate.proto.own.RevisionAtRequest;
import io.quorate.proto.own.RevisionAtResponse;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.ctl.flags.Flag;
import io.quorate.tools.ctl.output.Cells;
import io.quorate.tools.ctl.output.Columns;
import io.quorate.tools.ctl.session.Command;
import io.quorate.tools.ctl.session.Connection;
import io.quorate.tools.ctl.session.Session;
import io.quorate.tools.ctl.text.GoJson;
import io.quorate.tools.inspect.Inspector;
import io.quorate.tools.inspect.PastReads;
import io.quorate.tools.revert.ClusterTimeline;
import io.quorate.tools.revert.DeletionBurst;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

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
        : Command.of(
            "purge", "Deletes the compacted revisions that the members keep", UndoCommands::purge);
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
    connection.inspectPast(PastReads::describeCoverage).forEach(session.err()::line);
    connection
        .inspectPast(on -> PastReads.exclusions(on, keys))
        .forEach(omission -> session.err().line("Warning: " + omission + "."));
  }

  private static void purge(Session session, List<String> arguments) {
    if (!arguments.isEmpty()) {
      throw CommandException.badArguments("undo purge takes no arguments");
    }
    Connection connection = session.connect();
    MemberListResponse members = connection.members();
    Map<Long, String> left = new LinkedHashMap<>();
    members
        .getMembersList()
        .forEach(member -> left.put(member.getID(), Long.toHexString(member.getID())));
    Set<String> failures = new LinkedHashSet<>();
    for (GrpcChannel channel : connection.openEach(members)) {
      try {
        RevisionAtRequest probe = RevisionAtRequest.getDefaultInstance();
        RevisionAtResponse before = connection.call(RpcMethods.REVISION_AT, probe);
        RevisionAtResponse answer =
            connection.await(
                channel.call(RpcMethods.REVISION_AT, probe, it -> it),
                session.connector().timeout());
        RevisionAtResponse after = connection.call(RpcMethods.REVISION_AT, probe);
        if (!Inspector.isOfSameCluster(before, answer, after)) {
          failures.add(": a client URL leads to another cluster");
        } else if (left.containsKey(answer.getHeader().getMemberId())) {
          PurgeResponse done =
              connection.await(
                  channel.call(RpcMethods.PURGE, PurgeRequest.getDefaultInstance(), it -> it),
                  Connection.FOREVER);
          left.remove(done.getHeader().getMemberId());
          session
              .out()
              .line(
                  "Purged %s on member %x"
                      .formatted(Cells.size(done.getBytes()), done.getHeader().getMemberId()));
        }
      } catch (CommandException e) {
        failures.add(": " + e.getMessage());
      }
      if (left.isEmpty()) {
        session
            .err()
            .line("Revisions since the last compaction remain; compact first to purge them, too.");
        return;
      }
    }
    throw new CommandException(
        Exit.ERROR,
        "not purged on " + String.join(", ", left.values()) + String.join("", failures));
  }
}
