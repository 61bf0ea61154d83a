package io.quorate.storage.lmdb;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * One of the two meta pages with which LMDB's file begins. Transactions write them in turns, and
 * LMDB uses that of the newer one.
 *
 * @param magic the magic number of the program that made the file
 * @param version the version of LMDB's data format
 * @param pageBytes the size of all pages
 * @param lastPage the number of the last page
 * @param transaction the number of the transaction that wrote it
 */
record MetaPage(int magic, int version, int pageBytes, long lastPage, long transaction) {
  /** The page header and LMDB's {@code MDB_meta}, in bytes. */
  static final int HEAD_BYTES = 152;

  static final int MAGIC = 0xBEEFC0DE;
  static final int VERSION = 1;

  // Offsets on a 64-bit machine; see mdb.c of LMDB 0.9.
  private static final int MAGIC_AT = 16;
  private static final int VERSION_AT = 20;
  private static final int PAGE_BYTES_AT = 40;
  private static final int LAST_PAGE_AT = 136;
  private static final int TRANSACTION_AT = 144;

  /** Reads the page that begins at {@code at}. */
  static MetaPage read(ByteBuffer from, int at) {
    ByteBuffer page = littleEndian(from);
    return new MetaPage(
        page.getInt(at + MAGIC_AT),
        page.getInt(at + VERSION_AT),
        page.getInt(at + PAGE_BYTES_AT),
        page.getLong(at + LAST_PAGE_AT),
        page.getLong(at + TRANSACTION_AT));
  }

  /**
   * Replaces a meta page by the other one.
   *
   * @param to the number of the page, 0 or 1
   */
  static void replace(ByteBuffer pages, int pageBytes, int to) {
    for (int i = 0; i < HEAD_BYTES; i++) {
      pages.put(to * pageBytes + i, pages.get((1 - to) * pageBytes + i));
    }
    // A page begins with its number.
    littleEndian(pages).putLong(to * pageBytes, to);
  }

  private static ByteBuffer littleEndian(ByteBuffer buffer) {
    return buffer.duplicate().order(ByteOrder.LITTLE_ENDIAN);
  }
}
