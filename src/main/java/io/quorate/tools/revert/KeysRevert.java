package io.quorate.tools.revert;

import io.quorate.tools.values.ObjectFields;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Reverts a key or a prefix. Applications may delete their keys again at any time, so only
 * Kubernetes objects are checked afterwards.
 */
final class KeysRevert implements Revert.Method {
  private static final int KINDS_MAX = 1_000;

  private final Revert revert;
  private final Selection.Part part;
  private final RevertPlan plan;
  private long objects;

  KeysRevert(Revert revert, Selection.Part part) {
    this.revert = revert;
    this.part = part;
    this.plan = new RevertPlan(revert, part.past(), revert.previewed, revert.isExact);
  }

  /** The Kubernetes object that {@code step} writes. */
  private static Optional<ObjectFields> object(Step step) {
    return step.past()
        .filter(kv -> step.kind().writes() && kv.lease() == 0)
        .map(kv -> ObjectFields.of(kv.value()))
        .filter(object -> object.has("kind") && !object.uid().isEmpty());
  }

  @Override
  public void preview(Consumer<Step> steps) {
    revert.hasFoundKeys |= plan.forEach(part.intervals(), steps.andThen(this::count));
    Set<String> warnings = revert.warnings;
    if (part.past().lacksLeases()) {
      warnings.add("the undo history that 0.6.0 wrote omits keys with a lease");
    }
    if (revert.kinds.keySet().equals(Set.of("Namespace"))) {
      warnings.add(
          Advice.WHOLE_NAMESPACE.after("a namespace returns without its objects, unless you"));
    }
  }

  private void count(Step step) {
    ObjectFields object = object(step).orElse(null);
    if (object != null) {
      objects++;
      revert.kinds.merge(
          revert.kinds.size() < KINDS_MAX ? object.text("kind") : "other", 1L, Long::sum);
      if (DeletionStart.isMarked(object)) {
        revert.alreadyMarked.add(step.key());
      }
    }
  }

  @Override
  public void write(Duration settle, Consumer<Step> outcomes, Consumer<String> notes) {
    revert.writer.run(() -> plan.forEach(part.intervals(), revert.writer::add), outcomes);
    revert.checked += objects;
    if (objects > 0) {
      notes.accept("Checking that the objects stay...");
      Retries.pause(settle);
      KeyState now = revert.cluster.present(part.intervals().get(0));
      Consumer<Step> check = step -> object(step).ifPresent(it -> revert.addMissing(step.key()));

      new RevertPlan(revert, part.past(), now, false).forEach(part.intervals(), check);
    }
  }
}
