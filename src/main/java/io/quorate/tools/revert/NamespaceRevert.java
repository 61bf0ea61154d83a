package io.quorate.tools.revert;

import io.quorate.base.Bytes;
import io.quorate.client.Compare;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Put;
import io.quorate.client.Range;
import io.quorate.client.Txn;
import io.quorate.tools.inspect.BadPointException;
import io.quorate.tools.revert.NamespaceObjects.Fate;
import io.quorate.tools.revert.NamespaceObjects.Group;
import io.quorate.tools.revert.NamespaceObjects.Item;
import io.quorate.tools.revert.NamespaceObjects.Stage;
import io.quorate.tools.values.ObjectFields;
import io.quorate.tools.values.PortAllocation;
import io.quorate.tools.values.Values;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reverts a namespace beside its controllers. It stops a deletion in progress, writes in the order
 * of {@link NamespaceObjects}, and writes again what is deleted again, until the result stands.
 */
final class NamespaceRevert implements Revert.Method {
  private static final int REPAIRS_MAX = 5;
  private static final int ALLOCATION_ATTEMPTS_MAX = 10;

  /** A controller that is deleting objects counts as finished after so long without a deletion. */
  private static final Duration QUIET = Duration.ofSeconds(2);

  private static final int QUIET_LOOKS_MAX = 150;
  private static final Duration LOOK_INTERVAL = Duration.ofSeconds(1);

  private final ClusterTimeline cluster;
  private final KubernetesNamespace namespace;
  private final KeyState past;
  private final KeyState previewed;
  private final RevertPlan plan;
  private final boolean isExact;
  private final List<Interval> intervals;
  private final NamespaceObjects objects = new NamespaceObjects();
  private final ObjectFields then;
  private final ObjectFields now;

  // Found by the preview.
  private final Set<Bytes> wanted = new HashSet<>();

  // Found while writing.
  private final Set<Bytes> mayExpire = new HashSet<>();
  private final Set<Integer> nodePorts = new TreeSet<>();

  NamespaceRevert(
      ClusterTimeline cluster,
      KubernetesNamespace namespace,
      KeyState past,
      KeyState previewed,
      boolean isExact) {
    namespace.check(past, previewed, isExact);
    this.cluster = cluster;
    this.namespace = namespace;
    this.past = past;
    this.previewed = previewed;
    this.isExact = isExact;
    this.plan = new RevertPlan(cluster.client(), past, previewed, isExact);
    this.then = fields(past.get(namespace.key().key()));
    this.now = fields(previewed.get(namespace.key().key()));
    List<String> resources = namespace.resources(past, previewed);
    this.intervals = resources.stream().map(namespace::keysOf).toList();
    for (String resource : resources) {
      try (Stream<KeyValue> all = past.read(namespace.keysOf(resource), Range.Parts.ALL)) {
        all.forEach(kv -> objects.add(resource, kv.key(), ObjectFields.of(kv.value())));
      }
    }
  }

  private static ObjectFields fields(Optional<KeyValue> pair) {
    return ObjectFields.of(pair.map(KeyValue::value).orElse(Bytes.EMPTY));
  }

  /** What the bytes do not say about a step. */
  private Step review(Step step) {
    Item item = objects.get(step.key()).orElse(null);
    ObjectFields present = fields(step.present());
    if (item != null && objects.fate(item) == Fate.LEFT_OUT) {
      // A namesake would keep its owner from creating it.
      boolean isInTheWay = isExact && isRecreated() && step.present().isPresent();
      return isInTheWay
          ? new Step(Step.Kind.DELETE, step.key(), Optional.empty(), step.present())
          : step.as(Step.Kind.LEFT_OUT);
    }
    if (step.kind() == Step.Kind.CHANGED
        && present.isTerminating()
        && (now.isTerminating() || present.uid().equals(fields(step.past()).uid()))) {
      return step.as(
          step.past().orElseThrow().version() == KeyState.LOST ? Step.Kind.LOST : Step.Kind.REVIVE);
    }
    return step;
  }

  @Override
  public boolean canBeUndone() {
    return !now.isTerminating();
  }

  private boolean isRecreated() {
    return !then.uid().isEmpty() && !now.uid().isEmpty() && !then.uid().equals(now.uid());
  }

