package io.quorate.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.flags.Flag;
import io.quorate.flags.FlagValues;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EnvironmentTest {

  private static FlagValues apply(Map<String, String> env, String... args) throws Exception {
    FlagValues values = CommandLine.parse(List.of(args)).values();
    Findings findings = new Findings();
    Environment.apply(env, values, findings);
    findings.throwFirstProblem();
    return values;
  }

  @Test
  void variablesSetFlags() throws Exception {
    FlagValues values = apply(Map.of("ETCD_SNAPSHOT_COUNT", "7", "ETCD_NAME", "n", "NAME", "no"));
    assertThat(values.number(Flag.SNAPSHOT_COUNT)).isEqualTo(7);
    assertThat(values.text(Flag.NAME)).isEqualTo("n");
  }

  @Test
  void flagsOfQuorateHaveVariablesToo() throws Exception {
    FlagValues values = apply(Map.of("ETCD_AUTO_PROMOTE", "true", "ETCD_PRE_VOTE", "0"));
    assertThat(values.isTrue(Flag.AUTO_PROMOTE)).isTrue();
    assertThat(values.isTrue(Flag.PRE_VOTE)).isFalse();
  }

  @Test
  void ignoresEmptyVariables() throws Exception {
    assertThat(apply(Map.of("ETCD_NAME", "")).isSet(Flag.NAME)).isFalse();
  }

  @Test
  void flagAndVariableTogetherAreRefused() {
    assertThatThrownBy(() -> apply(Map.of("ETCD_NAME", "x"), "--name=y"))
        .hasMessageContaining("conflicting environment variable \"ETCD_NAME\" is shadowed");
  }

  @Test
  void badValueIsRefusedInTheWordsOfEtcd() {
    assertThatThrownBy(() -> apply(Map.of("ETCD_SNAPSHOT_COUNT", "x")))
        .hasMessage("invalid value \"x\" for ETCD_SNAPSHOT_COUNT: parse error");
  }

  @Test
  void warnsOfUnknownVariables() throws Exception {
    FlagValues values = CommandLine.parse(List.of()).values();
    Map<String, String> env =
        Map.of("ETCD_FOO", "x", "ETCD_VERSION", "y", "ETCDCTL_API", "3", "GOFAIL_HTTP", "z");
    Findings findings = new Findings();
    Environment.apply(env, values, findings);
    assertThat(findings.notices()).hasSize(2);
    assertThat(values.isTrue(Flag.VERSION)).isFalse();
  }
}
