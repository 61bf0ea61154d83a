package io.quorate.tools.revert;

import io.quorate.tools.values.ObjectFields;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Recognizes the deletions that controllers and applications make all day. */
final class Routine {
  /**
   * A directory has turnover if so many of its keys were each created after the last was deleted.
   */
  private static final int GENERATIONS_MIN = 20;

  /** A deletion stands out if its keys are so many times older or more numerous than usual. */
  private static final int OUTLIER_FACTOR = 10;

  private Routine() {}

  /** Whether Kubernetes usually deletes such an object by itself. */
  static boolean isByController(ObjectKey key, ObjectFields object) {
    List<String> owners =
        object.list("metadata", "ownerReferences").map(it -> it.text("kind")).toList();
    return switch (key.resource()) {
      case "jobs" ->
          !owners.isEmpty() || object.has("spec", "ttlSecondsAfterFinished") || !isDeployed(object);
      // An operator cannot recreate their contents.
      case "secrets", "configmaps", "persistentvolumeclaims", ObjectKey.NAMESPACES ->
          (owners.contains("Pod") && !DeletionStart.isScaledDown(object)) || owners.contains("Job");
      case "persistentvolumes" ->
          object.text("status", "phase").equals("Released")
              && object.text("spec", "persistentVolumeReclaimPolicy").equals("Delete");
      case "apiregistration.k8s.io/apiservices" ->
          object.has("metadata", "labels", "kube-aggregator.kubernetes.io/automanaged");
      default -> key.isRoutine() || !owners.isEmpty();
    };
  }

  /** Whether Helm, Argo CD or Flux tracks it. */
  private static boolean isDeployed(ObjectFields object) {
    return Stream.of(
            "meta.helm.sh/release-name",
            "argocd.argoproj.io/tracking-id",
            "app.kubernetes.io/instance",
            "kustomize.toolkit.fluxcd.io/name")
        .anyMatch(
            name ->
                object.has("metadata", "annotations", name)
                    || object.has("metadata", "labels", name));
  }

  /** The short-lived keys among the removals of one directory, which are oldest first. */
  static List<Removal> turnover(List<Removal> directory) {
    List<Removal> generations = new ArrayList<>();
    for (Removal next : directory) {
      if (generations.isEmpty()
          || next.created > generations.get(generations.size() - 1).revision) {
        generations.add(next);
      }
    }
    if (generations.size() < GENERATIONS_MIN) {
      return List.of();
    }
    Predicate<Removal> isUsual =
        isUsual(generations, it -> it.revision - it.created)
            .and(isUsual(generations, it -> it.keys));
    // Only the age of the youngest of several keys is known.
    boolean hasBatches = generations.stream().filter(it -> it.keys > 1).count() >= GENERATIONS_MIN;
    return directory.stream().filter(isUsual.and(it -> it.keys == 1 || hasBatches)).toList();
  }

  private static Predicate<Removal> isUsual(List<Removal> sample, ToLongFunction<Removal> measure) {
    long median = sample.stream().mapToLong(measure).sorted().toArray()[sample.size() / 2];
    return it -> measure.applyAsLong(it) <= OUTLIER_FACTOR * median;
  }
}
