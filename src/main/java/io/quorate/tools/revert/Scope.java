package io.quorate.tools.revert;

import io.quorate.client.Interval;
import java.util.Optional;

/**
 * What a revert puts back.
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
}
