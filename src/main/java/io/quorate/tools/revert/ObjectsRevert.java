package io.quorate.tools.revert;

import io.quorate.base.Bytes;
import io.quorate.base.Plural;
import io.quorate.client.Compare;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Put;
import io.quorate.client.Range;
import io.quorate.client.Txn;
import io.quorate.tools.inspect.BadPointException;
import io.quorate.tools.revert.ObjectGraph.Fate;
import io.quorate.tools.revert.ObjectGraph.Group;
import io.quorate.tools.revert.ObjectGraph.Item;
import io.quorate.tools.revert.ObjectGraph.Stage;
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
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reverts Kubernetes objects beside their controllers. It stops a deletion in progress, writes in
 * the order of {@link ObjectGraph}, and restores what a controller deletes again, until the result
 * is stable.
 */
final class ObjectsRevert implements Revert.Method {
  private static final int REPAIRS_MAX = 5;
  private static final int ALLOCATION_ATTEMPTS_MAX = 10;

  /** A controller that is deleting objects counts as finished after so long without a deletion. */
  private static final Duration QUIET = Duration.ofSeconds(2);

  private static final int QUIET_LOOKS_MAX = 150;
  private static final Duration LOOK_INTERVAL = Duration.ofSeconds(1);

  /** A namespace or a definition, as it was and as the preview saw it. */
  private record Container(
      String thenUid, boolean hadFinalizer, String nowUid, boolean isTerminating) {
    boolean isRecreated() {
      return !thenUid.isEmpty() && !nowUid.isEmpty() && !thenUid.equals(nowUid);
    }
  }

  private final Revert revert;
  private final RevertWriter writer;
  private final String root;
  private final KeyState past;
  private final RevertPlan plan;
  private final List<Interval> intervals;
  private final ObjectGraph objects = new ObjectGraph();
  private final Map<ObjectKey, Container> containers = new LinkedHashMap<>();

  // Found by the preview.
  private final Set<Bytes> wanted = new HashSet<>();
  private final Set<Bytes> heldBack = new HashSet<>();

  // Found while writing.
  private final Set<Bytes> mayExpire = new HashSet<>();
  private final Set<Integer> nodePorts = new TreeSet<>();

  ObjectsRevert(Revert revert, Selection.Part part) {
    this.revert = revert;
    this.writer = revert.writer;
    this.root = part.root().orElseThrow();
    this.past = part.past();
    this.intervals = part.intervals();
    this.plan = new RevertPlan(revert, past, revert.previewed, revert.isExact);
    intervals.forEach(it -> past.forEach(it, Range.Parts.ALL, kv -> load(it, kv)));
  }

  private void load(Interval interval, KeyValue kv) {
    ObjectKey path =
        ObjectKey.of(root, kv.key()).or(() -> ObjectKey.of(root, interval.key())).orElseThrow();
    ObjectFields then = ObjectFields.of(kv.value());
    objects.add(path, interval, kv, then);
    if (path.isContainer()) {
      ObjectFields now = fields(revert.previewed.get(kv.key()));
      containers.put(
          path,
          new Container(
              then.uid(), then.has("spec", "finalizers"), now.uid(), now.isTerminating()));
    }
  }

  /** Whether {@code item} is, or is in, a container that passes {@code test}. */
  private boolean isIn(Item item, Predicate<Container> test) {
    return Stream.concat(Stream.of(item.path()), item.path().containers().stream())
        .flatMap(it -> Stream.ofNullable(containers.get(it)))
        .anyMatch(test);
  }

  private static ObjectFields fields(Optional<KeyValue> pair) {
    return ObjectFields.of(pair.map(KeyValue::value).orElse(Bytes.EMPTY));
  }

  /** The exact revert of a deletion replaces only other objects with the same names. */
  private boolean isBackAlready(Step step) {
    if (!past.isSubset() || step.kind() != Step.Kind.OVERWRITE) {
      return false;
    }
    String uid = fields(step.past()).uid();
    return !uid.isEmpty() && uid.equals(fields(step.present()).uid());
  }

