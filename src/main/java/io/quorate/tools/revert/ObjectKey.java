package io.quorate.tools.revert;

import io.quorate.base.Bytes;
import io.quorate.base.GoText;
import io.quorate.base.KubernetesKeys;
import io.quorate.tools.values.ObjectFields;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What the key of a Kubernetes object says about it, even if its value is encrypted. Below the
 * root, an object is {@code RESOURCE/NAMESPACE/NAME}, or {@code GROUP/RESOURCE/NAMESPACE/NAME} if
 * its group has a dot or is {@code services}. A cluster-scoped object has one part less.
 *
 * @param root the {@code --etcd-prefix} of kube-apiserver, with a slash at its end
 * @param namespace empty for a cluster-scoped object
 */
record ObjectKey(String root, String resource, String namespace, String name) {
  static final String NAMESPACES = "namespaces";
  static final String DEFINITIONS = "apiextensions.k8s.io/customresourcedefinitions";

  /** The resources whose objects Kubernetes deletes all day. */
  private static final Set<String> ROUTINE =
      Set.of(
          "certificatesigningrequests",
          "controllerrevisions",
          "csistoragecapacities",
          "endpointslices",
          "events",
          "ipaddresses",
          "jobs",
          "leases",
          "masterleases",
          "pods",
          "ranges",
          "replicasets",
          "resourceslices",
          "services/endpoints",
          "volumeattachments");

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

  private static final Map<String, String> SHORT_NAMES =
      Map.ofEntries(
          Map.entry("ConfigMap", "cm"),
          Map.entry("CustomResourceDefinition", "crd"),
          Map.entry("DaemonSet", "ds"),
          Map.entry("Deployment", "deploy"),
          Map.entry("Namespace", "ns"),
          Map.entry("PersistentVolume", "pv"),
          Map.entry("PersistentVolumeClaim", "pvc"),
          Map.entry("Service", "svc"),
          Map.entry("ServiceAccount", "sa"),
          Map.entry("StatefulSet", "sts"));

  private static final Pattern RELEASE =
      Pattern.compile("sh\\.helm\\.release\\.v1\\.([^/]+)\\.v([0-9]{1,9})$");

  /** Parses a key, or a prefix that includes the resource. */
  static Optional<ObjectKey> of(String root, Bytes key) {
    String text = key.utf8();
    if (!text.startsWith(root)) {
      return Optional.empty();
    }
    List<String> parts = List.of(text.substring(root.length()).split("/", -1));
    int depth = KubernetesKeys.resourceParts(parts.get(0));
    if (parts.size() <= depth || parts.size() > depth + 2) {
      return Optional.empty();
    }
    String resource = String.join("/", parts.subList(0, depth)).intern();
    String namespace = parts.size() == depth + 2 ? parts.get(depth).intern() : "";
    return Optional.of(new ObjectKey(root, resource, namespace, parts.get(parts.size() - 1)));
  }

  /** The name and the revision of the Helm release that is stored under {@code key}. */
  static Optional<MatchResult> release(Bytes key) {
    return RELEASE.matcher(key.utf8()).results().findFirst();
  }

  boolean is(String... resources) {
    return List.of(resources).contains(resource);
  }

  boolean isRoutine() {
    return ROUTINE.contains(resource);
  }

  /** Whether its deletion deletes all objects in a namespace, or of a resource. */
  boolean isContainer() {
    return is(NAMESPACES, DEFINITIONS);
  }

  /** The namespace that it is, or that it is in. */
  String home() {
    return is(NAMESPACES) ? name : namespace;
  }

  /** For a definition, the resource that it defines. */
  String definedResource() {
    return name.replaceFirst("([^.]*)\\.(.*)", "$2/$1");
  }

  /** Its definition and its namespace. */
  List<ObjectKey> containers() {
    List<ObjectKey> containers = new ArrayList<>();
    if (resource.contains(".") && !is(DEFINITIONS, "apiregistration.k8s.io/apiservices")) {
      containers.add(
          new ObjectKey(root, DEFINITIONS, "", resource.replaceFirst("(.*)/(.*)", "$2.$1")));
    }
    if (!namespace.isEmpty()) {
      containers.add(new ObjectKey(root, NAMESPACES, "", namespace));
    }
    return containers;
  }

  Stream<ObjectKey> parents() {
    Stream<ObjectKey> service = is("services/endpoints") ? Stream.of(serviceKey()) : Stream.empty();
    return Stream.concat(containers().stream(), service);
  }

  /** The service with the same name. */
  ObjectKey serviceKey() {
    return new ObjectKey(root, "services/specs", namespace, name);
  }

  Bytes key() {
    return Bytes.utf8(root + resource + "/" + (namespace.isEmpty() ? "" : namespace + "/") + name);
  }

  /** Names a container. */
  String title() {
    return (is(NAMESPACES) ? "namespace " : "the definition of ") + GoText.escape(name, "");
  }

  /** The kind of {@code object}, or the best substitute if that cannot be read. */
  String kind(ObjectFields object) {
    Map<String, String> known =
        Map.of("secrets", "Secret", "configmaps", "ConfigMap", "pods", "Pod");
    String substitute = known.getOrDefault(resource, GoText.escape(resource, ""));
    return (object.has("kind") ? object.text("kind") : substitute).intern();
  }

  /** Whether {@code typed} names its {@code kind} or its resource, as for kubectl. */
  boolean hasKind(String typed, String kind) {
    String shortName = SHORT_NAMES.getOrDefault(kind, kind);
    return Stream.of(kind, kind + "s", resource.replaceFirst(".*/", ""), shortName)
        .anyMatch(typed::equalsIgnoreCase);
  }

  /** Whether a controller creates objects for it. */
  boolean isOwner() {
    return rank(resource) < OWNERS.size();
  }

  /** Sorts owners before what they own. */
  static int rank(String resource) {
    if (resource.contains(".")) {
      return -1;
    }
    return OWNERS.contains(resource) ? OWNERS.indexOf(resource) : OWNERS.size();
  }
}
