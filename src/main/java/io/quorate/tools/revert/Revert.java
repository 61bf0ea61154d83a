package io.quorate.tools.revert;

import io.quorate.base.Bytes;
import io.quorate.client.ClientException;
import io.quorate.tools.inspect.BadPointException;
import io.quorate.tools.values.Values;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One revert: first its {@link #preview}, and then perhaps its {@link #write}. For one thread;
 * blocks.
 */
public final class Revert {
  /** How long the result must stand by default. */
  public static final Duration SETTLE = Duration.ofSeconds(10);

  /** How many missing objects are named. */
  static final int NAMED_MAX = 20;

  /**
   * What a revert would do, besides its steps.
   *
   * @param hasFoundKeys whether the earlier state has any key
   * @param kinds how many Kubernetes objects of each kind are written
   */
  public record Preview(
      boolean hasFoundKeys, SortedMap<String, Long> kinds, List<String> warnings) {}

  /**
   * How a revert has ended.
   *
   * @param objects how many Kubernetes objects were checked
   * @param problems why the earlier state is not back as previewed; empty if it is
   */
  public record Result(long objects, List<String> problems) {
    /** The last line of a revert of objects that has no problems. */
    public String success() {
      return objects + (objects == 1 ? " object is back." : " objects are back.");
    }
  }

  /**
   * Of so many {@code objects}, so many are {@code missing} at the end, such as the {@code named}.
   */
  record Verdict(long objects, long missing, List<Bytes> named) {}

  /** What depends on the scope. */
  interface Method {
    default boolean canBeUndone() {
      return true;
    }

    Preview preview(Consumer<Step> steps);

    Verdict write(
        RevertWriter writer, Duration settle, Consumer<Step> outcomes, Consumer<String> notes);
  }

  private final KeyState past;
  private final KeyState previewed;
  private final Method method;
  private final RevertWriter writer;
  private final Tally planned = new Tally();
  private boolean hasLeases;

  /**
   * @param previewed the present state; a key that has changed since is not written
   * @param isExact whether keys that were changed or created since are reverted, too
   * @throws BadPointException if the earlier state is of no use
   */
  public Revert(
      ClusterTimeline cluster, Scope scope, KeyState past, KeyState previewed, boolean isExact) {
    this.past = past;
    this.previewed = previewed;
    this.method =
        scope.namespace().isPresent()
            ? new NamespaceRevert(cluster, scope.namespace().get(), past, previewed, isExact)
            : new KeysRevert(cluster, scope.keys(), past, previewed, isExact);
    this.writer = new RevertWriter(cluster.client(), previewed.revision());
  }

  /** Passes a step for each key that differs to {@code steps}, and writes nothing. */
  public Preview preview(Consumer<Step> steps) {
    Preview found = method.preview(steps.andThen(this::plan));
    return new Preview(
        found.hasFoundKeys(),
        found.kinds(),
        Stream.concat(losses().stream(), found.warnings().stream()).toList());
  }

  private void plan(Step step) {
    planned.add(step);
    hasLeases |=
        step.kind() != Step.Kind.LEFT_OUT
            && Stream.concat(step.past().stream(), step.present().stream())
                .anyMatch(kv -> kv.lease() != 0);
  }

  /**
   * The number of writes, if the same two states may give another preview later: leases end, and a
   * compaction removes their keys without a trace. Whoever applies the preview passes it to {@link
   * #expect}.
   */
  public OptionalLong expectation() {
    return hasLeases ? OptionalLong.of(planned.writes()) : OptionalLong.empty();
  }

  /**
   * Compares the preview with the {@link #expectation} of an earlier one.
   *
   * @throws BadPointException if they differ
   */
  public void expect(long writes) {
    if (planned.writes() != writes) {
      throw new BadPointException(
          ("the preview had %d keys to write, but now has %d, because a lease has ended or its"
                  + " keys are compacted; nothing was written; preview the revert again")
              .formatted(writes, planned.writes()));
    }
  }

  /** What the earlier state lacks, one line each. */
  public List<String> losses() {
    List<String> losses = new ArrayList<>();
    past.omissions().forEach(omission -> losses.add(omission + ", so keys may be missing"));
    if (planned.counts().containsKey(Step.Kind.LOST)) {
      losses.add(
          "the earlier state of %d keys was not kept"
              .formatted(planned.counts().get(Step.Kind.LOST)));
      if (!previewed.omissions().isEmpty()) {
        losses.add(
            "revision %d is compacted, and %s; preview the revert again at the present revision"
                .formatted(previewed.revision(), String.join(", and ", previewed.omissions())));
      }
    }
    return losses;
  }

  /**
   * Writes what the preview has shown. After a {@link ClientException} a part may be written.
   *
   * @param settle how long Kubernetes objects must stay
   * @param outcomes gets each step that was to write, with another kind if it has not
   */
  public Result write(Duration settle, Consumer<Step> outcomes, Consumer<String> notes) {
    Tally written = new Tally();
    Verdict check = method.write(writer, settle, outcomes.andThen(written::add), notes);
    List<String> problems = losses();
    if (check.missing() > 0) {
      problems.add(
          "%d objects are missing or being deleted again".formatted(check.missing())
              + check.named().stream()
                  .map(Values::line)
                  .collect(Collectors.joining(", ", check.named().isEmpty() ? "" : ": ", "")));
    }
    if (written.counts().containsKey(Step.Kind.TOO_LARGE)) {
      problems.add("some values fit only into a put without a guard; raise --max-request-bytes");
    } else if (written.writes() < planned.writes()) {
      problems.add(
          "%d keys of the preview were not written; preview the revert again"
              .formatted(planned.writes() - written.writes()));
    }
    return new Result(check.objects(), problems);
  }

  /**
   * The revisions that this and interrupted earlier runs have written; empty if there is nothing to
   * undo.
   */
  public Optional<RevertWriter.Span> span() {
    return writer.span().filter(any -> method.canBeUndone());
  }
}
