package io.quorate.tools.revert;

import io.quorate.base.Bytes;
import io.quorate.client.Interval;
import io.quorate.tools.values.ObjectFields;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Reverts a key or a prefix. Applications may delete their keys again at any time, so only
 * Kubernetes objects are checked afterwards.
 */
final class KeysRevert implements Revert.Method {
  private static final int KINDS_MAX = 1_000;

  private final ClusterTimeline cluster;
  private final List<Interval> keys;
  private final KeyState past;
  private final RevertPlan plan;
  private long objects;
  private long terminating;

  KeysRevert(ClusterTimeline cluster, Selection.Part part, KeyState previewed, boolean isExact) {
    this.cluster = cluster;
    this.keys = part.intervals();
    this.past = part.past();
    this.plan = new RevertPlan(cluster.client(), past, previewed, isExact);
  }

  /** The Kubernetes object that {@code step} writes. */
  private static Optional<ObjectFields> object(Step step) {
    return step.past()
        .filter(kv -> step.kind().writes() && kv.lease() == 0)
        .map(kv -> ObjectFields.of(kv.value()))
        .filter(object -> object.has("kind") && !object.uid().isEmpty());
  }

  @Override
  public Revert.Preview preview(Consumer<Step> steps) {
    SortedMap<String, Long> kinds = new TreeMap<>();
    plan.forEach(keys, steps.andThen(step -> object(step).ifPresent(it -> count(it, kinds))));
    List<String> warnings = new ArrayList<>();
    if (past.lacksLeases()) {
      warnings.add("the undo history omits keys with a lease, so these count as absent then");
    }
    if (terminating > 0) {
      warnings.add(
          "%d objects were already being deleted, and will be again; give an earlier time"
              .formatted(terminating));
    }
    if (kinds.keySet().equals(Set.of("Namespace"))) {
      warnings.add(
          "a namespace returns without its objects, unless you revert it with --namespace");
    }
    return new Revert.Preview(plan.hasFoundKeys(), kinds, warnings);
  }

  private void count(ObjectFields object, Map<String, Long> kinds) {
    objects++;
    terminating += DeletionStart.isMarked(object) ? 1 : 0;
    kinds.merge(kinds.size() < KINDS_MAX ? object.text("kind") : "other", 1L, Long::sum);
  }

  @Override
  public Revert.Check write(
      RevertWriter writer, Duration settle, Consumer<Step> outcomes, Consumer<String> notes) {
    writer.run(() -> plan.forEach(keys, writer::add), outcomes);
    Tally gone = new Tally();
    List<Bytes> named = new ArrayList<>();
    if (objects > 0) {
      notes.accept("Checking that the objects stay...");
      Retries.pause(settle);
      new RevertPlan(cluster.client(), past, cluster.present(keys.get(0)), false)
          .forEach(
              keys,
              step -> {
                if (object(step).isPresent() && gone.add(step) <= Revert.NAMED_MAX) {
                  named.add(step.key());
                }
              });
    }
    return new Revert.Check(objects, Math.max(gone.writes(), terminating), named);
  }
}
