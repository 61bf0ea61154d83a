package io.quorate.storage.lmdb;

import io.quorate.base.Bytes;
import io.quorate.base.Sha256;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.platform.files.Compression;
import io.quorate.platform.files.DurableFile;
import io.quorate.platform.files.FileErrors;
import io.quorate.platform.files.MappedFiles;
import io.quorate.platform.files.SteadyOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.LongConsumer;

/**
 * A snapshot file, as the Snapshot API sends it: a file of LMDB or of etcd's bbolt, padded with
 * zeros to a multiple of 512 bytes, followed by the SHA-256 of all that. A plain copy of LMDB's
 * file, from the directory of a stopped member, is accepted as well; its integrity cannot be
 * verified.
 *
 * <p>LMDB does not validate its file, and one that is too short would crash the process. So {@link
 * #checkFormat} comes before LMDB opens the file. Not thread-safe; blocks.
 */
public final class SnapshotFile implements AutoCloseable {
  /** The size without the digest is a multiple of this, in bytes. */
  private static final int PAD_BYTES = 512;

  private static final int DIGEST_BYTES = 32;
  private static final int COPY_BYTES = 1 << 20;

  private static final int LMDB_PAGE_BYTES_MAX = 1 << 16;

  /** The magic number of bbolt, etcd's store, at the same offset. */
  private static final int BBOLT_MAGIC = 0xED0CDAED;

  /**
   * What {@code etcdutl snapshot status} prints.
   *
   * @param hash the hash of all rows of all tables, 32 bits, unsigned
   * @param revision the newest revision
   * @param keys the number of keys at that revision
   * @param bytes the size of the store, without the digest after it
   * @param version the storage version; empty if the file names none
   */
  public record SnapshotStatus(long hash, long revision, long keys, long bytes, String version) {}

  private interface Sink {
    void take(ByteBuffer bytes) throws IOException;
  }

  private final Path path;
  private final FileChannel channel;
  private final long storeBytes;
  private final boolean hasDigest;

  private SnapshotFile(Path path, FileChannel channel) throws IOException {
    this.path = path;
    this.channel = channel;
    long size = channel.size();
    this.hasDigest = size % PAD_BYTES == DIGEST_BYTES;
    this.storeBytes = hasDigest ? size - DIGEST_BYTES : size;
  }

  /**
   * Opens {@code path} without validating its content.
   *
   * @throws BadSnapshotException when there is no such file, or it is compressed or too small for
   *     any digest
   */
  public static SnapshotFile open(Path path) throws IOException {
    if (Files.isDirectory(path)) {
      throw new BadSnapshotException("read " + path + ": is a directory");
    }
    Optional<Compression> compression = Compression.of(path);
    if (compression.isPresent()) {
      throw new BadSnapshotException(
          "snapshot %s is compressed with %s: unpack it first; only a restore unpacks"
                  .formatted(path, compression.get())
              + " gzip and zip itself");
    }
    try {
      SnapshotFile file = new SnapshotFile(path, FileChannel.open(path, StandardOpenOption.READ));
      if (file.channel.size() < DIGEST_BYTES) {
        file.close();
        throw new BadSnapshotException("seek " + path + ": invalid argument");
      }
      return file;
    } catch (NoSuchFileException | AccessDeniedException e) {
      throw new BadSnapshotException("open " + path + ": " + FileErrors.reason(e));
    }
  }

  /** Whether {@code path} is a file of etcd or an intact snapshot, which no live store is. */
  public static boolean isSaved(Path path) throws IOException {
    try (SnapshotFile file = open(path)) {
      if (file.hasDigest) {
        file.verify(bytes -> {});
      }
      return file.hasDigest || file.isOfEtcd();
    } catch (BadSnapshotException damaged) {
      return false;
    }
  }

  /** The size of the store whose snapshot is arriving in {@code path}; 0 if it does not tell. */
  public static long announcedBytes(Path path) throws IOException {
    try (SnapshotFile file = new SnapshotFile(path, FileChannel.open(path))) {
      MetaPage first = file.readMetaPage(0);
      return first.magic() == MetaPage.MAGIC ? (first.lastPage() + 1) * first.pageBytes() : 0;
    }
  }

