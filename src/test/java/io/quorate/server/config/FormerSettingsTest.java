package io.quorate.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.flags.FeatureGates;
import io.quorate.flags.FormerFlag;
import io.quorate.platform.process.FlagVariables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FormerSettingsTest {
  @TempDir Path dir;

  private GivenFlags line(String... args) {
    return GivenFlags.read(List.of(args), Map.of(), dir);
  }

  private GivenFlags variable(String key, String value, String... args) {
    return GivenFlags.read(List.of(args), Map.of(new FlagVariables("ETCD_").name(key), value), dir);
  }

  private GivenFlags file(String text) throws IOException {
    return line("--config-file=" + Files.writeString(dir.resolve("c.yaml"), text));
  }

  private List<GivenFlags> allForms(String key, String value, String yaml) throws IOException {
    return List.of(line("--" + key + "=" + value), variable(key, value), file(key + ": " + yaml));
  }

  private static ServerConfig config(GivenFlags given) throws ConfigException {
    given.throwFirstProblem();
    return given.resolver().resolve();
  }

  @ParameterizedTest
  @CsvSource({
    "watch-progress-notify-interval, 5s, 5000000000",
    "compaction-batch-limit, 7, 7",
    "enable-distributed-tracing, true, true",
    "peer-skip-client-san-verification, true, true"
  })
  void formerNameHasTheEffectOfItsSuccessor(String key, String value, String yaml)
      throws Exception {
    ServerConfig expected = config(line("--" + key + "=" + value));
    assertThat(expected).isNotEqualTo(config(line()));
    for (GivenFlags given : allForms("experimental-" + key, value, yaml)) {
      assertThat(config(given)).isEqualTo(expected);
      assertThat(given.warnings())
          .extracting(FlagNotice::text)
          .containsExactly("--experimental-" + key + " is read as --" + key);
    }
  }

  @Test
  void formerFlagsAddToTheFeatureGates() throws Exception {
    for (FormerFlag flag : FormerFlag.ALL) {
      if (flag instanceof FormerFlag.Gate gate) {
        GivenFlags given =
            line(
                "--" + gate.key(),
                "--experimental-enable-lease-checkpoint",
                "--feature-gates=AllBeta=false,PriorityRequest=true");
        assertThat(config(given).metrics().features())
            .filteredOn(FeatureGates.Feature::enabled)
            .extracting(FeatureGates.Feature::name)
            .containsOnly(gate.gate(), "LeaseCheckpoint", "PriorityRequest");
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "experimental-compaction-batch-limit, 7, --compaction-batch-limit=8",
    "experimental-compaction-batch-limit, 7, --experimental-compaction-batch-limit=8",
    "experimental-initial-corrupt-check, true, --feature-gates=InitialCorruptCheck=false",
    "discovery, http://127.0.0.1:1/x, --initial-cluster=default=http://127.0.0.1:2"
  })
  void formerVariableYieldsToAFlag(String key, String value, String flag) throws Exception {
    GivenFlags given = variable(key, value, flag);
    assertThat(config(given)).isEqualTo(config(line(flag)));
    assertThat(given.warnings()).extracting(FlagNotice::kind).contains(FlagNotice.Kind.IGNORED);
  }

  @ParameterizedTest
  @CsvSource({
    "experimental-compaction-batch-limit, x",
    "experimental-compact-hash-check-time, 0",
    "experimental-distributed-tracing-sampling-rate, -1",
    "experimental-enable-lease-checkpoint-persist, true",
    "experimental-memory-mlock, true",
    "enable-v2, true",
    "proxy, off",
    "proxy, http://127.0.0.1:1"
  })
  void unusableVariableOrKeyOnlyCausesAWarning(String key, String value) throws Exception {
    for (GivenFlags given : List.of(variable(key, value), file(key + ": " + value))) {
      assertThat(config(given)).isEqualTo(config(line()));
      assertThat(given.warnings())
          .extracting(FlagNotice::kind)
          .containsExactly(FlagNotice.Kind.IGNORED);
    }
  }

  @Test
  void malformedValueOnTheCommandLineIsRefused() {
    assertThatThrownBy(() -> config(line("--experimental-corrupt-check-time", "x")))
        .hasMessage("invalid value \"x\" for flag -experimental-corrupt-check-time: parse error");
  }

  @ParameterizedTest
  @CsvSource({
    "proxy, on, member/identity",
    "proxy, readonly, member/snap/db",
    "discovery, http://127.0.0.1:1/x, member/identity",
    "discovery, http://127.0.0.1:1/x, member/snap/db"
  })
  void proxyAndDiscoveryAreRefusedOnlyWithoutData(String key, String value, String data)
      throws Exception {
    List<GivenFlags> forms = allForms(key, value, "'" + value + "'");
    for (GivenFlags given : forms) {
      assertThatThrownBy(() -> config(given)).hasMessageContaining("Quorate has no v2 " + key);
    }
    Files.createDirectories(dir.resolve("default.quorate/member/snap"));
    Files.createFile(dir.resolve("default.quorate").resolve(data));
    for (GivenFlags given : forms) {
      assertThat(config(given)).isEqualTo(config(line()));
    }
    assertThat(config(variable(key, value, "--listen-client-urls=http://localhost:2379")))
        .isEqualTo(config(line()));
  }

  @Test
  void formerValuesAreAccepted() throws Exception {
    GivenFlags given =
        line(
            "--v2-deprecation=not-yet",
            "--discovery-fallback=proxy",
            "--log-level=Warn",
            "--auto-compaction-mode=",
            "--auto-compaction-retention=1");
    assertThat(config(given)).isEqualTo(config(line()));
    assertThat(given.resolver().logging().level()).isEqualTo(ServerConfig.LogLevel.WARN);
  }

  @Test
  void placeholdersInTheFileMeanTheDefaults() throws Exception {
    GivenFlags given =
        file("{self-signed-cert-validity: 0, host-whitelist: '', log-outputs: [], discovery: ''}");
    assertThat(config(given)).isEqualTo(config(line()));
    assertThat(given.resolver().logging()).isEqualTo(line().resolver().logging());
  }
}
