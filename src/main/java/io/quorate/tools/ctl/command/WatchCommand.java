package io.quorate.tools.ctl.command;

import com.google.protobuf.ByteString;
import io.quorate.base.EtcdError;
import io.quorate.base.GoText;
import io.quorate.platform.threads.Daemons;
import io.quorate.proto.etcd.Event;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.ctl.flags.Flag;
import io.quorate.tools.ctl.flags.Flags;
import io.quorate.tools.ctl.output.KeyValueText;
import io.quorate.tools.ctl.output.Report;
import io.quorate.tools.ctl.session.Command;
import io.quorate.tools.ctl.session.Connection;
import io.quorate.tools.ctl.session.RevisionFlags;
import io.quorate.tools.ctl.session.Session;
import io.quorate.tools.ctl.text.GoJson;
import io.quorate.tools.ctl.text.UserInput;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** {@code watch}, also with a program that runs for each event, and interactive. */
final class WatchCommand {
  /** The most watches of one interactive session; each has a thread. */
  private static final int WATCHES_MAX = 1_000;

  private static final List<Flag> FLAGS =
      List.of(
          Flag.isSet("interactive", "read watches from standard input").orLetter("i"),
          Flag.isSet("prefix", "watch all keys with this prefix"),
          Flag.isSet("prev-kv", "also print the previous key-value pair"),
          Flag.isSet("progress-notify", "print periodic progress notifications"),
          Flag.number("rev", "first revision to print; 0 for the next one"),
          RevisionFlags.TIME);

  private WatchCommand() {}

  static Command command() {
    List<Flag> flags = new ArrayList<>(FLAGS);
    flags.add(0, GetCommand.DECODE);
    return Command.of(
        "watch [options] [key or prefix] [range_end] [--] [exec-command arg1 arg2 ...]",
        "Prints the changes of a key or a range, or runs a program for each",
        WatchCommand::run,
        flags.toArray(Flag[]::new));
  }

  /**
   * What to watch.
   *
   * @param request the request
   * @param program the program to run for each event; empty for none
   */
  private record Target(WatchCreateRequest request, List<String> program) {}

  private static void run(Session session, List<String> arguments) {
    List<String> keys = keysOfVariables(session.variables());
    if (session.flags().isSet("interactive")) {
      readWatches(session, keys);
    }
    Target target = target(session.flags(), arguments, keys);
    KeyValueText text = GetCommand.text(session, false);
    Connection connection = session.connect();
    print(session, text, open(connection, target, session.flags()), target.program());
    throw new CommandException(Exit.INTERRUPTED, "watch is canceled by the server");
  }

  private static WatchFeed open(Connection connection, Target target, Flags flags) {
    long start = Math.max(0, RevisionFlags.first(flags, connection));
    return WatchFeed.open(
        connection.channel(), target.request().toBuilder().setStartRevision(start).build());
  }

  private static List<String> keysOfVariables(Map<String, String> variables) {
    String key = variables.getOrDefault(Session.WATCH_KEY, "");
    String end = variables.getOrDefault(Session.WATCH_RANGE_END, "");
    if (key.isEmpty() && !end.isEmpty()) {
      throw CommandException.badArguments(
          "ETCDCTL_WATCH_KEY is empty but got ETCDCTL_WATCH_RANGE_END=" + GoText.quote(end));
    }
    return key.isEmpty() ? List.of() : end.isEmpty() ? List.of(key) : List.of(key, end);
  }

  /** Reads {@code [key] [range_end] [-- program]}, where variables may name the keys instead. */
  private static Target target(Flags flags, List<String> arguments, List<String> variables) {
    int dash = flags.argumentsBeforeDash();
    List<String> keys = dash < 0 ? arguments : arguments.subList(0, dash);
    List<String> program = dash < 0 ? List.of() : arguments.subList(dash, arguments.size());
    if (dash >= 0 && program.isEmpty()) {
      throw CommandException.badArguments(
          "bad number of arguments (found separator --, but no commands)");
    }
    if (!keys.isEmpty() && !variables.isEmpty()) {
      throw CommandException.badArguments(
          "bad number of arguments (found conflicting environment key)");
    }
    keys = keys.isEmpty() ? variables : keys;
    if (keys.isEmpty()) {
      throw CommandException.badArguments("bad number of arguments");
    }
    boolean isPrefix = flags.isSet("prefix");
    if (keys.size() == 2 && isPrefix) {
      throw CommandException.badArguments("`range_end` and `--prefix` are mutually exclusive");
    }
    ByteString end = keys.size() == 2 ? UserInput.bytes(keys.get(1)) : ByteString.EMPTY;
    KeyRange range =
        isPrefix ? KeyRange.prefix(keys.get(0)) : new KeyRange(UserInput.bytes(keys.get(0)), end);
    return new Target(
        WatchCreateRequest.newBuilder()
            .setKey(range.key())
            .setRangeEnd(range.end())
            .setPrevKv(flags.isSet("prev-kv"))
            .setProgressNotify(flags.isSet("progress-notify"))
            .build(),
        List.copyOf(program));
  }

