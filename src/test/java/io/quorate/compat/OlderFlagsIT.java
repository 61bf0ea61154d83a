package io.quorate.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.platform.process.FlagVariables;
import io.quorate.server.config.GivenFlags;
import io.quorate.testkit.OlderEtcd;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A member knows each flag that the help of etcd 3.5 or 3.6 lists, with the same type. */
@Tag("etcd")
class OlderFlagsIT {
  private static final Pattern FLAG = Pattern.compile("(?m)^\\s+--([a-z0-9-]+)");

  /** A value of each type, and the words that etcd 3.7 no longer accepts. */
  private static final List<String> VALUES =
      List.of(
          "",
          "=7",
          "=5s",
          "=http://127.0.0.1:1",
          "=new",
          "=off",
          "=not-yet",
          "=proxy",
          "=exit",
          "=gone",
          "=AllBeta=true");

  /** A member skips these keys of the file without a warning. */
  private static final Set<String> SILENT_KEYS = Set.of("v2-deprecation", "discovery-fallback");

  @TempDir Path dir;

  @ParameterizedTest
  @EnumSource(names = {"V3_5_EARLY", "V3_5", "V3_6"})
  void eachFlagOfTheHelpIsKnownInAllForms(OlderEtcd etcd) throws Exception {
    List<String> names =
        FLAG.matcher(run(etcd, "--help")).results().map(name -> name.group(1)).toList();
    assertThat(names).hasSizeGreaterThan(90);
    assertThat(names).allSatisfy(name -> check(etcd, name));
  }

  private void check(OlderEtcd etcd, String name) throws IOException {
    String value = acceptedValue(etcd, name);
    assertThat(GivenFlags.read(List.of("--" + name + value), Map.of(), dir).problems()).isEmpty();

    String variable = new FlagVariables("ETCD_").name(name);
    GivenFlags given =
        GivenFlags.read(
            List.of(), Map.of(variable, value.isEmpty() ? "true" : value.substring(1)), dir);
    assertThat(given.problems()).isEmpty();
    assertThat(given.warnings()).noneMatch(warning -> warning.subject().equals(variable));

    // No flag takes a mapping, so only an unknown key passes unnoticed.
    Files.writeString(dir.resolve("c.yaml"), name + ": {}");
    given = GivenFlags.read(List.of("--config-file=c.yaml"), Map.of(), dir);
    assertThat(given.problems().size() + given.warnings().size())
        .isEqualTo(SILENT_KEYS.contains(name) ? 0 : 1);
  }

  /** With {@code --version}, etcd parses its flags and does not start. */
  private static String acceptedValue(OlderEtcd etcd, String name) throws IOException {
    for (String value : VALUES) {
      if (run(etcd, "--version", "--" + name + value).contains("etcd Version:")) {
        return value;
      }
    }
    throw new AssertionError("etcd " + etcd + " accepts none of the values for --" + name);
  }

  private static String run(OlderEtcd etcd, String... args) throws IOException {
    List<String> line = new ArrayList<>(List.of(args));
    line.add(0, etcd.program("etcd").toString());
    Process process = new ProcessBuilder(line).redirectErrorStream(true).start();
    try {
      return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    } finally {
      process.destroyForcibly();
    }
  }
}
