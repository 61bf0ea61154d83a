package io.quorate.tools.revert;

import io.quorate.base.Bytes;
import io.quorate.base.GoText;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.tools.inspect.BadPointException;
import io.quorate.tools.values.ObjectFields;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The keys of a namespace in the store of kube-apiserver. They are found by their names alone, so
 * values may be encrypted.
 *
 * @param root the {@code --etcd-prefix} of kube-apiserver, with a slash at its end
 * @param name the name of the namespace
 */
public record KubernetesNamespace(String root, String name) {
  private static final Pattern NAME = Pattern.compile("[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?");
  private static final Pattern OWN_KEY = Pattern.compile("(.*/)namespaces/(" + NAME + ")");
  private static final int RESOURCES_MAX = 100_000;

  /** Checks the name, and completes the root. */
  public KubernetesNamespace {
    if (!isName(name)) {
      throw new BadPointException(GoText.quote(name) + " is not a valid name of a namespace");
    }
    root = root.endsWith("/") ? root : root + "/";
  }

  /** The key of the namespace itself. */
  public Interval key() {
    return Interval.of(self().key());
  }

  /** The namespace whose own key is {@code key}. */
  public static Optional<KubernetesNamespace> withKey(Bytes key) {
    Matcher parts = OWN_KEY.matcher(key.utf8());
    return parts.matches()
        ? Optional.of(new KubernetesNamespace(parts.group(1), parts.group(2)))
        : Optional.empty();
  }

  static boolean isName(String name) {
    return NAME.matcher(name).matches();
  }

  ObjectKey self() {
    return new ObjectKey(root, ObjectKey.NAMESPACES, "", name);
  }

  /** Its own key, and the prefixes with objects in any of {@code states}, except events. */
  List<Interval> intervals(List<KeyState> states) {
    List<String> resources =
        states.stream()
            .flatMap(state -> state.search(Interval.prefix(root), "/" + name + "/"))
            .flatMap(kv -> resourceOf(kv.key()).stream())
            .distinct()
            .limit(RESOURCES_MAX)
            .sorted(Comparator.comparingInt(ObjectKey::rank).thenComparing(it -> it))
            .toList();
    if (resources.size() == RESOURCES_MAX) {
      throw new BadPointException(root + " is not the prefix of kube-apiserver");
    }
    List<Interval> intervals = new ArrayList<>(List.of(key()));
    resources.forEach(it -> intervals.add(Interval.prefix(root + it + "/" + name + "/")));
    return intervals;
  }

  /**
   * @throws BadPointException if the namespace controller would delete the earlier state again
   */
  void check(KeyState past, KeyState present, boolean isExact) {
    Optional<KeyValue> then = past.get(key().key());
    Optional<KeyValue> now = present.get(key().key());
    if (then.map(kv -> kv.version() == KeyState.LOST).orElse(past.mayLack(key().key()))) {
      throw new BadPointException(
          "the undo history lacks namespace %s at revision %d; use \"quorate ctl revert --backup\""
              .formatted(name, past.revision()));
    }
    if (then.isEmpty() && (now.isEmpty() || !isExact)) {
      throw new BadPointException(
          "namespace %s did not exist below %s at revision %d; check the name and the time"
              .formatted(name, root, past.revision()));
    }
    if (then.filter(kv -> ObjectFields.of(kv.value()).isTerminating()).isPresent()) {
      throw new BadPointException(
          "namespace %s was already being deleted at revision %d; give an earlier time, or none"
              .formatted(name, past.revision()));
    }
  }

  /** Whether objects of this namespace, other than events, may have {@code prefix}. */
  boolean mayHave(Bytes prefix) {
    String text = prefix.utf8();
    // Nodes are cluster-scoped, and rewritten all day.
    Predicate<ObjectKey> fits =
        it ->
            it.namespace().isEmpty()
                ? name.startsWith(it.name()) && !it.is("minions")
                : it.namespace().equals(name);
    boolean isObjects = text.startsWith(root) && !text.startsWith(root + "events");
    return key().key().startsWith(prefix)
        || (isObjects && ObjectKey.of(root, prefix).stream().allMatch(fits));
  }

  Optional<String> resourceOf(Bytes key) {
    return ObjectKey.of(root, key)
        .filter(it -> it.namespace().equals(name) && !it.is("events"))
        .map(ObjectKey::resource);
  }
}