  /** What the bytes do not say about a step. */
  private Step review(Step step) {
    Item item = objects.get(step.key()).orElse(null);
    ObjectFields present = fields(step.present());
    if (item != null && objects.fate(item) == Fate.LEFT_OUT) {
      // A namesake would keep its owner from creating it.
      boolean isInTheWay =
          revert.isExact && isIn(item, Container::isRecreated) && step.present().isPresent();
      return isInTheWay
          ? new Step(Step.Kind.DELETE, step.key(), Optional.empty(), step.present())
          : step.as(Step.Kind.LEFT_OUT);
    }
    if (item != null
        && step.kind() == Step.Kind.CHANGED
        && DeletionStart.isMarked(present)
        && (isIn(item, Container::isTerminating)
            || present.uid().equals(fields(step.past()).uid()))) {
      boolean isLost = step.past().orElseThrow().version() == KeyState.LOST;
      return revert.checkEncryption(step.as(isLost ? Step.Kind.LOST : Step.Kind.REVIVE));
    }
    return step;
  }

  private void preview(Step found, ObjectWarnings outside, Consumer<Step> steps) {
    Step step = review(isBackAlready(found) ? found.as(Step.Kind.CHANGED) : found);
    steps.accept(step);
    Item item = objects.get(step.key()).orElse(null);
    ObjectFields then = fields(step.past());
    if (item == null) {
      if (step.kind().writes() && KubernetesNamespace.withKey(step.key()).isPresent()) {
        revert.warnings.add(
            "this deletes the namespace without its finalizers, and leaves behind what"
                + " controllers have written since; use kubectl delete namespace instead");
      }
    } else if (step.kind() == Step.Kind.RETIRED) {
      heldBack.add(item.key());
    } else if (step.kind().writes() && step.past().isPresent()) {
      wanted.add(item.key());
      revert.kinds.merge(item.kind(), 1L, Long::sum);
      outside.check(item, then);
      revert.isReviving |= fields(step.present()).isTerminating();
    } else if (DeletionStart.isMarked(then)
        && Routine.of(item.path(), then) == Routine.NO
        && !item.path().is("pods")) {
      revert.alreadyMarked.add(item.key());
    }
  }

  @Override
  public void preview(Consumer<Step> steps) {
    ObjectWarnings outside = new ObjectWarnings(root, objects, revert);
    revert.hasFoundKeys |= plan.forEach(intervals, step -> preview(step, outside, steps));
    objects.all().stream()
        .filter(item -> objects.fate(item) != Fate.LEFT_OUT && isIn(item, Container::isTerminating))
        .forEach(item -> wanted.add(item.key()));
    wanted.removeAll(heldBack);
    String mix =
        revert.isExact
            ? "the former objects replace the new ones"
            : "the result mixes both, unless the revert is exact";
    containers.forEach((key, container) -> {
      if (container.isTerminating()) {
        revert.warnings.add(
            key.title()
                + " is still being deleted; the revert stops that, and also restores what is"
                + " deleted until then");
      } else if (container.isRecreated()) {
        revert.warnings.add(key.title() + " was created again, with another UID; " + mix);
      }
    });
    outside.finish();
  }

  /** The containers whose deletion is in progress. */
  private Set<Bytes> terminatingContainers() {
    Set<Bytes> terminating = new HashSet<>();
    KeyState present = present();
    containers.forEach((key, container) -> {
      ObjectFields latest = fields(present.get(key.key()));
      if (!List.of("", container.nowUid(), container.thenUid()).contains(latest.uid())) {
        throw new BadPointException(
            key.title() + " was created again since the preview; preview the revert again");
      }
      if (latest.isTerminating() && !container.isTerminating()) {
        throw new BadPointException(
            "the deletion of %s began after the preview; preview the revert again"
                .formatted(key.title()));
      }
      if (latest.isTerminating()) {
        terminating.add(key.key());
      }
    });
    return terminating;
  }

  @Override
  public void write(Duration settle, Consumer<Step> outcomes, Consumer<String> notes) {
    // A controller's write is no conflict if a repair undoes it.
    Map<Bytes, Step> conflicts = new LinkedHashMap<>();
    Consumer<Step> repaired =
        step -> {
          if (step.kind().writes() && conflicts.remove(step.key()) != null) {
            outcomes.accept(step);
          }
        };
    Set<Bytes> terminating = terminatingContainers();
    if (!terminating.isEmpty()) {
      notes.accept("Stopping the deletion, and waiting for the controllers...");
      repair(terminating, repaired);
      awaitQuiet();
    }
    Consumer<Step> deletions =
        step -> Optional.of(review(step)).filter(it -> it.past().isEmpty()).ifPresent(writer::add);
    writer.run(
        () -> {
          add(plan, wanted);
          plan.forEach(revert.isExact ? intervals : List.of(), deletions);
        },
        step -> {
          if (step.kind() == Step.Kind.CONFLICT && wanted.contains(step.key())) {
            conflicts.put(step.key(), step);
          } else {
            outcomes.accept(step);
          }
        });
    try {
      settle(settle, repaired, notes);
    } finally {
      conflicts.values().forEach(outcomes);
    }
  }

