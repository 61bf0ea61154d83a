package io.quorate.storage.journal;

import com.typesafe.config.Config;
import io.quorate.base.Check;
import java.nio.file.Path;

/**
 * The settings of a journal's files.
 *
 * @param directory where its files are; created when missing
 * @param segmentBytes the length to which a segment is preallocated
 * @param firstSegmentBytes the length of the first segment of a new journal, small so that a fresh
 *     member starts fast; later ones grow to {@code segmentBytes}
 * @param recordBytesMax the largest record; larger writes are rejected
 * @param indexStepBytes the most bytes that are read needlessly to find an entry
 * @param largeRecordBytes the mean size of records above which segments are not preallocated
 */
public record JournalSettings(
    Path directory,
    long segmentBytes,
    long firstSegmentBytes,
    int recordBytesMax,
    int indexStepBytes,
    int largeRecordBytes) {
  /** Checks the bounds. */
  public JournalSettings {
    Check.that(
        firstSegmentBytes > 0 && firstSegmentBytes <= segmentBytes,
        "first segment of %d bytes, segments of %d",
        firstSegmentBytes,
        segmentBytes);
    Check.that(recordBytesMax > 0, "records of %d bytes", recordBytesMax);
    Check.that(indexStepBytes > 0, "index step of %d bytes", indexStepBytes);
  }

  /** Reads the section of a plugin, see {@code quorate-journal.conf}. */
  public static JournalSettings of(Config config) {
    return new JournalSettings(
        Path.of(config.getString("dir")),
        config.getBytes("segment-size"),
        Math.min(config.getBytes("first-segment-size"), config.getBytes("segment-size")),
        Math.toIntExact(config.getBytes("record-size-max")),
        Math.toIntExact(config.getBytes("index-step")),
        Math.toIntExact(config.getBytes("large-record-size")));
  }
}
