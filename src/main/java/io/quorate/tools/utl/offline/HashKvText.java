package io.quorate.tools.utl.offline;

import io.quorate.core.mvcc.KeyValueHash;
import io.quorate.tools.cli.Table;
import io.quorate.tools.utl.flags.ToolOptions;
import java.util.List;

/** Formats the output of {@code hashkv} exactly like {@code etcdutl}. */
final class HashKvText {
  private static final List<String> HEADERS = List.of("HASH", "HASH REVISION", "COMPACT REVISION");

  private HashKvText() {}

  /** Formats {@code hash}, without a final line feed. */
  static String of(KeyValueHash hash, String format) {
    List<String> row =
        List.of(
            Integer.toUnsignedString(hash.hash()),
            Long.toString(hash.revision()),
            Long.toString(hash.compactRevision()));
    return switch (format) {
      case "simple" -> String.join(", ", row);
      case "json" ->
          "{\"hash\":%s,\"hashRevision\":%s,\"compactRevision\":%s}".formatted(row.toArray());
      case "fields" ->
          "\"Hash\" : %s\n\"Hash revision\" : %s\n\"Compact revision\" : %s"
              .formatted(row.toArray());
      case "table" -> String.join("\n", new Table(HEADERS, List.of(row)).drawnLines());
      default -> throw ToolOptions.unsupported(format);
    };
  }
}