  private void settle(Duration settle, Consumer<Step> repaired, Consumer<String> notes) {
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
        revert.checked += wanted.size() - expired.size();
        missing.forEach(revert::addMissing);
        return;
      }
      missing = awaitQuiet();
      notes.accept(
          "Writing %s again that Kubernetes has deleted or replaced..."
              .formatted(Plural.of(missing.size(), "object")));
      repair(missing, repaired);
    }
  }

  private KeyState present() {
    return revert.cluster.present(intervals.get(0));
  }

  private void repair(Set<Bytes> keys, Consumer<Step> outcomes) {
    writer.run(() -> add(new RevertPlan(revert, past, present(), true), keys), outcomes);
  }

  /** Adds the steps for {@code keys}, stage by stage. */
  private void add(RevertPlan steps, Set<Bytes> keys) {
    // Where controllers can create pods already, their accounts come first.
    KeyState present = present();
    Set<String> absent =
        containers.keySet().stream()
            .filter(it -> it.is(ObjectKey.NAMESPACES) && present.get(it.key()).isEmpty())
            .map(ObjectKey::name)
            .collect(Collectors.toSet());
    Map<Stage, List<Item>> stages =
        new TreeMap<>(Comparator.comparing(Stage::group).thenComparingInt(Stage::depth));
    for (Item item : objects.all().stream().filter(it -> keys.contains(it.key())).toList()) {
      Stage stage = objects.stage(item);
      if (stage.equals(new Stage(Group.ACCOUNTS, 0)) && !absent.contains(item.path().namespace())) {
        stage = new Stage(Group.PASSIVE, 0);
      }
      stages.computeIfAbsent(stage, any -> new ArrayList<>()).add(item);
    }
    stages.forEach((stage, items) -> {
      if (stage.waits()) {
        writer.pause();
      }
      Set<Bytes> due = items.stream().map(Item::key).collect(Collectors.toSet());
      steps.forEach(
          items.stream().map(Item::interval).distinct().toList(),
          step -> {
            if (due.contains(step.key())) {
              add(review(step));
            }
          });
      // The garbage collector takes an owner for deleted until its kind is served.
      if (stage.group() == Group.DEFINITIONS) {
        writer.pause();
      }
    });
  }

  private void add(Step step) {
    Item item = objects.get(step.key()).orElseThrow();
    if (step.kind().writes() && item.path().is("services/specs")) {
      ObjectWarnings.nodePorts(fields(step.past())).forEach(nodePorts::add);
    }
    if (step.kind().writes() && objects.fate(item) == Fate.EXPIRING) {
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
        item.path().is(ObjectKey.NAMESPACES)
            && isIn(item, Container::hadFinalizer)
            && !object.has("spec", "finalizers");
    // What a user has created in its place stays, as a conflict.
    boolean isByController =
        object.has("metadata", "ownerReferences")
            || (item.group() == Group.ACCOUNTS
                && List.of("default", "kube-root-ca.crt").contains(object.text("metadata", "name")))
            || (isIn(item, Container::isTerminating) && item.path().is("persistentvolumeclaims"));
    boolean isReplaced =
        isByController
            && kv.createRevision() > revert.previewed.revision()
            && !object.uid().equals(item.uid());
    return !DeletionStart.isMarked(object) && !isFinalized && !isReplaced;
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
    Bytes key = Bytes.utf8(root + "ranges/servicenodeports");
    for (int attempt = 0; attempt < ALLOCATION_ATTEMPTS_MAX && !nodePorts.isEmpty(); attempt++) {
      KeyValue found = present().get(key).orElse(null);
      Bytes taken = found == null ? Bytes.EMPTY : PortAllocation.marking(found.value(), nodePorts);
      if (found == null || taken.equals(found.value())) {
        return;
      }
      Txn guarded = Txn.when(Compare.unchanged(key, found.modRevision())).then(Put.of(key, taken));
      Retries.call(() -> revert.cluster.client().blocking().txn(guarded));
    }
  }
}
