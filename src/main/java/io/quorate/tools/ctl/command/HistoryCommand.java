package io.quorate.tools.ctl.command;

import com.google.protobuf.ByteString;
import io.quorate.base.Bytes;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.proto.own.HistoryRequest;
import io.quorate.proto.own.HistoryResponse;
import io.quorate.proto.own.KeyChange;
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
import io.quorate.tools.inspect.PastReads;
import io.quorate.tools.values.Decoded;
import io.quorate.tools.values.Format;
import io.quorate.tools.values.ObjectFields;
import io.quorate.tools.values.Values;
import java.util.List;

/** {@code history}: the changes of a key, newest first. */
final class HistoryCommand {
  private static final int PAGE_ROWS_MAX = 100;

  /** How much of a value its row shows. */
  private static final int PREVIEW_BYTES_MAX = 60;

  /** The most bytes that follow the first one of a character in UTF-8. */
  private static final int CONTINUATION_BYTES_MAX = 3;

  private HistoryCommand() {}

  static Command command() {
    return Command.of(
        "history [options] <key>",
        "Lists the changes of a key, newest first",
        HistoryCommand::run,
        Flag.isSet("decode", "print whole values in a readable form"),
        Flag.isSet("keys-only", "leave out the values"),
        Flag.number("limit", "maximum number of changes; 0 for all"),
        Flag.number("rev", "newest revision to list; 0 for the latest one"),
        RevisionFlags.TIME);
  }

  private static void run(Session session, List<String> arguments) {
    Flags flags = session.flags();
    if (arguments.size() != 1) {
      throw CommandException.badArguments("history command needs one argument as key");
    }
    if (flags.isSet("decode") && flags.isSet("keys-only")) {
      throw CommandException.badArguments(
          "`--decode` and `--keys-only` cannot be set at the same time, choose one");
    }
    if (flags.isSet("decode") && session.cells().isHex()) {
      throw CommandException.badArguments("--decode is not for `--hex`");
    }
    HistoryRequest.Builder request =
        HistoryRequest.newBuilder()
            .setKey(UserInput.bytes(arguments.get(0)))
            .setRevision(ListCommand.count(flags, "rev"))
            .setKeysOnly(flags.isSet("keys-only"));
    long left = ListCommand.count(flags, "limit") == 0 ? Long.MAX_VALUE : flags.number("limit");
    boolean isJson = session.format().isJsonInsteadOfColumns();
    JsonPages json = new JsonPages(session.out(), "changes");
    Columns table =
        new Columns(session.out(), "REVISION", "TIME", "VERSION", "SIZE", "LEASE", "VALUE");
    Connection connection = session.connect();
    if (RevisionFlags.hasTime(flags)) {
      request.setRevision(RevisionFlags.past(flags, connection));
    }
    long limit = left;
    HistoryResponse page;
    do {
      request.setLimit(Math.min(left, PAGE_ROWS_MAX));
      page = connection.inspectPast(on -> on.history(request.build()));
      List<KeyChange> changes = page.getChangesList();
      if (isJson) {
        json.print(page.getHeader(), changes.stream().map(change -> json(change, flags)).toList());
      } else {
        changes.forEach(change -> add(change, table, session));
        table.print();
      }
      left -= changes.size();
      request.setRevision(page.getNext());
    } while (left > 0 && page.getNext() != 0);
    PastReads.omissions(page.getReach())
        .forEach(omission -> session.err().line("Warning: " + omission));
    long oldest = page.hasReach() ? page.getReach().getFirstRevision() : page.getCompactRevision();
    if (isJson) {
      json.end(page.toBuilder().clearHeader().clearChanges().build());
    } else if (page.getUnsearched() > 0) {
      session
          .err()
          .line(
              "The search has stopped after many revisions without the key. To go on, pass --rev="
                  + page.getUnsearched()
                  + ".");
    } else if (page.getNext() == 0 && oldest > 1) {
      session.err().line("The history before revision " + oldest + " is compacted.");
    } else if (left == limit) {
      session
          .err()
          .line("The key has no history" + (page.hasReach() ? ", unless it had a lease." : "."));
    }
  }

  private static String json(KeyChange change, Flags flags) {
    GoJson json = new GoJson().begin('{').fields(change);
    if (flags.isSet("decode") && !change.getDeleted()) {
      Decoded value = decode(change.getKv());
      json.name("description").string(value.description()).name("decoded").string(value.text());
    }
    return json.end('}').toString();
  }

  private static void add(KeyChange change, Columns table, Session session) {
    KeyValue pair = change.getKv();
    String revision = Long.toString(pair.getModRevision());
    String time = Cells.time(change.getUnixSeconds());
    if (change.getDeleted() || change.getLost()) {
      table.add(
          revision,
          time,
          Cells.NONE,
          Cells.NONE,
          Cells.NONE,
          change.getLost() ? "(not kept)" : "(deleted)");
      return;
    }
    table.add(
        revision,
        time,
        Long.toString(pair.getVersion()),
        Cells.size(change.getValueBytes()),
        Cells.lease(pair.getLease()),
        session.flags().isSet("decode") ? whole(pair) : preview(pair.getValue(), session.cells()));
  }

  private static String whole(KeyValue pair) {
    Decoded value = decode(pair);
    return value.description() + "\n" + value.text().indent(4);
  }

  private static Decoded decode(KeyValue pair) {
    return Values.decode(Bytes.wrap(pair.getValue().toByteArray()));
  }

  private static String preview(ByteString value, Cells cells) {
    // These values all begin alike, and with bytes that say nothing to people.
    Bytes bytes = Bytes.wrap(value.toByteArray());
    if (!cells.isHex() && ObjectFields.hasMagic(bytes)) {
      Decoded decoded = Values.decode(bytes);
      if (decoded.format() != Format.HEX && decoded.format() != Format.TEXT) {
        String state = ObjectFields.of(bytes).isTerminating() ? ", being deleted" : "";
        return "(" + decoded.description() + state + ")";
      }
    }
    if (value.size() <= PREVIEW_BYTES_MAX) {
      return cells.bytes(value);
    }
    int end = PREVIEW_BYTES_MAX;
    while (end > PREVIEW_BYTES_MAX - CONTINUATION_BYTES_MAX && (value.byteAt(end) & 0xc0) == 0x80) {
      end--;
    }
    return cells.bytes(value.substring(0, end)) + "…";
  }
}
