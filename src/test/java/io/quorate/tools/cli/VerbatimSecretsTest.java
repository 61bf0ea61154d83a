package io.quorate.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.chaos.ChaosMain;
import io.quorate.platform.process.CommandRunner;
import io.quorate.server.config.GivenFlags;
import io.quorate.tools.bench.BenchMain;
import io.quorate.tools.utl.UtlMain;
import java.lang.reflect.AnnotatedElement;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import tools.jackson.databind.node.StringNode;

/** No parser of flags, variables or files changes a secret. {@link VerbatimSecretsIT} logs in. */
class VerbatimSecretsTest {
  private static final List<String> DISCOVERY =
      List.of("--discovery-token=t", "--discovery-endpoints=127.0.0.1:1", "--discovery-user=root");

  @TempDir Path temp;

  static List<String> secrets() {
    return List.of(
        "Pa$$w0rd",
        "x${y}z",
        "${env:PATH}",
        "@pom.xml",
        "\"a\"",
        " a ",
        "a\\tb\\",
        "a,b=c:d #e",
        "=a",
        "-h",
        "--help",
        "backup",
        "0123",
        "%s%n");
  }

  /** Picocli interpolates a default value again after it has inserted a variable. */
  @ParameterizedTest
  @MethodSource("tools")
  void noTextComesFromAnInterpolatedDefault(CommandLine tool) {
    assertThat(commands(tool).flatMap(one -> one.getCommandSpec().options().stream()))
        .filteredOn(option -> !option.typeInfo().isBoolean())
        .isNotEmpty()
        .allSatisfy(option -> assertThat(declaredDefault(option)).doesNotContain("$"));
  }

  static Stream<CommandLine> tools() {
    return Stream.of(
        UtlMain.commandLine(), new CommandLine(BenchMain.class), new CommandLine(ChaosMain.class));
  }

  private static Stream<CommandLine> commands(CommandLine root) {
    return Stream.concat(
        Stream.of(root),
        root.getSubcommands().values().stream().flatMap(VerbatimSecretsTest::commands));
  }

  private static String declaredDefault(OptionSpec option) {
    return ((AnnotatedElement) option.userObject())
        .getAnnotation(CommandLine.Option.class)
        .defaultValue();
  }

  @ParameterizedTest
  @MethodSource("secrets")
  void aFlagOfPicocliKeepsItsValue(String secret) {
    assertThat(parsed("--password", "backup", "--password", secret)).isEqualTo(secret);
    assertThat(parsed("--password", "--password=" + secret, "backup")).isEqualTo(secret);
    assertThat(
            parsed("--from-user", "migrate", "--from=a", "--to=b", "--from-user", "root:" + secret))
        .isEqualTo("root:" + secret);
  }

  private static String parsed(String flag, String... args) {
    List<String> values = new ArrayList<>(List.of("not parsed"));
    CommandLine line = UtlMain.commandLine();
    line.setExecutionStrategy(result -> {
      values.set(0, result.subcommand().matchedOptionValue(flag, "not matched"));
      return 0;
    });
    line.setParameterExceptionHandler((e, given) -> {
      values.set(0, e.toString());
      return 1;
    });
    CommandRunner.execute(line, args);
    return values.get(0);
  }

  @ParameterizedTest
  @MethodSource("secrets")
  void aMemberKeepsThePasswordOfItsRegistry(String secret) throws Exception {
    List<String> flags = new ArrayList<>(DISCOVERY);
    assertThat(password(flags, Map.of("ETCD_DISCOVERY_PASSWORD", secret))).isEqualTo(secret);
    flags.addAll(List.of("--discovery-password", secret));
    assertThat(password(flags, Map.of())).isEqualTo(secret);
    Path file =
        Files.writeString(
            temp.resolve("etcd.yaml"),
            """
            discovery-token: t
            discovery-endpoints: 127.0.0.1:1
            discovery-user: root
            discovery-password: %s
            """
                .formatted(StringNode.valueOf(secret)));
    assertThat(password(List.of("--config-file=" + file), Map.of())).isEqualTo(secret);
  }

  private String password(List<String> flags, Map<String, String> variables) throws Exception {
    GivenFlags given = GivenFlags.read(flags, variables, temp);
    given.throwFirstProblem();
    return given
        .resolver()
        .resolve()
        .bootstrap()
        .registry()
        .orElseThrow()
        .login()
        .orElseThrow()
        .password();
  }
}
