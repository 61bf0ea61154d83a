package io.quorate.tools.backup;

import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.RevisionTimes;
import io.quorate.core.mvcc.RevisionTimes.TimeMark;
import io.quorate.core.mvcc.StoreView;
import io.quorate.storage.lmdb.SnapshotFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Gatherers;

/**
 * Reads from a target what a plan depends on. All methods block.
 *
 * @param workDir where a base is copied if its history is read
 */
public record PartContents(BackupFiles files, Path workDir) implements Catalog.Contents {
  /** The most heads that are read at the same time. */
  private static final int READS_MAX = 16;

  @Override
  public List<Optional<PartHead>> heads(List<BackupPart> parts) throws IOException {
    List<Optional<PartHead>> heads = new ArrayList<>();
    try (ExecutorService readers = Executors.newVirtualThreadPerTaskExecutor()) {
      for (List<BackupPart> some :
          parts.stream().gather(Gatherers.windowFixed(READS_MAX)).toList()) {
        for (var read :
            some.stream().map(part -> readers.submit(() -> files.head(part))).toList()) {
          heads.add(read.get());
        }
      }
      return heads;
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new BackupException("interrupted", e);
    }
  }

  @Override
  public NavigableMap<Instant, Long> moments(BackupPart changes) throws IOException {
    NavigableMap<Instant, Long> moments = new TreeMap<>();
    try (PartReader reader = files.read(changes)) {
      for (var next = reader.next(); next.isPresent(); next = reader.next()) {
        if (next.get() instanceof HistoryRecord.Moment(long millis, long revision)) {
          moments.put(Instant.ofEpochMilli(millis), revision);
        }
      }
    }
    return moments;
  }

  @Override
  public List<TimeMark> marksAround(BackupPart base, long second) throws IOException {
    try (ScratchFolder scratch = new ScratchFolder(workDir)) {
      long bytes = files.target().sizes(base.name()).getOrDefault(base.name(), 0L);
      SpaceCheck.check(workDir, bytes, "the copy of a base");
      BackupSource.copy(files, base, scratch.snapshot(), _ -> {});
      try (SnapshotFile file = SnapshotFile.open(scratch.snapshot())) {
        file.checkFormat();
        return file.read((meta, disk) -> {
          KvStore memory = new KvStore(meta.revision(), meta.compacted(), 0);
          return new RevisionTimes(new StoreView(memory.memtables(), disk)).marksAround(second);
        });
      }
    }
  }
}
