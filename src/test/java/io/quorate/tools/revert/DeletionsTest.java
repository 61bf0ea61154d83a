package io.quorate.tools.revert;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.base.WaitLimit;
import io.quorate.client.Client;
import io.quorate.client.Delete;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Put;
import io.quorate.client.Range;
import io.quorate.client.blocking.BlockingClient;
import io.quorate.client.wire.ChannelSettings;
import io.quorate.client.wire.Endpoint;
import io.quorate.client.wire.GrpcChannel;
import io.quorate.client.wire.TlsSettings;
import io.quorate.embedded.Quorate;
import io.quorate.embedded.QuorateOptions;
import io.quorate.testkit.Scale;
import io.quorate.tools.ctl.CtlRun;
import io.quorate.tools.inspect.VirtualTimes;
import io.quorate.tools.values.CompressedObjects;
import io.quorate.tools.values.ObjectFields;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Accidents in virtual time, with the test in the role of Kubernetes. Secrets are encrypted. */
@Tag("slow")
class DeletionsTest {
  private static final int BUDGET_BYTES = 1 << 20;
  private static final int POD_BYTES = 8192;
  private static final String ROOT = "/registry/";
  private static final String DEFINITION = ObjectKey.DEFINITIONS + "/dbs.example.com";
  private static final String RELEASE = "secrets/a/sh.helm.release.v1.app.v";
  private static final Scope ALL = Scope.of(Interval.all());
  private static final Scope SHOP = Scope.of(new KubernetesNamespace(ROOT, "shop"));
  private static final List<String> NAMESPACES = List.of("a", "b", "c");

  private final Quorate server =
      Quorate.start(
          QuorateOptions.defaults()
              .withFlags("--unsafe-no-fsync", "--undo-max-bytes=" + BUDGET_BYTES));
  private final String endpoint = server.endpoints().get(0).toString();
  private final BlockingClient client = Client.at(endpoint).open().blocking();
  private final GrpcChannel channel =
      GrpcChannel.open(
          new ChannelSettings(
              List.of(Endpoint.parse(endpoint)),
              TlsSettings.DEFAULT,
              Optional.empty(),
              new ChannelSettings.Timeouts(WaitLimit.MAX, WaitLimit.MAX)));
  private final VirtualTimes times = new VirtualTimes();
  private final ClusterTimeline cluster =
      new ClusterTimeline(client.async(), () -> times.inspector(channel));
  private final Random random = new Random(1);

  /** The values that the accident in progress has lost. */
  private final Map<String, Bytes> lost = new TreeMap<>();

  private int jobs;

  @AfterEach
  void stop() {
    channel.close();
    client.async().close();
    server.close();
  }

  private void put(String path, String kind, String metadata) {
    String json = "{'kind':'%s','metadata':{'uid':'%s'%s}}".formatted(kind, path, metadata);
    client.put(ROOT + path, json.replace('\'', '"'));
  }

  private static String ownedBy(String path) {
    return ",'ownerReferences':[{'uid':'%s','controller':true}]".formatted(path);
  }

  private void putEncrypted(String path, int size) {
    byte[] bytes = new byte[size];
    random.nextBytes(bytes);
    client.put(
        Bytes.utf8(ROOT + path), Bytes.utf8("k8s:enc:aescbc:v1:key1:").concat(Bytes.wrap(bytes)));
  }

  private Bytes remember(String path) {
    return lost.computeIfAbsent(ROOT + path, key -> client.get(key).orElseThrow().value());
  }

  private void mark(String path) {
    Bytes value = remember(path);
    if (ObjectFields.isEncrypted(value)) {
      putEncrypted(path, value.size() + 24);
    } else {
      String timestamp = ",\"deletionTimestamp\":\"%09d\"}}".formatted(present().revision());
      client.put(ROOT + path, value.utf8().replace("}}", timestamp));
    }
  }

