package io.quorate.arch;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClasspathRoots;

import java.io.IOException;
import java.lang.reflect.Modifier;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Each test runs in the gate or in exactly one suite, and each suite runs in CI. */
class SuitesTest {
  /** {@code .ci/platform-check} runs it without Maven. */
  private static final String PLATFORM_CHECK = "PlatformCheck";

  private static List<String> suites;
  private static List<Case> cases;

  /** A test method, with the simple name of its top-level class, and its tags except slow. */
  private record Case(String type, String method, Set<String> tags) {
    /** Empty for a class, and for the static nested classes that other tests run as fixtures. */
    static Stream<Case> of(TestIdentifier test) {
      if (!(test.getSource().orElse(null) instanceof MethodSource source)) {
        return Stream.empty();
      }
      Class<?> type = source.getJavaClass();
      for (; type.isMemberClass(); type = type.getEnclosingClass()) {
        if (Modifier.isStatic(type.getModifiers())) {
          return Stream.empty();
        }
      }
      Set<String> tags =
          test.getTags().stream()
              .map(TestTag::getName)
              .filter(tag -> !tag.equals("slow"))
              .collect(toSet());
      return Stream.of(new Case(type.getSimpleName(), source.getMethodName(), tags));
    }
  }

  @BeforeAll
  static void discover() throws IOException, URISyntaxException {
    suites = List.of(find("pom.xml", "<test.suites>(.*)<").get(0).split(" \\| "));
    Path classes =
        Path.of(SuitesTest.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    LauncherConfig config =
        LauncherConfig.builder().enableLauncherSessionListenerAutoRegistration(false).build();
    TestPlan plan =
        LauncherFactory.create(config)
            .discover(
                LauncherDiscoveryRequestBuilder.request()
                    .selectors(selectClasspathRoots(Set.of(classes)))
                    .build());
    cases =
        plan.getRoots().stream()
            .flatMap(engine -> plan.getDescendants(engine).stream())
            .flatMap(Case::of)
            .filter(test -> !test.type().equals(PLATFORM_CHECK))
            .toList();
  }

  @Test
  void mavenFindsEachTestByItsName() {
    assertThat(cases.stream().map(Case::type).filter(type -> !type.matches(".*(Test|IT)")))
        .as("classes whose names end in neither Test nor IT")
        .isEmpty();
  }

  @Test
  void eachTagIsASuiteAndEachSuiteHasTests() {
    assertThat(cases.stream().flatMap(test -> test.tags().stream()).distinct())
        .containsExactlyInAnyOrderElementsOf(suites);
  }

  @Test
  void noTestIsInTwoSuites() {
    assertThat(cases).filteredOn(test -> test.tags().size() > 1).isEmpty();
  }

  @Test
  void anIntegrationTestIsInASuiteUnlessTheGateListsItForMvnVerify() throws IOException {
    assertThat(
            cases.stream()
                .filter(test -> test.type().endsWith("IT") && test.tags().isEmpty())
                .map(Case::type)
                .distinct())
        .as("integration tests without the tag of a suite")
        .containsExactlyInAnyOrderElementsOf(find(".ci/gate", "^verify (.*)"));
  }

  @Test
  void browserTestsAreInTheOnlySuiteThatCompilesThem() throws IOException {
    try (Stream<Path> files =
        Files.list(Path.of("src/test/java/io/quorate/tools/console/browser"))) {
      for (Path file : files.toList()) {
        if (!find(file.toString(), "@(\\w*Test)").isEmpty()) {
          assertThat(find(file.toString(), "^@Tag\\(\"(.*)\""))
              .as("%s", file)
              .containsExactly("console");
        }
      }
    }
  }

  /** Surefire would silently run nothing for an outdated name. */
  @Test
  void allThatTheGateListsExists() throws IOException {
    Set<String> steps = Set.copyOf(find(".ci/run", "\\$\\(listed (\\S+)\\)"));
    assertThat(find(".ci/gate", "^(?!#|verify )(\\S+)")).hasSameElementsAs(steps);
    for (String bug : find(".ci/gate", "^bug (.*)")) {
      assertThat(Path.of("src/test/seeded", bug)).isRegularFile();
    }
    for (String line : find(".ci/gate", "^(?!#|bug )\\S+ (.*)")) {
      List<String> names = List.of(line.split("[#+]"));
      List<String> methods =
          cases.stream()
              .filter(test -> test.type().equals(names.get(0)))
              .map(Case::method)
              .toList();
      assertThat(methods).as(line).isNotEmpty();
      assertThat(names.subList(1, names.size())).as(line).isSubsetOf(methods);
    }
  }

  @Test
  void theScriptTheWorkflowAndTheGuideHaveEachSuite() throws IOException {
    List<String> parts = find(".ci/run", "^full_(\\S+)\\(");
    assertThat(find(".ci/run", "^full_(\\S+)\\(.* suite ")).hasSameElementsAs(suites);
    assertThat(find(".github/workflows/ci.yml", "^ +- ([a-z-]+)$")).hasSameElementsAs(parts);
    assertThat(rowsOfTheGuide("Suites")).hasSameElementsAs(parts);
  }

  @Test
  void theGuideHasEachProfile() throws IOException {
    assertThat(rowsOfTheGuide("Maven profiles"))
        .isEqualTo(find("pom.xml", "<profile>\\s*<id>(.*)<"));
  }

  /** Returns the names in the first column of the tables under a heading. */
  private static List<String> rowsOfTheGuide(String heading) throws IOException {
    String section =
        find("docs/internals/verification.md", "(?s)^## " + heading + "$(.*?)^#").get(0);
    return section
        .lines()
        .filter(row -> row.startsWith("| `"))
        .map(row -> row.split("`")[1])
        .toList();
  }

  /** Returns the first group of each match in a file. */
  private static List<String> find(String file, String regex) throws IOException {
    return Pattern.compile(regex, Pattern.MULTILINE)
        .matcher(Files.readString(Path.of(file)))
        .results()
        .map(match -> match.group(1))
        .toList();
  }
}
