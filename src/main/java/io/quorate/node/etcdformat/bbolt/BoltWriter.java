package io.quorate.node.etcdformat.bbolt;

import io.quorate.base.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Writes a new file of bbolt, bucket by bucket, each in the order of its keys. The head of the file
 * is known last. It depends only on the size of each key, rounded up to an even number, and on the
 * room for each value, so a run without the content can compute it in advance. Not thread-safe.
 */
public final class BoltWriter {
  private static final int PAGE_BYTES = 4096;
  private static final int META_PAGES = 2;

  /** Receives the file after its head. */
  public interface Output {
    /** Takes the next {@code bytes}, which are {@code content} and then zeros. */
    void append(int bytes, List<Bytes> content);
  }

  /** The value of an empty bucket: a root and a sequence of 0, and then an empty leaf. */
  private static final Bytes EMPTY_BUCKET = emptyBucket();

  private final Output out;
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
    public void append(int count, List<Bytes> content) {
      next += count;
      out.append(count * PAGE_BYTES, content);
    }
  }

  /** A writer to {@code out}. */
  public BoltWriter(Output out) {
    this.out = out;
  }

  private static Bytes emptyBucket() {
    ByteBuffer value = ByteBuffer.allocate(2 * BoltPage.HEADER_BYTES);
    value.order(ByteOrder.LITTLE_ENDIAN).position(BoltPage.HEADER_BYTES);
    BoltPage.putHeader(value, 0, BoltPage.LEAF, 0, 0);
    return Bytes.copyOf(value.rewind());
  }

  /** Begins bucket {@code bucketName}, and ends the one before. */
  public void begin(String bucketName) {
    endBucket();
    name = bucketName;
  }

  /** Adds an element to the bucket; its key is above all present ones. */
  public void put(Bytes key, Bytes value) throws IOException {
    put(key, List.of(value), value.size());
  }

  /** The same for a value in pieces, which are not copied, of at most {@code room} bytes. */
  public void put(Bytes key, List<Bytes> value, int room) throws IOException {
    bucket.add(key, value, room, 0);
  }

  private void endBucket() {
    if (!name.isEmpty()) {
      buckets.put(name, bucket.isEmpty() ? EMPTY_BUCKET : rooted(bucket.finish()));
      bucket = new BoltTree(pages, PAGE_BYTES);
    }
  }

  private static Bytes rooted(long page) {
    return Bytes.ofLong(Long.reverseBytes(page)).concat(Bytes.ofLong(0));
  }

  /** Ends the last bucket and the file; returns its head, the two meta pages. */
  public Bytes finish() throws IOException {
    endBucket();
    BoltTree root = new BoltTree(pages, PAGE_BYTES);
    for (Map.Entry<String, Bytes> each : buckets.entrySet()) {
      Bytes value = each.getValue();
      root.add(Bytes.utf8(each.getKey()), List.of(value), value.size(), BoltPage.BUCKET);
    }
    long rootPage = root.finish();
    long freelist = next;
    pages.append(1, List.of(Bytes.copyOf(page(freelist, BoltPage.FREELIST).rewind())));
    Bytes head = Bytes.EMPTY;
    for (int i = 0; i < META_PAGES; i++) {
      ByteBuffer meta = page(i, BoltPage.META);
      new BoltMeta(PAGE_BYTES, rootPage, freelist, next, i).write(meta);
      head = head.concat(Bytes.copyOf(meta.rewind()));
    }
    return head;
  }

  private static ByteBuffer page(long id, int flags) {
    ByteBuffer page = ByteBuffer.allocate(PAGE_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    BoltPage.putHeader(page, id, flags, 0, 0);
    return page;
  }
}
