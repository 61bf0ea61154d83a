package io.quorate.tools.revert;

import io.quorate.base.Bytes;
import io.quorate.base.GoText;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import io.quorate.tools.values.ObjectFields;
import io.quorate.tools.values.Values;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** What the objects of a namespace need outside it, and no longer have. For one thread; blocks. */
final class NamespaceWarnings {
  private static final int WARNINGS_MAX = 100;

  private final KubernetesNamespace namespace;
  private final KeyState present;
  private final Set<String> warnings = new LinkedHashSet<>();
  private final Set<String> definitions = new HashSet<>();

  /** The keys of the services, by their addresses and ports. */
  private final Map<String, Bytes> claimed = new HashMap<>();

  NamespaceWarnings(KubernetesNamespace namespace, KeyState present) {
    this.namespace = namespace;
    this.present = present;
  }

  private void warn(String line) {
    if (warnings.size() < WARNINGS_MAX) {
      warnings.add(line);
    }
  }

  private Optional<ObjectFields> find(String path) {
    return present.get(Bytes.utf8(namespace.root() + path)).map(kv -> ObjectFields.of(kv.value()));
  }

  /** Checks an object that is to be written. */
  void check(NamespaceObjects.Item item, ObjectFields object, NamespaceObjects objects) {
    if (item.resource().equals("persistentvolumeclaims") && object.has("spec", "volumeName")) {
      checkVolume(object);
    } else if (item.resource().equals("services/specs")) {
      addresses(object).forEach(address -> claimed.put(address, item.key()));
    } else if (item.resource().equals("pods") && !object.has()) {
      warn("the pods are encrypted, so they return as they were; delete those that were running");
    } else if (item.resource().contains(".") && definitions.add(item.resource())) {
      checkDefinition(item.resource());
    }
    List<List<NamespaceObjects.Item>> above = objects.ancestors(item);
    if (above.size() > 1
        && above.stream().flatMap(List::stream).anyMatch(owner -> owner.resource().contains("."))) {
      warn(
          "the garbage collector remembers deleted owners, and may delete what a custom resource"
              + " owns again; if it does, restart kube-controller-manager and repeat the revert");
    }
  }

  private void checkVolume(ObjectFields claim) {
    String name = claim.text("spec", "volumeName");
    Optional<ObjectFields> volume =
        find("persistentvolumes/" + name).filter(it -> !it.isTerminating());
    String holder = volume.map(it -> it.text("spec", "claimRef", "uid")).orElse("");
    if (volume.isEmpty() || !(holder.isEmpty() || holder.equals(claim.uid()))) {
      warn(
          "volume %s of claim %s %s; delete the claim and its pod afterwards to get an empty one"
              .formatted(
                  name,
                  claim.text("metadata", "name"),
                  volume.isEmpty() ? "is gone" : "belongs to another claim"));
    }
  }

  private void checkDefinition(String resource) {
    String[] parts = resource.split("/", 2);
    String path = "apiextensions.k8s.io/customresourcedefinitions/" + parts[1] + "." + parts[0];
    if (find(path).filter(it -> !it.isTerminating()).isEmpty()) {
      warn(
          GoText.escape(
              "the definition of %s.%s is missing; revert the key %s first"
                  .formatted(parts[1], parts[0], namespace.root() + path),
              ""));
    }
  }

  static Stream<Integer> nodePorts(ObjectFields service) {
    return Stream.concat(
            service.list("spec", "ports").map(port -> port.text("nodePort")),
            Stream.of(service.text("spec", "healthCheckNodePort")))
        .filter(port -> port.matches("[1-9][0-9]{0,4}"))
        .map(Integer::valueOf);
  }

  private static Stream<String> addresses(ObjectFields service) {
    Stream<String> ips =
        Stream.concat(
            Stream.of(service.text("spec", "clusterIP")),
            service.list("spec", "clusterIPs").map(ObjectFields::text));
    return Stream.concat(
        ips.filter(ip -> !ip.isEmpty() && !ip.equals("None")).map(ip -> "cluster IP " + ip),
        nodePorts(service).map(port -> "node port " + port));
  }

  /** The warnings, once all objects are checked. */
  List<String> finish() {
    if (!claimed.isEmpty()) {
      Interval all = Interval.prefix(namespace.root() + "services/specs/");
      Function<Bytes, String> name = key -> Values.line(key.slice(all.key().size(), key.size()));
      try (Stream<KeyValue> services = present.read(all, Range.Parts.ALL)) {
        services.forEach(
            other ->
                addresses(ObjectFields.of(other.value()))
                    .forEach(
                        address -> {
                          Bytes own = claimed.getOrDefault(address, other.key());
                          if (!own.equals(other.key())) {
                            warn(
                                "%s of service %s now belongs to %s; recreate one afterwards"
                                    .formatted(address, name.apply(own), name.apply(other.key())));
                          }
                        }));
      }
    }
    return List.copyOf(warnings);
  }
}
