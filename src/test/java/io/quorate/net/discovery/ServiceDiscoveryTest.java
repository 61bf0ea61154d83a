package io.quorate.net.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.quorate.net.dns.StubDns;
import io.quorate.net.urls.EtcdUrl;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServiceDiscoveryTest {
  private static final String PODS = "/api/v1/namespaces/%s/pods?labelSelector=%s";
  private static final String KUBERNETES = "pekko.discovery.kubernetes-api.";

  /** The pods 1 and 2 run. The others are pending, terminating and without an address. */
  private static final String POD_LIST =
      """
      {"items": [
        {"spec": {"containers": [{"ports": [{"name": "client", "containerPort": 1}]},
                                 {"ports": [{"name": "peer", "containerPort": 2380}]}]},
         "status": {"podIP": "127.0.0.1", "phase": "Running",
                    "containerStatuses": [{"name": "store", "state": {"running": {}}}]}},
        {"spec": {"containers": [{"ports": [{"name": "peer", "containerPort": 7}]}]},
         "status": {"podIP": "127.0.0.2", "phase": "Running",
                    "containerStatuses": [{"name": "store", "state": {"waiting": {}}}]}},
        {"status": {"podIP": "127.0.0.3", "phase": "Pending"}},
        {"metadata": {"deletionTimestamp": "2026-01-01T00:00:00Z"},
         "status": {"podIP": "127.0.0.4", "phase": "Running"}},
        {"status": {"phase": "Running"}}]}
      """;

  @TempDir Path folder;

  private Config base = DiscoverySettings.load().config();
  private Map<String, String> env = Map.of();

  private List<String> find(String method, String service, int size, String... settings)
      throws DiscoveryException {
    Config config =
        ConfigFactory.parseString(String.join("\n", settings))
            .withFallback(
                ConfigFactory.parseMap(
                    Map.of("quorate.discovery.resolv-conf", folder.resolve("none").toString())))
            .withFallback(base);
    EtcdUrl own = new EtcdUrl("http", "127.0.0.1", 2380, "http://127.0.0.1:2380");
    return new ServiceDiscovery(DiscoverySettings.of(config), "me", own)
        .find(new ServiceDiscovery.Query(method, service, size), env).stream()
            .map(DiscoveredPeer::toString)
            .toList();
  }

  private StubKubernetes kubernetes(String namespace, String selector) throws Exception {
    StubKubernetes api = new StubKubernetes(folder.resolve("kubernetes"));
    api.answers(PODS.formatted(namespace, selector), () -> POD_LIST);
    base = api.settings().config();
    env = api.environment();
    return api;
  }

  @Test
  void readsEndpointsWithAndWithoutAPort() throws Exception {
    String endpoints = "[{host = \"127.0.0.2\", port = 7}, {host = \"127.0.0.1\"}]";
    assertThat(
            find(
                "config",
                "a.b",
                2,
                "pekko.discovery.config.services.\"a.b\".endpoints=" + endpoints))
        .containsExactly("me=http://127.0.0.1:2380", "127-0-0-2=http://127.0.0.2:7");
  }

  @Test
  void namesAnInvalidEndpointAtOnce() {
    assertThatThrownBy(
            () -> find("config", "q", 1, "pekko.discovery.config.services.q.endpoints=[{}]"))
        .isInstanceOf(DiscoveryException.class)
        .hasMessageContainingAll("invalid configuration", "'host'");
  }

  @Test
  void looksUpAddressesOrSrvRecords() throws Exception {
    try (StubDns dns = new StubDns()) {
      dns.a("q.test", "127.0.0.2").a("q.test", "127.0.0.1");
      dns.srv("_peer._tcp.q.test", 0, "a.q.test.", 2380).a("a.q.test", "127.0.0.1");
      dns.srv("_peer._tcp.q.test", 0, "b.q.test.", 7).a("b.q.test", "127.0.0.2");
      String server = "quorate.discovery.dns-server = \"" + dns.server() + "\"";
      assertThat(find("dns", "q.test", 2, server))
          .containsExactly("me=http://127.0.0.1:2380", "127-0-0-2=http://127.0.0.2:2380");
      assertThat(find("dns", "_peer._tcp.q.test", 2, server))
          .containsExactly("me=http://a.q.test:2380", "b=http://b.q.test:7");
    }
  }

  @Test
  void listsRunningPodsUnderTheirDnsNames() throws Exception {
    try (StubKubernetes _ = kubernetes(StubKubernetes.NAMESPACE, "app%3Dq")) {
      String domain = "." + StubKubernetes.NAMESPACE + ".pod.cluster.local:";
      String me = "me=http://127-0-0-1" + domain + 2380;
      assertThat(find("kubernetes-api", "q", 2))
          .containsExactly(me, "127-0-0-2=http://127-0-0-2" + domain + 2380);
      assertThat(find("kubernetes-api", "_peer._tcp.q", 2))
          .containsExactly(me, "127-0-0-2=http://127-0-0-2" + domain + 7);
    }
  }

  @Test
  void selectsPodsAsTheSettingsSay() throws Exception {
    try (StubKubernetes _ = kubernetes("other", "tier%3Ddb%2Cname%3Dq")) {
      assertThat(
              find(
                  "kubernetes-api",
                  "q",
                  1,
                  KUBERNETES + "pod-namespace = other",
                  KUBERNETES + "pod-label-selector = \"tier=db,name=%s\"",
                  KUBERNETES + "container-name = store",
                  KUBERNETES + "use-raw-ip = true"))
          .containsExactly("me=http://127.0.0.1:2380");
    }
  }

  @Test
  void namesTheLastFailure() throws Exception {
    try (StubKubernetes _ = kubernetes("other", "app%3Dq")) {
      assertThatThrownBy(() -> find("kubernetes-api", "q", 2, "quorate.discovery.within = 1s"))
          .hasMessageStartingWith("--discovery-method=kubernetes-api found 0 members of q")
          .hasMessageContaining("cannot list the pods: 403");
    }
  }
}
