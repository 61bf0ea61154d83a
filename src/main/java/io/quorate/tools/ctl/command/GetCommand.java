package io.quorate.tools.ctl.command;

import io.quorate.client.wire.RpcMethod;
import io.quorate.client.wire.RpcMethod.Idempotency;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeRequest.SortOrder;
import io.quorate.proto.etcd.RangeRequest.SortTarget;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.ctl.flags.Flag;
import io.quorate.tools.ctl.flags.Flags;
import io.quorate.tools.ctl.output.Fields;
import io.quorate.tools.ctl.output.Format;
import io.quorate.tools.ctl.output.KeyValueText;
import io.quorate.tools.ctl.output.Report;
import io.quorate.tools.ctl.session.Command;
import io.quorate.tools.ctl.session.Connection;
import io.quorate.tools.ctl.session.RevisionFlags;
import io.quorate.tools.ctl.session.Session;
import io.quorate.tools.inspect.PastReads;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** {@code get}. */
final class GetCommand {
  static final Flag DECODE =
      Flag.isSet("decode", "print values for people: JSON indented, Kubernetes objects as YAML");

  private GetCommand() {}

  static Command command() {
    return Command.of(
        "get [options] <key> [range_end]",
        "Gets a key, or a range of keys",
        GetCommand::run,
        Flag.text("consistency", "l for linearizable, s for serializable").by("l"),
        Flag.isSet("count-only", "get only the number of keys"),
        DECODE,
        Flag.isSet("from-key", "get this key and all after it"),
        Flag.isSet("keys-only", "get only the keys"),
        Flag.number("limit", "maximum number of keys"),
        Flag.number("max-create-rev", "maximum revision at which a key was created"),
        Flag.number("max-mod-rev", "maximum revision at which a key was last modified"),
        Flag.number("min-create-rev", "minimum revision at which a key was created"),
        Flag.number("min-mod-rev", "minimum revision at which a key was last modified"),
        Flag.text("order", "ASCEND or DESCEND"),
        Flag.isSet("prefix", "get all keys with this prefix"),
        Flag.isSet("print-value-only", "print only values with the simple output format"),
        Flag.number("rev", "revision to read at; 0 for the latest one"),
        Flag.text("sort-by", "CREATE, KEY, MODIFY, VALUE or VERSION"),
        Flag.isSet("stream", "stream the keys in chunks, using RangeStream"),
        RevisionFlags.TIME);
  }

  private static void run(Session session, List<String> arguments) {
    Flags flags = session.flags();
    RangeRequest request = request(flags, arguments);
    boolean isValueOnly = flags.isSet("print-value-only");
    KeyValueText text = text(session, isValueOnly);
    Connection connection = session.connect();
    Optional<PastReads> past = Optional.empty();
    if (RevisionFlags.hasTime(flags)) {
      request = request.toBuilder().setRevision(RevisionFlags.past(flags, connection)).build();
      past = pastReads(connection, request.getRevision());
    }
    RangeResponse response = read(session, connection, request, past);
    if (flags.isSet("count-only") && session.format() != Format.FIELDS) {
      throw CommandException.badArguments("--count-only is only for `--write-out=fields`");
    }
    if (isValueOnly && session.format() != Format.SIMPLE) {
      throw CommandException.badArguments("print-value-only is only for `--write-out=simple`");
    }
    session.print(report(response, text));
    past.ifPresent(reads -> endPastReads(session, reads));
  }

  private static RangeResponse read(
      Session session, Connection connection, RangeRequest request, Optional<PastReads> past) {
    if (past.isPresent()) {
      return connection.inspect(on -> past.get().range(request));
    }
    return session.flags().isSet("stream")
        ? RangeStream.read(connection, request, session.connector().timeout())
        : connection.call(method(request), request);
  }

  /** What reads {@code revision} if it is compacted. */
  static Optional<PastReads> pastReads(Connection connection, long revision) {
    return connection.inspectPast(
        on -> Optional.of(new PastReads(on)).filter(any -> on.isInUndoOnly(revision)));
  }

  /** Fails if the result is not exact. */
  static void endPastReads(Session session, PastReads reads) {
    session.err().line("Read from the undo history, which omits keys with a lease.");
    if (!reads.omissions().isEmpty()) {
      throw new CommandException(
          Exit.ERROR, "the result is incomplete: " + String.join("; ", reads.omissions()));
    }
  }

  /** {@code request} at the revision of {@code --time}, if that is given. */
  static RangeRequest atTime(RangeRequest request, Flags flags, Connection connection) {
    return RevisionFlags.hasTime(flags)
        ? request.toBuilder().setRevision(RevisionFlags.last(flags, connection)).build()
        : request;
  }