  @Override
  public Revert.Preview preview(Consumer<Step> steps) {
    NamespaceWarnings outside = new NamespaceWarnings(namespace, previewed);
    SortedMap<String, Long> kinds = new TreeMap<>();
    plan.forEach(
        intervals,
        found -> {
          Step step = review(found);
          steps.accept(step);
          if (step.kind().writes() && step.past().isPresent()) {
            Item item = objects.get(step.key()).orElseThrow();
            wanted.add(item.key());
            kinds.merge(item.kind(), 1L, Long::sum);
            outside.check(item, fields(step.past()), objects);
          }
        });
    List<String> warnings = new ArrayList<>(outside.finish());
    if (now.isTerminating()) {
      objects.all().stream()
          .filter(item -> objects.fate(item) != Fate.LEFT_OUT)
          .forEach(item -> wanted.add(item.key()));
      warnings.add(
          0,
          "the namespace is still being deleted; the revert stops that, and also restores what is"
              + " deleted until then");
    } else if (isRecreated()) {
      warnings.add(
          0,
          "the namespace was created again, with another UID; "
              + (isExact
                  ? "its new objects are replaced or deleted"
                  : "the result mixes both, unless the revert is exact"));
    } else if (isExact && then.uid().isEmpty() && !now.uid().isEmpty()) {
      warnings.add(
          0,
          "this deletes the namespace without its finalizers, and leaves behind what controllers"
              + " have written since; use kubectl delete namespace instead");
    }
    return new Revert.Preview(plan.hasFoundKeys(), kinds, warnings);
  }

  @Override
  public Revert.Verdict write(
      RevertWriter writer, Duration settle, Consumer<Step> outcomes, Consumer<String> notes) {
    // A controller's write is no conflict if a repair undoes it.
    Map<Bytes, Step> conflicts = new LinkedHashMap<>();
    Consumer<Step> repaired =
        step -> {
          if (step.kind().writes() && conflicts.remove(step.key()) != null) {
            outcomes.accept(step);
          }
        };
    ObjectFields latest = fields(present().get(namespace.key().key()));
    if (!latest.uid().isEmpty() && !List.of(now.uid(), then.uid()).contains(latest.uid())) {
      throw new BadPointException(
          "the namespace was created again since the preview; preview the revert again");
    }
    if (latest.isTerminating() && !now.isTerminating()) {
      throw new BadPointException(
          "the deletion of the namespace began after the preview; preview the revert again");
    }
    if (latest.isTerminating()) {
      notes.accept("Stopping the deletion, and waiting for the namespace controller...");
      repair(writer, Set.of(namespace.key().key()), repaired);
      awaitQuiet();
    }
    writer.run(
        () -> {
          add(writer, plan, wanted);
          plan.forEach(
              isExact ? intervals : List.of(),
              step ->
                  Optional.of(review(step))
                      .filter(it -> it.past().isEmpty())
                      .ifPresent(writer::add));
        },
        step -> {
          if (step.kind() == Step.Kind.CONFLICT && wanted.contains(step.key())) {
            conflicts.put(step.key(), step);
          } else {
            outcomes.accept(step);
          }
        });
    try {
      return settle(writer, settle, repaired, notes);
    } finally {
      conflicts.values().forEach(outcomes);
    }
  }

  private Revert.Verdict settle(
      RevertWriter writer, Duration settle, Consumer<Step> repaired, Consumer<String> notes) {
    if (!wanted.isEmpty()) {
      notes.accept("Checking that the objects stay...");
    }
    for (int repairs = 0; ; repairs++) {
      allocateNodePorts();
      Set<Bytes> missing = missing();
      for (Duration stood = Duration.ZERO;
          missing.isEmpty() && !wanted.isEmpty() && stood.compareTo(settle) < 0;
          stood = stood.plus(LOOK_INTERVAL)) {
        Retries.pause(LOOK_INTERVAL);
        missing = missing();
      }
      if (missing.isEmpty() || repairs == REPAIRS_MAX) {
        Set<Bytes> expired = missingOf(mayExpire);
        expired.stream()
            .limit(Revert.NAMED_MAX)
            .forEach(key -> notes.accept("Kubernetes has cleaned up " + Values.line(key)));
        return new Revert.Verdict(
            wanted.size() - expired.size(),
            missing.size(),
            missing.stream().limit(Revert.NAMED_MAX).toList());
      }
      missing = awaitQuiet();
      notes.accept(
          "Writing %d objects again that Kubernetes has deleted or replaced..."
              .formatted(missing.size()));
      repair(writer, missing, repaired);
    }
  }

  private KeyState present() {
    return cluster.present(namespace.key());
  }

  private void repair(RevertWriter writer, Set<Bytes> keys, Consumer<Step> outcomes) {
    writer.run(
        () -> add(writer, new RevertPlan(cluster.client(), past, present(), true), keys), outcomes);
  }

