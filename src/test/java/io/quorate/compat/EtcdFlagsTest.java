package io.quorate.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.flags.Flag;
import io.quorate.flags.Flag.Support;
import io.quorate.flags.FormerFlag;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * {@code compat/flags.txt} names a test for each flag, and the manual agrees with {@link Flag}.
 * {@code SeededFlagsIT} shows that these tests see the effects of their flags.
 */
class EtcdFlagsTest {
  private static final Path PAGE = Path.of("docs/reference/flags.md");
  private static final String WITHOUT_EFFECT = "## Flags without effect";
  private static final String FORMER = "## Flags of etcd 3.5 and 3.6";
  private static final Pattern FLAG = Pattern.compile("`--([a-z0-9-]+)`");

  private static List<EtcdFlags.Row> rows;

  @BeforeAll
  static void read() throws Exception {
    rows = EtcdFlags.all();
  }

  @Test
  void eachFlagHasOneTest() {
    assertThat(flags(Support.SUPPORTED, Support.WITHOUT_EFFECT)).as("flags of etcd").hasSize(113);
    assertThat(rows)
        .extracting(EtcdFlags.Row::flag)
        .containsExactlyInAnyOrderElementsOf(
            flags(Support.SUPPORTED, Support.WITHOUT_EFFECT, Support.QUORATE_ONLY)
                .map(Flag::key)
                .toList());
  }

  @Test
  void pageShowsTypeAndDefaultOfEachEffectiveFlag() throws Exception {
    String page = Files.readString(PAGE);
    List<String> shown =
        page.substring(0, page.indexOf(WITHOUT_EFFECT))
            .lines()
            .filter(line -> line.startsWith("| `--"))
            .map(line -> line.substring(0, line.lastIndexOf("| ") + 1))
            .toList();
    assertThat(shown)
        .containsExactlyInAnyOrderElementsOf(
            flags(Support.SUPPORTED, Support.QUORATE_ONLY).map(EtcdFlagsTest::cells).toList());
  }

  @Test
  void pageListsTheFlagsWithoutEffect() throws Exception {
    String page = Files.readString(PAGE);
    assertThat(
            FLAG.matcher(page.substring(page.indexOf(WITHOUT_EFFECT), page.indexOf(FORMER)))
                .results())
        .extracting(found -> found.group(1))
        .containsExactlyInAnyOrderElementsOf(flags(Support.WITHOUT_EFFECT).map(Flag::key).toList());
  }

  @Test
  void pageListsTheFormerFlags() throws Exception {
    String page = Files.readString(PAGE);
    assertThat(page.substring(page.indexOf(FORMER)))
        .contains(FormerFlag.ALL.stream().map(flag -> "`--" + flag.key() + "`").toList());
  }

  @Test
  void testOfARowSetsItsFlag() {
    assertThat(rows)
        .allSatisfy(row -> {
          assertThat(AnnotationSupport.isAnnotated(row.test(), Testable.class))
              .as("%s is a test", row.test())
              .isTrue();
          assertThat(Files.readString(row.source()))
              .containsPattern("(--|\")" + row.flag() + "[^a-z0-9-]");
        });
  }

  private static Stream<Flag> flags(Support... kinds) {
    return Stream.of(Flag.values()).filter(flag -> List.of(kinds).contains(flag.support()));
  }

  /** The name, type and default of a flag, as its row on the page begins. */
  private static String cells(Flag flag) {
    String type =
        switch (flag.kind()) {
          case BOOL -> "boolean";
          case INT, UINT, UINT32 -> "integer";
          case DURATION -> "duration";
          case URLS, ORIGINS -> "URLs";
          default -> "string";
        };
    return "| `--%s`%s | %s | %s|"
        .formatted(
            flag.key(),
            flag.support() == Support.QUORATE_ONLY ? "†" : "",
            type,
            flag.defaultValue().isEmpty() ? "" : "`" + flag.defaultValue() + "` ");
  }
}
