package io.quorate.node.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StartLimitTest {
  private static final StartLimit.Programs MISSING =
      line -> {
        throw new IOException("no such file");
      };

  private static StartLimit ofPod(String probes) {
    return StartLimit.find(Map.of(StartLimit.PROBES, probes.replace('\'', '"')), MISSING)
        .orElseThrow();
  }

  private static StartLimit ofUnit(String version, String timeout) {
    String units =
        "TimeoutStartUSec=1s\nId=cron.service\nInvocationID=aa\n\n"
            + "TimeoutStartUSec=%s\nId=etcd3.service\nInvocationID=bb\n".formatted(timeout);
    return StartLimit.find(
            Map.of("NOTIFY_SOCKET", "/notify", "INVOCATION_ID", "bb"),
            line -> line.contains("-pVersion") ? "Version=" + version + "\n" : units)
        .orElseThrow();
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
  void theTimeoutOfAUnitIsALimitOnlyIfSystemdCannotExtendIt() {
    assertThat(ofUnit("252.31-1~deb12u1", "1min 30s").obstacle(99_999)).isEmpty();
    assertThat(ofUnit("232", "infinity").obstacle(99_999)).isEmpty();
    assertThat(ofUnit("232", "1min 30s 500ms").obstacle(50).orElseThrow())
        .startsWith("etcd3.service allows 90 s")
        .endsWith("raise its TimeoutStartSec by at least 10");
  }

  @Test
  void whatCannotBeReadIsUnknown() {
    for (Map<String, String> env :
        List.of(
            Map.<String, String>of(),
            Map.of("NOTIFY_SOCKET", "/notify"),
            Map.of(StartLimit.PROBES, "{"))) {
      assertThat(StartLimit.find(env, MISSING)).isEqualTo(Optional.empty());
    }
  }
}
