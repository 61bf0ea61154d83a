package io.quorate.storage.lmdb;

import io.quorate.platform.files.Madvise;
import io.quorate.storage.sort.RowSorter;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Txn;

/**
 * Finds the leaf page of a key in table {@code revs}, and does not touch that page. LMDB's own
 * search would wait for it. The answer is only a hint for the kernel: LMDB reads all rows. Valid as
 * long as its read transaction; one thread.
 */
final class BranchPages {
  /** The answer if a branch page is corrupt. */
  static final long NOWHERE = 0;

  // Offsets on a 64-bit machine; see MDB_db, MDB_page and MDB_node in mdb.c of LMDB 0.9.
  private static final int TABLE_DEPTH_AT = 6;
  private static final int TABLE_ROOT_AT = 40;
  private static final int PAGE_FLAGS_AT = 10;
  private static final int PAGE_LOWER_AT = 12;
  private static final int PAGE_NODES_AT = 16;
  private static final int NODE_KEY_BYTES_AT = 6;
  private static final int NODE_KEY_AT = 8;
  private static final long NODE_CHILD_MASK = (1L << 48) - 1;
  private static final int BRANCH = 1;

  private final long mapAddress;
  private final int pageBytes;
  private final long pages;
  private final long root;
  private final int depth;

  private BranchPages(LmdbGeneration generation, long mapAddress, ByteBuffer table) {
    this.mapAddress = mapAddress;
    this.pageBytes = generation.pageBytes();
    this.pages = generation.fileBytes() / pageBytes;
    this.root = table.getLong(TABLE_ROOT_AT);
    this.depth = table.getChar(TABLE_DEPTH_AT);
  }

  /**
   * The branch pages as {@code txn} sees them. LMDB does not tell where it has mapped the file, so
   * two pages must agree on that.
   *
   * @param key any key that a cursor of {@code txn} has returned
   * @return null if they do not, or if the file has larger pages than this machine, since these
   *     need not be aligned in memory
   */
  static @Nullable BranchPages of(LmdbGeneration generation, Txn<ByteBuffer> txn, ByteBuffer key) {
    int pageBytes = generation.pageBytes();
    if (!Madvise.hasPagesOf(pageBytes)) {
      return null;
    }
    long mapAddress = mapAddress(key, pageBytes);
    ByteBuffer table = generation.revsRecord(txn).slice().order(ByteOrder.LITTLE_ENDIAN);
    return mapAddress == mapAddress(table, pageBytes)
        ? new BranchPages(generation, mapAddress, table)
        : null;
  }

  /** The address of the leaf page in which {@code key} belongs, or {@link #NOWHERE}. */
  long leafOf(ByteBuffer key) {
    long number = root;
    for (int level = 1; level < depth && isInFile(number); level++) {
      number = childOf(pageAt(addressOf(number), pageBytes), key);
    }
    return isInFile(number) ? addressOf(number) : NOWHERE;
  }

  /** The child of the last node whose key is not above {@code key}; -1 in a corrupt page. */
  static long childOf(ByteBuffer page, ByteBuffer key) {
    if ((page.getChar(PAGE_FLAGS_AT) & BRANCH) == 0) {
      return -1;
    }
    try {
      // The first node has no key: it is below all others.
      int low = 0;
      int high = (page.getChar(PAGE_LOWER_AT) - PAGE_NODES_AT) / Character.BYTES - 1;
      while (low < high) {
        int middle = (low + high + 1) >>> 1;
        int node = nodeAt(page, middle);
        ByteBuffer first = page.slice(node + NODE_KEY_AT, page.getChar(node + NODE_KEY_BYTES_AT));
        if (RowSorter.UNSIGNED.compare(first, key) <= 0) {
          low = middle;
        } else {
          high = middle - 1;
        }
      }
      return page.getLong(nodeAt(page, low)) & NODE_CHILD_MASK;
    } catch (IndexOutOfBoundsException outsideOfThePage) {
      return -1;
    }
  }

  private boolean isInFile(long number) {
    return number >= 0 && number < pages;
  }

  private long addressOf(long number) {
    return mapAddress + number * pageBytes;
  }

  /** Where the file begins, according to the number with which the page of {@code part} begins. */
  private static long mapAddress(ByteBuffer part, int pageBytes) {
    long page = BufferProxies.address(part) & -pageBytes;
    return page - pageAt(page, pageBytes).getLong(0) * pageBytes;
  }

  private static ByteBuffer pageAt(long address, int pageBytes) {
    return BufferProxies.at(address, pageBytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  private static int nodeAt(ByteBuffer page, int index) {
    return page.getChar(PAGE_NODES_AT + index * Character.BYTES);
  }
}
