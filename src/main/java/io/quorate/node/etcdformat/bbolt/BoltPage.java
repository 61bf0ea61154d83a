package io.quorate.node.etcdformat.bbolt;

import io.quorate.base.Bytes;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A page of a tree, with the pages that continue it. Its elements are sorted by key.
 *
 * <pre>
 * header   page (8) | flags (2) | number of elements (2) | number of continuing pages (4)
 * branch   position (4) | key size (4) | child page (8)
 * leaf     flags (4) | position (4) | key size (4) | value size (4)
 * </pre>
 *
 * Positions count from the element itself. Every access checks that it stays within the page.
 */
final class BoltPage {
  static final int HEADER_BYTES = 16;
  static final int ELEMENT_BYTES = 16;
  static final int BRANCH = 1;
  static final int LEAF = 2;
  static final int META = 4;
  static final int FREELIST = 16;

  /** The flag of a leaf's element whose value is a bucket. */
  static final int BUCKET = 1;

  private static final int FLAGS_AT = 8;
  private static final int COUNT_AT = 10;
  private static final int MORE_AT = 12;

  private final long id;
  private final ByteBuffer bytes;
  private final int count;

  /**
   * @param id its number, for messages
   * @param bytes the content, little-endian, from position 0
   */
  BoltPage(long id, ByteBuffer bytes) throws BoltException {
    this.id = id;
    this.bytes = bytes;
    int flags = bytes.getShort(FLAGS_AT);
    this.count = Short.toUnsignedInt(bytes.getShort(COUNT_AT));
    if (flags != BRANCH && flags != LEAF) {
      throw damaged("it has type " + flags);
    }
    if (HEADER_BYTES + count * ELEMENT_BYTES > bytes.limit()) {
      throw damaged("it is too small for " + count + " elements");
    }
  }

  /** Writes a header. */
  static void putHeader(ByteBuffer out, long id, int flags, int count, int more) {
    out.putLong(id).putShort((short) flags).putShort((short) count).putInt(more);
  }

  /** The page whose number is in the header {@code bytes}. */
  static long idIn(ByteBuffer bytes) {
    return bytes.getLong(0);
  }

  /** How many pages continue the one with the header {@code bytes}; unsigned. */
  static long moreIn(ByteBuffer bytes) {
    return Integer.toUnsignedLong(bytes.getInt(MORE_AT));
  }

  boolean isLeaf() {
    return bytes.getShort(FLAGS_AT) == LEAF;
  }

  /** The number of elements. */
  int count() {
    return count;
  }

  Bytes key(int index) throws BoltException {
    int at = elementAt(index);
    return isLeaf()
        ? slice(at, unsigned(at + 4), unsigned(at + 8))
        : slice(at, unsigned(at), unsigned(at + 4));
  }

  /** The value of an element of a leaf. */
  Bytes value(int index) throws BoltException {
    int at = elementAt(index);
    return slice(at, unsigned(at + 4) + unsigned(at + 8), unsigned(at + 12));
  }

  /** Whether the value of an element of a leaf is a bucket. */
  boolean isBucket(int index) {
    return (bytes.getInt(elementAt(index)) & BUCKET) != 0;
  }

  /** The page below an element of a branch. */
  long child(int index) {
    return bytes.getLong(elementAt(index) + 8);
  }

  private static int elementAt(int index) {
    return HEADER_BYTES + index * ELEMENT_BYTES;
  }

  private long unsigned(int at) {
    return Integer.toUnsignedLong(bytes.getInt(at));
  }

  private Bytes slice(int element, long position, long size) throws BoltException {
    if (element + position + size > bytes.limit()) {
      throw damaged("an element extends beyond its end");
    }
    byte[] copy = new byte[(int) size];
    bytes.get((int) (element + position), copy);
    return Bytes.wrap(copy);
  }

  BoltException damaged(String why) {
    return new BoltException("page " + id + " is damaged: " + why);
  }

  /** The page in a value that is a small bucket. */
  static BoltPage inline(Bytes value) throws BoltException {
    ByteBuffer page = ByteBuffer.wrap(value.unsafeArray()).slice(HEADER_BYTES, inlineBytes(value));
    return new BoltPage(0, page.order(ByteOrder.LITTLE_ENDIAN));
  }

  private static int inlineBytes(Bytes value) throws BoltException {
    int size = value.size() - HEADER_BYTES;
    if (size < HEADER_BYTES) {
      throw new BoltException("a bucket of " + value.size() + " bytes is damaged");
    }
    return size;
  }
}
