package io.quorate.tools.revert;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.client.Client;
import io.quorate.client.Delete;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import io.quorate.client.blocking.BlockingClient;
import io.quorate.embedded.Quorate;
import io.quorate.embedded.QuorateOptions;
import io.quorate.tools.ctl.CtlRun;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Objects in JSON, with the test in the role of the controllers. */
@Tag("slow")
class NamespaceRevertTest {
  private static final Scope SHOP = Scope.of(new KubernetesNamespace("/registry", "shop"));
  private static final String ENDING = ",'deletionTimestamp':'2026-01-01T00:00:00Z'";
  private static final String FINALIZED = ",'spec':{'finalizers':['kubernetes']}";

  private final Quorate server =
      Quorate.start(
          QuorateOptions.defaults()
              .withFlags(
                  "--unsafe-no-fsync",
                  "--undo-exclude-keys=/registry/events/,/registry/secrets/vault/"));
  private final String endpoint = server.endpoints().get(0).toString();
  private final BlockingClient client = Client.at(endpoint).open().blocking();
  private final ClusterTimeline cluster =
      new ClusterTimeline(
          client.async(),
          () -> {
            throw new AssertionError("nothing is compacted");
          });

  @AfterEach
  void stop() {
    client.async().close();
    server.close();
  }

  private long put(String path, String kind, String uid, String metadata, String rest) {
    String name = path.substring(path.lastIndexOf('/') + 1);
    String json =
        "{'kind':'%s','metadata':{'name':'%s','uid':'%s'%s}%s}"
            .formatted(kind, name, uid, metadata, rest);
    return client.put("/registry/" + path, json.replace('\'', '"')).revision();
  }

  private static String ownedBy(String uid) {
    return ",'ownerReferences':[{'uid':'%s','controller':true}]".formatted(uid);
  }

  private long delete(String path) {
    return client.delete(Delete.of(Interval.prefix("/registry/" + path))).revision();
  }

  private List<KeyValue> read(String path) {
    return client.range(Range.prefix("/registry/" + path)).kvs();
  }

  private long createShop() {
    put("namespaces/shop", "Namespace", "n", "", FINALIZED);
    put("serviceaccounts/shop/default", "ServiceAccount", "a", "", "");
    put("deployments/shop/web", "Deployment", "d", "", "");
    put("replicasets/shop/web-1", "ReplicaSet", "r", ownedBy("d"), "");
    put("pods/shop/web-1-a", "Pod", "p", ownedBy("r"), ",'status':{'phase':'Running'}");
    return put("secrets/shop/login", "Secret", "s", "", "");
  }

  private Revert revertTo(long revision) {
    KeyState present = cluster.present(SHOP.keys());
    return new Revert(
        cluster, Selection.of(SHOP, cluster.at(revision), present, false), present, false);
  }

  @Test
  void previewWarnsBeforeItDeletesANamespace() {
    long before = client.put("other", "").revision();
    createShop();

    CtlRun run = CtlRun.of(endpoint, "revert", "--namespace=shop", "--rev=" + before, "--exact");
    assertThat(run.out() + run.err())
        .contains("use kubectl delete namespace")
        .doesNotContain("No such key");
  }

  @Test
  void oneCommandBringsItBackAfterACompactionWithoutItsRunningPods() {
    createShop();
    IntStream.range(0, 6)
        .forEach(i ->
            put(
                "configmaps/shop/c" + i,
                "ConfigMap",
                "c" + i,
                "",
                ",'x':'" + "x".repeat(200_000) + "'"));
    put("namespaces/shop", "Namespace", "n", ENDING, FINALIZED);
    delete("secrets/");
    put("namespaces/shop", "Namespace", "n", ENDING, "");
    client.compact(delete(""), true);

    CtlRun run = CtlRun.of(endpoint, "revert", "--namespace=shop", "--settle=0s", "--yes");
    assertThat(run.out()).as(run.err()).contains("6  ConfigMap").endsWith("11 objects are back.\n");
    assertThat(read("pods/")).isEmpty();
    long created = read("namespaces/").get(0).modRevision();
    assertThat(read("")).hasSize(11).allMatch(kv -> kv.modRevision() <= created);
    assertThat(read("serviceaccounts/").get(0).modRevision()).isEqualTo(created);

    put("secrets/shop/login", "Secret", "s", "", ",'rotated':true");
    delete("secrets/");
    assertThat(CtlRun.of(endpoint, "revert", "--namespace=shop", "--settle=0s", "--yes").exit())
        .isZero();
    assertThat(read("secrets/").get(0).valueText()).contains("rotated");
  }

