package io.quorate.storage.journal;

import io.quorate.platform.files.DurableFile;
import io.quorate.platform.files.ProcessLock;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The file system as the journal uses it; tests replace it by one that fails. */
interface JournalDisk {
  /** An open file. Reads at explicit offsets are safe from any thread, writes from one. */
  interface DiskFile extends Closeable {
    /** Writes all that remains in {@code from} at {@code offset}. */
    void write(ByteBuffer from, long offset) throws IOException;

    /** Reads up to what fits into {@code to}; returns -1 at the end of the file. */
    int read(ByteBuffer to, long offset) throws IOException;

    /**
     * Returns once everything written is on the device. After a failure the file system may take
     * the pages for written: then they are still read, but only another write brings them to the
     * device.
     */
    void force() throws IOException;

    /** Shortens the file to {@code bytes}, durably. */
    void truncate(long bytes) throws IOException;

    /** The length in bytes. */
    long size() throws IOException;
  }

  /** Creates {@code directory} durably if it does not exist. */
  void createDirectories(Path directory) throws IOException;

  /**
   * Locks {@code directory} for this process until the result is closed; throws {@link IOException}
   * if another process has locked it.
   */
  Closeable lock(Path directory) throws IOException;

  /** The files in {@code directory} whose names end in {@code suffix}, in the order of names. */
  List<Path> list(Path directory, String suffix) throws IOException;

  /** Creates {@code path}, replacing what is there, for reading and writing. */
  DiskFile create(Path path) throws IOException;

  /** Opens {@code path} for reading and writing. */
  DiskFile open(Path path) throws IOException;

  /** Opens {@code path} for reading; {@link NoSuchFileException} if there is none. */
  DiskFile openReadOnly(Path path) throws IOException;

  /** Returns once the names in {@code directory} are on the device. */
  void force(Path directory) throws IOException;

  /** Renames durably: returns once the directory is on the device. */
  void rename(Path from, Path to) throws IOException;

  /** Deletes durably. */
  void delete(Path path) throws IOException;

  /** The file system of the machine. */
  JournalDisk REAL = new RealDisk(true);

  /** The same without fsync, for data that need not survive a crash of the machine. */
  JournalDisk WITHOUT_FSYNC = new RealDisk(false);

  /** Files by {@link FileChannel}. */
  final class RealDisk implements JournalDisk {
    private final boolean synced;

    private RealDisk(boolean synced) {
      this.synced = synced;
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
      if (!Files.isDirectory(directory)) {
        Files.createDirectories(directory);
        forceParent(directory);
      }
    }

    @Override
    public Closeable lock(Path directory) throws IOException {
      return ProcessLock.tryLock(directory.resolve("lock"))
          .orElseThrow(() -> new IOException("journal in " + directory + " is in use"));
    }

    @Override
    public List<Path> list(Path directory, String suffix) throws IOException {
      List<Path> paths = new ArrayList<>();
      try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*" + suffix)) {
        files.forEach(paths::add);
      }
      Collections.sort(paths);
      return paths;
    }

    @Override
    public DiskFile create(Path path) throws IOException {
      return new ChannelFile(
          FileChannel.open(
              path,
              StandardOpenOption.CREATE,
              StandardOpenOption.TRUNCATE_EXISTING,
              StandardOpenOption.READ,
              StandardOpenOption.WRITE),
          synced);
    }

    @Override
    public DiskFile open(Path path) throws IOException {
      return new ChannelFile(
          FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE), synced);
    }

    @Override
    public DiskFile openReadOnly(Path path) throws IOException {
      return new ChannelFile(FileChannel.open(path, StandardOpenOption.READ), synced);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
      DurableFile.rename(from, to);
      forceParent(to);
    }

    @Override
    public void delete(Path path) throws IOException {
      Files.deleteIfExists(path);
      forceParent(path);
    }

    @Override
    public void force(Path directory) throws IOException {
      if (synced) {
        DurableFile.syncDirectory(directory);
      }
    }

    /** Returns once the directory that holds {@code path} is on the device. */
    private void forceParent(Path path) throws IOException {
      Path parent = path.toAbsolutePath().getParent();
      if (parent != null) {
        force(parent);
      }
    }
  }

  /**
   * A {@link FileChannel} as a {@link DiskFile}.
   *
   * @param synced whether anything is synced
   */
  record ChannelFile(FileChannel channel, boolean synced) implements DiskFile {
    @Override
    public void write(ByteBuffer from, long offset) throws IOException {
      long at = offset;
      while (from.hasRemaining()) {
        at += channel.write(from, at);
      }
    }

    @Override
    public int read(ByteBuffer to, long offset) throws IOException {
      return channel.read(to, offset);
    }

    @Override
    public void force() throws IOException {
      if (synced) {
        channel.force(false);
      }
    }

    @Override
    public void truncate(long bytes) throws IOException {
      channel.truncate(bytes);
      if (synced) {
        channel.force(true);
      }
    }

    @Override
    public long size() throws IOException {
      return channel.size();
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }
}
