package io.quorate.tools.console;

import com.google.protobuf.ByteString;
import io.quorate.base.Bytes;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Interval;
import io.quorate.tools.console.Failure.Code;
import io.quorate.tools.inspect.Inspector;
import io.quorate.tools.inspect.PastReads;
import io.quorate.tools.revert.ClusterTimeline;
import io.quorate.tools.revert.DeletionBurst;
import io.quorate.tools.revert.KeyState;
import io.quorate.tools.revert.KubernetesNamespace;
import io.quorate.tools.revert.Moment;
import io.quorate.tools.revert.Revert;
import io.quorate.tools.revert.Scope;
import io.quorate.tools.revert.Step;
import io.quorate.tools.revert.Tally;
import io.quorate.tools.values.ObjectFields;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/** The preview and the execution of the revert of a prefix, a key or a namespace. Thread-safe. */
final class Reverts {
  private static final int KEYS_OF_A_KIND_MAX = 50;
  private static final int BURSTS_MAX = 20;

  /** Each reads a whole prefix twice. */
  private static final int RUNNING_MAX = 2;

  private final Semaphore turns = new Semaphore(RUNNING_MAX);
  private final Monitor monitor;

  Reverts(Monitor monitor) {
    this.monitor = monitor;
  }

  /** How far back the history reaches. */
  static Json reach(Cluster cluster, Request request) {
    Interval keys = Interval.prefix(Bytes.EMPTY);
    return new Json()
        .labels("lines", PastReads.describeCoverage(cluster.keys().inspector(true), keys));
  }

  /** The recent deletions under {@code prefix}, each with the scope and revision that undo it. */
  Json deletions(Cluster cluster, Request request) {
    return withTimeline(
        cluster,
        timeline -> {
          Interval keys = scope(timeline, request).keys();
          return new Json()
              .objects(
                  "deletions",
                  timeline.recentDeletions(keys, BURSTS_MAX).stream().map(Reverts::of).toList());
        });
  }

  /** Takes a revision, a time or nothing as {@code point}, and the {@code zone} of the browser. */
  Json preview(Cluster cluster, Request request) {
    return withTimeline(
        cluster,
        timeline -> {
          Scope scope = scope(timeline, request);
          Moment moment =
              request.has("point")
                  ? new Moment(revision(timeline, request), List.of(), false)
                  : Moment.of(scope, timeline);
          long revision = moment.revision();
          KeyState present =
              request.has("since")
                  ? timeline.at(request.revision("since"))
                  : timeline.present(scope.keys());
          Tally tally = new Tally();
          List<Json> steps = new ArrayList<>();
          Revert revert =
              new Revert(timeline, scope, timeline.at(revision), present, request.isSet("exact"));
          Revert.Preview preview =
              revert.preview(
                  step -> {
                    if (tally.add(step) <= KEYS_OF_A_KIND_MAX) {
                      steps.add(
                          of(step.kind())
                              .bytes("key", ByteString.copyFrom(step.key().unsafeArray())));
                    }
                  });
          List<Json> counts = new ArrayList<>();
          tally.counts().forEach((kind, count) -> counts.add(of(kind).integer("keys", count)));
          Json json =
              new Json().labels("notes", moment.notes()).labels("warnings", preview.warnings());
          scope.namespace().ifPresent(namespace -> json.label("namespace", namespace.name()));
          revert.expectation().ifPresent(writes -> json.integer("expected", writes));
          return json.integer("revision", revision)
              .integer("since", present.revision())
              .integer("writes", tally.writes())
              .labels(
                  "kinds",
                  preview.kinds().entrySet().stream()
                      .map(kind -> kind.getValue() + " " + kind.getKey())
                      .toList())
              .objects("counts", counts)
              .objects("steps", steps);
        });
  }

  /** Writes what the preview with the same {@code revision} and {@code since} has shown. */
  Json apply(Cluster cluster, Request request) {
    return withTimeline(
        cluster,
        timeline -> {
          KeyState past = timeline.at(request.revision("revision"));
          KeyState previewed = timeline.at(request.revision("since"));
          Revert revert =
              new Revert(
                  timeline, scope(timeline, request), past, previewed, request.isSet("exact"));
          Tally tally = new Tally();
          Revert.Result result;
          try {
            revert.preview(step -> {});
            if (request.has("expected")) {
              revert.expect(request.integer("expected"));
            }
            result = revert.write(Revert.SETTLE, tally::add, note -> {});
          } catch (ClientException e) {
            Failure cause = Failure.of(e);
            throw new Failure(cause.code(), cause.text() + "; the revert " + summary(tally));
          }
          boolean isBack = result.problems().isEmpty() && result.objects() > 0;
          Json json =
              new Json()
                  .text(
                      "message", isBack ? result.success() : "The revert " + summary(tally) + ".");
          revert
              .span()
              .ifPresent(
                  span -> json.integer("before", span.before()).integer("after", span.after()));
          return json.labels("problems", result.problems());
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

  private Json withTimeline(Cluster cluster, Function<ClusterTimeline, Json> work) {
    if (!turns.tryAcquire()) {
      throw new Failure(Code.FAILED, "other reverts or previews are still running");
    }
    try (Client client = cluster.client(monitor.latest().up().map(Sample.Up::endpoint).toList())) {
      return work.apply(new ClusterTimeline(client, () -> cluster.keys().inspector(true)));
    } finally {
      turns.release();
    }
  }

  private static long revision(ClusterTimeline timeline, Request request) {
    String point = request.text("point");
    if (point.matches("[1-9][0-9]{0,17}")) {
      return request.revision("point");
    }
    try {
      Inspector inspector = timeline.inspector();
      return inspector.revisionAt(inspector.time(point, ZoneId.of(request.text("zone"))));
    } catch (DateTimeException e) {
      throw Request.bad("zone is not a time zone");
    }
  }

  /** The {@code prefix}, or one {@code key}. That of a namespace stands for all its objects. */
  private static Scope scope(ClusterTimeline timeline, Request request) {
    if (!request.has("key")) {
      return Scope.of(Interval.prefix(Bytes.wrap(request.bytes("prefix").toByteArray())));
    }
    Bytes key = Bytes.wrap(request.key().toByteArray());
    return KubernetesNamespace.withKey(key)
        .filter(
            namespace ->
                namespace.root().equals(KubernetesNamespace.ROOT)
                    || timeline
                        .changes(key)
                        .limit(2)
                        .anyMatch(
                            kv -> ObjectFields.of(kv.value()).text("kind").equals("Namespace")))
        .map(Scope::of)
        .orElse(Scope.of(Interval.of(key)));
  }

  private static Json of(DeletionBurst burst) {
    Optional<Bytes> only = burst.keys() == 1 ? Optional.of(burst.prefix()) : burst.namespaceKey();
    return new Json()
        .bytes(
            only.isPresent() ? "key" : "prefix",
            ByteString.copyFrom(only.orElse(burst.prefix()).unsafeArray()))
        .label("where", burst.where())
        .integer("before", burst.first() - 1)
        .integer("keys", burst.keys())
        .time(burst.unixSeconds());
  }

  private static Json of(Step.Kind kind) {
    return new Json()
        .text("action", kind.action())
        .text("reason", kind.reason())
        .flag("writes", kind.writes());
  }
}