  private void delete(String... paths) {
    for (String path : paths) {
      remember(path);
      client.delete(ROOT + path);
    }
  }

  private KeyState present() {
    return cluster.present(Interval.all());
  }

  private void pass(int seconds) {
    times.pass(present().revision(), Duration.ofSeconds(seconds));
  }

  /** Takes a second, and retires three values of a pod and one of a constantly rewritten key. */
  private void runJob(String namespace) {
    String name = namespace + "/run-" + jobs++;
    put("jobs/" + name, "Job", "");
    putEncrypted("secrets/" + name, 10);
    putEncrypted("configmaps/a/status", POD_BYTES);
    IntStream.range(0, 3).forEach(i -> putEncrypted("pods/" + name, POD_BYTES));
    Stream.of("pods/", "secrets/", "jobs/")
        .forEach(resource -> client.delete(ROOT + resource + name));
    pass(1);
  }

  private Map<String, Bytes> contents() {
    return client.range(Range.of(Interval.all())).kvs().stream()
        .collect(Collectors.toMap(KeyValue::keyText, KeyValue::value));
  }

  private List<Deletion> list(String namespace, String kind) {
    return Deletions.read(cluster, ALL, present(), Long.MAX_VALUE)
        .list(new Deletions.Span(0, Long.MAX_VALUE, false), namespace, kind, 20)
        .deletions();
  }

  /** Asserts that exactly {@code expected} is written; returns the warnings. */
  private String undo(Selection selection, Map<String, Bytes> expected) {
    Map<String, Bytes> after = new HashMap<>(contents());
    after.putAll(expected);
    Revert revert = new Revert(cluster, selection, present(), false);
    List<String> warnings = revert.preview(step -> {}).warnings();
    assertThat(revert.write(Duration.ZERO, step -> {}, note -> {}).problems()).isEmpty();
    Map<String, Bytes> found = contents();
    assertThat(Stream.concat(after.keySet().stream(), found.keySet().stream()).distinct())
        .filteredOn(key -> !Objects.equals(after.get(key), found.get(key)))
        .isEmpty();
    return String.join("\n", warnings);
  }

  private String undo(Deletion deletion, Map<String, Bytes> expected) {
    return undo(Deletions.select(cluster, ALL, present(), deletion.id(), false), expected);
  }

  private void install() {
    put("namespaces/shop", "Namespace", "");
    put("jobs/shop/billing", "Job", "");
    putEncrypted("secrets/shop/login", 100);
    put(DEFINITION, "CustomResourceDefinition", "");
    for (String in : NAMESPACES) {
      put("namespaces/" + in, "Namespace", "");
      put("deployments/" + in + "/web", "Deployment", "");
      put("replicasets/" + in + "/web", "ReplicaSet", ownedBy("deployments/" + in + "/web"));
      putEncrypted("secrets/" + in + "/tls", 100);
      put("example.com/dbs/" + in + "/main", "Db", "");
      put("statefulsets/" + in + "/db", "StatefulSet", ownedBy("example.com/dbs/" + in + "/main"));
    }
    Stream.of(1, 1, 2, 1, 2, 3, 2, 3).forEach(revision -> putEncrypted(RELEASE + revision, 100));
    client.delete(ROOT + RELEASE + 1);
    put("clusterroles/app", "ClusterRole", "");
    IntStream.range(0, 49).forEach(i -> put("clusterrolebindings/b" + i, "ClusterRoleBinding", ""));
    pass(600);
  }

  private void deleteNamespace() {
    putEncrypted("secrets/shop/login", 120);
    mark("namespaces/shop");
    remember("jobs/shop/billing");
    pass(30);
    put("jobs/shop/billing", "Job", ",'failed':true");
    delete("secrets/shop/login", "jobs/shop/billing", "namespaces/shop");
  }

