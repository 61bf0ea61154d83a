package io.quorate.storage.journal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The end that a damaged log can get: its last record that can be trusted. Only for a member that
 * is the sole one: another one would forget what it has promised to the others.
 *
 * @param file the damaged segment
 * @param offset the end of its part that is kept, in bytes; 0 removes the segment
 */
public record LogTruncation(Path file, long offset) {
  /** The cut at the place that {@code damage} names. */
  public static LogTruncation at(CorruptJournalException damage) {
    return new LogTruncation(damage.file(), damage.offset());
  }

  /** The cut that removes the log in {@code directory}. */
  public static LogTruncation whole(Path directory) {
    return new LogTruncation(Segment.pathOf(directory, 0), 0);
  }

  /** Whether {@code path} of the same directory is gone after the cut. */
  boolean removes(Path path) {
    if (path.equals(SyncedOffset.pathIn(file.resolveSibling("")))) {
      return true;
    }
    int order = path.compareTo(file);
    return path.toString().endsWith(Segment.SUFFIX) && (order > 0 || (order == 0 && offset == 0));
  }

  /**
   * Makes the cut, durably. Blocks.
   *
   * @param aside a new directory for whole copies of the segments that lose something
   */
  public void execute(Path aside) throws IOException {
    JournalDisk disk = JournalDisk.REAL;
    Path directory = file.resolveSibling("");
    List<Path> changed = new ArrayList<>();
    for (Path segment : disk.list(directory, Segment.SUFFIX)) {
      if (segment.compareTo(file) >= 0) {
        changed.add(segment);
      }
    }
    disk.createDirectories(aside);
    for (Path segment : changed) {
      Path copy = Files.copy(segment, aside.resolve(segment.getFileName()));
      try (JournalDisk.DiskFile open = disk.open(copy)) {
        open.force();
      }
    }
    disk.force(aside);
    disk.delete(SyncedOffset.pathIn(directory));
    // The last one first: if the process ends here, the log has no gap.
    Collections.reverse(changed);
    for (Path segment : changed) {
      if (removes(segment)) {
        disk.delete(segment);
      }
    }
    if (offset > 0) {
      try (JournalDisk.DiskFile open = disk.open(file)) {
        open.truncate(offset);
      }
    }
  }
}
