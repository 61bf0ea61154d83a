package io.quorate.tools.console;

import com.google.protobuf.ByteString;
import io.quorate.base.Bytes;
import io.quorate.base.KubernetesKeys;
import io.quorate.base.Plural;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Interval;
import io.quorate.tools.console.Failure.Code;
import io.quorate.tools.inspect.Inspector;
import io.quorate.tools.inspect.PastReads;
import io.quorate.tools.inspect.TimeText;
import io.quorate.tools.revert.Advice;
import io.quorate.tools.revert.ClusterTimeline;
import io.quorate.tools.revert.Deletion;
import io.quorate.tools.revert.DeletionId;
import io.quorate.tools.revert.Deletions;
import io.quorate.tools.revert.KeyState;
import io.quorate.tools.revert.KubernetesNamespace;
import io.quorate.tools.revert.LatestDeletion;
import io.quorate.tools.revert.Remainder;
import io.quorate.tools.revert.Revert;
import io.quorate.tools.revert.Scope;
import io.quorate.tools.revert.Selection;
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

/** The preview and the execution of a revert, and the list of deletions. Thread-safe. */
final class Reverts {
  private static final int KEYS_OF_A_KIND_MAX = 50;
  private static final int DELETIONS_MAX = 50;
  private static final int REMAINDER_ITEMS_MAX = 5;
  private static final int REMAINDER_NAMES_MAX = 3;

  /** Each reads a whole prefix twice. */
  private static final int RUNNING_MAX = 2;

  private final Semaphore turns = new Semaphore(RUNNING_MAX, true);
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

  /** The recent deletions that pass the filters of {@code undo list}. */
  Json deletions(Cluster cluster, Request request) {
    return withTimeline(
        cluster,
        timeline -> {
          Scope scope = scope(timeline, request);
          Deletions.Span span = span(timeline, request);
          KeyState present = timeline.present(scope.keys());
          Deletions history = Deletions.read(timeline, scope, present, span.until());
          Deletions.Listing found =
              history.list(
                  span, optional(request, "namespace"), optional(request, "kind"), DELETIONS_MAX);
          return new Json()
              .integer("revision", present.revision())
              .bytes("prefix", ByteString.copyFrom(history.prefix().unsafeArray()))
              .labels("notes", advised(found.notes()))
              .objects(
                  "deletions",
                  found.deletions().stream()
                      .map(it -> of(it).flag("existsAgain", history.isUndone(it)))
                      .toList());
        });
  }

  private static String optional(Request request, String name) {
    return request.has(name) ? request.text(name) : "";
  }

  private static Deletions.Span span(ClusterTimeline timeline, Request request) {
    return Deletions.Span.parse(
        optional(request, "from"),
        optional(request, "to"),
        request.isSet("all"),
        timeline.inspector(),
        zone(request));
  }

  /**
   * Takes a {@code deletion}, the times {@code from} and {@code to}, or a revision or a time in
   * {@code point}. Without any, it takes the latest deletion.
   *
   * @param answer gets the parameters that select the same again, and notes
   */
  private static Selection select(
      ClusterTimeline timeline, Request request, String point, KeyState present, Json answer) {
    Scope scope = scope(timeline, request);
    scope.namespace().ifPresent(namespace -> answer.label("namespace", namespace.name()));
    if (request.has("deletion")) {
      DeletionId id = DeletionId.parse(request.text("deletion"));
      answer.text("deletion", id.toString());
      return Deletions.select(timeline, scope, present, id, request.isSet("all"));
    }
    if (request.has("from")) {
      Deletions.Span span = span(timeline, request);
      answer
          .text("from", TimeText.of(span.since()))
          .text("to", request.has("to") ? TimeText.of(span.until()) : "");
      return Deletions.read(timeline, scope, present, span.until()).select(span);
    }
    if (request.has(point)) {
      return Selection.of(
          scope, timeline.at(revision(timeline, request, point)), present, request.isSet("exact"));
    }
    LatestDeletion latest = LatestDeletion.of(timeline, scope, present, request.isSet("exact"));
    answer
        .labels("notes", advised(latest.notes()))
        .flag("ambiguous", !latest.candidates().isEmpty());
    latest.id().ifPresent(id -> answer.text("deletion", id.toString()));
    return latest.selection();
  }