  private void prune() {
    for (String in : NAMESPACES) {
      put("deployments/" + in + "/web", "Deployment", ",'scaled':true");
      Stream.of("deployments/%s/web", "secrets/%s/tls", "replicasets/%s/web")
          .forEach(path -> mark(path.replace("%s", in)));
      runJob(in);
      pass(30);
      delete("secrets/" + in + "/tls", "replicasets/" + in + "/web", "deployments/" + in + "/web");
    }
  }

  private void deleteDefinition() {
    mark(DEFINITION);
    NAMESPACES.forEach(in -> mark("example.com/dbs/" + in + "/main"));
    NAMESPACES.forEach(in -> delete("example.com/dbs/" + in + "/main"));
    delete(DEFINITION);
    pass(30);
    NAMESPACES.forEach(in -> delete("statefulsets/" + in + "/db"));
  }

  private void uninstall() {
    remember(RELEASE + 3);
    putEncrypted(RELEASE + 3, 100);
    delete("clusterroles/app");
    pass(30);
    putEncrypted(RELEASE + 3, 100);
    delete(RELEASE + 2, RELEASE + 3);
  }

  private void deleteBindings() {
    for (int i = 0; i < 49; i++) {
      delete("clusterrolebindings/b" + i);
      pass(2);
    }
  }

  @Test
  void undoesEachAccidentAtTheEndOfABusyDay() {
    install();
    Deque<Map<String, Bytes>> losses = new ArrayDeque<>();
    for (Runnable accident :
        List.<Runnable>of(
            this::deleteNamespace,
            this::prune,
            this::deleteDefinition,
            this::uninstall,
            this::deleteBindings)) {
      accident.run();
      losses.push(Map.copyOf(lost));
      lost.clear();
      IntStream.range(0, 3).forEach(i -> NAMESPACES.forEach(this::runJob));
    }
    while (jobs * 3L * POD_BYTES < 5L * BUDGET_BYTES) {
      IntStream.range(0, 5).forEach(i -> NAMESPACES.forEach(this::runJob));
      client.compact(present().revision(), true);
    }

    List<Deletion> deletions = list("", "");
    assertThat(deletions)
        .extracting(Deletion::description)
        .containsExactly(
            "49 ClusterRoleBinding",
            "Helm release app: 2 Secret, 1 ClusterRole in a",
            "CRD dbs.example.com: 3 Db, 3 StatefulSet, 1 CustomResourceDefinition in a, b, c",
            "3 Deployment, 3 Secret in a, b, c",
            "namespace shop: 1 Namespace, 1 Secret");
    assertThat(list("b", "secrets"))
        .extracting(Deletion::first)
        .containsExactly(deletions.get(3).first());
    assertThat(
            deletions.stream()
                .map(deletion -> undo(deletion, losses.pop()))
                .collect(Collectors.joining()))
        .contains("app.v3 is encrypted", "b/tls is encrypted", "no longer has all pods")
        .doesNotContain("is missing");
    assertThat(client.get(ROOT + DEFINITION).orElseThrow().modRevision())
        .isLessThan(client.get(ROOT + "example.com/dbs/a/main").orElseThrow().modRevision());
  }

  /** A generated accident: a loop, whose steps run between those of the routine. */
  private final class Accident {
    final List<Runnable> steps = new ArrayList<>();

    /** The keys of the loop itself, which one command must restore. */
    final Set<String> looped = new TreeSet<>();

    /** Those that were lost beside it, which may be named instead. */
    final Set<String> beside = new TreeSet<>();

    final List<String> late = new ArrayList<>();

