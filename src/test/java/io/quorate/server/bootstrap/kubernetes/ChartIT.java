package io.quorate.server.bootstrap.kubernetes;

import static io.quorate.server.bootstrap.kubernetes.Helm.failed;
import static io.quorate.server.bootstrap.kubernetes.Helm.passed;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.Quorate;
import io.quorate.testkit.ProgramRunner.Result;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;

/** Installs the chart in a real kube-apiserver. {@link StatefulSetIT} runs its pods. */
@Tag("kubernetes")
class ChartIT {
  private static final String BITNAMI_LABELS =
      "app.kubernetes.io/name: etcd, app.kubernetes.io/instance: shop";
  private static final String CHART = Helm.CHART.toString();
  private static final String PASSWORD = "--set=auth.rbac.create=true";
  private static final String EXTRAS =
      "backup.enabled=true,metrics.enabled=true,metrics.prometheusRule.enabled=true,"
          + "metrics.dashboard.enabled=true,metrics.labels.release=prometheus";
  private static final String KINDS =
      "statefulsets,services,serviceaccounts,roles,rolebindings,poddisruptionbudgets,cronjobs,"
          + "networkpolicies,configmaps,issuers,certificates,servicemonitors,prometheusrules";
  private static final String COMPLETE =
      """
      {"status": {"startTime": "2020-01-01T00:00:00Z", "completionTime": "2020-01-01T00:00:01Z",
        "succeeded": 1, "conditions": [{"type": "SuccessCriteriaMet", "status": "True"},
          {"type": "Complete", "status": "True"}]}}
      """;
  private static final AtomicInteger NAMESPACES = new AtomicInteger();

  private static Helm programs;
  @AutoClose private static Quorate store;
  private static ApiServer server;

