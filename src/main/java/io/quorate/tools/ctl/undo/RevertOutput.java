package io.quorate.tools.ctl.undo;

import com.google.protobuf.ByteString;
import io.quorate.base.Bytes;
import io.quorate.base.Plural;
import io.quorate.client.KeyValue;
import io.quorate.platform.log.ProgressLine;
import io.quorate.tools.ctl.output.Output;
import io.quorate.tools.ctl.session.Session;
import io.quorate.tools.ctl.text.GoJson;
import io.quorate.tools.revert.KeyState;
import io.quorate.tools.revert.Remainder;
import io.quorate.tools.revert.Revert;
import io.quorate.tools.revert.Step;
import io.quorate.tools.revert.Tally;
import io.quorate.tools.values.LineDiff;
import io.quorate.tools.values.Values;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * What {@code revert} prints: a line for each key, counts, and the next command. As JSON, each of
 * these is an object on a line of its own. Progress goes to standard error.
 */
final class RevertOutput {
  /** A terminal has one line of progress; a log gets a new one each time. */
  private static final Duration PROGRESS_EVERY =
      Duration.ofMillis(ProgressLine.isTerminal() ? 100 : 5_000);

  private static final String ROW = "%-9s  %-13s  ";

  // Without --limit, the remainder fits on a screen.
  private static final int REMAINDER_ITEMS_MAX = 5;
  private static final int REMAINDER_NAMES_MAX = 3;

  private final Session session;
  private final Output out;
  private final ProgressLine progressLine;
  private final boolean isJson;
  private final long limit;
  private final Tally planned = new Tally();
  private final Tally written = new Tally();
  private long shownNanos = System.nanoTime();

  RevertOutput(Session session) {
    this.session = session;
    this.out = session.out();
    this.progressLine = ProgressLine.of(text -> session.err().print(text).flush());
    this.isJson = session.format().isJsonInsteadOfColumns();
    long given = session.flags().number("limit");
    this.limit = given == 0 ? Long.MAX_VALUE : given;
  }

  void note(String text) {
    progressLine.clear();
    session.err().line(text).flush();
  }

  void planned(Step step) {
    if (planned.counts().isEmpty()) {
      shownNanos = System.nanoTime();
    }
    if (planned.add(step) <= limit) {
      list(step);
      if (session.flags().isSet("diff")
          && !isJson
          && step.past().filter(kv -> kv.version() == KeyState.LOST).isEmpty()) {
        diff(step);
      }
    }
    if (isProgressDue()) {
      progress("Comparing; keys to write so far: %d".formatted(planned.writes()));
    }
  }

  /** Returns the number of keys to write. */
  long endPreview(long past, long present, Revert.Preview preview) {
    progressLine.clear();
    if (isJson) {
      GoJson json = counts("planned", planned).name("revision").raw(Long.toString(past));
      if (!preview.kinds().isEmpty()) {
        json.name("kinds").begin('{');
        preview.kinds().forEach((kind, count) -> json.name(kind).raw(Long.toString(count)));
        json.end('}');
      }
      if (!preview.warnings().isEmpty()) {
        json.name("warnings").begin('[');
        preview.warnings().forEach(json::string);
        json.end(']');
      }
      out.line(json.name("unchanged_since").raw(Long.toString(present)).end('}').toString());
    } else {
      out.print(planned.counts().isEmpty() ? "" : "\n")
          .line("Revision %d compared with revision %d:".formatted(past, present));
      count(planned);
      if (planned.counts().values().stream().anyMatch(count -> count > limit)) {
        out.line(
            "The list has up to %s of each kind; --limit=0 lists all."
                .formatted(Plural.of(limit, "key")));
      }
      out.print(preview.kinds().isEmpty() ? "" : "Objects to write:\n");
      preview.kinds().forEach((kind, count) -> out.line("%9d  %s".formatted(count, kind)));
      preview.warnings().forEach(warning -> out.line("Warning: " + warning));
    }
    out.flush();
    return planned.writes();
  }

  /** Says what else differs from the state before the deletion. */
  void remainder(Remainder rest) {
    boolean isShort = !isJson && !session.flags().isGiven("limit");
    long items = isShort ? REMAINDER_ITEMS_MAX : limit;
    CommandText text = CommandText.under(session.flags(), rest.prefix());
    for (Remainder.Deleted it : rest.deleted().stream().limit(items).toList()) {
      List<Bytes> names = it.names().stream().limit(isShort ? REMAINDER_NAMES_MAX : limit).toList();
      remaining("deleted", it.keys(), names, text.revert(it.id()));
    }
    for (Remainder.Single it : rest.singles().stream().limit(items).toList()) {
      String how = it.isDeleted() ? "deleted" : "overwritten";
      remaining(how, 1, List.of(it.key()), CommandText.revert(session.flags(), it));
    }
    long unlisted =
        rest.deleted().stream().skip(items).mapToLong(Remainder.Deleted::keys).sum()
            + rest.singles().stream().skip(items).count();
    if (unlisted > 0) {
      out.line(
          isJson
              ? remaining("unlisted", unlisted).end('}').toString()
              : "Warning: more keys were deleted or overwritten (%d); --limit=0 lists them."
                  .formatted(unlisted));
    }
    if (rest.managed() > 0) {
      out.line(
          isJson
              ? remaining("managed", rest.managed()).end('}').toString()
              : "Other deleted objects that controllers replace, or that had finished: "
                  + rest.managed());
    }
    if (!rest.omissions().isEmpty()) {
      String reason = String.join("; ", rest.omissions());
      out.line(
          isJson
              ? remaining("unknown", 0).name("reason").string(reason).end('}').toString()
              : "Warning: more may have been deleted, since " + reason);
    }
  }

