package io.quorate.tools.utl.snapshot;

import io.quorate.base.HumanBytes;
import io.quorate.storage.lmdb.SnapshotFile;
import io.quorate.tools.cli.Table;
import io.quorate.tools.utl.flags.ToolOptions;
import java.util.List;

/** Formats the output of {@code snapshot status} exactly like {@code etcdutl}. */
final class StatusText {
  private static final List<String> HEADERS =
      List.of("HASH", "REVISION", "TOTAL KEYS", "TOTAL SIZE", "VERSION");

  private StatusText() {}

  /**
   * Formats {@code facts}, without a final line feed.
   *
   * @param format {@code simple}, {@code json}, {@code fields} or {@code table}
   */
  static String of(SnapshotFile.SnapshotStatus facts, String format) {
    String version = facts.version();
    List<String> row =
        List.of(
            Long.toHexString(facts.hash()),
            Long.toString(facts.revision()),
            Long.toString(facts.keys()),
            HumanBytes.of(facts.bytes()),
            version);
    return switch (format) {
      case "simple" -> String.join(", ", row);
      case "json" ->
          "{\"hash\":%d,\"revision\":%d,\"totalKey\":%d,\"totalSize\":%d,\"version\":\"%s\"}"
              .formatted(facts.hash(), facts.revision(), facts.keys(), facts.bytes(), version);
      case "fields" ->
          "\"Hash\" : %d\n\"Revision\" : %d\n\"Keys\" : %d\n\"Size\" : %d\n\"Version\" : %s"
              .formatted(facts.hash(), facts.revision(), facts.keys(), facts.bytes(), version);
      case "table" -> String.join("\n", new Table(HEADERS, List.of(row)).drawnLines());
      default -> throw ToolOptions.unsupported(format);
    };
  }

  /** Refuses unsupported formats. */
  static void check(String format) {
    if (!List.of("simple", "json", "fields", "table").contains(format)) {
      throw ToolOptions.unsupported(format);
    }
  }
}
