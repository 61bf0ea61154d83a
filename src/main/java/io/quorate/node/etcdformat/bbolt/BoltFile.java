package io.quorate.node.etcdformat.bbolt;

import io.quorate.base.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * A file of bbolt, open for reading. It reads one page at a time and trusts none: whatever the
 * content is, it ends with an element or a {@link BoltException}. Nobody may write the file
 * meanwhile, except after {@link #openLive}. Not thread-safe; blocks.
 */
public final class BoltFile implements AutoCloseable {
  /** bbolt uses the page size of the machine that created the file, in bytes. */
  private static final int PAGE_BYTES_MIN = 1 << 10;

  private static final int PAGE_BYTES_MAX = 1 << 24;

  /** The largest page with those that continue it, in bytes; etcd's requests are smaller. */
  private static final long RUN_BYTES_MAX = 1L << 30;

  /** The size of a file that is being written. */
  private static final long GROWING = Long.MAX_VALUE;

  private final Path path;
  private final FileChannel channel;
  private final long bytes;
  private final BoltMeta meta;

  private BoltFile(Path path, FileChannel channel, long bytes) throws IOException {
    this.path = path;
    this.channel = channel;
    this.bytes = bytes;
    this.meta = newestMeta();
    if (meta.pages() < 2 || meta.pages() > bytes / meta.pageBytes()) {
      throw new BoltException(
          "%s is truncated: it has %d bytes, and should have %s pages of %d"
              .formatted(path, bytes, Long.toUnsignedString(meta.pages()), meta.pageBytes()));
    }
  }

  /**
   * Opens {@code path}, of which only the first {@code bytes} belong to bbolt.
   *
   * @throws BoltException if it is not a file of bbolt, or is truncated
   */
  public static BoltFile open(Path path, long bytes) throws IOException {
    FileChannel channel = FileChannel.open(path, StandardOpenOption.READ);
    try {
      return new BoltFile(path, channel, bytes);
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  /**
   * Opens a file that bbolt may be writing. A cursor returns only committed elements, but continues
   * in the newest transaction, so it does not show the state at one time.
   */
  public static BoltFile openLive(Path path) throws IOException {
    return open(path, GROWING);
  }

  /** Whether a writer may have reused the pages of this transaction. */
  boolean isOutdated() throws IOException {
    return bytes == GROWING && !newestMeta().equals(meta);
  }

  /** The newest transaction, which shares the channel of this one. */
  BoltFile newest() throws IOException {
    return new BoltFile(path, channel, bytes);
  }

  /** The size of all pages, in bytes. */
  public long pagesBytes() {
    return meta.pages() * meta.pageBytes();
  }

  private BoltMeta newestMeta() throws IOException {
    BoltMeta first = metaAt(0);
    if (first != null) {
      BoltMeta second = metaAt(first.pageBytes());
      return second != null && second.transaction() > first.transaction() ? second : first;
    }
    // The first page is torn, and with it the page size is unknown.
    for (int at = PAGE_BYTES_MIN; at <= PAGE_BYTES_MAX; at *= 2) {
      BoltMeta second = metaAt(at);
      if (second != null && second.pageBytes() == at) {
        return second;
      }
    }
    throw new BoltException(path + " is not an etcd (bbolt) store");
  }

  private @Nullable BoltMeta metaAt(long at) throws IOException {
    ByteBuffer head = ByteBuffer.allocate(BoltPage.HEADER_BYTES + BoltMeta.BYTES);
    head.order(ByteOrder.LITTLE_ENDIAN);
    if (at + head.capacity() > bytes) {
      return null;
    }
    read(head, at);
    head.position(BoltPage.HEADER_BYTES);
    if (!BoltMeta.isValid(head)) {
      return null;
    }
    BoltMeta found = BoltMeta.read(head);
    boolean usable =
        found.pageBytes() >= PAGE_BYTES_MIN
            && found.pageBytes() <= PAGE_BYTES_MAX
            && Integer.bitCount(found.pageBytes()) == 1;
    return usable ? found : null;
  }

  /**
   * Checks that no transaction was committed since the file was opened. Java cannot take bbolt's
   * lock (flock), and a writer reuses pages.
   */
  public void checkUnchanged() throws IOException {
    if (!newestMeta().equals(meta)) {
      throw new BoltException(path + " was modified while it was being read: stop etcd first");
    }
  }

  /** A cursor whose keys are the names of the buckets. */
  public BoltCursor buckets() {
    return new BoltCursor(this, null);
  }

  /** Whether there is a bucket {@code name}. */
  public boolean hasBucket(String name) throws IOException {
    return find(buckets(), name);
  }

  /** The content of bucket {@code name}; nothing if there is no such bucket. */
  public BoltCursor bucket(String name) {
    return new BoltCursor(this, name);
  }

  /** The root of bucket {@code name}, or of the bucket of buckets; null if there is none. */
  @Nullable BoltPage root(@Nullable String name) throws IOException {
    if (name == null) {
      return page(meta.root());
    }
    BoltCursor buckets = buckets();
    return find(buckets, name) ? rootOf(buckets.value()) : null;
  }

  private static boolean find(BoltCursor buckets, String name) throws IOException {
    Bytes wanted = Bytes.utf8(name);
    while (buckets.next()) {
      if (buckets.key().equals(wanted) && buckets.isBucket()) {
        return true;
      }
    }
    return false;
  }

  private BoltPage rootOf(Bytes bucket) throws IOException {
    if (bucket.size() < BoltPage.HEADER_BYTES) {
      throw new BoltException("a bucket of " + bucket.size() + " bytes is damaged");
    }
    long root = Long.reverseBytes(bucket.longAt(0));
    return root == 0 ? BoltPage.inline(bucket) : page(root);
  }

  /** Page {@code id} of a tree. */
  BoltPage page(long id) throws IOException {
    BoltPage page = readPage(id);
    // bbolt reuses a page only after the transaction that frees it has committed.
    if (isOutdated()) {
      throw new BoltException(path + " changes too fast to be read: try again under less load");
    }
    return page;
  }

  private BoltPage readPage(long id) throws IOException {
    int pageBytes = meta.pageBytes();
    if (id < 2 || id >= meta.pages()) {
      throw new BoltException(path + " is damaged: it has no page " + Long.toUnsignedString(id));
    }
    ByteBuffer first = ByteBuffer.allocate(pageBytes).order(ByteOrder.LITTLE_ENDIAN);
    read(first, id * pageBytes);
    long more = BoltPage.moreIn(first);
    if (BoltPage.idIn(first) != id || more >= meta.pages() - id) {
      throw new BoltException(path + " is damaged at page " + id);
    }
    if (more == 0) {
      return new BoltPage(id, first);
    }
    long size = (more + 1) * pageBytes;
    if (size > RUN_BYTES_MAX) {
      throw new BoltException(
          "page %d of %s has %d bytes, but at most %d are possible"
              .formatted(id, path, size, RUN_BYTES_MAX));
    }
    ByteBuffer all = ByteBuffer.allocate((int) size).order(ByteOrder.LITTLE_ENDIAN);
    read(all, id * pageBytes);
    return new BoltPage(id, all);
  }

  private void read(ByteBuffer into, long at) throws IOException {
    while (into.hasRemaining()) {
      if (channel.read(into, at + into.position()) < 0) {
        throw new BoltException(path + " shrank while it was being read");
      }
    }
    into.rewind();
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