  /** Whether the file ends with a digest, judged by its size. */
  public boolean hasDigest() {
    return hasDigest;
  }

  /**
   * Refuses a file without a digest, unless {@code skip} permits it.
   *
   * @throws BadSnapshotException with the message of etcd
   */
  public void checkHasDigest(boolean skip) throws BadSnapshotException {
    if (!hasDigest && !skip) {
      throw new BadSnapshotException("snapshot missing hash but --skip-hash-check=false");
    }
  }

  /** The size of the store, without the digest, in bytes. */
  public long storeBytes() {
    return storeBytes;
  }

  /**
   * Checks, by the meta pages and the size of the file, that it is a store of Quorate that LMDB can
   * open without a crash.
   *
   * @throws BadSnapshotException when it is not
   */
  public void checkFormat() throws IOException {
    MetaPage first = readMetaPage(0);
    int pageBytes = first.pageBytes();
    if (first.magic() != MetaPage.MAGIC
        || pageBytes < PAD_BYTES
        || pageBytes > LMDB_PAGE_BYTES_MAX
        || Integer.bitCount(pageBytes) != 1) {
      throw foreign();
    }
    if (first.version() != MetaPage.VERSION) {
      throw new BadSnapshotException(
          "snapshot "
              + path
              + " has LMDB data format "
              + first.version()
              + ", but this version only knows format "
              + MetaPage.VERSION);
    }
    MetaPage second = readMetaPage(pageBytes);
    if (second.magic() != MetaPage.MAGIC) {
      throw foreign();
    }
    MetaPage newest = second.transaction() > first.transaction() ? second : first;
    long pages = newest.lastPage() + 1;
    if (pages < 2 || pages > storeBytes / pageBytes) {
      throw new BadSnapshotException(
          "snapshot "
              + path
              + " is truncated or damaged: it has "
              + storeBytes
              + " bytes, and should have "
              + Long.toUnsignedString(pages)
              + " pages of "
              + pageBytes);
    }
  }

  /** Does {@link #checkHasDigest} and {@link #checkFormat}. */
  public void checkRestorable(boolean skipHashCheck) throws IOException {
    checkHasDigest(skipHashCheck);
    checkFormat();
  }

  /** Whether the file is a store of etcd. */
  public boolean isOfEtcd() throws IOException {
    return readMetaPage(0).magic() == BBOLT_MAGIC;
  }

  private BadSnapshotException foreign() {
    return new BadSnapshotException("snapshot " + path + " is not a snapshot of Quorate or etcd");
  }

  private MetaPage readMetaPage(long at) throws IOException {
    ByteBuffer head = ByteBuffer.allocate(MetaPage.HEAD_BYTES);
    while (head.hasRemaining() && channel.read(head, at + head.position()) >= 0) {
      // Continues; bytes beyond the end stay zero.
    }
    return MetaPage.read(head, 0);
  }

  /**
   * Reads the whole file and verifies its digest, if it has one.
   *
   * @param progress gets the number of bytes read so far
   * @return the SHA-256 of the store
   * @throws BadSnapshotException when the two differ
   */
  public Bytes verify(LongConsumer progress) throws IOException {
    return digest(true, progress);
  }

  /**
   * Reads the whole file.
   *
   * @param checked whether to verify the digest
   * @param progress gets the number of bytes read so far
   * @return the SHA-256 of the store
   * @throws BadSnapshotException when the digest is verified and differs
   */
  public Bytes digest(boolean checked, LongConsumer progress) throws IOException {
    return copyAndHash(bytes -> {}, checked, progress);
  }

