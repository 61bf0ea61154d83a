package io.quorate.tools.ctl.command;

import com.google.protobuf.ByteString;
import io.quorate.base.Bytes;
import io.quorate.client.Interval;
import io.quorate.proto.own.Child;
import io.quorate.proto.own.ChildrenRequest;
import io.quorate.proto.own.ChildrenResponse;
import io.quorate.proto.own.KeySummary;
import io.quorate.proto.own.SearchRequest;
import io.quorate.proto.own.SearchResponse;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.ctl.flags.Flag;
import io.quorate.tools.ctl.flags.Flags;
import io.quorate.tools.ctl.output.Cells;
import io.quorate.tools.ctl.output.Columns;
import io.quorate.tools.ctl.output.JsonPages;
import io.quorate.tools.ctl.session.Command;
import io.quorate.tools.ctl.session.Connection;
import io.quorate.tools.ctl.session.RevisionFlags;
import io.quorate.tools.ctl.session.Session;
import io.quorate.tools.ctl.text.GoJson;
import io.quorate.tools.ctl.text.UserInput;
import io.quorate.tools.ctl.undo.UndoCommands;
import io.quorate.tools.inspect.Inspector;
import io.quorate.tools.inspect.KeyScan;
import io.quorate.tools.inspect.PastReads;
import java.util.List;
import java.util.Optional;

/** {@code ls}: one level of the key tree, or the keys that contain some bytes. */
final class ListCommand {
  static final Flag SEPARATOR = Flag.text("separator", "what separates the levels").by("/");

  private static final int PAGE_ROWS_MAX = 1000;

  private ListCommand() {}

  static Command command() {
    return Command.of(
        "ls [options] [prefix]",
        "Lists one level of the key tree, or searches for keys",
        ListCommand::run,
        Flag.isSet("deleted", "list the keys of all levels that the history knows as deleted"),
        Flag.isSet("ignore-case", "let the letters of --search match in either case").orLetter("i"),
        Flag.number("limit", "maximum number of rows; 0 for all"),
        Flag.isSet("long", "print size, version, revisions and lease").orLetter("l"),
        Flag.number("rev", "revision to read at; 0 for the latest one"),
        Flag.text("search", "list the keys of all levels that contain this after the prefix"),
        SEPARATOR,
        RevisionFlags.TIME);
  }

  /** The optional argument of a command. */
  static ByteString prefix(String command, List<String> arguments) {
    if (arguments.size() > 1) {
      throw CommandException.badArguments(command + " command takes at most one prefix");
    }
    return arguments.isEmpty() ? ByteString.EMPTY : UserInput.bytes(arguments.get(0));
  }

  static ByteString separator(Flags flags) {
    if (flags.bytes("separator").isEmpty()) {
      throw CommandException.badArguments("--separator must not be empty");
    }
    return ByteString.copyFrom(flags.bytes("separator").unsafeArray());
  }

  /** The value of a flag that must not be negative. */
  static long count(Flags flags, String name) {
    if (flags.number(name) < 0) {
      throw CommandException.badArguments("--" + name + " must not be negative");
    }
    return flags.number(name);
  }