  /** How a command with {@link #DECODE} prints keys for people. */
  static KeyValueText text(Session session, boolean isValueOnly) {
    Format format = session.format();
    boolean isHex = session.flags().isSet("hex");
    boolean isDecoded = session.flags().isSet(DECODE.name());
    if (isDecoded && (isHex || format != Format.SIMPLE)) {
      throw CommandException.badArguments(
          "--decode is only for `--write-out=simple`, and not for `--hex`");
    }
    return new KeyValueText(isHex, isValueOnly, isDecoded);
  }

  /** What a range has found. */
  static Report report(RangeResponse response, KeyValueText text) {
    return Report.of(response)
        .simple(to -> text.print(response, to))
        .fields(to -> printFields(response, to));
  }

  /** A member without a leader may serve a serializable read. */
  static RpcMethod<RangeRequest, RangeResponse> method(RangeRequest request) {
    return request.getSerializable()
        ? RpcMethods.RANGE.with(Idempotency.SERIALIZABLE)
        : RpcMethods.RANGE;
  }

  static void printFields(RangeResponse response, Fields to) {
    to.header(response.getHeader());
    response.getKvsList().forEach(kv -> to.keyValue("", kv));
    to.plain("More", response.getMore()).plain("Count", response.getCount());
  }

  /** Reads the request from flags and arguments, also for a transaction. */
  static RangeRequest request(Flags flags, List<String> arguments) {
    if (arguments.isEmpty()) {
      throw CommandException.badArguments(
          "get command needs one argument as key and an optional argument as range_end");
    }
    if (flags.isSet("keys-only") && flags.isSet("count-only")) {
      throw CommandException.badArguments(
          "`--keys-only` and `--count-only` cannot be set at the same time, choose one");
    }
    boolean isSerializable = isSerializable(flags);
    KeyRange range = KeyRange.of(flags, arguments);
    RangeRequest.Builder request =
        RangeRequest.newBuilder()
            .setKey(range.key())
            .setRangeEnd(range.end())
            .setSerializable(isSerializable)
            .setLimit(flags.number("limit"))
            .setRevision(Math.max(0, flags.number("rev")))
            .setKeysOnly(flags.isSet("keys-only"))
            .setCountOnly(flags.isSet("count-only"));
    sort(flags, request);
    return request
        .setMinCreateRevision(Math.max(0, flags.number("min-create-rev")))
        .setMaxCreateRevision(most(flags, "create-rev", "CreateRev"))
        .setMinModRevision(Math.max(0, flags.number("min-mod-rev")))
        .setMaxModRevision(most(flags, "mod-rev", "ModRev"))
        .build();
  }

  /** Reads {@code --consistency}. */
  static boolean isSerializable(Flags flags) {
    String consistency = flags.text("consistency");
    if (!consistency.equals("l") && !consistency.equals("s")) {
      throw unsupported("unknown consistency flag \"" + consistency + "\"");
    }
    return consistency.equals("s");
  }

  private static void sort(Flags flags, RangeRequest.Builder request) {
    String order = flags.text("order");
    SortOrder sortOrder =
        switch (order.toUpperCase(Locale.ROOT)) {
          case "ASCEND" -> SortOrder.ASCEND;
          case "DESCEND" -> SortOrder.DESCEND;
          case "" -> SortOrder.NONE;
          default -> throw unsupported("bad sort order " + order);
        };
    String by = flags.text("sort-by");
    SortTarget target =
        switch (by.toUpperCase(Locale.ROOT)) {
          case "CREATE" -> SortTarget.CREATE;
          case "KEY", "" -> SortTarget.KEY;
          case "MODIFY" -> SortTarget.MOD;
          case "VALUE" -> SortTarget.VALUE;
          case "VERSION" -> SortTarget.VERSION;
          default -> throw unsupported("bad sort target " + by);
        };
    // Members return keys in order anyway, as etcd's client knows.
    boolean isKeyOrder = target == SortTarget.KEY && sortOrder == SortOrder.ASCEND;
    request.setSortOrder(isKeyOrder ? SortOrder.NONE : sortOrder).setSortTarget(target);
  }

  private static long most(Flags flags, String revision, String label) {
    long least = flags.number("min-" + revision);
    long most = Math.max(0, flags.number("max-" + revision));
    if (most > 0 && least > most) {
      throw unsupported("getMin" + label + "(=" + least + ") > getMax" + label + "(=" + most + ")");
    }
    return most;
  }

  private static CommandException unsupported(String why) {
    return new CommandException(Exit.BAD_FEATURE, why);
  }
}