  /**
   * Copies the store to {@code dir}, which is empty, as its only generation; durable when this
   * returns.
   *
   * @param checked whether to verify the digest
   * @param progress gets the number of bytes copied so far
   * @return the SHA-256 of the store
   * @throws BadSnapshotException when the digest is verified and differs
   */
  public Bytes copyTo(Path dir, boolean checked, LongConsumer progress) throws IOException {
    Path data = GenerationDirs.createFirst(dir);
    try (FileChannel to = MappedFiles.create(data)) {
      Bytes digest = copyAndHash(new SteadyOutput(to)::write, checked, progress);
      to.force(true);
      DurableFile.syncDirectory(data.resolveSibling(""));
      return digest;
    }
  }

  private Bytes copyAndHash(Sink sink, boolean checked, LongConsumer progress) throws IOException {
    MessageDigest sum = Sha256.create();
    ByteBuffer buffer = ByteBuffer.allocate(COPY_BYTES);
    long at = 0;
    while (at < storeBytes) {
      buffer.clear().limit((int) Math.min(COPY_BYTES, storeBytes - at));
      readFully(buffer, at);
      at += buffer.limit();
      sum.update(buffer.array(), 0, buffer.limit());
      sink.take(buffer.flip());
      progress.accept(at);
    }
    byte[] found = sum.digest();
    if (checked && hasDigest) {
      ByteBuffer expected = ByteBuffer.allocate(DIGEST_BYTES);
      readFully(expected, storeBytes);
      if (!MessageDigest.isEqual(expected.array(), found)) {
        throw new BadSnapshotException(
            "expected sha256 " + asGoPrints(expected.array()) + ", got " + asGoPrints(found));
      }
    }
    return Bytes.wrap(found);
  }

  private void readFully(ByteBuffer buffer, long at) throws IOException {
    while (buffer.hasRemaining()) {
      if (channel.read(buffer, at + buffer.position()) < 0) {
        throw new BadSnapshotException("snapshot " + path + " shrank while it was being read");
      }
    }
  }

  /** As Go prints bytes. */
  private static String asGoPrints(byte[] bytes) {
    int[] unsigned = new int[bytes.length];
    for (int i = 0; i < bytes.length; i++) {
      unsigned[i] = Byte.toUnsignedInt(bytes[i]);
    }
    return Arrays.toString(unsigned).replace(",", "");
  }

  /**
   * Reads every row of the store and verifies its checksum. Call {@link #checkFormat} first.
   *
   * @param progress gets the approximate number of bytes read so far
   * @throws BadSnapshotException when it is corrupt, or not a store of Quorate
   */
  public SnapshotStatus status(LongConsumer progress) throws IOException {
    try (SnapshotStatusReader reading = new SnapshotStatusReader(path, storeBytes)) {
      return reading.status(progress);
    }
  }

  /**
   * Verifies the checksum of every row, and reads half as much as {@link #status}. Call {@link
   * #checkFormat} first.
   *
   * @return the newest revision
   * @throws BadSnapshotException when it is corrupt, or not a store of Quorate
   */
  public long verifyRows() throws IOException {
    return verifyRows(bytes -> {});
  }

  /** The same; {@code progress} gets a number that grows to the size of the store. */
  public long verifyRows(LongConsumer progress) throws IOException {
    try (SnapshotStatusReader reading = new SnapshotStatusReader(path, storeBytes)) {
      return reading.verifyRows(progress);
    }
  }

  /**
   * Opens the store in place, read-only. Call {@link #checkFormat} first; the view may stay open
   * when this file is closed.
   *
   * @throws BadSnapshotException when it is not a store of Quorate
   */
  public DiskView openView() throws BadSnapshotException {
    LmdbGeneration generation = SnapshotStatusReader.open(path, storeBytes);
    // The view takes over the only reference, and closes the store with it.
    return generation.view();
  }

  /**
   * Reads the store in place. Call {@link #checkFormat} first.
   *
   * @param reader gets the metadata and a view of the rows
   * @return what {@code reader} returns
   * @throws BadSnapshotException when it is corrupt, or not a store of Quorate
   */
  public <T> T read(BiFunction<StoreMeta, DiskView, T> reader) throws IOException {
    try (SnapshotStatusReader reading = new SnapshotStatusReader(path, storeBytes)) {
      return reading.read(reader::apply);
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
