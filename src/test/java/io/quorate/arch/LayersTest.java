package io.quorate.arch;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.EvaluationResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("slow")
class LayersTest {
  private static final String REAL = "io.quorate";
  private static final String BROKEN = "io.quorate.arch.violations";

  /** Generated messages violate no rule, and there are hundreds of them. */
  private static final ImportOption NO_GENERATED = location -> !location.contains("/proto/");

  private static final JavaClasses REAL_CLASSES =
      new ClassFileImporter()
          .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
          .withImportOption(NO_GENERATED)
          .importPackages(REAL);

  private static final JavaClasses BROKEN_CLASSES = new ClassFileImporter().importPackages(BROKEN);

  static Set<String> ruleNames() {
    return new Layers(REAL).rules().keySet();
  }

  @ParameterizedTest
  @MethodSource("ruleNames")
  void everyPackageKeepsTheRule(String name) {
    assertThat(REAL_CLASSES.size()).isGreaterThan(100);
    new Layers(REAL).rules().get(name).check(REAL_CLASSES);
  }

  /** Each example violates the rule that it names. */
  @ParameterizedTest
  @CsvSource({
    "imports,base.BaseImportsRaft",
    "imports,core.raft.RaftImportsMvcc",
    "imports,net.peer.LinkImportsMvcc",
    "imports,node.NodeImportsServer",
    "imports,node.NodeImportsProto",
    "imports,server.ServerImportsProto",
    "imports,server.config.ConfigImportsDataDir",
    "imports,client.ClientImportsServer",
    "imports,embedded.EmbeddedImportsClient",
    "imports,junit.JUnitImportsServer",
    "imports,unlisted.InUnlistedPackage",
    "libraries,core.auth.WritesFiles",
    "libraries,core.lease.HasExecutor",
    "libraries,core.statemachine.Logs",
    "threads,core.mvcc.StartsThread",
    "calls,core.mvcc.ReadsClock",
    "calls,core.raft.CreatesUnseededRandom",
    "calls,core.watch.UsesSetOf",
    "order,core.watch.IteratesHash",
    "jdk,net.x509.UsesLibrary",
    "handlers,server.BypassesHandler",
    "clock,client.BypassesClock.now",
    "clock,client.BypassesClock.later",
    "recipes,client.recipe.core.HasFuture",
    "pool,client.UsesCommonPool.stage",
    "pool,client.UsesCommonPool.timer",
    "pool,client.UsesCommonPool.pool",
    "lmdbjava,node.OpensTable",
    "opentelemetry,server.MakesSpan",
    "micrometer,client.NeedsOptionalLibraries",
    "spring,client.NeedsOptionalLibraries",
    "node,node.store.StoreImportsRaft",
    "jupiter,chaos.ChaosImportsJUnit"
  })
  void everyRuleCanFail(String rule, String example) {
    EvaluationResult result = new Layers(BROKEN).rules().get(rule).evaluate(BROKEN_CLASSES);
    assertThat(result.getFailureReport().getDetails())
        .anyMatch(detail -> detail.contains(BROKEN + "." + example));
  }

  @Test
  void everyRuleHasAnExampleThatBreaksIt() {
    Map<String, ArchRule> rules = new Layers(BROKEN).rules();
    assertThat(rules)
        .allSatisfy(
            (name, rule) -> assertThat(rule.evaluate(BROKEN_CLASSES).hasViolation()).isTrue());
  }

  @Test
  void theFoldersHaveNoCycle() {
    assertThat(Layers.importsAgainstTheOrder()).isEmpty();
  }

  @Test
  void subpackagesBelongToTheListedPackage() {
    Layers layers = new Layers(REAL);
    assertThat(
            List.of("core.raft.quorum", "server", "net.grpc.x", "base").stream()
                .map(name -> layers.listedPackage(REAL + "." + name)))
        .containsExactly("core.raft", "server", "net.grpc", "base");
    assertThat(layers.listedPackage("java.util")).isEmpty();
  }

  @Test
  void sourcesImportOnlyAllowedPackages() throws IOException {
    List<Path> sources;
    try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
      sources = files.filter(file -> file.toString().endsWith(".java")).toList();
    }
    assertThat(sources).hasSizeGreaterThan(100);
    List<String> forbidden = new ArrayList<>();
    for (Path file : sources) {
      new Layers(REAL)
          .forbiddenImports(Files.readString(file))
          .forEach(name -> forbidden.add(file.getFileName() + " imports " + name));
    }
    assertThat(forbidden).isEmpty();
  }

  @Test
  void seesImportsThatLeaveNoTraceInTheClassFile() {
    String source =
        """
        package io.quorate.storage.undo;
        import static io.quorate.server.Main.NAME;
        import io.quorate.base.Bytes;
        import io.quorate.chaos.history.Span;
        """;
    assertThat(new Layers(REAL).forbiddenImports(source))
        .containsExactly("io.quorate.server.Main.NAME", "io.quorate.chaos.history.Span");
  }
}
