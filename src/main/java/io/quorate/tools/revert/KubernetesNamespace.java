package io.quorate.tools.revert;

import io.quorate.base.Bytes;
import io.quorate.base.GoText;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import io.quorate.tools.inspect.BadPointException;
import io.quorate.tools.values.Format;
import io.quorate.tools.values.Values;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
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

  private static final Pattern NAME = Pattern.compile("[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?");
  private static final Pattern TERMINATING = Pattern.compile("(?m)^ {2}\"?deletionTimestamp\\b");
  private static final int RESOURCES_MAX = 100_000;

  /**
   * Owners precede what they own, which the garbage collector would otherwise delete again. Custom
   * resources come before these, and all others after them.
   */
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

  /**
   * These form a second stage. If the garbage collector sees an object before its owner, it checks
   * the owner's owner, remembers that one's UID as deleted, and deletes the owner.
   */
  private static final List<String> LAST = List.of("pods", "endpointslices", "controllerrevisions");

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

  /**
   * The namespace, and its objects in either state without the events, in the stages in which to
   * write them. Reads all keys below the root.
   *
   * @throws BadPointException if the namespace controller would delete them again
   */
  public List<List<Interval>> stages(KeyState past, KeyState present, boolean isExact) {
    check(past, present, isExact);
    Set<String> resources = new TreeSet<>();
    for (KeyState state : List.of(past, present)) {
      try (Stream<KeyValue> all = state.read(Interval.prefix(root), Range.Parts.KEYS)) {
        all.flatMap(kv -> resourceOf(kv.key()).stream())
            .forEach(
                resource -> {
                  if (resources.add(resource) && resources.size() > RESOURCES_MAX) {
                    throw new BadPointException(root + " is not the prefix of kube-apiserver");
                  }
                });
      }
    }
    List<Interval> first = new ArrayList<>(List.of(key()));
    List<Interval> last = new ArrayList<>();
    resources.stream()
        .sorted(Comparator.comparingInt(KubernetesNamespace::rank))
        .forEach(
            resource ->
                (LAST.contains(resource) ? last : first)
                    .add(Interval.prefix(root + resource + "/" + name + "/")));
    return List.of(first, last);
  }

  private void check(KeyState past, KeyState present, boolean isExact) {
    Optional<KeyValue> then = past.get(key().key());
    Optional<KeyValue> now = present.get(key().key());
    if (then.isEmpty() && (now.isEmpty() || !isExact)) {
      throw new BadPointException(
          "namespace %s did not exist below %s at revision %d; check the name and the time"
              .formatted(name, root, past.revision()));
    }
    if (then.filter(KubernetesNamespace::isTerminating).isPresent()) {
      throw new BadPointException(
          "namespace %s was already being deleted at revision %d; give an earlier time"
              .formatted(name, past.revision()));
    }
    if (!isExact && now.filter(KubernetesNamespace::isTerminating).isPresent()) {
      throw new BadPointException(
          "namespace %s is still being deleted; wait until it is gone, or add --exact"
              .formatted(name));
    }
  }

  private static boolean isTerminating(KeyValue namespace) {
    return TERMINATING.matcher(Values.decode(namespace.value(), Format.YAML).text()).find();
  }

  private Optional<String> resourceOf(Bytes key) {
    List<String> parts = List.of(key.utf8().substring(root.length()).split("/", -1));
    String first = parts.get(0);
    int depth = first.contains(".") || first.equals("services") ? 2 : 1;
    return parts.size() == depth + 2 && parts.get(depth).equals(name) && !first.equals("events")
        ? Optional.of(String.join("/", parts.subList(0, depth)))
        : Optional.empty();
  }

  private static int rank(String resource) {
    if (resource.contains(".")) {
      return -1;
    }
    return OWNERS.contains(resource) ? OWNERS.indexOf(resource) : OWNERS.size();
  }
}
