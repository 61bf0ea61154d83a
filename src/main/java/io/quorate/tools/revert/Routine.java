package io.quorate.tools.revert;

import io.quorate.tools.values.ObjectFields;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Whether a removal is one of those that controllers and applications make all day. */
enum Routine {
  NO,
  /** A guess, which hides it from the list, but not from a {@link Remainder}. */
  PROBABLY,
  /** The object shows that a controller replaces it, or that it had finished. */
  MANAGED;

  /**
   * A directory has turnover if so many of its keys were each created after the last was deleted.
   */
  private static final int GENERATIONS_MIN = 20;

  /** A deletion stands out if its keys are so many times older or more numerous than usual. */
  private static final int OUTLIER_FACTOR = 10;

  static Routine of(ObjectKey key, ObjectFields object) {
    boolean isOfPod = !Collections.disjoint(owners(object, "kind"), List.of("Pod", "Job"));
    // No controller can recreate their contents.
    if (key.is("secrets", "configmaps", "persistentvolumeclaims", ObjectKey.NAMESPACES)) {
      return isOfPod && !DeletionStart.isScaledDown(object) ? PROBABLY : NO;
    }
    boolean isManaged =
        switch (key.resource()) {
          case "pods", "replicasets", "endpointslices", "controllerrevisions" ->
              isControlled(object);
          case "jobs" ->
              isControlled(object)
                  || (isFinished(object) && object.has("spec", "ttlSecondsAfterFinished"));
          case "services/endpoints" ->
              object.has("metadata", "labels", "endpoints.kubernetes.io/managed-by");
          case "persistentvolumes" ->
              object.text("status", "phase").equals("Released")
                  && object.text("spec", "persistentVolumeReclaimPolicy").equals("Delete");
          case "apiregistration.k8s.io/apiservices" ->
              object.has("metadata", "labels", "kube-aggregator.kubernetes.io/automanaged");
          default -> key.isRoutine() || isOfPod;
        };
    return isManaged ? MANAGED : key.isRoutine() && !object.has() ? PROBABLY : NO;
  }

  static List<String> owners(ObjectFields object, String field) {
    return object.list("metadata", "ownerReferences").map(it -> it.text(field)).toList();
  }

  static boolean isControlled(ObjectFields object) {
    return owners(object, "controller").contains("true");
  }

  static boolean isFinished(ObjectFields object) {
    return List.of("Succeeded", "Failed").contains(object.text("status", "phase"))
        || object
            .list("status", "conditions")
            .anyMatch(it -> List.of("Complete", "Failed").contains(it.text("type")));
  }

  /** Marks the short-lived keys among {@code all} removals, which are oldest first. */
  static UnaryOperator<Removal> turnover(List<Removal> all) {
    Set<Removal> usual = new HashSet<>();
    all.stream()
        .collect(Collectors.groupingBy(Removal::directory))
        .values()
        .forEach(it -> it.stream().filter(isTurnover(it)).forEach(usual::add));
    return it ->
        !it.isRoutine() && usual.contains(it) ? it.with(it.start(), PROBABLY, it.owners()) : it;
  }

  private static Predicate<Removal> isTurnover(List<Removal> directory) {
    List<Removal> generations = new ArrayList<>();
    for (Removal next : directory) {
      if (generations.isEmpty()
          || next.created() > generations.get(generations.size() - 1).revision()) {
        generations.add(next);
      }
    }
    if (generations.size() < GENERATIONS_MIN) {
      return any -> false;
    }
    // Only the age of the youngest of several keys is known.
    boolean hasBatches =
        generations.stream().filter(it -> it.keys() > 1).count() >= GENERATIONS_MIN;
    return isUsual(generations, it -> it.revision() - it.created())
        .and(isUsual(generations, Removal::keys))
        .and(it -> it.keys() == 1 || hasBatches);
  }

  private static Predicate<Removal> isUsual(List<Removal> sample, ToLongFunction<Removal> measure) {
    long median = sample.stream().mapToLong(measure).sorted().toArray()[sample.size() / 2];
    return it -> measure.applyAsLong(it) <= OUTLIER_FACTOR * median;
  }
}
