package io.quorate.examples.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.Quorate;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the examples of docs/develop/testing.md. */
class EmbeddedExamplesTest {
  @TempDir Path folder;

  @Test
  void threeMembersLieInTheFolder() {
    try (Quorate quorate = FolderExample.start(folder)) {
      assertThat(quorate.members()).hasSize(3);
      assertThat(folder.resolve("orders-3/member/journal")).isDirectory();
    }
  }
}
