package io.quorate.server.bootstrap.kubernetes;

import static io.quorate.server.bootstrap.kubernetes.Helm.failed;
import static io.quorate.server.bootstrap.kubernetes.Helm.passed;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what Helm renders without a cluster. */
@Tag("kubernetes")
class ChartRenderingIT {
  /** The paths of labels and annotations that nothing selects. */
  private static final String ONLY_FOR_HELM =
      ".*\\.metadata\\.(labels|annotations).*/(instance|managed-by|origin|template)"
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
    String values =
        "persistence.size=16Gi,quotaBackendBytes=4026531840,tls.mode=certManager,"
            + "backup.enabled=true,metrics.enabled=true,replicaCount=";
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

  @ParameterizedTest
  @CsvSource({
    "17Gi, 2Gi, 4096, 512m",
    "10Gi, 1Gi, 4096, 256m",
    "8Gi, 1.5G, 4096, 357m",
    "1Gi, 128Mi, 4096, 64m",
    "200Mi, null, 4096, 512m",
    "24Gi, 1Pi, 5888, 2048m",
    "1Ti, 64Gi, 8192, 2048m"
  })
  void quotaAndHeapFollowVolumeAndMemory(String volume, String memory, long quota, String heap) {
    String sizes = "--set=persistence.size=%s,resources.limits.memory=%s".formatted(volume, memory);
    Node member = Containers.container(pod(sizes).at("spec"));
    assertThat(member.items("args"))
        .map(Node::text)
        .contains("--quota-backend-bytes=" + (quota << 20));
    assertThat(member.at("env").item("name", "QUORATE_HEAP").at("value").text()).isEqualTo(heap);
  }

  /** "helm upgrade --reuse-values" replaces the defaults of the chart with the earlier ones. */
  @ParameterizedTest
  @MethodSource("defaults")
  void valuesOfEachReleaseRenderAlikeAndKeepTheirQuota(Path defaults) throws IOException {
    Path chart = helm.home().resolve("chart");
    passed(
        Helm.execute(List.of("cp", "-RL", Helm.CHART.toString(), chart.toString()), helm.home()));
    Files.write(chart.resolve("values.yaml"), Files.readAllBytes(defaults));
    for (String values :
        List.of(
            "",
            "auth.rbac.create=true",
            "auth.rbac.create=true,tls.mode=existing",
            "auth.rbac.create=true,auth.rbac.rootPassword=a,tls.mode=none",
            "tls.mode=certManager,backup.enabled=true,metrics.enabled=true",
            "persistence.size=8Gi",
            "persistence.size=1Gi,resources.limits.memory=512Mi")) {
      String[] line = {"template", chart.toString(), "--kube-version=1.27.0", "--set=" + values};
      List<Node> objects = Helm.objects(helm.run("helm", line));
      assertThat(Helm.objects(helm.run("helm", line))).as(values).isEqualTo(objects);
      assertThat(Node.only(objects, "StatefulSet").text())
          .as(values)
          .contains("--quota-backend-bytes=4294967296");
    }
  }

  static List<Path> defaults() throws IOException {
    try (Stream<Path> released = Files.list(Path.of("src/test/resources/chart"))) {
      return Stream.concat(released.sorted(), Stream.of(Helm.CHART.resolve("values.yaml")))
          .toList();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "heap=4g, a heap of 4g does not fit",
    "persistence.size=8Gi, a quota of 4096 MiB does not fit"
  })
  void warnsOfSizesThatCannotWork(String values, String message) {
    Node set = Node.only(helm.template("--set", values), "StatefulSet");
    assertThat(set.at("metadata", "annotations", "quorate/warnings").text()).contains(message);
  }

  @ParameterizedTest
  @CsvSource({"backup, 90d", "disasterRecovery, 0"})
  void passesAllRetentionSettings(String kind, String period) {
    String values = kind + ".enabled=true,backup.keep=3,backup.baseEvery=6h,backup.keepFor=";
    assertThat(Node.only(helm.template("--set", values + period), "CronJob").text())
        .contains("--keep=3,", "--keep-for=" + period + ",", "--base-every=6h,");
  }

  @Test
  void passesValuesThroughAndRendersThemAlike() {
    List<Node> chart = helm.template("--set=renderOnce=false", "--set", Helm.PASS_THROUGH);
    assertThat(helm.template("--set=renderOnce=false", "--set", Helm.PASS_THROUGH))
        .map(Node::value)
        .isEqualTo(chart.stream().map(Node::value).toList());
    for (Node object : chart) {
      assertThat(object.at("metadata", "labels", "team").text()).isEqualTo("a");
      assertThat(object.at("metadata", "annotations", "note").text()).isEqualTo("b");
    }
    Node pod = Node.only(chart, "StatefulSet").at("spec", "template", "spec");
    assertThat(pod.items("containers")).map(each -> each.at("name").text()).endsWith("shipper");
    assertThat(pod.text())
        .contains("serviceAccountName=mine", "mountPath=/audit", "topologyKey=rack")
        .doesNotContain("kubernetes.io/hostname");
    assertThat(Containers.container(pod).at("env").item("name", "N").at("value").value())
        .isEqualTo("10485760");
    assertThat(Node.only(chart, "RoleBinding").items("subjects").get(0).text()).contains("mine");
    assertThat(Node.only(chart, "PodDisruptionBudget").text())
        .contains("minAvailable=2")
        .doesNotContain("maxUnavailable");
    assertThat(Node.all(chart, "Service").get(1).text()).contains("type=NodePort", "30379");
    assertThat(Node.only(chart, "NetworkPolicy").at("spec").items("ingress").get(0).text())
        .contains("quorate-client=true", "quorate-backup", "{tenant=shop}");
  }

  @Test
  void certManagerKeepsTheKeysOfCasAndLabelsItsSecrets() {
    assertThat(Node.all(helm.template("--set=tls.mode=certManager"), "Certificate"))
        .hasSize(5)
        .allSatisfy(
            each -> {
              assertThat(each.at("spec", "secretTemplate", "labels").text())
                  .isEqualTo("{app.kubernetes.io/name=quorate}");
              assertThat(each.at("spec", "privateKey", "rotationPolicy").text())
                  .isEqualTo(each.name().endsWith("-ca") ? "Never" : "Always");
            });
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
          preUpgradeJob.enabled=true | preUpgradeJob
          backup.enabled=true,disasterRecovery.enabled=true | set either backup.enabled
          startFromSnapshot.enabled=true | startFromSnapshot needs existingClaim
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
