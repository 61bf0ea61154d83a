package io.quorate.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Holds the stable Java API to its record. {@code -Dapi.record=true} adds what is new to the
 * record; nothing that has been released may leave it.
 */
class StableApiTest {
  private static final Path RECORD = Path.of("src/test/resources/stable-api.txt");

  @Test
  void keepsWhatIsRecordedAndRecordsWhatIsNew() throws Exception {
    SortedSet<String> present = StableApi.of(Path.of("target/classes"));
    SortedSet<String> recorded = new TreeSet<>(Files.readAllLines(RECORD));
    assertThat(recorded.stream().filter(line -> !present.contains(line)))
        .as("removed from the stable API")
        .isEmpty();
    if (Boolean.getBoolean("api.record")) {
      Files.write(RECORD, present);
    } else {
      assertThat(present.stream().filter(line -> !recorded.contains(line)))
          .as("added to the stable API; if that is intended, run with -Dapi.record=true")
          .isEmpty();
    }
  }
}
