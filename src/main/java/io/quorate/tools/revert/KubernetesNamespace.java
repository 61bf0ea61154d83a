package io.quorate.tools.revert;

import io.quorate.base.Bytes;
import io.quorate.base.GoText;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.tools.inspect.BadPointException;
import io.quorate.tools.values.ObjectFields;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The keys of a namespace in the store of kube-apiserver. They are found by their names alone, so
 * values may be encrypted. Below the root, an object is {@code RESOURCE/NAMESPACE/NAME}, or {@code
 * GROUP/RESOURCE/NAMESPACE/NAME} if its group has a dot or is {@code services}. An object without a
 * namespace has one part less.
 *
 * @param root the {@code --etcd-prefix} of kube-apiserver, with a slash at its end
 * @param name the name of the namespace
 */
public record KubernetesNamespace(String root, String name) {
  /** The default of {@code --etcd-prefix}. */
  public static final String ROOT = "/registry/";

  static final String SELF = "namespaces";

  private static final Pattern NAME = Pattern.compile("[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?");
  private static final Pattern OWN_KEY = Pattern.compile("(.*/)namespaces/(" + NAME + ")");
  private static final int RESOURCES_MAX = 100_000;

  /** The resources whose controllers create objects, besides custom resources. */
  private static final List<String> OWNERS =
      List.of(
          "cronjobs",
          "deployments",
          "statefulsets",
          "daemonsets",
          "services/specs",
          "jobs",
          "replicasets",
          "controllers");

  /** Checks the name, and completes the root. */
  public KubernetesNamespace {
    if (!NAME.matcher(name).matches()) {
      throw new BadPointException(GoText.quote(name) + " is not a valid name of a namespace");
    }
    root = root.endsWith("/") ? root : root + "/";
  }

  /** The key of the namespace itself. */
  public Interval key() {
    return Interval.of(root + "namespaces/" + name);
  }

  /** The namespace whose own key is {@code key}. */
  public static Optional<KubernetesNamespace> withKey(Bytes key) {
    Matcher parts = OWN_KEY.matcher(key.utf8());
    return parts.matches()
        ? Optional.of(new KubernetesNamespace(parts.group(1), parts.group(2)))
        : Optional.empty();
  }

  /** The name of the namespace that {@code key} belongs to, below the default root. */
  static Optional<String> nameIn(Bytes key) {
    if (!key.utf8().startsWith(ROOT)) {
      return Optional.empty();
    }
    return withKey(key)
        .map(KubernetesNamespace::name)
        .or(() -> locate(ROOT, key).map(Map.Entry::getValue));
  }

  /** The keys of the objects of one resource. */
  Interval keysOf(String resource) {
    return resource.equals(SELF) ? key() : Interval.prefix(root + resource + "/" + name + "/");
  }

  /** {@link #SELF}, and the resources with objects in either state, except events. */
  List<String> resources(KeyState past, KeyState present) {
    Set<String> resources = new TreeSet<>();
    for (KeyState state : List.of(past, present)) {
      try (Stream<KeyValue> all =
          state.search(Interval.prefix(root), "/" + name + "/", this::mayHave)) {
        all.flatMap(kv -> resourceOf(kv.key()).stream())
            .forEach(
                resource -> {
                  if (resources.add(resource) && resources.size() > RESOURCES_MAX) {
                    throw new BadPointException(root + " is not the prefix of kube-apiserver");
                  }
                });
      }
    }
    return Stream.concat(
            Stream.of(SELF),
            resources.stream().sorted(Comparator.comparingInt(KubernetesNamespace::rank)))
        .toList();
  }

  /**
   * @throws BadPointException if the namespace controller would delete the earlier state again
   */
  void check(KeyState past, KeyState present, boolean isExact) {
    Optional<KeyValue> then = past.get(key().key());
    Optional<KeyValue> now = present.get(key().key());
    if (then.map(kv -> kv.version() == KeyState.LOST).orElse(!past.omissions().isEmpty())) {
      throw new BadPointException(
          "the undo history lacks namespace %s at revision %d; revert with --backup"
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
  private boolean mayHave(Bytes prefix) {
    String text = prefix.utf8();
    return !text.startsWith(root)
        || (!text.startsWith(root + "events")
            && locate(root, prefix).map(found -> found.getValue().equals(name)).orElse(true));
  }

  Optional<String> resourceOf(Bytes key) {
    return locate(root, key)
        .filter(found -> found.getValue().equals(name) && !found.getKey().equals("events"))
        .map(Map.Entry::getKey);
  }

  /** The resource and the namespace of a key below {@code root}. */
  private static Optional<Map.Entry<String, String>> locate(String root, Bytes key) {
    List<String> parts = List.of(key.utf8().substring(root.length()).split("/", -1));
    int depth = parts.get(0).contains(".") || parts.get(0).equals("services") ? 2 : 1;
    return parts.size() == depth + 2
        ? Optional.of(Map.entry(String.join("/", parts.subList(0, depth)), parts.get(depth)))
        : Optional.empty();
  }

  /** Whether a controller creates objects for those of {@code resource}. */
  static boolean isOwner(String resource) {
    return rank(resource) < OWNERS.size();
  }

  private static int rank(String resource) {
    if (resource.contains(".")) {
      return -1;
    }
    return OWNERS.contains(resource) ? OWNERS.indexOf(resource) : OWNERS.size();
  }
}
