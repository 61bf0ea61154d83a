package io.quorate.simulator.check;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.value.Value;
import io.quorate.storage.undo.UndoFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The values that a defragmentation must erase, in the order of their compactions. */
public final class ErasedValues {
  /** Precedes the unique part of a value. */
  public static final String MARK = "unique-";

  /** Of a compressed form, these include the checksum of the value. */
  private static final int TRACE_BYTES = 20;

  private final List<List<String>> traces = new ArrayList<>();

  /** Adds a value that has a {@link #MARK}, or is a compression frame of Kubernetes. */
  public void add(Bytes value) {
    Bytes compressed = Value.of(value).compressed().stored();
    traces.add(Stream.of(value, compressed).map(ErasedValues::traceOf).distinct().toList());
  }

  private static String traceOf(Bytes form) {
    String text = text(form);
    int at = Math.max(0, text.indexOf(MARK));
    return text.substring(at, Math.min(text.length(), at + TRACE_BYTES));
  }

  private static String text(Bytes bytes) {
    return new String(bytes.unsafeArray(), ISO_8859_1);
  }

  public int count() {
    return traces.size();
  }

  /** The files below {@code dirs} that have one of the first {@code count} values. */
  public List<String> filesWithFirst(int count, Path... dirs) {
    List<String> sought = traces.subList(0, count).stream().flatMap(List::stream).toList();
    List<String> found = new ArrayList<>();
    for (Path dir : dirs) {
      try (Stream<Path> files = assertDoesNotThrow(() -> Files.walk(dir))) {
        for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
          String content = assertDoesNotThrow(() -> contentOf(file));
          if (sought.stream().anyMatch(content::contains)) {
            found.add(dir.getFileName() + "/" + dir.relativize(file));
          }
        }
      }
    }
    return found;
  }

  /** The undo history deflates its values. */
  private static String contentOf(Path file) throws IOException {
    StringBuilder content = new StringBuilder(Files.readString(file, ISO_8859_1));
    UndoFiles.valuesIn(file).forEach(value -> content.append(text(value)));
    return content.toString();
  }
}
