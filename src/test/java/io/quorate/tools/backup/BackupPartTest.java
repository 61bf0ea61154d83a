package io.quorate.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;

class BackupPartTest {
  private static final Instant TIME = Instant.parse("2026-12-24T02:00:00.007Z");

  @Test
  void nameSaysEverything() {
    BackupPart base = BackupPart.base(0xabcL, 1234, TIME);
    BackupPart changes = base.next(2000, TIME.plusSeconds(60));
    assertThat(base.name()).isEqualTo("0000000000000abc-20261224T020000007Z-1234.base");
    assertThat(changes.name())
        .isEqualTo("0000000000000abc-20261224T020000007Z-1234-2000-20261224T020100007Z.changes");
    assertThat(BackupPart.parse(base.name())).contains(base);
    assertThat(BackupPart.parse(changes.name())).contains(changes);
    BackupPart unsigned = BackupPart.base(-2, 1, TIME);
    assertThat(BackupPart.parse(unsigned.name())).contains(unsigned);
  }

  @Test
  void ignoresOtherFiles() {
    String name = BackupPart.base(1, 2, TIME).name();
    assertThat(BackupPart.parse("README")).isEmpty();
    assertThat(BackupPart.parse(name + ".part")).isEmpty();
    assertThat(BackupPart.parse(name.replace("1224T02", "1324T02"))).isEmpty();
  }
}
