package io.quorate.tools.revert;

import io.quorate.base.Bytes;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.tools.inspect.BadPointException;
import io.quorate.tools.values.ObjectFields;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * What a revert puts back.
 *
 * @param keys a key or a prefix; for a namespace, its own key
 */
public record Scope(Interval keys, Optional<KubernetesNamespace> namespace) {
  private static final Bytes ENCRYPTED = Bytes.utf8("k8s:enc:");

  /** A key or a prefix. */
  public static Scope of(Interval keys) {
    return new Scope(keys, Optional.empty());
  }

  /** A namespace with its objects. */
  public static Scope of(KubernetesNamespace namespace) {
    return new Scope(namespace.key(), Optional.of(namespace));
  }

  /**
   * The revision before the latest deletion. For one Kubernetes object, such as a namespace, it is
   * that before its deletion began. Blocks.
   *
   * @throws BadPointException if there is a deletion, but its beginning cannot be told
   */
  public Optional<Long> moment(Timeline timeline) {
    if (!keys.isSingle()) {
      return timeline.lastDeletion(keys).map(deletion -> deletion - 1);
    }
    long began = 0;
    for (Iterator<KeyValue> changes = timeline.changes(keys.key()).iterator();
        changes.hasNext(); ) {
      KeyValue change = changes.next();
      if (change.version() == 0 || ObjectFields.of(change.value()).isTerminating()) {
        began = change.modRevision();
      } else if (began > 0 && namespace.isPresent() && change.value().startsWith(ENCRYPTED)) {
        throw new BadPointException(
            "the namespace is encrypted; give a time before its deletion began");
      } else if (began > 0) {
        break;
      }
    }
    return Optional.of(began - 1).filter(revision -> revision > 0);
  }

  /** {@link #moment}, which must exist. */
  public long requireMoment(Timeline timeline) {
    String what =
        namespace
            .map(it -> "namespace " + it.name())
            .orElse(keys.isSingle() ? "this key" : "a key with this prefix");
    return moment(timeline)
        .orElseThrow(
            () ->
                new BadPointException(
                    "the history has no deletion of "
                        + what
                        + "; check the name, or give a time or a revision"));
  }

  /**
   * The moment in a {@code copy} that ends at {@code last}: that end, if the deletion came later.
   */
  public long momentIn(Timeline copy, long last, ClusterTimeline cluster) {
    KeyState end = copy.at(last);
    Tally differences = new Tally();
    new RevertPlan(cluster.client(), end, cluster.present(keys), false)
        .forEach(List.of(keys), differences::add);
    boolean isLater =
        keys.isSingle()
            ? end.get(keys.key())
                .filter(kv -> !ObjectFields.of(kv.value()).isTerminating())
                .isPresent()
            : differences.writes() > 0;
    return isLater ? last : moment(copy).orElse(last);
  }
}
