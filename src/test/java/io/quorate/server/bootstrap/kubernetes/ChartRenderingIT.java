package io.quorate.server.bootstrap.kubernetes;

import static io.quorate.server.bootstrap.kubernetes.Helm.failed;
import static io.quorate.server.bootstrap.kubernetes.Helm.passed;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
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

  private static final String RESIZES = "--kube-version=1.33.0";
  private static final String OPENSHIFT = "--api-versions=security.openshift.io/v1";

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
    // The job of the chart logs in with a password, so it needs no certificate of its own.
    expected.keySet().removeIf(path -> path.startsWith("Certificate/quorate-backup-tls."));
    expected.replaceAll((path, value) -> value.replace("backup-tls", "user-tls"));
    String values =
        "persistence.size=16Gi,quotaBackendBytes=4026531840,tls.mode=certManager,"
            + "backup.enabled=true,metrics.enabled=true,replicaCount=";
    Map<String, String> chart =
        leaves(
            helm.template(
                "--namespace=quorate", RESIZES, "--skip-tests", "--set", values + members));
    assertThat(expected).hasSizeGreaterThan(300);
    assertThat(chart).containsExactlyInAnyOrderEntriesOf(expected);
  }

  /** The values by their paths. */
  private static Map<String, String> leaves(List<Node> objects) {
    Map<String, String> leaves = new TreeMap<>();
    objects.forEach(each ->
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
      String selector =
          name.equals("quorate") ? "job=\"" + job : "(cronjob=|job_name=~)\"store-backup";
      assertThat(group.items("rules"))
          .hasSameSizeAs(source.item("name", name).items("rules"))
          .allSatisfy(rule ->
              assertThat(rule.at("expr").text())
                  .containsPattern(selector + "[^\"]*\", namespace=\"quorate-ns\"")
                  .doesNotContain("job=~", "\"quorate-backup"));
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
  void alertsCanBeDisabledAndLinkedAndTheDashboardGetsLatencies() {
    List<Node> chart =
        helm.template(
            "--set",
            "metrics.dashboard.enabled=true,metrics.prometheusRule.enabled=true,"
                + "metrics.prometheusRule.disabled.QuorateMemberDown=true,"
                + "metrics.prometheusRule.runbookUrl=https://example.org/r");
    assertThat(Node.only(chart, "PrometheusRule").value().toString())
        .contains("runbook_url=https://example.org/r#quoratenoleader")
        .doesNotContain("QuorateMemberDown");
    assertThat(Node.only(chart, "StatefulSet").value().toString())
        .contains("name=ETCD_METRICS, value=extensive");
  }

  @Test
  void membersTrustNothingThatAnExistingIssuerOrItsRootSigns() {
    String values =
        "--set=tls.mode=certManager,tls.issuerRef.name=company,tls.issuerRef.kind=ClusterIssuer,"
            + "tls.extraDnsNames[0]=store.example.org,service.loadBalancerIP=192.0.2.1,"
            + "startFromSnapshot.enabled=true,startFromSnapshot.existingClaim=old";
    assertThat(leaves(helm.template(values)))
        .containsEntry("Certificate/quorate-client-tls.spec.issuerRef.name", "company")
        .containsEntry("Certificate/quorate-client-tls.spec.issuerRef.kind", "ClusterIssuer")
        .containsEntry("Certificate/quorate-user-tls.spec.issuerRef.name", "quorate-client")
        .containsEntry("Certificate/quorate-peer-tls.spec.issuerRef.name", "quorate-peer")
        .containsEntry("Issuer/quorate-client.spec.ca.secretName", "quorate-client-ca")
        .containsEntry("Certificate/quorate-client-ca.spec.issuerRef.name", "quorate-self-signed")
        .containsValues("store.example.org", "192.0.2.1");
    Node volumes = pod(values).at("spec", "volumes");
    assertThat(projectedFiles(volumes.item("name", "client-tls")))
        .containsExactly(
            "tls.crt from quorate-client-tls/tls.crt",
            "tls.key from quorate-client-tls/tls.key",
            "ca.crt from quorate-client-ca/tls.crt");
    assertThat(projectedFiles(volumes.item("name", "user-tls")))
        .containsExactly(
            "tls.crt from quorate-user-tls/tls.crt",
            "tls.key from quorate-user-tls/tls.key",
            "ca.crt from quorate-client-tls/ca.crt");
  }

  private static List<String> projectedFiles(Node volume) {
    List<String> files = new ArrayList<>();
    for (Node source : volume.at("projected").items("sources")) {
      String secret = source.at("secret", "name").text();
      for (Node item : source.at("secret").items("items")) {
        files.add(item.at("path").text() + " from " + secret + "/" + item.at("key").text());
      }
    }
    return files;
  }

  /** Argo CD with server-side apply reports a default in an item of a list as a difference. */
  @Test
  void itemsOfAtomicListsHaveTheirDefaults() {
    List<Node> chart = helm.template("--set=metrics.enabled=true");
    Node claim =
        Node.only(chart, "StatefulSet").at("spec").items("volumeClaimTemplates").getFirst();
    assertThat(claim.at("apiVersion").text()).isEqualTo("v1");
    assertThat(claim.at("kind").text()).isEqualTo("PersistentVolumeClaim");
    Node endpoint = Node.only(chart, "ServiceMonitor").at("spec").items("endpoints").getFirst();
    assertThat(endpoint.items("relabelings"))
        .map(each -> each.at("action").text())
        .containsExactly("replace");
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
    "17Gi, 4096",
    "10Gi, 4096",
    "8Gi, 4096",
    "1Gi, 4096",
    "200Mi, 4096",
    "24Gi, 5888",
    "161Gi, 40960",
    "1Ti, 261888"
  })
  void quotaFollowsTheVolume(String volume, long quota) {
    assertThat(
            Containers.container(pod("--set=persistence.size=" + volume).at("spec")).items("args"))
        .map(Node::text)
        .contains("--quota-backend-bytes=" + (quota << 20));
  }

  @ParameterizedTest
  @CsvSource({
    "resources.limits.memory=1Gi, ''",
    "resources.limits.memory=null, 512m",
    "heap=300m, 300m"
  })
  void heapFollowsTheMemoryLimitThroughAResizeUnlessItIsFixed(String values, String heap) {
    Node member = Containers.container(pod(RESIZES, "--set=" + values).at("spec"));
    assertThat(variables(member).getOrDefault("QUORATE_HEAP", "")).isEqualTo(heap);
    assertThat(member.text().contains("RestartContainer")).isEqualTo(heap.isEmpty());
    assertThat(pod("--set=" + values).text()).doesNotContain("resizePolicy");
  }

  /** Fails if a name occurs twice. */
  private static Map<String, String> variables(Node container) {
    return container.items("env").stream()
        .collect(
            Collectors.toMap(
                each -> each.at("name").text(),
                each -> each.at(each.find("value") == null ? "valueFrom" : "value").text()));
  }

  /** "helm upgrade --reuse-values" replaces the defaults of the chart with the earlier ones. */
  @ParameterizedTest
  @MethodSource("defaults")
  void valuesOfEachReleaseRenderAlikeAndKeepTheirQuota(Path defaults) throws IOException {
    Path chart = helm.home().resolve("chart");
    passed(Helm.execute(List.of("cp", "-R", Helm.CHART.toString(), chart.toString()), helm.home()));
    Files.write(chart.resolve("values.yaml"), Files.readAllBytes(defaults));
    for (String values :
        List.of(
            "",
            "auth.rbac.create=true",
            "auth.rbac.create=true,tls.mode=existing",
            "auth.rbac.create=true,auth.rbac.rootPassword=a,tls.mode=none",
            "tls.mode=certManager,backup.enabled=true,metrics.enabled=true",
            "backup.enabled=true,backup.serviceAccountName=s3,backup.extraArgs={--a}",
            "disasterRecovery.enabled=true,backup.schedule=@daily",
            "persistence.size=8Gi",
            "persistence.size=1Gi,resources.limits.memory=512Mi")) {
      String[] line = {"template", chart.toString(), "--kube-version=1.27.0", "--set=" + values};
      List<Node> objects = Helm.objects(helm.run("helm", line));
      assertThat(Helm.objects(helm.run("helm", line))).as(values).isEqualTo(objects);
      assertThat(Node.only(objects, "StatefulSet").text())
          .as(values)
          .contains("--quota-backend-bytes=4294967296");
      assertThat(Node.all(objects, "CronJob"))
          .allSatisfy(job ->
              assertThat(job.text())
                  .containsPattern("Seconds=(3600|10800)")
                  .contains("memory=1Gi"));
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
  void backupJobHasTimeAndRoomForALargeStore() {
    String values = "backup.enabled=true,persistence.size=200Gi,quotaBackendBytes=" + (40L << 30);
    Node job =
        Node.only(helm.template("--set", values), "CronJob").at("spec", "jobTemplate", "spec");
    assertThat(job.at("activeDeadlineSeconds").value()).isEqualTo(21 * 3600);
    assertThat(job.text()).doesNotContain("sizeLimit");
  }

  @Test
  void backupJobTakesFlagsVariablesVolumesAndLimits() throws IOException {
    Path values =
        Files.writeString(
            helm.home().resolve("values.yaml"),
            """
            backup:
              enabled: true
              extraArgs: [--keep, "3", "--s3-cacert=/ca/a: {{ b }}", --s3-credentials-file=/ca/c]
              extraEnvVars: [{name: AWS_REGION, value: mine}, {name: SIZE, value: 10485760}]
              extraVolumes: [{name: ca, configMap: {name: private}}]
              extraVolumeMounts: [{name: ca, mountPath: /ca}]
              resources: {limits: {memory: 3Gi}}
              activeDeadlineSeconds: 1000000
            """);
    Node job =
        Node.only(helm.template("--values=" + values), "CronJob").at("spec", "jobTemplate", "spec");
    Node pod = job.at("template", "spec");
    Node container = Containers.container(pod);
    assertThat(container.items("args"))
        .map(Node::text)
        .endsWith("--keep", "3", "--s3-cacert=/ca/a: {{ b }}", "--s3-credentials-file=/ca/c")
        .contains("--target=$(TARGET)")
        .doesNotContain("--keep=7", "--s3-credentials-file=/etc/quorate/backup/credentials");
    assertThat(variables(container))
        .containsKeys("TARGET")
        .containsEntry("AWS_REGION", "mine")
        .containsEntry("SIZE", "10485760");
    assertThat(pod.at("volumes").item("name", "ca").text()).contains("private");
    assertThat(container.at("volumeMounts").item("name", "ca").text()).contains("/ca");
    assertThat(container.at("resources", "limits", "memory").text()).isEqualTo("3Gi");
    assertThat(job.at("activeDeadlineSeconds").value()).isEqualTo(1_000_000);
  }

  @ParameterizedTest
  @CsvSource({"s3, true", "'', false"})
  void backupAccountMayUsePodIdentityButNotTheRoleOfTheNode(String account, boolean asks) {
    String values = "--set=backup.enabled=true,backup.serviceAccountName=" + account;
    Node job = Node.only(helm.template(values), "CronJob").at("spec", "jobTemplate", "spec");
    Node container = Containers.container(job.at("template", "spec"));
    assertThat(container.text().contains("--s3-metadata-service")).isEqualTo(asks);
    assertThat(container.text().contains("--s3-credentials-file")).isNotEqualTo(asks);
    assertThat(variables(container).get("AWS_EC2_METADATA_DISABLED"))
        .isEqualTo(asks ? "true" : null);
  }

  @Test
  void rootPasswordIsOnlyInItsSecretAndVerbatim() throws IOException {
    String password = "Pa$$w0rd $(POD_NAME) ${y} {{ .Release.Name }} \\n \"é";
    Path file = Files.writeString(helm.home().resolve("password"), password);
    List<Node> chart =
        helm.template(
            "--set=tls.mode=none,auth.rbac.create=true,backup.enabled=true",
            "--set-file=auth.rbac.rootPassword=" + file);
    assertThat(Base64.getDecoder().decode(Node.only(chart, "Secret").at("data", "password").text()))
        .isEqualTo(Files.readAllBytes(file));
    assertThat(chart).noneMatch(object -> object.text().contains("w0rd"));
  }

  @ParameterizedTest
  @CsvSource({
    "true, auto, false",
    "true, disabled, true",
    "false, auto, true",
    "false, force, false"
  })
  void openShiftAssignsTheIdsOfEveryPod(boolean isOpenShift, String mode, boolean hasIds) {
    List<Node> chart =
        helm.template(
            isOpenShift ? OPENSHIFT : "--api-versions=other/v1",
            "--set=renderOnce=false,auth.rbac.create=true,disasterRecovery.enabled=true",
            "--set=global.compatibility.openshift.adaptSecurityContext=" + mode);
    assertThat(chart)
        .map(Node::text)
        .filteredOn(text -> text.contains("runAsNonRoot=true"))
        .hasSize(6)
        .allSatisfy(text -> assertThat(text.contains("=65532")).isEqualTo(hasIds));
  }

  @Test
  void idsOfTheUserStayOnOpenShift() {
    assertThat(pod(OPENSHIFT, "--set=podSecurityContext.runAsUser=1000680000").text())
        .contains("runAsUser=1000680000")
        .doesNotContain("65532");
  }

  /** Flux omits them. */
  @Test
  void chartHasNoLinks() throws IOException {
    try (Stream<Path> files = Files.walk(Helm.CHART)) {
      assertThat(files).noneMatch(Files::isSymbolicLink);
    }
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
        .allSatisfy(each -> {
          assertThat(each.at("spec", "secretTemplate", "labels").text())
              .isEqualTo("{app.kubernetes.io/name=quorate}");
          assertThat(each.at("spec", "privateKey", "rotationPolicy").text())
              .isEqualTo(each.name().endsWith("-ca") ? "Never" : "Always");
        });
  }

  @Test
  void restoreMountsTheVolumesOfTheBackupJobBesideThoseOfTheMembers() {
    String values =
        "replicaCount=1,backup.enabled=true,extraVolumes[0].name=ca,"
            + "extraVolumes[0].configMap.name=members,backup.extraVolumes[0].name=ca,"
            + "backup.extraVolumes[0].configMap.name=bucket,backup.extraVolumeMounts[0].name=ca,"
            + "backup.extraVolumeMounts[0].mountPath=/etc/company";
    Node spec = pod("--set", values + ",startFromSnapshot.enabled=true").at("spec");
    assertThat(spec.items("initContainers").getFirst().at("volumeMounts").text())
        .contains("{mountPath=/etc/company, name=backup-extra-0}");
    assertThat(spec.at("volumes").text())
        .contains("{configMap={name=bucket}, name=backup-extra-0}", "{name=members}, name=ca}");
    assertThat(pod("--set", values).text()).doesNotContain("backup-extra");
  }

  private Node pod(String... flags) {
    return Node.only(helm.template(flags), "StatefulSet").at("spec", "template");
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
