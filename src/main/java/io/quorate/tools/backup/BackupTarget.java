package io.quorate.tools.backup;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Where the parts of backups are kept. All methods block. */
public interface BackupTarget extends AutoCloseable {
  /** The bytes of a part. */
  interface Content {
    /** Writes all bytes. */
    void writeTo(OutputStream out) throws IOException;

    /** About how many bytes these are; 0 if that is unknown. */
    default long bytes() {
      return 0;
    }

    /** The same as {@code content}, which has about {@code bytes}. */
    static Content sized(long bytes, Content content) {
      return new Content() {
        @Override
        public void writeTo(OutputStream out) throws IOException {
          content.writeTo(out);
        }

        @Override
        public long bytes() {
          return bytes;
        }
      };
    }
  }

  /** The names of all parts, in any order; those of other files may be among them. */
  List<String> names() throws IOException;

  /** The present names that begin with {@code prefix} and sort after {@code after}. */
  default List<String> names(String prefix, String after) throws IOException {
    return names().stream()
        .filter(name -> name.startsWith(prefix) && name.compareTo(after) > 0)
        .toList();
  }

  /** The sizes in bytes of the files whose names begin with {@code prefix}, as far as known. */
  default Map<String, Long> sizes(String prefix) throws IOException {
    return Map.of();
  }

  /**
   * Adds or replaces a file. It is durable when this returns, and never visible in part.
   *
   * @throws BackupException.NotStored if the target does not take it
   */
  void write(String name, Content content) throws IOException;

  /** Reads a part from its beginning. */
  InputStream read(String name) throws IOException;

  /** Deletes a part, if it exists. */
  void delete(String name) throws IOException;

  /**
   * Deletes what processes have left that were killed while they wrote before {@code since}, and
   * passes each name to {@code deleted}.
   */
  void deleteUnfinished(Instant since, Consumer<String> deleted) throws IOException;

  @Override
  void close();
}
