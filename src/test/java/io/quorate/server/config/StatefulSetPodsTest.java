package io.quorate.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.net.discovery.PodOrdinals;
import io.quorate.net.urls.EtcdUrl;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StatefulSetPodsTest {
  private static StatefulSetPods pod(int ordinal) throws Exception {
    String name = "q-1-" + ordinal;
    return StatefulSetPods.of("q-1", name, urls("https://" + name + ".peers.ns.svc:2380"));
  }

  private static List<EtcdUrl> urls(String list) throws Exception {
    return EtcdUrl.parseList(list);
  }

  @Test
  void derivesPeerUrlsOfOtherPodsFromItsOwn() throws Exception {
    assertThat(pod(1).others(new PodOrdinals(0, 3)))
        .containsExactly("https://q-1-0.peers.ns.svc:2380", "https://q-1-2.peers.ns.svc:2380");
    assertThat(EtcdUrl.texts(pod(0).urls(12))).containsExactly("https://q-1-12.peers.ns.svc:2380");
  }

  @ParameterizedTest
  @CsvSource({
    "https://q-1-3.peers.ns.svc:2380,3",
    "https://q-1-0.peers.ns.svc:2380,0",
    "https://q-1-10.peers.ns.svc:2380,10",
    "http://q-1-3.peers.ns.svc:2380,-1",
    "https://q-1-3.peers.ns.svc:2381,-1",
    "https://q-1-3.others.ns.svc:2380,-1",
    "https://q-1-03.peers.ns.svc:2380,-1",
    "https://q-1-x.peers.ns.svc:2380,-1",
    "https://q-2-3.peers.ns.svc:2380,-1",
    "https://evil/q-1-3.peers.ns.svc:2380,-1",
  })
  void matchesOnlyUrlsOfItsPods(String url, int ordinal) throws Exception {
    assertThat(pod(1).ordinalOf(List.of(url)).orElse(-1)).isEqualTo(ordinal);
  }

  @Test
  void matchesOnlyWhenAllUrlsAreOfThePod() throws Exception {
    StatefulSetPods two = StatefulSetPods.of("q", "q-0", urls("http://q-0.a:1,http://q-0.b:2"));
    assertThat(two.ordinalOf(List.of("http://q-4.b:2", "http://q-4.a:1"))).hasValue(4);
    assertThat(two.ordinalOf(List.of("http://q-4.a:1"))).isEmpty();
    assertThat(two.ordinalOf(List.of("http://q-4.a:1", "http://q-5.b:2"))).isEmpty();
    assertThat(two.ordinalOf(List.of())).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"q", "q-", "q-x", "q-01", "q--1", "p-0", "q-10000", "q-1-0"})
  void refusesNamesThatAreNoPods(String name) {
    assertThatThrownBy(() -> StatefulSetPods.of("q", name, urls("http://" + name + ".a:1")))
        .isInstanceOf(ConfigException.class)
        .hasMessage(
            "--stateful-set is \"q\", but --name is \""
                + name
                + "\", which is not one of its pods q-0, q-1, ...");
  }

  /** Released manifests have only a wildcard in their certificates, and no flag for the check. */
  @Test
  void podsCheckAddressesOnlyOnRequest(@TempDir Path dir) throws Exception {
    String pod = "name: q-0\nstateful-set: q\ninitial-advertise-peer-urls: http://q-0.a:2380\n";
    String check = "peer-transport-security: {skip-client-san-verification: false}";
    assertThat(skipsAddressCheck(pod, dir)).isTrue();
    assertThat(skipsAddressCheck(pod + check, dir)).isFalse();
    assertThat(skipsAddressCheck("name: a", dir)).isFalse();
  }

  private static boolean skipsAddressCheck(String yaml, Path dir) throws Exception {
    Path file = Files.writeString(dir.resolve("c.yaml"), yaml);
    ServerConfig config =
        new ConfigResolver(YamlFile.read(file.toString(), new Findings()), true, dir).resolve();
    return config.urls().peerSecurity().settings().trust().skipsAddressCheck();
  }

  @Test
  void refusesUrlsWithoutTheName() {
    assertThatThrownBy(() -> StatefulSetPods.of("q", "q-1", urls("http://10.0.0.1:2380")))
        .hasMessage(
            "--stateful-set needs URLs that begin with the name of the pod, but"
                + " --initial-advertise-peer-urls has http://10.0.0.1:2380");
    assertThatThrownBy(() -> StatefulSetPods.of("q", "q-1", urls("http://q-10.a:2380")))
        .hasMessageContaining("q-10.a");
  }
}
