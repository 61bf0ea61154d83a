package io.quorate.tools.revert;

import io.quorate.base.Bytes;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import io.quorate.tools.values.ObjectFields;
import io.quorate.tools.values.Values;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** What restored objects depend on, and no longer have. For one thread; blocks. */
final class ObjectWarnings {

  private final String root;
  private final ObjectGraph objects;
  private final KeyState present;
  private final Set<String> warnings;
  private final Set<ObjectKey> containers = new HashSet<>();

  /** The keys of the services, by their addresses and ports. */
  private final Map<String, Bytes> claimed = new HashMap<>();

  ObjectWarnings(String root, ObjectGraph objects, Revert revert) {
    this.root = root;
    this.objects = objects;
    this.present = revert.previewed;
    this.warnings = revert.warnings;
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
      warnings.add(
          "the pods are encrypted, so they return as they were; delete those that were running");
    }
    for (ObjectKey container : item.path().containers()) {
      if (containers.add(container)
          && objects.get(container.key()).isEmpty()
          && find(container.key()).isEmpty()) {
        warnings.add(
            "%s is missing; revert its deletion first (see \"undo list %s\")"
                .formatted(container.title(), Values.line(container.key())));
      }
    }
    List<List<ObjectGraph.Item>> above = objects.ancestors(item);
    if (above.size() > 1
        && above.stream()
            .flatMap(List::stream)
            .anyMatch(owner -> owner.path().resource().contains("."))) {
      warnings.add(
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
      warnings.add(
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

  private void checkRival(KeyValue other) {
    Function<Bytes, String> name = key -> Values.line(key).replaceFirst(".*?services/specs/", "");
    for (String address : addresses(ObjectFields.of(other.value())).toList()) {
      Bytes own = claimed.getOrDefault(address, other.key());
      if (!own.equals(other.key())) {
        warnings.add(
            "%s of service %s now belongs to %s; recreate one afterwards"
                .formatted(address, name.apply(own), name.apply(other.key())));
      }
    }
  }

  /** Checks the addresses, after all objects. */
  void finish() {
    if (!claimed.isEmpty()) {
      present.forEach(Interval.prefix(root + "services/specs/"), Range.Parts.ALL, this::checkRival);
    }
  }
}
