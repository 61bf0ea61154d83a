package io.quorate.tools.ctl.command;

import io.quorate.base.GoText;
import io.quorate.client.wire.RpcMethods;
import io.quorate.platform.log.ProgressBar;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.DefragmentRequest;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.ctl.flags.Flag;
import io.quorate.tools.ctl.flags.Flags;
import io.quorate.tools.ctl.output.Output;
import io.quorate.tools.ctl.session.Command;
import io.quorate.tools.ctl.session.Connection;
import io.quorate.tools.ctl.session.Interruption;
import io.quorate.tools.ctl.session.Session;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** {@code check}: puts a load on the cluster, and judges what was measured. */
final class CheckCommands {
  /** The exit code of a shell after SIGINT. */
  private static final int INTERRUPTED = 130;

  private static final Duration CLEANUP_WITHIN = Duration.ofSeconds(30);
  private static final int SECONDS = 60;
  private static final double MIB = 1 << 20;

  private CheckCommands() {}

  /**
   * The load of a model.
   *
   * @param clients the number of puts in flight
   * @param perSecond the puts a second of {@code perf}
   * @param keys the number of keys of {@code datascale}
   */
  private record Model(int clients, int perSecond, int keys) {
    static Model of(String name) {
      return switch (name) {
        case "s", "small" -> new Model(50, 150, 10_000);
        case "m", "medium" -> new Model(200, 1_000, 100_000);
        case "l", "large" -> new Model(500, 8_000, 1_000_000);
        case "xl", "xLarge" -> new Model(1_000, 15_000, 3_000_000);
        default -> throw new CommandException(Exit.BAD_FEATURE, "unknown load option " + name);
      };
    }
  }

  static Command command() {
    return Command.group(
        "check <subcommand>",
        "Checks the cluster under load",
        List.of("datascale", "perf"),
        CheckCommands::named);
  }

  private static Command named(String name) {
    boolean isPerf = name.equals("perf");
    return Command.of(
        name + " [options]",
        isPerf
            ? "Checks write throughput and latency"
            : "Checks how much memory a member uses for a number of keys",
        isPerf ? CheckCommands::perf : CheckCommands::datascale,
        Flag.isSet("auto-compact", "compact the history afterwards"),
        Flag.isSet("auto-defrag", "defragment all endpoints afterwards"),
        Flag.text("load", "size of the load: s, m, l or xl").by("s"),
        Flag.text("prefix", "prefix of the keys that are written")
            .by("/etcdctl-check-" + name + "/"));
  }

  private static Connection open(Session session) {
    Connection connection = session.connect();
    String prefix = session.flags().text("prefix");
    KeyRange keys = KeyRange.prefix(prefix);
    RangeRequest request =
        RangeRequest.newBuilder().setKey(keys.key()).setRangeEnd(keys.end()).setLimit(1).build();
    if (connection.call(RpcMethods.RANGE, request).getKvsCount() > 0) {
      throw new CommandException(
          Exit.INVALID_INPUT,
          "prefix %s has keys. Delete with 'etcdctl del --prefix %s' first"
              .formatted(GoText.quote(prefix), prefix));
    }
    return connection;
  }

  private static Workload.Result measure(
      Session session, Connection connection, Workload.Shape shape, long puts, int perSecond) {
    String prefix = session.flags().text("prefix");
    PrintWriter err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
    ProgressBar bar = ProgressBar.of(err, "writing");
    Workload load = new Workload(connection, prefix, shape);
    try {
      return Interruption.during(
          () -> load.run(puts, perSecond, bytes -> bar.show(bytes, puts * shape.bytes())),
          () -> {
            delete(session);
            return INTERRUPTED;
          });
    } finally {
      bar.end();
    }
  }

  /** Deletes the keys, and returns the revision. */
  private static long delete(Session session) {
    KeyRange keys = KeyRange.prefix(session.flags().text("prefix"));
    try (Connection connection = session.connector().connect(CLEANUP_WITHIN)) {
      return connection
          .call(
              RpcMethods.DELETE,
              DeleteRangeRequest.newBuilder().setKey(keys.key()).setRangeEnd(keys.end()).build())
          .getHeader()
          .getRevision();
    }
  }