  /** Compares what the request {@linkplain #select selects} with the present. */
  Json preview(Cluster cluster, Request request) {
    return withTimeline(
        cluster,
        timeline -> {
          KeyState present =
              request.has("since")
                  ? timeline.at(request.revision("since"))
                  : timeline.present(scope(timeline, request).keys());
          Json json = new Json().labels("notes", List.of());
          Selection past = select(timeline, request, "point", present, json);
          Tally tally = new Tally();
          List<Json> steps = new ArrayList<>();
          Revert revert = new Revert(timeline, past, present, request.isSet("exact"));
          long[] leased = {0};
          Revert.Preview preview =
              revert.preview(step -> {
                leased[0] += step.past().filter(kv -> kv.lease() != 0).isPresent() ? 1 : 0;
                if (tally.add(step) <= KEYS_OF_A_KIND_MAX) {
                  steps.add(
                      of(step.kind()).bytes("key", ByteString.copyFrom(step.key().unsafeArray())));
                }
              });
          revert.requireKeys();
          json.object("remainder", of(past.remainder()));
          List<Json> counts = new ArrayList<>();
          tally.counts().forEach((kind, count) -> counts.add(of(kind).integer("keys", count)));
          revert.expectation().ifPresent(writes -> json.integer("expected", writes));
          return json.integer("revision", past.revision())
              .labels("warnings", advised(preview.warnings()))
              .integer("leased", leased[0])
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
          long revision = request.revision("revision");
          KeyState previewed = timeline.at(request.revision("since"));
          Selection past = select(timeline, request, "revision", previewed, new Json());
          if (past.revision() != revision) {
            throw new Failure(Code.FAILED, "the history has changed; preview the revert again");
          }
          Revert revert = new Revert(timeline, past, previewed, request.isSet("exact"));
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
                      "message",
                      isBack
                          ? result.success()
                          : "The revert "
                              + summary(tally)
                              + (result.problems().isEmpty() ? "." : ", but is incomplete."));
          revert
              .span()
              .ifPresent(
                  span -> json.integer("before", span.before()).integer("after", span.after()));
          return json.labels("problems", advised(result.problems()))
              .object("remainder", of(past.remainderNow().get()));
        });
  }

  private static List<String> advised(List<String> messages) {
    return messages.stream().map(Advice::forConsole).toList();
  }

  private static String summary(Tally tally) {
    List<String> skipped =
        tally.counts().entrySet().stream()
            .filter(each -> !each.getKey().writes())
            .map(each -> each.getValue() + " (" + each.getKey().reason() + ")")
            .toList();
    return "wrote "
        + Plural.of(tally.writes(), "key")
        + (skipped.isEmpty() ? "" : ", and skipped " + String.join(", ", skipped));
  }

  private Json withTimeline(Cluster cluster, Function<ClusterTimeline, Json> work) {
    try {
      turns.acquire();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new Failure(Code.UNAVAILABLE, "the call was interrupted");
    }
    try (Client client = cluster.client(monitor.latest().up().map(Sample.Up::endpoint).toList())) {
      return work.apply(new ClusterTimeline(client, () -> cluster.keys().inspector(true)));
    } finally {
      turns.release();
    }
  }

  private static long revision(ClusterTimeline timeline, Request request, String name) {
    String point = request.text(name);
    if (point.matches("[1-9][0-9]{0,17}")) {
      return request.revision(name);
    }
    Inspector inspector = timeline.inspector();
    return inspector.revisionAt(inspector.time(point, zone(request)));
  }

  /** That of the browser. */
  private static ZoneId zone(Request request) {
    try {
      return request.has("zone") ? ZoneId.of(request.text("zone")) : ZoneId.systemDefault();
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
        .filter(namespace ->
            namespace.root().equals(KubernetesKeys.ROOT)
                || timeline
                    .changes(key, 0)
                    .limit(2)
                    .anyMatch(
                        it -> ObjectFields.of(it.kv().value()).text("kind").equals("Namespace")))
        .map(Scope::of)
        .orElse(Scope.of(Interval.of(key)));
  }

  private static Json of(Deletion deletion) {
    Optional<Bytes> only =
        deletion.keys() == 1
            ? Optional.of(deletion.prefix())
            : deletion.namespaces().stream()
                .filter(any -> deletion.namespaces().size() == 1)
                .findFirst()
                .map(name -> Bytes.utf8(KubernetesKeys.ROOT + "namespaces/" + name));
    return new Json()
        .bytes(
            only.isPresent() ? "key" : "prefix",
            ByteString.copyFrom(only.orElse(deletion.prefix()).unsafeArray()))
        .label("where", deletion.description())
        .text("deletion", deletion.id().toString())
        .flag("routine", deletion.isRoutine())
        .integer("before", deletion.first() - 1)
        .integer("keys", deletion.keys())
        .time(deletion.unixSeconds());
  }

  private static Json of(Remainder rest) {
    long unlisted =
        rest.deleted().stream().skip(REMAINDER_ITEMS_MAX).mapToLong(Remainder.Deleted::keys).sum()
            + rest.singles().stream().skip(REMAINDER_ITEMS_MAX).count();
    return new Json()
        .bytes("prefix", ByteString.copyFrom(rest.prefix().unsafeArray()))
        .objects(
            "deleted", rest.deleted().stream().limit(REMAINDER_ITEMS_MAX).map(Reverts::of).toList())
        .objects(
            "singles", rest.singles().stream().limit(REMAINDER_ITEMS_MAX).map(Reverts::of).toList())
        .integer("unlisted", unlisted)
        .integer("managed", rest.managed())
        .labels("omissions", rest.omissions());
  }

  private static Json of(Remainder.Deleted deleted) {
    return new Json()
        .text("deletion", deleted.id().toString())
        .integer("keys", deleted.keys())
        .labels(
            "names", deleted.names().stream().limit(REMAINDER_NAMES_MAX).map(Bytes::utf8).toList());
  }

  private static Json of(Remainder.Single key) {
    return new Json()
        .bytes("key", ByteString.copyFrom(key.key().unsafeArray()))
        .flag("isDeleted", key.isDeleted())
        .integer("revision", key.revision());
  }

  private static Json of(Step.Kind kind) {
    return new Json()
        .text("action", kind.action())
        .text("reason", kind.reason())
        .flag("writes", kind.writes());
  }
}
