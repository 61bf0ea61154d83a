package io.quorate.server.bootstrap.kubernetes;

import static io.quorate.server.bootstrap.kubernetes.Helm.failed;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what Helm renders without a cluster. */
@Tag("clusters")
class ChartRenderingIT {
  /** The paths of labels and annotations that nothing selects. */
  private static final String ONLY_FOR_HELM =
      ".*\\.metadata\\.(labels|annotations).*/(instance|managed-by|origin)"
          + "|(?!Service/)[^.]*\\.metadata\\.labels.*/name";

  private Helm helm;

  @BeforeEach
  void open(@TempDir Path folder) {
    helm = new Helm(folder);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 5})
  void chartAndKustomizeRenderTheSame(int members) throws IOException {
    Path overlay = Files.createDirectory(helm.home().resolve("overlay")).toRealPath();
    Files.writeString(
        overlay.resolve("kustomization.yaml"),
        """
        namespace: quorate
        resources: [%1$s/overlays/%2$d]
        components:
          - %1$s/components/cert-manager
          - %1$s/components/backup
          - %1$s/components/service-monitor
        """
            .formatted(overlay.relativize(Path.of("k8s").toRealPath()), members));
    Map<String, String> expected =
        leaves(Helm.objects(helm.run("kubectl", "kustomize", overlay.toString())));
    // Each release has its own job.
    expected.replaceAll((path, value) -> value.equals("quorate-etcd") ? value + "-quorate" : value);
    // The size in k8s/base cannot grow, since the API server would refuse it for existing sets.
    expected.replaceAll((path, value) -> value.equals("16Gi") ? "17Gi" : value);
    String values = "tls.mode=certManager,backup.enabled=true,metrics.enabled=true,replicaCount=";
    Map<String, String> chart =
        leaves(helm.template("--namespace=quorate", "--skip-tests", "--set", values + members));
    assertThat(expected).hasSizeGreaterThan(300);
    assertThat(chart).containsExactlyInAnyOrderEntriesOf(expected);
  }

  /** The values by their paths. */
  private static Map<String, String> leaves(List<Node> objects) {
    Map<String, String> leaves = new TreeMap<>();
    objects.forEach(
        each ->
            addLeaves(new Node(each.at("kind").text() + "/" + each.name(), each.value()), leaves));
    leaves.keySet().removeIf(path -> path.matches(ONLY_FOR_HELM));
    return leaves;
  }

  private static void addLeaves(Node node, Map<String, String> leaves) {
    if (node.value() instanceof Map<?, ?> map && !map.isEmpty()) {
      node.entries().values().forEach(each -> addLeaves(each, leaves));
    } else if (node.value() instanceof List) {
      node.items().forEach(each -> addLeaves(each, leaves));
    } else {
      leaves.put(node.path(), node.text());
    }
  }

  @Test
  void rulesAndDashboardAreThoseOfConfForOneRelease() {
    List<Node> chart =
        helm.template(
            "--set",
            "fullnameOverride=store,backup.enabled=true,metrics.enabled=true,"
                + "metrics.prometheusRule.enabled=true,metrics.dashboard.enabled=true");
    Node endpoint = Node.only(chart, "ServiceMonitor").at("spec").items("endpoints").get(0);
    String job = endpoint.items("relabelings").get(0).at("replacement").text();
    Node source = Node.documents(Path.of("conf/monitoring/alerts.yml")).get(0).at("groups");
    List<Node> groups = Node.only(chart, "PrometheusRule").at("spec").items("groups");
    assertThat(groups).hasSize(2);
    for (Node group : groups) {
      String name = group.at("name").text();
      String selector = name.equals("quorate") ? "job=\"" + job : "cronjob=\"store-backup";
      assertThat(group.items("rules"))
          .hasSameSizeAs(source.item("name", name).items("rules"))
          .allSatisfy(
              rule ->
                  assertThat(rule.at("expr").text())
                      .contains(selector + "\", namespace=\"quorate-ns\"")
                      .doesNotContain("job=~", "\"quorate-backup\""));
    }
    String json = Node.only(chart, "ConfigMap").at("data", "quorate-ns.store.json").text();
    Node dashboard = Node.documents("dashboard", json).get(0);
    Node original = Node.documents(Path.of("conf/monitoring/dashboard.json")).get(0);
    assertThat(dashboard.at("panels").value()).isEqualTo(original.at("panels").value());
    assertThat(dashboard.at("uid").text()).isNotEqualTo(original.at("uid").text());
    for (String label : List.of("job", "namespace")) {
      assertThat(dashboard.at("templating", "list").item("name", label).at("query").text())
          .isEqualTo("label_values(up{job=\"%s\", namespace=\"quorate-ns\"}, %s)", job, label);
    }
    assertThat(job).startsWith("quorate-etcd");
  }

  @Test
  void scalingRestartsNoMember() {
    assertThat(pod("--set=replicaCount=5").value()).isEqualTo(pod("--set=replicaCount=1").value());
  }

  @Test
  void largeNumbersStayIntegers() throws IOException {
    Path values =
        Files.writeString(
            helm.home().resolve("values.yaml"),
            "{autoCompactionMode: revision, autoCompactionRetention: 1000000}");
    assertThat(Containers.container(pod("--values=" + values).at("spec")).items("args"))
        .map(Node::text)
        .contains("--auto-compaction-retention=1000000", "--quota-backend-bytes=4294967296");
  }

  private Node pod(String flag) {
    return Node.only(helm.template(flag), "StatefulSet").at("spec", "template");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          replicaCount=2 | replicaCount
          disasterRecovery.enabled=true | disasterRecovery
          auth.client.secureTransport=true | client
          auth.rbac.rootPassword=a | auth.rbac.create is false
          auth.rbac.create=true,auth.rbac.rootPassword=a,auth.rbac.existingSecret=b | set either
          fullnameOverride=1st | begins with a letter
          extraEnvVars[0].name=ETCD_QUOTA_BACKEND_BYTES | the chart sets --quota-backend-bytes
          """)
  void refusesValuesThatWouldNotDoWhatTheySay(String values, String message) {
    assertThat(
            failed(
                helm.run(
                    "helm",
                    "template",
                    Helm.CHART.toString(),
                    "--kube-version=1.27.0",
                    "--set",
                    values)))
        .contains(message);
  }
}