  @Test
  void failsIfAPartOfItIsExcluded() {
    put("namespaces/vault", "Namespace", "v", "", FINALIZED);
    long active = put("secrets/vault/key", "Secret", "k", "", "");
    put("namespaces/vault", "Namespace", "v", ENDING, FINALIZED);
    Stream.of("secrets/vault/", "namespaces/vault").forEach(this::delete);
    client.compact(delete(""), true);

    assertThat(CtlRun.of(endpoint, "undo", "list").out())
        .containsPattern(active + " +1 +namespace vault");
    CtlRun partial = CtlRun.of(endpoint, "revert", "--namespace=vault", "--settle=0s", "--yes");
    assertThat(partial.exit()).isOne();
    assertThat(partial.err()).contains("excludes \"/registry/secrets/vault/\"");
  }

  @Test
  void stopsADeletionAndRepairsWhatTheControllersDoMeanwhile() {
    long then = createShop();
    List<Bytes> before = read("").stream().map(KeyValue::value).toList();
    put("namespaces/shop", "Namespace", "n", ENDING, FINALIZED);
    put("deployments/shop/web", "Deployment", "d", ENDING, "");
    delete("serviceaccounts/");
    Revert revert = revertTo(then);
    revert.preview(step -> {});
    put("namespaces/shop", "Namespace", "n", ENDING, FINALIZED + ",'status':{}");

    Consumer<String> controllers =
        note -> {
          if (note.startsWith("Stopping")) {
            put("serviceaccounts/shop/default", "ServiceAccount", "another", "", "");
          } else if (note.startsWith("Checking")) {
            delete("secrets/");
            put("namespaces/shop", "Namespace", "n", "", "");
          }
        };
    assertThat(revert.write(Duration.ZERO, step -> {}, controllers).problems()).isEmpty();
    assertThat(read("")).map(KeyValue::value).isEqualTo(before);
  }

  @Test
  void failsForARevisionAtWhichAnObjectWasTerminating() {
    createShop();
    long late = put("deployments/shop/web", "Deployment", "d", ENDING, "");
    delete("deployments/");

    CtlRun run = CtlRun.of(endpoint, "revert", "--namespace=shop", "--rev=" + late, "--yes");
    assertThat(run.exit()).isOne();
    assertThat(run.err())
        .contains("1 object was already being deleted, such as /registry/deployments/shop/web");
  }

  @Test
  void namesWhatDoesNotStay() {
    long then = createShop();
    delete("");
    Revert revert = revertTo(then);
    revert.preview(step -> {});
    // Each round finds another one missing.
    Deque<String> victims = new ArrayDeque<>(List.of("secrets/", "deployments/"));
    Consumer<String> collector =
        note -> {
          victims.add(victims.remove());
          delete(victims.element());
        };
    assertThat(revert.write(Duration.ZERO, step -> {}, collector).problems())
        .singleElement()
        .asString()
        .endsWith("deleted again: /registry/secrets/shop/login");
  }

  @Test
  void warnsOfWhatTheStoreShows() {
    createShop();
    String service = ",'spec':{'clusterIP':'10.0.0.7','ports':[{'nodePort':30007}]}";
    put("services/specs/shop/web", "Service", "v", "", service);
    put("example.com/shops/shop/main", "Shop", "m", "", "");
    put("deployments/shop/web", "Deployment", "d", ownedBy("m"), "");
    long then =
        put("persistentvolumeclaims/shop/data", "Claim", "c", "", ",'spec':{'volumeName':'pv1'}");
    delete("");
    put("services/specs/other/web", "Service", "w", "", service);
    put("namespaces/shop", "Namespace", "again", "", FINALIZED);
    assertThat(String.join("\n", revertTo(then).preview(step -> {}).warnings()))
        .hasLineCount(7)
        .contains(
            "keys that were created again (1)",
            "namespace shop was created again",
            "definition of shops.example.com",
            "garbage collector",
            "volume pv1 of claim data is gone",
            "cluster IP 10.0.0.7",
            "node port 30007 of service shop/web now belongs to other/web");
  }

  @Test
  void marksItsNodePortsAsTaken() {
    createShop();
    long then =
        put(
            "services/specs/shop/web",
            "Service",
            "v",
            "",
            ",'spec':{'ports':[{'nodePort':30009}]}");
    delete("");
    String head = "k8s\0\n\25\n\2v1\22\17RangeAllocation\22";
    client.put("/registry/ranges/servicenodeports", head + "\20\22\01330000-32767\32\1\1");
    Revert revert = revertTo(then);
    revert.preview(step -> {});
    revert.write(Duration.ZERO, step -> {}, note -> {});
    assertThat(read("ranges/").get(0).valueText())
        .isEqualTo(head + "\21\22\01330000-32767\32\2\2\1");
  }
}