    void addObject(String name) {
      String in = "/" + NAMESPACES.get(random.nextInt(NAMESPACES.size())) + "/" + name;
      List<String> kinds =
          List.of("ConfigMap", "Deployment", "EndpointSlice", "ReplicaSet", "Pod", "Job", "App");
      String kind = kinds.get(random.nextInt(kinds.size()));
      String path = kind.toLowerCase(Locale.ROOT) + "s" + in;
      put(path, kind, kind.equals("App") ? ownedBy("a living owner") : "");
      looped.add(ROOT + path);
      int ending = random.nextInt(3);
      steps.add(ending == 0 ? () -> delete(path) : () -> mark(path));
      if (ending == 1) {
        steps.add(() -> delete(path));
      }
      if (kind.equals("Deployment")) {
        put("replicasets" + in, "ReplicaSet", ownedBy(path));
        looped.add(ROOT + "replicasets" + in);
        steps.add(() -> delete("replicasets" + in));
      }
    }

    void addDirectory(String prefix) {
      // The history does not name the keys of the largest.
      int size = List.of(1, 1, 2, 5, 130).get(random.nextInt(5));
      for (int i = 0; i < size; i++) {
        client.put(prefix + i, "v" + random.nextInt());
        looped.add(prefix + i);
      }
      steps.add(() -> client.delete(Delete.of(Interval.prefix(prefix))));
    }

    /** What looks like routine, is far away, comes late, or is overwritten. */
    void addBeside(String name, boolean isKubernetes) {
      int choice = random.nextInt(isKubernetes ? 4 : 5);
      String key =
          List.of("/app/queue/", "/other/", ROOT + "configmaps/far/", "/app/late/", "/app/core/")
                  .get(choice)
              + name;
      client.put(
          key, "{\"kind\":\"ConfigMap\",\"metadata\":{\"ownerReferences\":[{\"kind\":\"Job\"}]}}");
      beside.add(key);
      if (choice == 3) {
        late.add(key);
      } else {
        Runnable loss = choice == 4 ? () -> client.put(key, "bad") : () -> client.delete(key);
        int at = random.nextInt(steps.size());
        Runnable step = steps.get(at);
        steps.set(at, () -> Stream.of(loss, step).forEach(Runnable::run));
      }
    }
  }

