package io.quorate.tools.revert;

import io.quorate.base.Bytes;
import io.quorate.base.Encryption;
import io.quorate.base.GoText;
import io.quorate.base.Plural;
import io.quorate.client.ClientException;
import io.quorate.client.KeyValue;
import io.quorate.tools.inspect.BadPointException;
import io.quorate.tools.inspect.PastReads;
import io.quorate.tools.values.ObjectFields;
import io.quorate.tools.values.Values;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** One revert: its {@link #preview}, and perhaps its {@link #write}. For one thread; blocks. */
public final class Revert {
  /** How many keys without their earlier value an error names. */
  private static final int LOST_NAMED_MAX = 10;

  /** How long the result must stand by default. */
  public static final Duration SETTLE = Duration.ofSeconds(10);

  /** How many missing objects are named. */
  static final int NAMED_MAX = 20;

  private static final int WARNINGS_MAX = 100;

  /** What a revert would do besides its steps; {@code kinds} counts the objects that it writes. */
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
      return Plural.of(objects, "object is back.", "objects are back.");
    }
  }

  /** Reverts one part, and adds to the findings of the revert. */
  interface Method {
    void preview(Consumer<Step> steps);

    void write(Duration settle, Consumer<Step> outcomes, Consumer<String> notes);
  }

  final ClusterTimeline cluster;
  final KeyState previewed;
  final boolean isExact;
  final RevertWriter writer;

  // The findings of all parts.
  final SortedMap<String, Long> kinds = new TreeMap<>();
  final Set<String> warnings = new LinkedHashSet<>();
  final List<Bytes> alreadyMarked = new ArrayList<>();
  boolean hasFoundKeys;
  boolean isReviving;
  long checked;
  private long missing;
  private final List<String> missingNames = new ArrayList<>();

  private final Selection selection;
  private final List<Method> methods = new ArrayList<>();
  private final List<String> lostKeys = new ArrayList<>();
  private final Tally planned = new Tally();
  private final EncryptionCheck encryption;
  private boolean checksEncryption = true;
  private String firstRetired = "";
  private boolean hasLeases;
  private long recreated;
  private long undecoded;
  private String firstUndecoded = "";

  /**
   * @param previewed the present state; a key that has changed since is not written
   * @param isExact whether keys that were changed or created since are reverted, too
   */
  public Revert(ClusterTimeline cluster, Selection selection, KeyState previewed, boolean isExact) {
    this.cluster = cluster;
    this.selection = selection;
    this.previewed = previewed;
    this.isExact = isExact;
    this.writer = new RevertWriter(cluster.client(), previewed.revision());
    // Keys may have been rotated since an earlier preview.
    KeyState live = cluster.present(selection.scope().keys());
    this.encryption = new EncryptionCheck(selection, live, warnings::add);
    for (Selection.Part it : selection.parts()) {
      methods.add(it.root().isPresent() ? new ObjectsRevert(this, it) : new KeysRevert(this, it));
    }
  }

  /** Also writes the objects whose encryption seems retired. Call it before the preview. */
  public void skipEncryptionCheck() {
    checksEncryption = false;
  }

  /** Holds back a step that would write an object which kube-apiserver may not decrypt. */
  Step checkEncryption(Step step) {
    boolean isChecked = checksEncryption && step.kind().writes();
    return isChecked && step.past().filter(encryption::isRetired).isPresent()
        ? step.as(Step.Kind.RETIRED)
        : step;
  }

  /** Passes a step for each key that differs to {@code steps}, and writes nothing. */
  public Preview preview(Consumer<Step> steps) {
    methods.forEach(it -> it.preview(steps.andThen(this::plan)));
    if (selection.mayLackPods()) {
      warnings.add(
          "the undo history no longer has all pods and Jobs of that time;"
              + " recreate any that had no controller");
    }
    if (undecoded > 0) {
      warnings.add(
          "%s, such as %s, cannot be decoded; check afterwards that none is terminating"
              .formatted(Plural.of(undecoded, "object"), firstUndecoded));
    }
    warnings.addAll(selection.warnings());
    List<String> shown = new ArrayList<>(losses());
    shown.addAll(warnings);
    if (shown.size() > WARNINGS_MAX) {
      shown.add(
          WARNINGS_MAX,
          Plural.of(shown.size() - WARNINGS_MAX, "more warning is", "more warnings are")
              + " not shown");
    }
    return new Preview(hasFoundKeys, kinds, shown.stream().limit(WARNINGS_MAX + 1).toList());
  }

  void addMissing(Bytes key) {
    if (missing++ < NAMED_MAX) {
      missingNames.add(Values.line(key));
    }
  }

  /** Whether another key or object has taken the place of a deleted one. */
  private static boolean isRecreated(KeyValue past, KeyValue present) {
    ObjectFields now = ObjectFields.of(present.value());
    return present.createRevision() != past.createRevision()
        && (now.uid().isEmpty() || !now.uid().equals(ObjectFields.of(past.value()).uid()));
  }

  private void plan(Step step) {
    if (planned.add(step) <= LOST_NAMED_MAX && step.kind() == Step.Kind.LOST) {
      lostKeys.add(Values.line(step.key()));
    }
    if (step.kind() == Step.Kind.RETIRED && firstRetired.isEmpty()) {
      String how =
          Encryption.of(step.past().orElseThrow().value())
              .map(it -> it.provider() + " key " + GoText.quote(it.key()))
              .orElse("not encrypted");
      firstRetired = "%s (%s)".formatted(Values.line(step.key()), how);
    }
    if (step.kind() == Step.Kind.CHANGED
        && isRecreated(step.past().orElseThrow(), step.present().orElseThrow())) {
      recreated++;
    }
    boolean isUndecoded =
        Stream.concat(step.past().stream(), step.present().stream())
            .anyMatch(kv ->
                !ObjectFields.isEncrypted(kv.value()) && ObjectFields.of(kv.value()).isOpaque());
    if (isUndecoded && step.kind() != Step.Kind.LEFT_OUT && undecoded++ == 0) {
      firstUndecoded = Values.line(step.key());
    }
    hasLeases |=
        step.kind() != Step.Kind.LEFT_OUT
            && Stream.concat(step.past().stream(), step.present().stream())
                .anyMatch(kv -> kv.lease() != 0);
  }

  /**
   * The number of writes, if the same command may give another preview later: leases end, and the
   * history gives up keys. Whoever applies the preview passes it to {@link #expect}.
   */
  public OptionalLong expectation() {
    return hasLeases || selection.isDeletion()
        ? OptionalLong.of(planned.writes())
        : OptionalLong.empty();
  }

  /**
   * Compares the preview with the {@link #expectation} of an earlier one.
   *
   * @throws BadPointException if they differ
   */
  public void expect(long writes) {
    if (planned.writes() != writes) {
      throw new BadPointException(
          ("the preview had %s to write, but now has %d, because a lease has ended or the"
                  + " history has changed; nothing was written; preview the revert again")
              .formatted(Plural.of(writes, "key"), planned.writes()));
    }
  }

  /** Throws a {@link BadPointException} if the scope has no key in either state. */
  public void requireKeys() {
    if (!hasFoundKeys && planned.counts().isEmpty() && losses().isEmpty()) {
      throw new BadPointException(
          Advice.CHECK_SCOPE.after(
              "no such key existed at revision " + selection.revision() + ";"));
    }
  }

  /** Why the earlier state cannot return whole, one line each. */
  public List<String> losses() {
    List<String> losses = new ArrayList<>();
    selection
        .omissions(selection.coverage().get())
        .forEach(omission -> losses.add(omission + ", so keys may be missing"));
    if (!alreadyMarked.isEmpty()) {
      losses.add(
          Advice.LIST.after(
              "%s already being deleted, such as %s;"
                  .formatted(
                      Plural.of(alreadyMarked.size(), "object was", "objects were"),
                      Values.line(alreadyMarked.get(0)))));
    }
    if (recreated > 0) {
      losses.add(
          Advice.EXACT.after("keys that were created again (" + recreated + ") are replaced"));
    }
    if (!firstRetired.isEmpty()) {
      losses.add(
          ("%s held back, such as %s, because the live objects are encrypted"
                  + " differently; if kube-apiserver can still read them, run"
                  + " \"quorate ctl revert\" with --skip-encryption-check")
              .formatted(
                  Plural.of(
                      planned.counts().getOrDefault(Step.Kind.RETIRED, 0L),
                      "object is",
                      "objects are"),
                  firstRetired));
    }
    long lost = planned.counts().getOrDefault(Step.Kind.LOST, 0L);
    if (lost > 0) {
      losses.add(
          "the earlier state of %s was not kept, or was erased as a secret: %s%s"
              .formatted(
                  Plural.of(lost, "key"),
                  String.join(", ", lostKeys),
                  lost > lostKeys.size() ? ", ..." : ""));
      List<String> omissions = PastReads.omissions(previewed.coverage());
      if (!omissions.isEmpty()) {
        losses.add(
            "revision %d is compacted, and %s; preview the revert again at the present revision"
                .formatted(previewed.revision(), String.join(", and ", omissions)));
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
    methods.forEach(it -> it.write(settle, outcomes.andThen(written::add), notes));
    List<String> problems = losses();
    if (missing > 0) {
      String named = String.join(", ", missingNames);
      problems.add(
          Plural.of(missing, "object is", "objects are")
              + " missing or being deleted again: "
              + named);
    }
    if (written.counts().containsKey(Step.Kind.TOO_LARGE)) {
      problems.add("some values fit only into a put without a guard; raise --max-request-bytes");
    } else if (written.writes() < planned.writes()) {
      problems.add(
          Plural.of(
                  planned.writes() - written.writes(),
                  "key of the preview was",
                  "keys of the preview were")
              + " not written; preview the revert again");
    }
    return new Result(checked, problems);
  }

  /** What this and interrupted earlier runs have written; empty if there is nothing to undo. */
  public Optional<RevertWriter.Span> span() {
    return writer.span().filter(any -> selection.isReversible() && !isReviving);
  }
}
