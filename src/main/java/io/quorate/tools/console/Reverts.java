package io.quorate.tools.console;

import com.google.protobuf.ByteString;
import io.quorate.base.Bytes;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Interval;
import io.quorate.tools.console.Failure.Code;
import io.quorate.tools.inspect.Inspector;
import io.quorate.tools.revert.KeyState;
import io.quorate.tools.revert.RevertPlan;
import io.quorate.tools.revert.RevertWriter;
import io.quorate.tools.revert.Step;
import io.quorate.tools.revert.Tally;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/** The preview and the execution of the revert of a prefix. Thread-safe. */
final class Reverts {
  private static final int KEYS_OF_A_KIND_MAX = 50;

  /** Each reads a whole prefix twice. */
  private static final int RUNNING_MAX = 2;

  private final Semaphore turns = new Semaphore(RUNNING_MAX);
  private final Monitor monitor;

  Reverts(Monitor monitor) {
    this.monitor = monitor;
  }

  /** Takes a revision or a time as {@code point}, and the {@code zone} of the browser. */
  Json preview(Cluster cluster, Request request) {
    long revision = revision(cluster.keys().inspector(), request);
    return withClient(
        cluster,
        client -> {
          long present =
              request.has("since")
                  ? request.revision("since")
                  : KeyState.InHistory.present(client, keys(request)).revision();
          Tally tally = new Tally();
          List<Json> steps = new ArrayList<>();
          plan(client, request, revision, present)
              .forEach(
                  step -> {
                    if (tally.add(step) <= KEYS_OF_A_KIND_MAX) {
                      ByteString key = ByteString.copyFrom(step.key().unsafeArray());
                      steps.add(of(step.kind()).bytes("key", key));
                    }
                  });
          List<Json> counts = new ArrayList<>();
          tally.counts().forEach((kind, count) -> counts.add(of(kind).integer("keys", count)));
          return new Json()
              .integer("revision", revision)
              .integer("since", present)
              .integer("writes", tally.writes())
              .objects("counts", counts)
              .objects("steps", steps);
        });
  }

  /** Writes what the preview with the same {@code revision} and {@code since} has shown. */
  Json apply(Cluster cluster, Request request) {
    long previewed = request.revision("since");
    return withClient(
        cluster,
        client -> {
          Tally tally = new Tally();
          RevertWriter writer = new RevertWriter(client, previewed, tally::add);
          try {
            writer.run(plan(client, request, request.revision("revision"), previewed));
          } catch (ClientException e) {
            Failure cause = Failure.of(e);
            throw new Failure(cause.code(), cause.text() + "; the revert " + summary(tally));
          }
          Json json = new Json().text("message", "The revert " + summary(tally) + ".");
          return writer
              .span()
              .map(span -> json.integer("before", span.before()).integer("after", span.after()))
              .orElse(json);
        });
  }

  private static String summary(Tally tally) {
    StringBuilder text =
        new StringBuilder("wrote " + tally.writes() + (tally.writes() == 1 ? " key" : " keys"));
    tally
        .counts()
        .forEach(
            (kind, count) ->
                text.append(
                    kind.writes() ? "" : ", and skipped " + count + " (" + kind.reason() + ")"));
    return text.toString();
  }

  private Json withClient(Cluster cluster, Function<Client, Json> work) {
    if (!turns.tryAcquire()) {
      throw new Failure(Code.FAILED, "other reverts or previews are still running");
    }
    try (Client client = cluster.client(monitor.latest().up().map(Sample.Up::endpoint).toList())) {
      return work.apply(client);
    } finally {
      turns.release();
    }
  }

  private static long revision(Inspector inspector, Request request) {
    String point = request.text("point");
    if (point.matches("[1-9][0-9]{0,17}")) {
      return request.revision("point");
    }
    try {
      return inspector.revisionAt(inspector.time(point, ZoneId.of(request.text("zone"))));
    } catch (DateTimeException e) {
      throw Request.bad("zone is not a time zone");
    }
  }

  private static RevertPlan plan(Client client, Request request, long past, long present) {
    return new RevertPlan(
        client,
        new KeyState.InHistory(client, past),
        new KeyState.InHistory(client, present),
        List.of(List.of(keys(request))),
        request.isSet("exact"));
  }

  private static Interval keys(Request request) {
    return Interval.prefix(Bytes.wrap(request.bytes("prefix").toByteArray()));
  }

  private static Json of(Step.Kind kind) {
    return new Json()
        .text("action", kind.action())
        .text("reason", kind.reason())
        .flag("writes", kind.writes());
  }
}
