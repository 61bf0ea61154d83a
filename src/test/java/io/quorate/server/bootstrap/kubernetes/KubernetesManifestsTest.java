package io.quorate.server.bootstrap.kubernetes;

import static io.quorate.server.bootstrap.kubernetes.Node.documents;
import static io.quorate.server.bootstrap.kubernetes.Node.present;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.BadValueException;
import io.quorate.flags.Flag;
import io.quorate.server.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that the manifests are consistent with each other and with the program. Only an API server
 * can check whether a cluster accepts them.
 */
class KubernetesManifestsTest {
  private static final Path K8S = Path.of("k8s");
  private static final Path BASE = K8S.resolve("base");
  private static final Pattern REFERENCE = Pattern.compile("\\$\\(([A-Z_]+)\\)");

  private final Node set = only("StatefulSet", "quorate");
  private final Node pod = set.at("spec", "template", "spec");
  private final Node container = pod.at("containers").items().get(0);
  private final Map<String, String> flags = flags(container);

  private static List<Node> base() {
    return documents(BASE.resolve("kustomization.yaml")).get(0).at("resources").items().stream()
        .flatMap(resource -> documents(BASE.resolve(resource.text())).stream())
        .toList();
  }

  private static Node only(String kind, String name) {
    List<Node> found =
        base().stream()
            .filter(node -> node.at("kind").text().equals(kind))
            .filter(node -> node.at("metadata", "name").text().equals(name))
            .toList();
    assertThat(found).as(kind + " " + name).hasSize(1);
    return found.get(0);
  }

  /** The flags with their values, after substitution of variables. */
  private static Map<String, String> flags(Node container) {
    Map<String, String> variables = new TreeMap<>(Map.of("POD_NAME", "quorate-0"));
    variables.put("POD_NAMESPACE", "quorate");
    for (Node variable : container.at("env").items()) {
      Node value = variable.find("value");
      if (value != null) {
        variables.put(variable.at("name").text(), replaced(value.text(), variables));
      }
    }
    Map<String, String> flags = new LinkedHashMap<>();
    List<Node> args = container.at("args").items();
    assertThat(args.get(0).text()).isEqualTo("serve");
    for (Node arg : args.subList(1, args.size())) {
      assertThat(arg.text()).as(arg.path()).startsWith("--");
      String[] parts = arg.text().substring(2).split("=", 2);
      String value = parts.length == 2 ? replaced(parts[1], variables) : "true";
      assertThat(flags.put(parts[0], value)).as("an earlier " + parts[0]).isNull();
    }
    return flags;
  }

  private static String replaced(String text, Map<String, String> variables) {
    return REFERENCE
        .matcher(text)
        .replaceAll(reference -> {
          String name = reference.group(1);
          return Matcher.quoteReplacement(
              present(variables.get(name), "variable " + name + " of " + text));
        });
  }

  private String flag(String name) {
    return present(flags.get(name), "--" + name);
  }

  private int portOf(String flag) {
    return Integer.parseInt(flag(flag).replaceFirst(".*:", ""));
  }

  private Map<String, Integer> ports() {
    Map<String, Integer> ports = new TreeMap<>();
    for (Node port : container.at("ports").items()) {
      ports.put(port.at("name").text(), port.at("containerPort").number());
    }
    return ports;
  }

  /** Mount paths, by the kind of volume behind them. */
  private Map<String, String> mounts() {
    Map<String, String> kinds = new TreeMap<>();
    for (Node volume : pod.at("volumes").items()) {
      String kind = volume.find("emptyDir") != null ? "emptyDir" : "secret";
      kinds.put(volume.at("name").text(), kind);
    }
    for (Node claim : set.at("spec", "volumeClaimTemplates").items()) {
      kinds.put(claim.at("metadata", "name").text(), "claim");
    }
    Map<String, String> mounts = new TreeMap<>();
    for (Node mount : container.at("volumeMounts").items()) {
      String name = mount.at("name").text();
      mounts.put(mount.at("mountPath").text(), present(kinds.get(name), "volume " + name));
    }
    return mounts;
  }

  @Test
  void everyFlagIsServed() throws BadValueException {
    for (Map.Entry<String, String> given : flags.entrySet()) {
      Flag flag = present(Flag.find(given.getKey()), "flag --" + given.getKey());
      assertThat(flag.support())
          .as("--" + given.getKey())
          .isIn(Flag.Support.SUPPORTED, Flag.Support.QUORATE_ONLY);
      flag.kind().check(given.getValue());
    }
  }