  /** Adds the steps for {@code keys}, stage by stage. */
  private void add(RevertWriter writer, RevertPlan steps, Set<Bytes> keys) {
    // Where controllers can create pods already, their accounts come first.
    boolean exists = present().get(namespace.key().key()).isPresent();
    Comparator<Stage> order =
        Comparator.comparing(
                (Stage stage) -> !(exists && stage.equals(new Stage(Group.ACCOUNTS, 0))))
            .thenComparing(Stage::group)
            .thenComparing(Stage::depth);
    Map<Stage, List<Item>> stages =
        objects.all().stream()
            .filter(item -> keys.contains(item.key()))
            .collect(
                Collectors.groupingBy(
                    objects::stage, () -> new TreeMap<>(order), Collectors.toList()));
    stages.forEach(
        (stage, items) -> {
          if (stage.waits()) {
            writer.pause();
          }
          Set<Bytes> due = items.stream().map(Item::key).collect(Collectors.toSet());
          steps.forEach(
              items.stream().map(Item::resource).distinct().map(namespace::keysOf).toList(),
              step -> {
                if (due.contains(step.key())) {
                  add(writer, review(step));
                }
              });
        });
  }

  private void add(RevertWriter writer, Step step) {
    if (step.kind().writes() && namespace.keysOf("services/specs").contains(step.key())) {
      NamespaceWarnings.nodePorts(fields(step.past())).forEach(nodePorts::add);
    }
    if (step.kind().writes()
        && objects.fate(objects.get(step.key()).orElseThrow()) == Fate.EXPIRING) {
      mayExpire.add(step.key());
    }
    writer.add(step);
  }

  /** The wanted objects that are gone, are being deleted, or that a controller has replaced. */
  private Set<Bytes> missing() {
    Set<Bytes> missing = missingOf(wanted);
    missing.removeAll(mayExpire);
    return missing;
  }

  private Set<Bytes> missingOf(Set<Bytes> keys) {
    Set<Bytes> missing = new TreeSet<>(keys);
    KeyState present = present();
    for (Interval interval : intervals) {
      try (Stream<KeyValue> all = present.read(interval, Range.Parts.ALL)) {
        all.filter(kv -> missing.contains(kv.key()) && stands(kv))
            .forEach(kv -> missing.remove(kv.key()));
      }
    }
    return missing;
  }

  private boolean stands(KeyValue kv) {
    Item item = objects.get(kv.key()).orElseThrow();
    ObjectFields object = ObjectFields.of(kv.value());
    // The namespace controller ends a pass by removing its finalizer.
    boolean isFinalized =
        item.resource().equals(KubernetesNamespace.SELF)
            && then.has("spec", "finalizers")
            && !object.has("spec", "finalizers");
    // What a user has created in its place stays, as a conflict.
    boolean isByController =
        object.has("metadata", "ownerReferences")
            || (item.group() == Group.ACCOUNTS
                && List.of("default", "kube-root-ca.crt").contains(object.text("metadata", "name")))
            || (now.isTerminating() && item.resource().equals("persistentvolumeclaims"));
    boolean isReplaced =
        isByController
            && kv.createRevision() > previewed.revision()
            && !object.uid().equals(item.uid());
    return !object.isTerminating() && !isFinalized && !isReplaced;
  }

  /** Waits until no more objects go missing, and returns those that have. */
  private Set<Bytes> awaitQuiet() {
    Set<Bytes> before = Set.of();
    Set<Bytes> missing = missing();
    for (int looks = 0;
        looks == 0 || (looks < QUIET_LOOKS_MAX && !missing.equals(before));
        looks++) {
      Retries.pause(QUIET);
      before = missing;
      missing = missing();
    }
    return missing;
  }

  /** kube-apiserver would give the ports to other services until its next repair, minutes later. */
  private void allocateNodePorts() {
    Bytes key = Bytes.utf8(namespace.root() + "ranges/servicenodeports");
    for (int attempt = 0; attempt < ALLOCATION_ATTEMPTS_MAX && !nodePorts.isEmpty(); attempt++) {
      KeyValue found = present().get(key).orElse(null);
      Bytes marked = found == null ? Bytes.EMPTY : PortAllocation.marking(found.value(), nodePorts);
      if (found == null || marked.equals(found.value())) {
        return;
      }
      Txn guarded = Txn.when(Compare.unchanged(key, found.modRevision())).then(Put.of(key, marked));
      Retries.call(() -> cluster.client().blocking().txn(guarded));
    }
  }
}
