package io.quorate.node.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StartLimitTest {
  private static StartLimit ofPod(String probes) {
    return StartLimit.find(Map.of(StartLimit.PROBES, probes.replace('\'', '"'))).orElseThrow();
  }

  @Test
  void namesTheThresholdOfAStartupProbeThatWaitsForReadiness() {
    StartLimit limit =
        ofPod(
            "{'startupProbe': {'httpGet': {'path': '/readyz'}, 'initialDelaySeconds': 10,"
                + " 'failureThreshold': 24}, 'livenessProbe': {'httpGet': {'path': '/livez'}}}");
    assertThat(limit.obstacle(125)).isEmpty();
    assertThat(limit.obstacle(301).orElseThrow())
        .startsWith("the startupProbe allows 250 s, but the takeover may take 602 s")
        .endsWith("raise its failureThreshold by at least 36");
  }

  @Test
  void onlyAProbeThatTheStartingMemberFailsIsALimit() {
    String live = "{'httpGet': {'path': '/livez'}}";
    assertThat(ofPod("{'startupProbe': null, 'livenessProbe': " + live + "}").obstacle(99_999))
        .isEmpty();
    assertThat(ofPod("{'startupProbe': " + live + ", 'livenessProbe': {'exec': {}}}").describe())
        .isEqualTo("the livenessProbe allows 30 s");
  }

  @Test
  void systemdSetsNoLimit() {
    StartLimit limit = StartLimit.find(Map.of("NOTIFY_SOCKET", "/notify")).orElseThrow();
    assertThat(limit.obstacle(99_999)).isEmpty();
  }

  @Test
  void whatCannotBeReadIsUnknown() {
    for (Map<String, String> env :
        List.of(Map.<String, String>of(), Map.of(StartLimit.PROBES, "{"))) {
      assertThat(StartLimit.find(env)).isEqualTo(Optional.empty());
    }
  }
}