  @Test
  void membersComeFromTheStatefulSet() {
    String name = set.at("metadata", "name").text();
    assertThat(flag("stateful-set")).isEqualTo(name);
    assertThat(flags).doesNotContainKeys("initial-cluster", "discovery-method", "discovery-srv");
    // With ordered starts, a stopped cluster could not restart: its first member is only ready with
    // a quorum.
    assertThat(set.at("spec", "podManagementPolicy").text()).isEqualTo("Parallel");
    String peers = set.at("spec", "serviceName").text();
    assertThat(only("Service", peers).at("spec", "clusterIP").text()).isEqualTo("None");
    assertThat(only("Service", peers).at("spec", "publishNotReadyAddresses").value())
        .isEqualTo(true);
    String host = "https://quorate-0." + peers + ".quorate.svc:";
    assertThat(flag("name")).isEqualTo("quorate-0");
    assertThat(flag("initial-advertise-peer-urls")).isEqualTo(host + portOf("listen-peer-urls"));
    assertThat(flag("advertise-client-urls")).isEqualTo(host + portOf("listen-client-urls"));
  }

  @Test
  void membersMayReadTheirSetAndNothingElse() {
    Node role = only("Role", "quorate");
    assertThat(role.at("rules").items()).hasSize(1);
    Map<String, List<String>> rule =
        Map.of(
            "apiGroups", List.of("apps"),
            "resources", List.of("statefulsets"),
            "resourceNames", List.of(set.at("metadata", "name").text()),
            "verbs", List.of("get"));
    assertThat(role.at("rules").items().get(0).value()).isEqualTo(rule);
    Node binding = only("RoleBinding", "quorate");
    assertThat(binding.at("roleRef", "name").text()).isEqualTo("quorate");
    Node subject = binding.at("subjects").items().get(0);
    assertThat(subject.at("kind").text()).isEqualTo("ServiceAccount");
    assertThat(subject.at("name").text()).isEqualTo(pod.at("serviceAccountName").text());
    assertThat(pod.at("automountServiceAccountToken").value()).isEqualTo(true);
  }

  @Test
  void portsAgree() {
    assertThat(ports())
        .isEqualTo(
            Map.of(
                "client", portOf("listen-client-urls"),
                "peer", portOf("listen-peer-urls"),
                "metrics", portOf("listen-metrics-urls"),
                "fleet", Integer.parseInt(flags.get("fleet-port"))));
    assertThat(new TreeSet<>(ports().values())).hasSize(ports().size());
    for (String service : List.of("quorate", "quorate-peers")) {
      for (Node port : only("Service", service).at("spec", "ports").items()) {
        assertThat(port.at("targetPort").text()).isEqualTo(port.at("name").text());
        assertThat(port.at("port").number()).isEqualTo(ports().get(port.at("name").text()));
      }
    }
    assertThat(portsLetIn()).isEqualTo(new TreeSet<>(ports().values()));
  }

  private static TreeSet<Integer> portsLetIn() {
    TreeSet<Integer> open = new TreeSet<>();
    for (Node rule : only("NetworkPolicy", "quorate").at("spec", "ingress").items()) {
      rule.at("ports").items().forEach(port -> open.add(port.at("port").number()));
    }
    return open;
  }

  @Test
  void probesUseTheMetricsPort() {
    assertThat(flag("listen-metrics-urls")).startsWith("http://");
    Map<String, String> probes =
        Map.of("startupProbe", "/livez", "livenessProbe", "/livez", "readinessProbe", "/readyz");
    probes.forEach((probe, path) ->
        assertThat(container.at(probe, "httpGet").value())
            .isEqualTo(Map.of("path", path, "port", "metrics")));
  }

  @Test
  void writesGoToVolumesAndCertificatesAreMounted() {
    assertThat(container.at("securityContext", "readOnlyRootFilesystem").value()).isEqualTo(true);
    Map<String, String> mounts = mounts();
    // By default the JVM extracts native libraries there.
    assertThat(mounts).containsEntry("/tmp", "emptyDir");
    assertThat(mounts).containsEntry(container.at("workingDir").text(), "claim");
    assertThat(flag("data-dir")).startsWith(container.at("workingDir").text() + "/");
    flags.forEach((name, value) -> {
      if (value.startsWith("/") && !name.equals("data-dir")) {
        assertThat(mounts).containsEntry(value.replaceFirst("/[^/]*$", ""), "secret");
        assertThat(value).matches(".*/(tls\\.crt|tls\\.key|ca\\.crt)");
      }
    });
  }

