package io.quorate.node.etcdformat.bbolt;

import java.nio.ByteBuffer;

/**
 * The content of a meta page: where everything else is. A file has two of them, and the valid one
 * with the newer transaction counts. Numbers are little-endian.
 *
 * <pre>
 * magic (4) | version (4) | page size (4) | flags (4) | root page (8) | root sequence (8)
 *           | page of the free list (8) | number of pages (8) | transaction (8) | FNV-1a (8)
 * </pre>
 *
 * @param pageBytes the size of a page
 * @param root the root page of the bucket of buckets
 * @param freelist the page of the free list, or -1 if the file has none
 * @param pages the number of pages; the file may be longer
 * @param transaction the number of the last transaction
 */
record BoltMeta(int pageBytes, long root, long freelist, long pages, long transaction) {
  static final int MAGIC = 0xED0CDAED;
  static final int VERSION = 2;
  static final int BYTES = 64;

  private static final int CHECKED_BYTES = 56;
  private static final long FNV_OFFSET = 0xcbf29ce484222325L;
  private static final long FNV_PRIME = 0x100000001b3L;

  /** Whether {@code in} begins with a valid meta record. */
  static boolean isValid(ByteBuffer in) {
    int at = in.position();
    return in.remaining() >= BYTES
        && in.getInt(at) == MAGIC
        && in.getInt(at + 4) == VERSION
        && in.getLong(at + CHECKED_BYTES) == checksum(in);
  }

  static BoltMeta read(ByteBuffer in) {
    int at = in.position();
    return new BoltMeta(
        in.getInt(at + 8),
        in.getLong(at + 16),
        in.getLong(at + 32),
        in.getLong(at + 40),
        in.getLong(at + 48));
  }

  void write(ByteBuffer out) {
    ByteBuffer whole = out.slice().order(out.order());
    out.putInt(MAGIC).putInt(VERSION).putInt(pageBytes).putInt(0);
    out.putLong(root).putLong(0).putLong(freelist).putLong(pages).putLong(transaction);
    out.putLong(checksum(whole));
  }

  private static long checksum(ByteBuffer in) {
    long hash = FNV_OFFSET;
    for (int i = 0; i < CHECKED_BYTES; i++) {
      hash = (hash ^ (in.get(in.position() + i) & 0xff)) * FNV_PRIME;
    }
    return hash;
  }
}
