package io.quorate.storage.journal;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The files of a journal that nobody uses, for a look that changes nothing: all of them, or what is
 * left after a {@link LogTruncation}. What an opened journal would do to them is only noted. Not
 * thread-safe.
 */
final class ReadOnlyDisk implements JournalDisk {
  private final @Nullable LogTruncation cut;
  private final List<String> repairs = new ArrayList<>();

  ReadOnlyDisk(@Nullable LogTruncation cut) {
    this.cut = cut;
  }

  /** What the next start will do to the journal, one line each. */
  List<String> repairs() {
    return List.copyOf(repairs);
  }

  @Override
  public void createDirectories(Path directory) {}

  @Override
  public Closeable lock(Path directory) {
    return () -> {};
  }

  @Override
  public List<Path> list(Path directory, String suffix) throws IOException {
    List<Path> kept = new ArrayList<>();
    for (Path path : REAL.list(directory, suffix)) {
      if (cut == null || !cut.removes(path)) {
        kept.add(path);
      }
    }
    return kept;
  }

  @Override
  public DiskFile create(Path path) {
    throw new IllegalStateException("nothing is written to " + path);
  }

  @Override
  public DiskFile open(Path path) throws IOException {
    return openReadOnly(path);
  }

  @Override
  public DiskFile openReadOnly(Path path) throws IOException {
    if (cut != null && cut.removes(path)) {
      throw new NoSuchFileException(path.toString());
    }
    DiskFile file = REAL.openReadOnly(path);
    long size = cut != null && cut.file().equals(path) ? cut.offset() : file.size();
    return new ReadOnlyFile(path, file, size);
  }

  @Override
  public void force(Path directory) {}

  @Override
  public void rename(Path from, Path to) {
    throw new IllegalStateException("nothing is renamed to " + to);
  }

  /** Only leftovers are deleted when a journal is opened. */
  @Override
  public void delete(Path path) {}

  private final class ReadOnlyFile implements DiskFile {
    private final Path path;
    private final DiskFile file;
    private final long size;

    ReadOnlyFile(Path path, DiskFile file, long size) {
      this.path = path;
      this.file = file;
      this.size = size;
    }

    /** A journal that is opened writes only what it has just read. */
    @Override
    public void write(ByteBuffer from, long offset) {
      from.position(from.limit());
    }

    @Override
    public int read(ByteBuffer to, long offset) throws IOException {
      int left = (int) Math.min(to.remaining(), size - offset);
      if (left <= 0) {
        return to.hasRemaining() ? -1 : 0;
      }
      int limit = to.limit();
      int read = file.read(to.limit(to.position() + left), offset);
      to.limit(limit);
      return read;
    }

    @Override
    public void force() {}

    @Override
    public void truncate(long bytes) {
      repairs.add("truncates the torn record at offset " + bytes + " of " + path);
    }

    @Override
    public long size() {
      return size;
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}