  private static void cleanUp(Session session) {
    Flags flags = session.flags();
    Output out = session.out();
    long revision = delete(session);
    if (flags.isSet("auto-compact")) {
      out.line("Compacting with revision " + revision).flush();
      try (Connection connection = session.connector().connect(CLEANUP_WITHIN)) {
        connection.call(
            RpcMethods.COMPACT,
            CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
      }
      out.line("Compacted with revision " + revision).flush();
    }
    if (flags.isSet("auto-defrag")) {
      for (String endpoint : session.connector().endpoints()) {
        out.line("Defragmenting " + GoText.quote(endpoint)).flush();
        try (Connection connection = session.connector().connectTo(endpoint, CLEANUP_WITHIN)) {
          connection.call(RpcMethods.DEFRAGMENT, DefragmentRequest.getDefaultInstance());
        }
        out.line("Defragmented " + GoText.quote(endpoint)).flush();
      }
    }
  }

  private static void perf(Session session, List<String> arguments) {
    Model model = Model.of(session.flags().text("load"));
    Connection connection = open(session);
    Workload.Shape shape = new Workload.Shape(model.clients(), 256, 1_024);
    long puts = (long) model.perSecond() * SECONDS;
    Workload.Result result = measure(session, connection, shape, puts, model.perSecond());
    cleanUp(session);
    Output out = session.out();
    boolean isGood = !printErrors(result, out);
    String rate = (int) result.perSecond() + 1 + " writes/s";
    boolean isQuick = result.perSecond() / model.perSecond() > 0.9;
    out.line(isQuick ? "PASS: Throughput is " + rate : "FAIL: Throughput too low: " + rate);
    isGood &= isQuick;
    boolean isSteady = result.slowest() <= 0.5;
    out.line(
        (isSteady ? "PASS: Slowest request took " : "Slowest request took too long: ")
            + seconds(result.slowest()));
    isGood &= isSteady;
    boolean isEven = result.deviation() <= 0.1;
    out.line((isEven ? "PASS: Stddev is " : "Stddev too high: ") + seconds(result.deviation()));
    isGood &= isEven;
    out.line(isGood ? "PASS" : "FAIL");
    if (!isGood) {
      throw new CommandException(Exit.ERROR, "");
    }
  }

  private static String seconds(double seconds) {
    return String.format(Locale.ROOT, "%fs", seconds);
  }

  private static boolean printErrors(Workload.Result result, Output out) {
    if (result.errors().isEmpty()) {
      return false;
    }
    out.line("FAIL: too many errors");
    result.errors().forEach((text, count) -> out.line("FAIL: ERROR(" + text + ") -> " + count));
    return true;
  }

  private static void datascale(Session session, List<String> arguments) {
    Model model = Model.of(session.flags().text("load"));
    Connection connection = open(session);
    double before = memory(session, "before");
    Workload.Shape shape = new Workload.Shape(model.clients(), 512, 512);
    session
        .out()
        .line(
            ("Start data scale check for work load [%d key-value pairs, %d bytes per key-value,"
                    + " %d concurrent clients].")
                .formatted(model.keys(), shape.bytes(), model.clients()))
        .flush();
    Workload.Result result = measure(session, connection, shape, model.keys(), 0);
    double after = memory(session, "after");
    cleanUp(session);
    if (printErrors(result, session.out())) {
      throw new CommandException(Exit.ERROR, "");
    }
    session
        .out()
        .line(
            String.format(
                Locale.ROOT,
                "PASS: Approximate system memory used : %.2f MB.",
                (after - before) / MIB));
  }

  /** The resident memory of the first endpoint in bytes. */
  private static double memory(Session session, String when) {
    try {
      return MemoryMetric.read(session.connector().tls(), session.connector().endpoints().get(0));
    } catch (CommandException e) {
      throw new CommandException(
          Exit.ERROR,
          "FAIL: Could not read process_resident_memory_bytes "
              + when
              + " the put operations: "
              + e.text());
    }
  }
}
