package io.quorate.tools.utl.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.HumanBytes;
import io.quorate.storage.lmdb.SnapshotFile.SnapshotStatus;
import io.quorate.tools.cli.CommandException;
import org.junit.jupiter.api.Test;

/** Expected texts were recorded from etcdutl 3.7.3. */
class StatusTextTest {
  private static final SnapshotStatus FACTS = new SnapshotStatus(0xbc136813L, 5, 1, 20480, "3.7.0");

  private static String text(String format) {
    return StatusText.of(FACTS, format);
  }

  @Test
  void equalsTheOutputOfEtcdutl() {
    assertThat(text("simple")).isEqualTo("bc136813, 5, 1, 20 kB, 3.7.0");
    assertThat(text("json"))
        .isEqualTo(
            "{\"hash\":3155388435,\"revision\":5,\"totalKey\":1,\"totalSize\":20480,"
                + "\"version\":\"3.7.0\"}");
    assertThat(text("fields"))
        .isEqualTo(
            """
            "Hash" : 3155388435
            "Revision" : 5
            "Keys" : 1
            "Size" : 20480
            "Version" : 3.7.0\
            """);
    assertThat(text("table"))
        .isEqualTo(
            """
            ┌──────────┬──────────┬────────────┬────────────┬─────────┐
            │   HASH   │ REVISION │ TOTAL KEYS │ TOTAL SIZE │ VERSION │
            ├──────────┼──────────┼────────────┼────────────┼─────────┤
            │ bc136813 │        5 │          1 │      20 kB │   3.7.0 │
            └──────────┴──────────┴────────────┴────────────┴─────────┘\
            """);
  }

  @Test
  void sizesBelowTenHaveOneDecimal() {
    assertThat(HumanBytes.of(0)).isEqualTo("0 B");
    assertThat(HumanBytes.of(999)).isEqualTo("999 B");
    assertThat(HumanBytes.of(9_990_000)).isEqualTo("10 MB");
    assertThat(HumanBytes.of(1000)).isEqualTo("1.0 kB");
    assertThat(HumanBytes.of(9_949)).isEqualTo("9.9 kB");
    assertThat(HumanBytes.of(9_950)).isEqualTo("10 kB");
    assertThat(HumanBytes.of(20_480)).isEqualTo("20 kB");
    assertThat(HumanBytes.of(24_576)).isEqualTo("25 kB");
    assertThat(HumanBytes.of(2_500_000)).isEqualTo("2.5 MB");
    assertThat(HumanBytes.of(8L << 30)).isEqualTo("8.6 GB");
    assertThat(HumanBytes.of(Long.MAX_VALUE)).isEqualTo("9.2 EB");
  }

  @Test
  void refusesOtherFormatsInTheWordsOfEtcdutl() {
    assertThatThrownBy(() -> text("protobuf"))
        .hasMessage("protobuf not supported as output format")
        .extracting(e -> ((CommandException) e).exit())
        .isEqualTo(4);
    assertThatThrownBy(() -> StatusText.check("xx")).hasMessage("unsupported output format");
  }
}
