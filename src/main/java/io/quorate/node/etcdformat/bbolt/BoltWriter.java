package io.quorate.node.etcdformat.bbolt;

import io.quorate.base.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.util.Map;
import java.util.TreeMap;

/**
 * Writes a new file of bbolt, bucket by bucket, each in the order of its keys. The two meta pages
 * come last, so a file that was not finished is not one of bbolt. Not thread-safe; blocks.
 */
public final class BoltWriter {
  private static final int PAGE_BYTES = 4096;
  private static final int META_PAGES = 2;

  /** How much is written at once, in bytes. */
  private static final int WRITE_BYTES = 1 << 20;

  /** The value of an empty bucket: a root and a sequence of 0, and then an empty leaf. */
  private static final Bytes EMPTY_BUCKET = emptyBucket();

  private final FileChannel file;
  private final ByteBuffer pending = ByteBuffer.allocateDirect(WRITE_BYTES);
  private final Map<String, Bytes> buckets = new TreeMap<>();
  private final BoltTree.Pages pages = new AppendedPages();
  private long next = META_PAGES;
  private String name = "";
  private BoltTree bucket = new BoltTree(pages, PAGE_BYTES);

  private final class AppendedPages implements BoltTree.Pages {
    @Override
    public long next() {
      return next;
    }

    @Override
    public void append(ByteBuffer content) throws IOException {
      next += content.remaining() / PAGE_BYTES;
      if (content.remaining() > pending.remaining()) {
        flush();
      }
      if (content.remaining() > pending.remaining()) {
        write(content);
      } else {
        pending.put(content);
      }
    }
  }

  /** A writer to {@code file}, which is empty; the caller syncs and closes it. */
  public BoltWriter(FileChannel file) throws IOException {
    this.file = file;
    file.position((long) META_PAGES * PAGE_BYTES);
  }

  private static Bytes emptyBucket() {
    ByteBuffer value = ByteBuffer.allocate(2 * BoltPage.HEADER_BYTES);
    value.order(ByteOrder.LITTLE_ENDIAN).position(BoltPage.HEADER_BYTES);
    BoltPage.putHeader(value, 0, BoltPage.LEAF, 0, 0);
    return Bytes.copyOf(value.rewind());
  }

  /** Begins bucket {@code bucketName}, and ends the one before. */
  public void begin(String bucketName) throws IOException {
    endBucket();
    name = bucketName;
  }

  /** Adds an element to the bucket; its key is above all present ones. */
  public void put(Bytes key, Bytes value) throws IOException {
    bucket.add(key, value, 0);
  }

  private void endBucket() throws IOException {
    if (!name.isEmpty()) {
      buckets.put(name, bucket.isEmpty() ? EMPTY_BUCKET : rooted(bucket.finish()));
      bucket = new BoltTree(pages, PAGE_BYTES);
    }
  }

  private static Bytes rooted(long page) {
    return Bytes.ofLong(Long.reverseBytes(page)).concat(Bytes.ofLong(0));
  }

  /** Ends the last bucket and the file. */
  public void finish() throws IOException {
    endBucket();
    BoltTree root = new BoltTree(pages, PAGE_BYTES);
    for (Map.Entry<String, Bytes> each : buckets.entrySet()) {
      root.add(Bytes.utf8(each.getKey()), each.getValue(), BoltPage.BUCKET);
    }
    long rootPage = root.finish();
    long freelist = next;
    pages.append(page(freelist, BoltPage.FREELIST).rewind());
    flush();
    file.position(0);
    for (int i = 0; i < META_PAGES; i++) {
      ByteBuffer meta = page(i, BoltPage.META);
      new BoltMeta(PAGE_BYTES, rootPage, freelist, next, i).write(meta);
      write(meta.rewind());
    }
  }

  private static ByteBuffer page(long id, int flags) {
    ByteBuffer page = ByteBuffer.allocate(PAGE_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    BoltPage.putHeader(page, id, flags, 0, 0);
    return page;
  }

  private void flush() throws IOException {
    write(pending.flip());
    pending.clear();
  }

  private void write(ByteBuffer content) throws IOException {
    while (content.hasRemaining()) {
      file.write(content);
    }
  }
}