  @Test
  void podIsRestricted() {
    Node context = pod.at("securityContext");
    assertThat(context.at("runAsNonRoot").value()).isEqualTo(true);
    assertThat(context.at("seccompProfile", "type").text()).isEqualTo("RuntimeDefault");
    Node own = container.at("securityContext");
    assertThat(own.at("allowPrivilegeEscalation").value()).isEqualTo(false);
    assertThat(own.at("capabilities").value()).isEqualTo(Map.of("drop", List.of("ALL")));
  }

  @Test
  void selectorsMatchThePodLabels() {
    Object labels = set.at("spec", "template", "metadata", "labels").value();
    List<Node> selectors = new ArrayList<>();
    selectors.add(set.at("spec", "selector", "matchLabels"));
    selectors.add(only("Service", "quorate").at("spec", "selector"));
    selectors.add(only("Service", "quorate-peers").at("spec", "selector"));
    selectors.add(only("PodDisruptionBudget", "quorate").at("spec", "selector", "matchLabels"));
    selectors.add(only("NetworkPolicy", "quorate").at("spec", "podSelector", "matchLabels"));
    for (Node spread : pod.at("topologySpreadConstraints").items()) {
      selectors.add(spread.at("labelSelector", "matchLabels"));
    }
    for (Node selector : selectors) {
      assertThat(selector.value()).as(selector.path()).isEqualTo(labels);
    }
  }

  @Test
  void volumesAreKept() {
    assertThat(set.at("spec", "persistentVolumeClaimRetentionPolicy").value())
        .isEqualTo(Map.of("whenScaled", "Retain", "whenDeleted", "Retain"));
  }

  @Test
  void heapFollowsTheMemoryLimitThroughAResize() {
    assertThat(container.at("env").text()).doesNotContain("QUORATE_HEAP");
    assertThat(mebibytes(container.at("resources", "limits", "memory").text(), "Gi")).isPositive();
    Node policy = container.at("resizePolicy").item("resourceName", "memory");
    assertThat(policy.at("restartPolicy").text()).isEqualTo("RestartContainer");
  }

  @Test
  void volumeHoldsTheQuota() {
    Node claim = set.at("spec").items("volumeClaimTemplates").get(0);
    long volume = mebibytes(claim.at("spec", "resources", "requests", "storage").text(), "Gi");
    long quota = Long.parseLong(flag("quota-backend-bytes")) >> 20;
    assertThat(volume * 1024).isGreaterThanOrEqualTo(4 * quota + 480);
  }

  private static int mebibytes(String text, String unit) {
    assertThat(text).endsWith(unit);
    return Integer.parseInt(text.substring(0, text.length() - unit.length()));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 5})
  void overlayHasAsManyMembersAsItsName(int count) {
    Node overlay = documents(K8S.resolve("overlays/" + count + "/kustomization.yaml")).get(0);
    assertThat(overlay.at("resources").value()).isEqualTo(List.of("../../base"));
    Node replicas = overlay.at("replicas").item("name", set.at("metadata", "name").text());
    assertThat(replicas.at("count").number()).isEqualTo(count);
  }

  @Test
  void imageIsThatOfThisVersionAndItsUser() throws IOException {
    for (Path folder : List.of(BASE, K8S.resolve("components/backup"))) {
      Node images = documents(folder.resolve("kustomization.yaml")).get(0).at("images");
      Node image = images.item("name", container.at("image").text());
      assertThat(image.at("newTag").text()).isEqualTo(Version.QUORATE);
    }
    Node chart = documents(Helm.CHART.resolve("Chart.yaml")).get(0);
    assertThat(chart.at("version").text()).isEqualTo(Version.QUORATE);
    assertThat(chart.at("appVersion").text()).isEqualTo(Version.QUORATE);
    Node compose = documents(Path.of("compose.yaml")).get(0);
    assertThat(compose.at("x-member", "image").text()).isEqualTo("quorate:" + Version.QUORATE);
    String build = Files.readString(K8S.resolve("image/build"));
    String docker = Files.readString(Path.of("Dockerfile"));
    int user = pod.at("securityContext", "runAsUser").number();
    String both = user + ":" + pod.at("securityContext", "runAsGroup").number();
    assertThat(build).contains("\"User\":\"" + both + "\"");
    assertThat(docker).contains("\nUSER " + both + "\n");
  }

  @Test
  void everyFileIsYaml() throws IOException {
    try (Stream<Path> files = Files.walk(K8S)) {
      List<Path> yaml =
          files
              .filter(file -> file.toString().endsWith(".yaml") && !file.startsWith(Helm.CHART))
              .toList();
      assertThat(yaml).hasSizeGreaterThan(10);
      yaml.forEach(file -> documents(file).forEach(node -> node.at("kind")));
    }
  }
}