  private final String namespace = "test-" + NAMESPACES.incrementAndGet();

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    List.of("helm", "kubectl").forEach(Helm::program);
    programs = new Helm(folder);
    store = Quorate.start();
    server = new ApiServer(programs, store.member().endpoint().toString());
    server.prepare();
  }

  @AfterAll
  static void stop() {
    if (server != null) {
      server.close();
    }
  }

  @BeforeEach
  void createNamespace() throws IOException {
    String restricted = "pod-security.kubernetes.io/enforce: restricted";
    passed(
        apply(
            "{apiVersion: v1, kind: Namespace, metadata: {name: %s, labels: {%s}}}"
                .formatted(namespace, restricted)));
  }

  private Result run(String program, String... words) {
    return programs.run(
        program,
        Stream.concat(Stream.of(words), Stream.of("--namespace=" + namespace))
            .toArray(String[]::new));
  }

  private Result apply(String yaml) throws IOException {
    Path file = Files.writeString(programs.home().resolve("apply.yaml"), yaml);
    return run("kubectl", "apply", "-f", file.toString());
  }

  /** Runs Helm, and completes its jobs in place of the controller. */
  private Result helm(String... words) {
    CompletableFuture<Result> helm = CompletableFuture.supplyAsync(() -> run("helm", words));
    Awaitility.await("helm")
        .atMost(Helm.WITHIN)
        .until(() -> {
          passed(run("kubectl", "get", "jobs", "-o", "name"))
              .lines()
              .forEach(job -> run("kubectl", "patch", job, "--subresource=status", "-p", COMPLETE));
          return helm.isDone();
        });
    assertThat(helm.join().output()).doesNotContain("would violate", "unknown field");
    return helm.join();
  }

  private List<Node> get(String kinds) {
    return Helm.objects(run("kubectl", "get", kinds, "-o", "yaml")).get(0).items("items");
  }

  /** The contents of all secrets but Helm's own. */
  private Map<String, Object> secrets() {
    Map<String, Object> secrets = new TreeMap<>();
    get("secrets").forEach(each -> secrets.put(each.name(), each.at("data").value()));
    secrets.keySet().removeIf(name -> name.startsWith("sh.helm."));
    return secrets;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "replicaCount=3",
        Helm.PASS_THROUGH,
        "replicaCount=1,tls.mode=none,networkPolicy.enabled=false," + EXTRAS,
        "replicaCount=5,tls.mode=certManager,auth.rbac.create=true," + EXTRAS,
        "tls.mode=existing,tls.peerSecret=mine,auth.rbac.create=true,auth.rbac.existingSecret=s,"
            + "backup.enabled=true,backup.serviceAccountName=s3,persistence.storageClass=-,"
            + "nodeSelector.disk=ssd,tolerations[0].operator=Exists,podLabels.a=b,"
            + "podAnnotations.a=b,podSecurityContext.runAsUser=null,image.pullSecrets[0]=pull,"
            + "extraEnvVars[0].name=QUORATE_JAVA_OPTS,extraEnvVars[0].value=-Da=b"
      })
  void installsUpgradesAndUninstalls(String values) {
    passed(run("helm", "lint", "--strict", CHART, "--set", values));
    passed(helm("install", "a", CHART, "--set", values));
    Map<String, Object> secrets = secrets();
    passed(helm("upgrade", "a", CHART, "--reuse-values", "--set=image.tag=next,heap=256m"));
    Node pod = Node.only(get(KINDS), "StatefulSet").at("spec", "template", "spec");
    assertThat(Containers.container(pod).at("image").text()).isEqualTo("quorate:next");
    String account =
        "--as=system:serviceaccount:" + namespace + ":" + pod.at("serviceAccountName").text();
    passed(run("kubectl", "get", "statefulset/a-quorate", account));
    passed(run("helm", "uninstall", "a"));
    assertThat(get(KINDS)).isEmpty();
    assertThat(secrets()).isEqualTo(secrets);
  }

  @Test
  void secretsAreCreatedOnceAndNeverReplaced() throws IOException {
    passed(helm("install", "a", CHART, PASSWORD));
    assertThat(secrets()).hasSize(4);
    // As after "user passwd root".
    passed(
        run(
            "kubectl",
            "patch",
            "secret/a-quorate-root",
            "-p",
            "{\"stringData\":{\"password\":\"new\"}}"));
    Map<String, Object> secrets = secrets();
    passed(
        helm("upgrade", "a", CHART, PASSWORD, "--set=replicaCount=5,auth.rbac.rootPassword=new"));
    assertThat(failed(helm("upgrade", "a", CHART, PASSWORD, "--set=auth.rbac.rootPassword=other")))
        .contains("differs from the secret");
    assertThat(failed(helm("upgrade", "a", CHART, "--reset-values"))).contains("auth disable");
    passed(run("helm", "rollback", "a", "1"));
    passed(run("helm", "uninstall", "a"));
    passed(helm("install", "b", CHART, PASSWORD, "--set=fullnameOverride=a-quorate"));
    assertThat(secrets()).isEqualTo(secrets);

    passed(run("kubectl", "delete", "secret/a-quorate-user-tls"));
    assertThat(failed(helm("upgrade", "b", CHART))).contains("only a-quorate-client-tls is left");
    passed(run("kubectl", "delete", "secret/a-quorate-client-tls"));
    passed(helm("upgrade", "b", CHART));
    assertThat(secrets())
        .containsOnlyKeys(secrets.keySet())
        .containsEntry("a-quorate-peer-tls", secrets.get("a-quorate-peer-tls"));
  }

  @Test
  void secondRenderingWithoutAClusterCannotReplaceSecrets() throws IOException {
    passed(apply(rendered(PASSWORD)));
    Map<String, Object> secrets = secrets();
    assertThat(failed(apply(rendered(PASSWORD)))).contains("immutable");
    passed(apply(rendered(PASSWORD + ",tls.mode=existing,auth.rbac.existingSecret=quorate-root")));
    assertThat(secrets()).hasSize(4).isEqualTo(secrets);
    // The API server refuses this too.
    assertThat(failed(apply(rendered("--set=tls.mode=none"))))
        .contains("updates to statefulset spec");
  }

  @Test
  void jobCreatesOnlyMissingSecrets() throws IOException {
    passed(sync(PASSWORD));
    Map<String, Object> secrets = secrets();
    passed(sync(PASSWORD + ",image.tag=next"));
    // As in a rollback to a chart that renders secrets.
    assertThat(failed(apply(rendered(PASSWORD)))).contains("immutable");
    assertThat(secrets()).hasSize(4).isEqualTo(secrets);

    passed(run("kubectl", "delete", "secret/quorate-client-tls"));
    assertThat(failed(sync(PASSWORD))).contains("only quorate-user-tls is left").hasLineCount(1);
    assertThat(secrets()).hasSize(3);
    passed(run("kubectl", "delete", "secret/quorate-user-tls"));
    assertThat(passed(sync(PASSWORD)).lines())
        .containsExactly(
            "created the secret quorate-client-tls", "created the secret quorate-user-tls");
  }

  @Test
  void jobKeepsSecretsThatWereRendered() throws IOException {
    passed(apply(rendered(PASSWORD)));
    Map<String, Object> secrets = secrets();
    passed(sync(PASSWORD));
    assertThat(secrets()).hasSize(4).isEqualTo(secrets);
  }

  /** Applies a rendering as Argo CD does, and runs its job with the rights of its account. */
  private Result sync(String values) throws IOException {
    // Without members, there is no job for the password.
    String yaml = rendered(values + ",renderOnce=false,replicaCount=0");
    assertThat(passed(apply(yaml))).doesNotContain("would violate");
    Node pod = Node.only(Node.documents("chart", yaml), "Job").at("spec", "template", "spec");
    Path home = programs.home();
    Files.writeString(home.resolve("namespace"), namespace);
    Files.writeString(
        home.resolve("token"),
        passed(run("kubectl", "create", "token", pod.at("serviceAccountName").text())));
    URI api = URI.create(passed(run("kubectl", "config", "view", "-o=jsonpath={..server}")));
    String files =
        "%1$s.api-ca-path=%2$s/apiserver.crt %1$s.api-token-path=%2$s/token"
            + " %1$s.pod-namespace-path=%2$s/namespace";
    List<String> line = new ArrayList<>(List.of("env", "QUORATE_NO_BUILD=1"));
    line.add("KUBERNETES_SERVICE_HOST=" + api.getHost());
    line.add("KUBERNETES_SERVICE_PORT=" + api.getPort());
    line.add("QUORATE_JAVA_OPTS=" + files.formatted("-Dpekko.discovery.kubernetes-api", home));
    line.add("bin/quorate");
    Containers.container(pod).items("args").forEach(each -> line.add(each.text()));
    return Helm.execute(line, home);
  }

  private String rendered(String flag) {
    List<Node> objects = programs.template("--namespace=" + namespace, "--skip-tests", flag);
    return new Yaml().dumpAll(objects.stream().map(Node::value).iterator());
  }

  @Test
  void keptVolumesKeepTheirScheme() throws IOException {
    passed(helm("install", "a", CHART, "--set=tls.mode=none"));
    Node claim = get("statefulsets").get(0).at("spec").items("volumeClaimTemplates").get(0);
    passed(apply(new Yaml().dump(claim.value()).replace("name: data", "name: data-a-quorate-0")));
    passed(run("helm", "uninstall", "a"));
    assertThat(failed(helm("install", "a", CHART))).contains("have http URLs");
    passed(helm("install", "a", CHART, "--set=tls.mode=none"));
  }

  @Test
  void claimsOfAnotherStatefulSetAreRefused() throws IOException {
    createClaim("data-shop-etcd-0", BITNAMI_LABELS);
    createClaim("data-etcd-0", BITNAMI_LABELS);
    createClaim("data-store-2", BITNAMI_LABELS);
    for (String values : List.of("shop-etcd,tls.mode=none", "etcd", "store")) {
      assertThat(failed(helm("install", "a", CHART, "--set=fullnameOverride=" + values)))
          .contains("belongs to another StatefulSet", "restore a snapshot");
    }
    assertThat(get(KINDS)).isEmpty();
  }

  @Test
  void theNameLabelOfAnotherStatefulSetIsRefused() throws IOException {
    createClaim("data-shop-etcd-0", BITNAMI_LABELS);
    assertThat(failed(helm("install", "a", CHART, "--set=fullnameOverride=etcd")))
        .contains("data-shop-etcd-0 of another StatefulSet has the name label etcd");
    passed(helm("install", "a", CHART));
  }

  @Test
  void ownClaimsAreAccepted() throws IOException {
    createClaim("data-etcd-0", "app.kubernetes.io/name: etcd");
    createClaim("data-etcd-1", "app.kubernetes.io/name: other");
    passed(helm("install", "a", CHART, "--set=fullnameOverride=etcd"));
    // A running release stays upgradable, however its claims are labeled.
    createClaim("data-etcd-2", BITNAMI_LABELS);
    passed(helm("upgrade", "a", CHART, "--reuse-values"));
  }

  private void createClaim(String name, String labels) throws IOException {
    String claim =
        """
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: %s, labels: {%s}}
        spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 8Gi}}}
        """;
    passed(apply(claim.formatted(name, labels)));
  }

  @Test
  void upgradeThatForgetsTheNameStartsNoEmptyCluster() {
    passed(helm("install", "a", CHART, "--set=fullnameOverride=store"));
    assertThat(failed(helm("upgrade", "a", CHART, "--set=heap=1g")))
        .contains("set fullnameOverride=store");
    assertThat(get("statefulsets")).map(Node::name).containsExactly("store");
  }

  @Test
  void volumesGrowAfterTheStatefulSetIsDeleted() {
    passed(helm("install", "a", CHART));
    failed(helm("upgrade", "a", CHART, "--set=persistence.size=32Gi"));
    passed(run("kubectl", "delete", "statefulset/a-quorate"));
    passed(helm("upgrade", "a", CHART, "--set=persistence.size=32Gi"));
    assertThat(get("statefulsets").get(0).text()).contains("storage=32Gi");
  }

  @ParameterizedTest
  @CsvSource({"10Gi, 4096", "8Gi, 1792", "1Gi, 136", "200Mi, 25"})
  void newClusterGetsAQuotaThatFitsAndKeepsIt(String volume, int mebibytes) {
    for (String command : List.of("install", "upgrade")) {
      assertThat(passed(helm(command, "a", CHART, "--set=persistence.size=" + volume)))
          .contains("Quota: " + mebibytes + " MiB")
          .doesNotContain("does not fit");
    }
  }

  @Test
  void upgradeLowersNoQuotaByItself() throws IOException {
    String size = "--set=persistence.size=8Gi";
    passed(helm("install", "a", CHART, size, "--set=quotaBackendBytes=5368709120"));
    assertThat(passed(helm("upgrade", "a", CHART, size))).contains("5120 MiB does not fit");
    Node set = get("statefulsets").get(0);
    assertThat(set.text()).contains("quota-backend-bytes=5368709120");

    createPod(0);
    passed(run("kubectl", "delete", "statefulset/a-quorate"));
    assertThat(passed(helm("upgrade", "a", CHART, size))).contains("Quota: 5120 MiB");

    // A volume does not tell its quota, which may be the earliest default.
    Node claim = set.at("spec").items("volumeClaimTemplates").get(0);
    passed(apply(new Yaml().dump(claim.value()).replace("name: data", "name: data-a-quorate-0")));
    passed(run("kubectl", "delete", "statefulset/a-quorate", "pod/a-quorate-0"));
    assertThat(passed(helm("upgrade", "a", CHART, size))).contains("Quota: 4096 MiB");
  }

  @Test
  void upgradeStopsNoSecondMember() throws IOException {
    passed(helm("install", "a", CHART));
    for (int i = 0; i < 3; i++) {
      createPod(i);
      setReady(i, i > 0);
    }
    assertThat(failed(helm("upgrade", "a", CHART, "--set=image.tag=next")))
        .contains("a-quorate-0 is not ready, so this upgrade would stop a second member");
    // Neither of these replaces a pod.
    passed(helm("upgrade", "a", CHART, "--set=metrics.enabled=true"));
    passed(helm("upgrade", "a", CHART, "--set=image.tag=next,updateStrategy.type=OnDelete"));
    assertThat(failed(helm("upgrade", "a", CHART, "--set=image.tag=next")))
        .contains("would stop a second member");
    // The last pod is replaced first, so a bad image can be corrected.
    setReady(0, true);
    setReady(2, false);
    passed(helm("upgrade", "a", CHART, "--set=image.tag=corrected"));
  }

  private void createPod(int ordinal) throws IOException {
    Object spec = get("statefulsets").get(0).at("spec", "template", "spec").value();
    String pod =
        new Yaml()
            .dump(Map.of("apiVersion", "v1", "kind", "Pod", "spec", spec))
            .replace("volumes:\n", "volumes:\n  - {name: data, emptyDir: {}}\n");
    passed(apply(pod + "metadata: {name: a-quorate-" + ordinal + "}"));
  }

  private void setReady(int ordinal, boolean isReady) {
    patchStatus(
        "pod/a-quorate-" + ordinal,
        "{\"conditions\":[{\"type\":\"Ready\",\"status\":\"%s\"}]}"
            .formatted(isReady ? "True" : "False"));
  }

  @Test
  void upgradeThatForgetsAnExistingSecretLeavesBackupsTheirLogin() {
    String backup = "--set=backup.enabled=true";
    passed(helm("install", "a", CHART, backup, PASSWORD, "--set=auth.rbac.existingSecret=s"));
    assertThat(failed(helm("upgrade", "a", CHART, backup))).contains("the backups log in");
  }

  @Test
  void jobUsesTheClaimOfBackupsUntilItIsBound() throws IOException {
    String backup = "--set=disasterRecovery.enabled=true";
    passed(helm("install", "a", CHART, backup));
    Node first = Node.only(get("jobs"), "Job");
    Node pod = first.at("spec", "template", "spec");
    assertThat(pod.at("volumes").text()).contains("claimName=a-quorate-backup");
    assertThat(Containers.container(pod).items("volumeMounts")).isEmpty();
    passed(helm("upgrade", "a", CHART, backup));
    assertThat(Node.only(get("jobs"), "Job").name()).isNotEqualTo(first.name());

    patchStatus("pvc/a-quorate-backup", "{\"phase\": \"Bound\"}");
    passed(helm("upgrade", "a", CHART, backup));
    assertThat(get("jobs")).isEmpty();

    // Without a cluster, the job is always there, and must not change under its name.
    passed(apply(rendered(backup + ",tls.mode=none")));
    passed(apply(rendered(backup + ",tls.mode=none,image.tag=next")));
  }

  private void patchStatus(String object, String status) {
    passed(
        run(
            "kubectl",
            "patch",
            object,
            "--subresource=status",
            "-p",
            "{\"status\": " + status + "}"));
  }

  @Test
  void onlyMembersThatOpenShiftHasAdmittedKeepTheirIds() throws IOException {
    passed(helm("install", "admitted", CHART));
    patchStatus("statefulset/admitted-quorate", "{\"replicas\": 3}");
    passed(helm("install", "refused", CHART));
    passed(helm("install", "stopped", CHART, "--set=replicaCount=0"));
    passed(apply(ApiServer.definition("Constraint", "security.openshift.io")));
    try {
      Awaitility.await("the API of OpenShift")
          .atMost(Helm.WITHIN)
          .until(() -> run("kubectl", "get", "constraints").exit() == 0);
      for (String release : List.of("admitted", "refused", "stopped", "new")) {
        passed(helm("upgrade", "--install", release, CHART, "--set=replicaCount=3"));
      }
    } finally {
      passed(run("kubectl", "delete", "crd/constraints.security.openshift.io"));
    }
    assertThat(get("statefulsets"))
        .hasSize(4)
        .filteredOn(set -> set.at("spec").text().contains("=65532"))
        .map(Node::name)
        .containsExactly("admitted-quorate", "stopped-quorate");
  }

  @Test
  void releasesWithLongNamesShareANamespace() {
    for (String end : List.of("1", "2")) {
      passed(helm("install", "a.b" + "c".repeat(49) + end, CHART, PASSWORD, "--set", EXTRAS));
    }
    assertThat(get("statefulsets"))
        .map(set -> set.at("spec", "selector").value())
        .hasSize(2)
        .doesNotHaveDuplicates();
    assertThat(secrets()).hasSize(8);
  }

  @Test
  void helmTestWaitsForItsPod() {
    passed(helm("install", "a", CHART));
    CompletableFuture<Result> test = CompletableFuture.supplyAsync(() -> run("helm", "test", "a"));
    String succeed = "--patch={\"status\":{\"phase\":\"Succeeded\"}}";
    String[] patch = {"patch", "pod/a-quorate-test", "--subresource=status", succeed};
    Awaitility.await("the pod")
        .atMost(Helm.WITHIN)
        .until(() -> test.isDone() || run("kubectl", patch).exit() == 0);
    assertThat(passed(test.join())).contains("a-quorate-test", "Succeeded");
  }

  @Test
  void packageIsASubchartWithAliasesAndGlobalValues(@TempDir Path parent) throws IOException {
    passed(run("helm", "package", CHART, "--destination", parent.resolve("charts").toString()));
    Files.writeString(
        parent.resolve("Chart.yaml"),
        """
        apiVersion: v2
        name: shop
        version: 1.0.0
        dependencies:
          - {name: quorate, version: ">=0.0.0-0", alias: etcd, condition: etcd.enabled}
          - {name: quorate, version: ">=0.0.0-0", alias: Lock_Store}
        """);
    Files.writeString(
        parent.resolve("values.yaml"),
        """
        global:
          imageRegistry: registry.example
          imagePullSecrets: [one, {name: two}]
          storageClass: fast
          other: 1
        etcd: {enabled: true, auth: {rbac: {create: true}}}
        Lock_Store:
          replicaCount: 1
          metrics: {prometheusRule: {enabled: true}, dashboard: {enabled: true}}
        """);
    passed(helm("install", "shop", parent.toString()));
    Map<String, Object> secrets = secrets();
    passed(helm("upgrade", "shop", parent.toString(), "--set=etcd.replicaCount=5"));
    List<Node> sets = get("statefulsets");
    assertThat(sets).map(Node::name).containsExactly("shop-etcd", "shop-lock-store");
    assertThat(sets)
        .allSatisfy(set ->
            assertThat(set.text())
                .contains(
                    "image=registry.example/quorate:",
                    "[{name=one}, {name=two}]",
                    "storageClassName=fast"));
    assertThat(get("prometheusrules").get(0).text()).contains("QuorateNoLeader");
    assertThat(get("configmaps").get(0).text()).contains("etcd_server_has_leader");
    assertThat(failed(helm("upgrade", "shop", parent.toString(), "--set=etcd.nameOverride=kv")))
        .contains("set fullnameOverride=shop-etcd");
    passed(run("helm", "uninstall", "shop"));
    assertThat(get(KINDS)).isEmpty();
    assertThat(secrets()).hasSize(7).isEqualTo(secrets);
  }
}