  private void remaining(String how, long keys, List<Bytes> names, String command) {
    if (isJson) {
      GoJson json = remaining(how, keys).name("names").begin('[');
      names.forEach(key -> json.string(Base64.getEncoder().encodeToString(key.unsafeArray())));
      out.line(json.end(']').name("command").string(command).end('}').toString());
    } else {
      out.line(
          "Warning: also %s, and not part of this revert: %s%s"
              .formatted(
                  how,
                  names.stream().map(Values::line).collect(Collectors.joining(", ")),
                  keys > names.size() ? " and %d more".formatted(keys - names.size()) : ""));
      out.line("  " + command);
    }
  }

  private static GoJson remaining(String how, long keys) {
    return new GoJson()
        .begin('{')
        .name("remaining")
        .string(how)
        .name("keys")
        .raw(Long.toString(keys));
  }

  /** Ends with the {@code command} that writes; empty if there is nothing to write. */
  void endWithoutWrites(String command, boolean hadKeys) {
    if (!isJson
        && hadKeys
        && planned.counts().keySet().stream().anyMatch(RevertOutput::needsExact)) {
      out.line("--exact also reverts the keys that were changed or created since.");
    }
    if (!command.isEmpty()) {
      propose("apply", "Nothing was written. To apply this preview:", command);
    } else if (!isJson) {
      out.line(planned.counts().isEmpty() ? "No key differs." : "There is nothing to write.");
    }
  }

  private static boolean needsExact(Step.Kind kind) {
    return kind == Step.Kind.CHANGED || kind == Step.Kind.CREATED;
  }

  void written(Step step) {
    if (written.add(step) <= limit
        && !step.kind().writes()
        && !planned.counts().containsKey(step.kind())) {
      list(step);
    }
    if (isProgressDue()) {
      progress("Writing: %d of %s".formatted(written.writes(), Plural.of(planned.writes(), "key")));
    }
  }

  /** Ends with the {@code command} that undoes the writes; empty if there was none. */
  void endWrites(String command) {
    progressLine.clear();
    if (isJson) {
      out.line(counts("written", written).end('}').toString());
    } else {
      out.line("Wrote %d of %s.".formatted(written.writes(), Plural.of(planned.writes(), "key")));
      if (written.writes() < planned.writes()) {
        count(written);
      }
    }
    if (written.writes() > 0 && !command.isEmpty()) {
      propose("undo", "To preview undoing this:", command);
    }
  }

  void succeeded(Revert.Result result) {
    if (result.objects() > 0) {
      out.line(isJson ? "{\"objects\":" + result.objects() + "}" : result.success());
    }
  }

  private void list(Step step) {
    progressLine.clear();
    Step.Kind kind = step.kind();
    byte[] key = step.key().unsafeArray();
    if (isJson) {
      GoJson json = kind(new GoJson(), kind).name("key");
      out.line(json.string(Base64.getEncoder().encodeToString(key)).end('}').toString());
    } else {
      out.print(ROW.formatted(kind.action(), kind.reason()))
          .line(session.cells().bytes(ByteString.copyFrom(key)));
    }
  }

  /** From the present value to the earlier one. */
  private void diff(Step step) {
    List<LineDiff.Line> all = LineDiff.of(lines(step.present()), lines(step.past()));
    for (int at = 0; at < all.size(); at++) {
      if (LineDiff.isNearChange(all, at)) {
        out.line("    " + all.get(at).op() + " " + all.get(at).text());
      } else if (at > 0 && LineDiff.isNearChange(all, at - 1)) {
        out.line("      ...");
      }
    }
  }

  private static List<String> lines(Optional<KeyValue> pair) {
    return Values.decode(pair.map(KeyValue::value).orElse(Bytes.EMPTY)).text().lines().toList();
  }

  private void count(Tally tally) {
    tally
        .counts()
        .forEach((kind, count) ->
            out.line("%9d  %-9s  %s".formatted(count, kind.action(), kind.reason())));
  }

  private static GoJson counts(String name, Tally tally) {
    GoJson json = new GoJson().begin('{').name(name).begin('[');
    tally
        .counts()
        .forEach((kind, count) -> kind(json, kind).name("keys").raw(Long.toString(count)).end('}'));
    return json.end(']');
  }

  private static GoJson kind(GoJson json, Step.Kind kind) {
    return json.begin('{')
        .name("action")
        .string(kind.action())
        .name("reason")
        .string(kind.reason());
  }

  private void propose(String name, String sentence, String command) {
    out.line(
        isJson
            ? new GoJson().begin('{').name(name).string(command).end('}').toString()
            : sentence + "\n  " + command);
  }

  private boolean isProgressDue() {
    return System.nanoTime() - shownNanos >= PROGRESS_EVERY.toNanos();
  }

  private void progress(String text) {
    out.flush();
    shownNanos = System.nanoTime();
    if (ProgressLine.isTerminal()) {
      progressLine.update(text);
    } else {
      note(text);
    }
  }
}
