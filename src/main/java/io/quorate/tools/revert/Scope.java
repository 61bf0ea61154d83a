package io.quorate.tools.revert;

import io.quorate.base.Bytes;
import io.quorate.base.KubernetesKeys;
import io.quorate.client.Interval;
import java.util.Optional;

/**
 * The keys that a revert may write.
 *
 * @param keys a key or a prefix; for a namespace, its own key
 */
public record Scope(Interval keys, Optional<KubernetesNamespace> namespace) {
  /** A key or a prefix. */
  public static Scope of(Interval keys) {
    return new Scope(keys, Optional.empty());
  }

  /** A namespace with its objects. */
  public static Scope of(KubernetesNamespace namespace) {
    return new Scope(namespace.key(), Optional.of(namespace));
  }

  /** What all its keys begin with. */
  Bytes prefix() {
    return namespace
        .map(it -> Bytes.utf8(it.root()))
        .orElse(keys.equals(Interval.all()) ? Bytes.EMPTY : keys.key());
  }

  /** The prefix of kube-apiserver. */
  String root(KeyState present) {
    String given = prefix().utf8().replaceFirst("/?$", "/");
    Bytes probe = KubernetesKeys.markerOf(Bytes.utf8(given));
    boolean isGiven = keys.contains(probe) && present.get(probe).isPresent();
    return namespace.isPresent() || isGiven ? given : KubernetesKeys.ROOT;
  }

  /** The narrower of its own prefix and {@code other}, which overlap. */
  Interval under(Bytes other) {
    return Interval.prefix(prefix().startsWith(other) ? prefix() : other);
  }

  boolean contains(Bytes key) {
    return keys.contains(key) || namespace.flatMap(it -> it.resourceOf(key)).isPresent();
  }

  /** Whether some of its keys may begin with {@code other}. */
  boolean overlaps(Bytes other) {
    return namespace
        .map(it -> it.mayHave(other))
        .orElse(prefix().startsWith(other) || keys.contains(other));
  }

  boolean overlaps(Removal removal) {
    return removal.names().isEmpty()
        ? overlaps(removal.key())
        : removal.names().stream().anyMatch(this::contains);
  }
}
