package io.quorate.storage.journal;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** The real file system, until the test makes the disk full or fsync fail. */
final class FailingDisk implements JournalDisk {
  private volatile long freeBytes = Long.MAX_VALUE;
  private volatile boolean syncFails;
  private boolean syncs = true;
  private final AtomicInteger openFiles = new AtomicInteger();

  /** Limits the free space to {@code bytes}; the write that exceeds it is torn and fails. */
  void free(long bytes) {
    freeBytes = bytes;
  }

  /** A disk without fsync, for tests that write much and do not lose power. */
  static FailingDisk withoutSyncs() {
    FailingDisk disk = new FailingDisk();
    disk.syncs = false;
    return disk;
  }

  /** The number of files that are open for writing. */
  int openFiles() {
    return openFiles.get();
  }

  void failSyncs(boolean fails) {
    syncFails = fails;
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    REAL.createDirectories(directory);
  }

  @Override
  public Closeable lock(Path directory) throws IOException {
    return REAL.lock(directory);
  }

  @Override
  public List<Path> list(Path directory, String suffix) throws IOException {
    return REAL.list(directory, suffix);
  }

  @Override
  public DiskFile create(Path path) throws IOException {
    return new FailingFile(REAL.create(path));
  }

  @Override
  public DiskFile open(Path path) throws IOException {
    return new FailingFile(REAL.open(path));
  }

  @Override
  public DiskFile openReadOnly(Path path) throws IOException {
    return REAL.openReadOnly(path);
  }

  @Override
  public void force(Path names) throws IOException {
    if (syncs) {
      REAL.force(names);
    }
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    if (syncs) {
      REAL.rename(from, to);
    } else {
      Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    }
  }

  @Override
  public void delete(Path path) throws IOException {
    if (syncs) {
      REAL.delete(path);
    } else {
      Files.deleteIfExists(path);
    }
  }

  private final class FailingFile implements DiskFile {
    private final DiskFile file;

    FailingFile(DiskFile file) {
      this.file = file;
      openFiles.incrementAndGet();
    }

    @Override
    public void write(ByteBuffer from, long offset) throws IOException {
      // Another thread preallocates segments.
      synchronized (FailingDisk.this) {
        if (from.remaining() > freeBytes) {
          from.limit(from.position() + (int) freeBytes);
          freeBytes = 0;
          file.write(from, offset);
          throw new IOException("No space left on device");
        }
        freeBytes -= from.remaining();
      }
      file.write(from, offset);
    }

    @Override
    public int read(ByteBuffer to, long offset) throws IOException {
      return file.read(to, offset);
    }

    @Override
    public void force() throws IOException {
      if (syncFails) {
        throw new IOException("Input/output error");
      }
      if (syncs) {
        file.force();
      }
    }

    @Override
    public void truncate(long bytes) throws IOException {
      file.truncate(bytes);
    }

    @Override
    public long size() throws IOException {
      return file.size();
    }

    @Override
    public void close() throws IOException {
      openFiles.decrementAndGet();
      file.close();
    }
  }
}