  /** Replaces a controller's pod, and passes a task through a queue. */
  private void runRoutine() {
    client.delete(ROOT + "pods/busy/web-" + jobs++);
    put("pods/busy/web-" + jobs, "Pod", ownedBy("a living owner"));
    client.put("/app/queue/" + jobs, "task");
    client.delete("/app/queue/" + jobs);
  }

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Scale.of(3, 40));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void restoresOrNamesEachKeyOfAGeneratedAccident(long seed) {
    random.setSeed(seed);
    IntStream.range(0, 25).forEach(i -> runRoutine());
    for (int round = 0; round < 6; round++) {
      Accident accident = new Accident();
      boolean isKubernetes = round % 2 == 0;
      for (int i = 2 + random.nextInt(5); i > 0; i--) {
        if (isKubernetes) {
          accident.addObject(round + "-" + i);
        } else {
          accident.addDirectory("/app/" + round + "-" + i + "/");
        }
      }
      for (int i = random.nextInt(5); i > 0; i--) {
        accident.addBeside(round + "-" + i, isKubernetes);
      }
      pass(600);
      causeAndUndo(accident);
    }
  }

  private void causeAndUndo(Accident accident) {
    Map<String, Bytes> before = contents();
    long start = present().revision();
    for (Runnable step : accident.steps) {
      step.run();
      IntStream.range(0, random.nextInt(2)).forEach(i -> runRoutine());
      pass(random.nextInt(3));
    }
    pass(60);
    accident.late.forEach(client::delete);
    runRoutine();
    if (random.nextBoolean()) {
      client.compact(present().revision(), true);
    }
    List<Deletion> loops =
        list("", "").stream()
            .filter(it -> it.first() > start)
            .filter(it ->
                it.removals()
                    .anyMatch(one ->
                        accident.looped.stream().anyMatch(key -> key.startsWith(one.key().utf8()))))
            .toList();
    assertThat(loops).as("the deletions of one loop").hasSize(1);

    Selection chosen = apply(loops.get(0).id());
    Remainder rest = chosen.remainderNow().get();
    assertThat(differing(before, accident.looped)).isEmpty();
    assertThat(rest).isEqualTo(chosen.remainder());
    assertThat(rest.managed()).isPositive();
    List<String> named =
        Stream.concat(
                rest.deleted().stream().flatMap(it -> it.names().stream()),
                rest.singles().stream().map(Remainder.Single::key))
            .map(Bytes::utf8)
            .toList();
    assertThat(named).containsExactlyInAnyOrderElementsOf(differing(before, accident.beside));

    rest.deleted().forEach(it -> apply(it.id()));
    for (Remainder.Single it : rest.singles()) {
      apply(
          Selection.of(Scope.of(Interval.of(it.key())), cluster.at(it.revision()), present(), true),
          true);
    }
    assertThat(differing(before, accident.beside)).isEmpty();
  }

  private List<String> differing(Map<String, Bytes> before, Set<String> keys) {
    Map<String, Bytes> now = contents();
    return keys.stream().filter(key -> !Objects.equals(before.get(key), now.get(key))).toList();
  }

  private Selection apply(DeletionId id) {
    Selection selection =
        Deletions.select(cluster, ALL, present(), DeletionId.parse(id.toString()), false);
    apply(selection, false);
    return selection;
  }

  private void apply(Selection selection, boolean isExact) {
    Revert revert = new Revert(cluster, selection, present(), isExact);
    revert.preview(step -> {});
    assertThat(revert.write(Duration.ZERO, step -> {}, note -> {}).problems()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"Running, 1", "Succeeded, 0"})
  void listsAPodWithoutAControllerUnlessItHadFinished(String phase, int listed) {
    String pod = "{\"kind\":\"Pod\",\"status\":{\"phase\":\"%s\"},\"metadata\":{\"uid\":\"p\"}}";
    String key = ROOT + "pods/a/bare";
    client.put(key, pod.replace("%s", phase));
    mark("pods/a/bare");
    client.put(key, client.get(key).orElseThrow().valueText().replace("Running", "Failed"));
    client.delete(key);

    assertThat(list("", "")).hasSize(listed);
  }

  @Test
  void followsADefinitionToWhatAFinalizerDeletesMuchLater() {
    install();
    mark(DEFINITION);
    mark("example.com/dbs/a/main");
    mark("example.com/dbs/b/main");
    pass(600);
    delete("statefulsets/a/db", "example.com/dbs/a/main", "example.com/dbs/b/main", DEFINITION);

    assertThat(list("", "")).hasSize(1);
    undo(list("", "").get(0), lost);
  }

  @Test
  void revivesWhatAFinalizerHolds() {
    install();
    mark(DEFINITION);
    mark("example.com/dbs/a/main");
    delete("example.com/dbs/b/main");
    mark("deployments/c/web");

    assertThat(list("", "")).hasSize(1);
    Deletion stopped = list("", "").get(0);
    assertThat(undo(stopped, lost)).contains("is still being deleted");
    undo(stopped, Map.of());
    pass(60);
    delete("example.com/dbs/c/main");
    assertThat(list("", "")).hasSize(2);
  }

  @Test
  void keepsAChangeOfAnEncryptedSecretThatPrecedesItsDeletion() {
    install();
    putEncrypted("secrets/a/tls", 132);
    pass(60);
    putEncrypted("secrets/b/tls", 100);
    delete("secrets/a/tls", "secrets/b/tls");

    assertThat(undo(list("", "").get(0), lost)).contains("assumed to precede its deletion");
  }

  /** Marks and removes an object whose versions are stored in {@code encoding}. */
  private void deleteEncoded(UnaryOperator<Bytes> encoding) {
    install();
    String path = "example.com/dbs/a/other";
    Bytes key = Bytes.utf8(ROOT + path);
    put(path, "Db", "");
    Bytes live = encoding.apply(client.get(key).orElseThrow().value());
    mark(path);
    Bytes marked = encoding.apply(client.get(key).orElseThrow().value());
    client.put(key, live);
    lost.put(key.utf8(), live);
    pass(600);
    client.put(key, marked);
    client.delete(key);
    pass(1);
  }

  @Test
  void restoresACompressedObjectAsItWasBeforeItsMark() {
    deleteEncoded(CompressedObjects::deflated);

    assertThat(undo(list("", "Db").get(0), lost)).isEmpty();
  }

  @Test
  void namesAnObjectThatItCannotDecode() {
    deleteEncoded(value -> CompressedObjects.frame(7, value));

    assertThat(undo(list("", "").get(0), lost))
        .contains("dbs/a/other cannot be decoded, and returns as", "none is terminating");
  }

  @Test
  void namesTheDeletedKeysWhoseLeasesAreAlive() {
    long alive = BlockingClient.await(client.async().leases().grant(Duration.ofHours(1)));
    long ended = BlockingClient.await(client.async().leases().grant(Duration.ofHours(1)));
    client.put("/app/config/a", "1");
    client.put(Put.of("/app/config/leased", "1").withLease(alive));
    client.put(Put.of("/app/services/early", "1").withLease(alive));
    client.put(Put.of("/app/services/ended", "1").withLease(ended));
    pass(600);
    client.put(Put.of("/app/services/late", "1").withLease(alive));
    Map<String, Bytes> before = contents();
    client.delete("/app/services/early");
    client.delete(Delete.of(Interval.prefix("/app/config/")));
    client.delete(Delete.of(Interval.prefix("/app/services/")));
    BlockingClient.await(client.async().leases().revoke(ended));
    pass(1);

    Selection chosen = apply(list("", "").get(0).id());
    List<Remainder.Single> named = chosen.remainder().singles();
    assertThat(chosen.remainderNow().get().singles()).isEqualTo(named);
    assertThat(named)
        .allMatch(Remainder.Single::isDeleted)
        .extracting(it -> it.key().utf8())
        .containsExactly("/app/services/early", "/app/services/late");
    for (Remainder.Single it : named) {
      Scope key = Scope.of(Interval.of(it.key()));
      apply(Selection.of(key, cluster.at(it.revision()), present(), true), true);
    }
    assertThat(differing(before, before.keySet())).containsExactly("/app/services/ended");
  }

  @Test
  void keepsWhatChangedWhileAFinalizerHeldTheOwner() {
    install();
    String owner = "example.com/dbs/a/main";
    put("configmaps/a/db", "ConfigMap", ownedBy(owner));
    mark(owner);
    pass(10);
    put("configmaps/a/db", "ConfigMap", ownedBy(owner) + ",'changed':true");
    put("services/specs/a/db", "Service", ownedBy(owner));
    pass(100);
    put("statefulsets/a/db", "StatefulSet", ownedBy(owner) + ",'changed':true");
    delete(owner, "configmaps/a/db", "services/specs/a/db", "statefulsets/a/db");

    undo(list("", "").get(0), lost);
  }

  private void remove(String key) {
    lost.put(key, client.get(key).orElseThrow().value());
    client.delete(key);
    pass(3);
  }

  @Test
  void narrowsADeletionToAPrefix() {
    List<String> keys = List.of("/n/a/1", "/n/b/1", "/n/b/2", "/n/a/2");
    Stream.concat(keys.stream(), Stream.of("/n/c/1", "/n/c/2"))
        .forEach(key -> client.put(key, "v"));
    keys.forEach(this::remove);
    assertThat(LatestDeletion.of(cluster, ALL, present(), false).needsPreview()).isTrue();
    client.delete(Delete.of(Interval.prefix("/n/c/")));

    assertThat(list("", "")).extracting(Deletion::keys).containsExactly(6L);
    lost.keySet().removeIf(key -> key.startsWith("/n/b/"));
    undo(
        Deletions.select(
            cluster,
            Scope.of(Interval.prefix("/n/a/")),
            present(),
            list("", "").get(0).id(),
            false),
        lost);
  }

  @Test
  void restoresTheFirstValueOfAKeyThatWasDeletedTwiceInASpan() {
    client.put("/n/1", "good");
    pass(10);
    remove("/n/1");
    Stream.of("/n/1", "/n/2").forEach(key -> client.put(key, "default"));
    client.delete(Delete.of(Interval.prefix("/n/")));

    lost.put("/n/2", Bytes.utf8("default"));
    Deletions.Span span =
        new Deletions.Span(list("", "").get(1).unixSeconds(), Long.MAX_VALUE, false);
    undo(Deletions.read(cluster, ALL, present(), Long.MAX_VALUE).select(span), lost);
  }

  @Test
  void failsIfTheHistoryBeginsDuringTheDeletion() {
    Stream.of("/n/1", "/n/2").forEach(key -> client.put(key, "v"));
    remove("/n/1");
    client.compact(present().revision(), true);
    assertThat(CtlRun.of(endpoint, "undo", "purge").exit()).isZero();
    remove("/n/2");

    Selection rest = Deletions.select(cluster, ALL, present(), list("", "").get(0).id(), false);
    assertThat(new Revert(cluster, rest, present(), false).losses()).isNotEmpty();
  }

  @Test
  void aCommandKeepsItsMeaningWhenItsFirstKeyTurnsOutToBeRoutine() {
    install();
    runJob("a");
    delete("clusterroles/app");
    Deletion listed = list("", "").get(0);
    assertThat(listed.keys()).isEqualTo(3);
    IntStream.range(0, 20).forEach(i -> runJob("a"));

    undo(listed, lost);
  }

  @Test
  void restoresAClaimWithoutThePodThatAScaleDownMadeItsOwner() {
    String claim = "persistentvolumeclaims/a/data-db-0";
    put(claim, "PersistentVolumeClaim", ",'name':'data-db-0'");
    remember(claim);
    put(
        claim,
        "PersistentVolumeClaim",
        ",'name':'data-db-0','ownerReferences':[{'kind':'Pod','name':'db-0','uid':'p'}]");
    delete(claim);

    undo(list("a", "pvc").get(0), lost);
  }

  @ParameterizedTest
  @CsvSource({"1, 0, true", "60, 2, false", "3600, 0, false"})
  void asksAboutWhatWasDeletedShortlyBeforeANamespace(int pause, int candidates, boolean returns) {
    put("deployments/shop/web", "Deployment", "");
    install();
    delete("deployments/shop/web");
    lost.keySet().removeIf(key -> !returns);
    pass(pause);
    deleteNamespace();

    LatestDeletion latest = LatestDeletion.of(cluster, SHOP, present(), false);
    assertThat(latest.candidates()).hasSize(candidates);
    undo(latest.selection(), lost);
    // A second run does not turn to the earlier deletion.
    undo(LatestDeletion.of(cluster, SHOP, present(), false).selection(), Map.of());
  }

  @Test
  void restoresAPartOfADeletionAboveTheBudgetAndFails() {
    IntStream.range(0, 2 * BUDGET_BYTES / POD_BYTES)
        .forEach(i -> putEncrypted("secrets/a/" + i, POD_BYTES));
    client.delete(Delete.of(Interval.all()));
    client.compact(client.put("other", "").revision(), true);

    Revert revert =
        new Revert(
            cluster,
            Deletions.select(cluster, ALL, present(), list("", "").get(0).id(), false),
            present(),
            false);
    revert.preview(step -> {});
    assertThat(revert.write(Duration.ZERO, step -> {}, note -> {}).problems()).isNotEmpty();
    assertThat(contents()).hasSizeBetween(BUDGET_BYTES / POD_BYTES / 2, BUDGET_BYTES / POD_BYTES);
  }
}