  private static void run(Session session, List<String> arguments) {
    Flags flags = session.flags();
    if (flags.isSet("ignore-case") && !flags.isGiven("search")) {
      throw CommandException.badArguments("--ignore-case is only for --search");
    }
    ChildrenRequest.Builder request =
        ChildrenRequest.newBuilder()
            .setPrefix(prefix("ls", arguments))
            .setSeparator(separator(flags))
            .setWithDeleted(flags.isSet("deleted"))
            .setRevision(count(flags, "rev"));
    long left = count(flags, "limit") == 0 ? Long.MAX_VALUE : flags.number("limit");
    boolean isJson = session.format().isJsonInsteadOfColumns();
    JsonPages json = new JsonPages(session.out(), "children");
    Columns table =
        new Columns(session.out(), "SIZE", "VERSION", "CREATED", "MODIFIED", "LEASE", "KEY");
    Connection connection = session.connect();
    if (RevisionFlags.hasTime(flags)) {
      request.setRevision(RevisionFlags.past(flags, connection));
    }
    Optional<PastReads> past =
        request.getRevision() > 0 && !request.getWithDeleted()
            ? GetCommand.pastReads(connection, request.getRevision())
            : Optional.empty();
    do {
      request.setLimit(Math.min(left, PAGE_ROWS_MAX));
      ChildrenResponse page =
          connection.inspect(on ->
              page(
                  request.getWithDeleted() ? connection.withUndo() : on,
                  past,
                  request.build(),
                  flags));
      if (isJson) {
        json.print(page.getHeader(), page.getChildrenList().stream().map(GoJson::of).toList());
      } else {
        page.getChildrenList().forEach(child -> print(child, table, session));
        table.print();
      }
      left -= page.getChildrenCount();
      request.setFrom(page.getNext());
      if (request.getRevision() == 0) {
        request.setRevision(page.getHeader().getRevision());
      }
    } while (left > 0 && !request.getFrom().isEmpty());
    if (isJson) {
      json.end(ChildrenResponse.newBuilder().setNext(request.getFrom()).build());
    }
    if (request.getWithDeleted()) {
      Interval keys = Interval.prefix(Bytes.wrap(request.getPrefix().toByteArray()));
      UndoCommands.printCoverage(session, connection, keys);
    }
    past.ifPresent(reads -> GetCommand.endPastReads(session, reads));
  }

  /** A page of children, or of a search in the same form. */
  private static ChildrenResponse page(
      Inspector inspector, Optional<PastReads> past, ChildrenRequest request, Flags flags) {
    if (!flags.isGiven("search") && !request.getWithDeleted()) {
      return past.map(reads -> KeyScan.children(reads::range, request))
          .orElseGet(() -> inspector.children(request));
    }
    SearchRequest search =
        SearchRequest.newBuilder()
            .setPrefix(request.getPrefix())
            .setPart(ByteString.copyFrom(flags.bytes("search").unsafeArray()))
            .setIgnoreCase(flags.isSet("ignore-case"))
            .setWithDeleted(request.getWithDeleted())
            .setFrom(request.getFrom())
            .setLimit(request.getLimit())
            .setRevision(request.getRevision())
            .build();
    SearchResponse found =
        past.map(reads -> KeyScan.search(reads::range, search))
            .orElseGet(() -> inspector.search(search));
    ChildrenResponse.Builder page = ChildrenResponse.newBuilder().setHeader(found.getHeader());
    found.getKeysList().stream()
        .filter(key -> key.getDeleted() == request.getWithDeleted())
        .forEach(key -> page.addChildren(Child.newBuilder().setKey(key)));
    return page.setNext(found.getNext()).build();
  }

  private static void print(Child child, Columns table, Session session) {
    KeySummary key = child.getKey();
    String name = session.cells().bytes(child.hasKey() ? key.getKey() : child.getPrefix());
    if (key.getDeleted()) {
      name +=
          " (deleted at revision %d, %s)"
              .formatted(key.getModRevision(), Cells.time(key.getUnixSeconds()));
    }
    if (!session.flags().isSet("long")) {
      session.out().line(name);
    } else if (child.hasKey() && !key.getDeleted() && key.getVersion() == 0) {
      String created = Long.toString(key.getCreateRevision());
      table.add(Cells.NONE, "not kept", created, Cells.NONE, Cells.NONE, name);
    } else if (child.hasKey() && !key.getDeleted()) {
      table.add(
          Cells.size(key.getValueBytes()),
          Long.toString(key.getVersion()),
          Long.toString(key.getCreateRevision()),
          Long.toString(key.getModRevision()),
          Cells.lease(key.getLease()),
          name);
    } else {
      table.add(Cells.NONE, Cells.NONE, Cells.NONE, Cells.NONE, Cells.NONE, name);
    }
  }
}
