package io.quorate.tools.revert;

import io.quorate.base.Bytes;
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

/** What restored objects depend on, and no longer have. For one thread; blocks. */
final class ObjectWarnings {
  private static final int WARNINGS_MAX = 100;

  private final String root;
  private final ObjectGraph objects;
  private final KeyState present;
  private final Set<String> warnings = new LinkedHashSet<>();
  private final Set<ObjectKey> containers = new HashSet<>();

  /** The keys of the services, by their addresses and ports. */
  private final Map<String, Bytes> claimed = new HashMap<>();

  ObjectWarnings(String root, ObjectGraph objects, KeyState present) {
    this.root = root;
    this.objects = objects;
    this.present = present;
  }

  private void warn(String line) {
    if (warnings.size() < WARNINGS_MAX) {
      warnings.add(line);
    }
  }

  private Optional<ObjectFields> find(Bytes key) {
    return present
        .get(key)
        .map(kv -> ObjectFields.of(kv.value()))
        .filter(it -> !it.isTerminating());
  }

  /** Checks an object that is to be written. */
  void check(ObjectGraph.Item item, ObjectFields object) {
    if (item.path().is("persistentvolumeclaims") && object.has("spec", "volumeName")) {
      checkVolume(object);
    } else if (item.path().is("services/specs")) {
      addresses(object).forEach(address -> claimed.put(address, item.key()));
    } else if (item.path().is("pods") && !object.has()) {
      warn("the pods are encrypted, so they return as they were; delete those that were running");
    }
    for (ObjectKey container : item.path().containers()) {
      if (containers.add(container)
          && objects.get(container.key()).isEmpty()
          && find(container.key()).isEmpty()) {
        warn(
            "%s is missing; revert its deletion first (see \"undo list %s\")"
                .formatted(container.title(), Values.line(container.key())));
      }
    }
    List<List<ObjectGraph.Item>> above = objects.ancestors(item);
    if (above.size() > 1
        && above.stream()
            .flatMap(List::stream)
            .anyMatch(owner -> owner.path().resource().contains("."))) {
      warn(
          "the garbage collector remembers deleted owners, and may delete what a custom resource"
              + " owns again; if it does, restart kube-controller-manager and repeat the revert");
    }
  }

  private void checkVolume(ObjectFields claim) {
    String name = claim.text("spec", "volumeName");
    Bytes key = Bytes.utf8(root + "persistentvolumes/" + name);
    if (objects.get(key).isPresent()) {
      return;
    }
    Optional<ObjectFields> volume = find(key);
    String holder = volume.map(it -> it.text("spec", "claimRef", "uid")).orElse("");
    if (volume.isEmpty() || !(holder.isEmpty() || holder.equals(claim.uid()))) {
      warn(
          ("volume %s of claim %s %s; restore it if \"undo list --kind pv\" has it, or else"
                  + " delete the claim and its pod afterwards to get an empty one")
              .formatted(
                  name,
                  claim.text("metadata", "name"),
                  volume.isEmpty() ? "is gone" : "belongs to another claim"));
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
      Interval all = Interval.prefix(root + "services/specs/");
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