  /** Reads lines {@code watch <arguments>} and {@code progress} until the input ends. */
  private static void readWatches(Session session, List<String> variables) {
    KeyValueText text = GetCommand.text(session, false);
    Connection connection = session.connect();
    List<WatchFeed> feeds = new ArrayList<>();
    for (String line = session.stdin().line(); line != null; line = session.stdin().line()) {
      List<String> words = ArgumentSplitter.of(line);
      String verb = words.isEmpty() ? "" : words.get(0);
      if (verb.equals("progress")) {
        feeds.forEach(WatchFeed::requestProgress);
      } else if (!verb.equals("watch")) {
        refuse(
            session, line, verb.isEmpty() ? "watch and progress supported" : "only support watch");
      } else if (words.size() < 2 && variables.isEmpty()) {
        refuse(session, line, "command type or key is not provided");
      } else if (feeds.size() >= WATCHES_MAX) {
        refuse(session, line, "at most " + WATCHES_MAX + " watches");
      } else {
        Flags flags = new Flags(FLAGS);
        Target target = target(flags, flags.parse(words.subList(1, words.size())), variables);
        WatchFeed feed = open(connection, target, flags);
        feeds.add(feed);
        startPrinting(session, text, feed, target.program());
      }
    }
    throw new CommandException(Exit.INVALID_INPUT, "error reading watch request line: EOF");
  }

  private static void refuse(Session session, String line, String why) {
    session.err().line("Invalid command " + line + " (" + why + ")").flush();
  }

  private static void startPrinting(
      Session session, KeyValueText text, WatchFeed feed, List<String> program) {
    Daemons.start(
        "watch",
        () -> {
          try {
            print(session, text, feed, program);
          } catch (CommandException e) {
            session.err().line("Error: " + e.text()).flush();
            Runtime.getRuntime().halt(e.exit());
          }
        });
  }

  /** Prints all responses until the watch is canceled. */
  private static void print(
      Session session, KeyValueText text, WatchFeed feed, List<String> program) {
    boolean isCanceled = false;
    while (!isCanceled) {
      WatchResponse response;
      try {
        response = feed.next();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
      isCanceled = response.getCanceled();
      if (isCanceled) {
        session.err().line("watch was canceled (" + reason(response) + ")").flush();
      } else if (response.getEventsCount() == 0) {
        session.out().line("progress notify: " + response.getHeader().getRevision());
      }
      session.print(report(text, response));
      if (!program.isEmpty()) {
        for (Event event : response.getEventsList()) {
          execute(program, event, response.getHeader().getRevision());
        }
      }
    }
  }

  private static String reason(WatchResponse response) {
    if (response.getCompactRevision() != 0) {
      return EtcdError.COMPACTED.text();
    }
    String reason = response.getCancelReason();
    if (reason.isEmpty()) {
      return EtcdError.FUTURE_REV.text();
    }
    return EtcdError.ofText(reason).isPresent()
        ? reason
        : "rpc error: code = FailedPrecondition desc = " + reason;
  }

  private static Report report(KeyValueText text, WatchResponse response) {
    WatchResponse known =
        WatchResponse.newBuilder()
            .setHeader(response.getHeader())
            .addAllEvents(response.getEventsList())
            .setCompactRevision(response.getCompactRevision())
            .setCanceled(response.getCanceled())
            .build();
    return new Report()
        .protobuf(known)
        .json((isHex, to) -> write(response, to))
        .simple(to -> response.getEventsList().forEach(event -> text.print(event, to)))
        .fields(to -> {
          to.header(response.getHeader());
          for (Event event : response.getEventsList()) {
            to.plain("Type", event.getType());
            if (event.hasPrevKv()) {
              to.keyValue("Prev", event.getPrevKv());
            }
            to.keyValue("", event.getKv());
          }
        });
  }

  /** The fields of the response in etcd's client, whose names differ from those on the wire. */
  private static void write(WatchResponse response, GoJson json) {
    json.begin('{').name("Header").message(response.getHeader());
    json.name("Events");
    if (response.getEventsCount() == 0) {
      json.raw("null");
    } else {
      json.begin('[');
      response.getEventsList().forEach(json::message);
      json.end(']');
    }
    json.name("CompactRevision")
        .raw(Long.toString(response.getCompactRevision()))
        .name("Canceled")
        .raw(Boolean.toString(response.getCanceled()))
        .name("Created")
        .raw("false")
        .name("CancelReason")
        .string(response.getCancelReason())
        .end('}');
  }

  private static void execute(List<String> program, Event event, long revision) {
    int exit =
        ChildProcess.run(
            program,
            Map.of(
                "ETCD_WATCH_REVISION",
                Long.toString(revision),
                "ETCD_WATCH_EVENT_TYPE",
                GoText.quote(event.getType().name()),
                "ETCD_WATCH_KEY",
                GoText.quote(event.getKv().getKey().toByteArray()),
                "ETCD_WATCH_VALUE",
                GoText.quote(event.getKv().getValue().toByteArray())));
    if (exit != 0) {
      throw new CommandException(
          Exit.ERROR, "command " + program + " error (exit status " + exit + ")");
    }
  }
}
