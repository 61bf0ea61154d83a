package io.quorate.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.config.Flag;
import io.quorate.server.config.Flag.Support;
import io.quorate.server.config.FlagTable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * {@code docs/reference/flags.md} is complete and names tests that exist. {@code SeededFlagsCheck}
 * shows that these see the effects.
 */
class EtcdFlagsTest {
  private static final Pattern FLAG = Pattern.compile("`--([a-z0-9-]+)`");

  private static List<EtcdFlags.Row> rows;

  @BeforeAll
  static void read() throws Exception {
    rows = EtcdFlags.all();
  }

  @Test
  void pageHasEachFlagOfEtcdOnce() {
    assertThat(rows)
        .extracting(EtcdFlags.Row::flag)
        .hasSize(113)
        .containsExactlyInAnyOrderElementsOf(
            FlagTable.all().stream()
                .filter(flag -> flag.support() != Support.QUORATE_ONLY)
                .filter(flag -> flag.support() != Support.IGNORED)
                .map(Flag::name)
                .toList());
  }

  @Test
  void compatibilityListsTheOtherFlags() throws Exception {
    String page = Files.readString(Path.of("docs/reference/etcd-compatibility.md"));
    int begin = page.indexOf("## Quorate's own flags");
    String table = page.substring(begin, page.indexOf("\n## ", begin));
    List<String> listed =
        table
            .lines()
            .filter(line -> line.startsWith("| `--"))
            .flatMap(line -> FLAG.matcher(line.substring(0, line.indexOf('|', 1))).results())
            .map(found -> found.group(1))
            .toList();
    assertThat(listed)
        .containsExactlyInAnyOrderElementsOf(
            FlagTable.all().stream()
                .filter(flag -> flag.support() == Support.QUORATE_ONLY)
                .map(Flag::name)
                .toList());
  }

  @Test
  void rowSaysWhetherItsFlagHasAnEffect() {
    assertThat(rows)
        .allSatisfy(
            row ->
                assertThat(row.effect().startsWith("no meaning here: "))
                    .as(row.flag())
                    .isEqualTo(
                        Objects.requireNonNull(FlagTable.find(row.flag())).support()
                            == Support.WITHOUT_EFFECT));
  }

  @Test
  void testOfARowSetsItsFlag() {
    assertThat(rows)
        .allSatisfy(
            row -> {
              assertThat(AnnotationSupport.isAnnotated(row.test(), Testable.class))
                  .as("%s is a test", row.test())
                  .isTrue();
              assertThat(Files.readString(row.source()))
                  .containsPattern("(--|\")" + row.flag() + "[^a-z0-9-]");
            });
  }
}
