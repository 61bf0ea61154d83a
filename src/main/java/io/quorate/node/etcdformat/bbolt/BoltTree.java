package io.quorate.node.etcdformat.bbolt;

import io.quorate.base.Bytes;
import io.quorate.base.Check;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds the pages of one bucket from its elements, which come sorted by key. It holds one node of
 * each level. A full node is written, and its page becomes an element of the level above. So every
 * page is written once, and the memory does not depend on the size of the bucket.
 *
 * <p>Every branch has at least two children: bbolt panics when it rebalances an only child. So a
 * full branch passes its last child on to the next one, which may be the last of its level.
 */
final class BoltTree {
  /** The longest key that bbolt takes, in bytes. */
  static final int KEY_BYTES_MAX = 32768;

  private static final int CHILDREN_MIN = 2;

  /** Writes pages, one after the other. */
  interface Pages {
    /** The number of the next page. */
    long next();

    /** Appends pages, complete and in order. */
    void append(ByteBuffer pages) throws IOException;
  }

  /**
   * An element of a node.
   *
   * @param flags those of a leaf's element
   * @param child the page below, in a branch
   */
  private record Element(Bytes key, Bytes value, int flags, long child) {
    int bytes() {
      return BoltPage.ELEMENT_BYTES + key.size() + value.size();
    }
  }

  private static final class Node {
    private final List<Element> elements = new ArrayList<>();
    private int bytes = BoltPage.HEADER_BYTES;

    void add(Element element) {
      elements.add(element);
      bytes += element.bytes();
    }

    Element removeLast() {
      Element element = elements.remove(elements.size() - 1);
      bytes -= element.bytes();
      return element;
    }
  }

  private final Pages pages;
  private final int pageBytes;
  private final List<Node> levels = new ArrayList<>();
  private Bytes last = Bytes.EMPTY;

  BoltTree(Pages pages, int pageBytes) {
    this.pages = pages;
    this.pageBytes = pageBytes;
    levels.add(new Node());
  }

  /** Adds an element, whose key is above all present ones. */
  void add(Bytes key, Bytes value, int flags) throws IOException {
    Check.that(last.compareTo(key) < 0, "key %s follows %s", key, last);
    if (key.size() > KEY_BYTES_MAX) {
      throw new BoltException(
          "a name has %d bytes, but etcd stores at most %d".formatted(key.size(), KEY_BYTES_MAX));
    }
    last = key;
    add(0, new Element(key, value, flags, 0));
  }

  private void add(int level, Element element) throws IOException {
    if (level == levels.size()) {
      levels.add(new Node());
    }
    Node node = levels.get(level);
    boolean isFull = node.bytes + element.bytes() > pageBytes;
    if (isFull && level == 0 && !node.elements.isEmpty()) {
      end(level);
    } else if (isFull && level > 0 && node.elements.size() > CHILDREN_MIN) {
      Element passed = node.removeLast();
      end(level);
      levels.get(level).add(passed);
    }
    levels.get(level).add(element);
  }

  /** Writes the node of {@code level}, and adds it to the level above. */
  private void end(int level) throws IOException {
    Node node = levels.set(level, new Node());
    long page = write(node, level == 0);
    add(level + 1, new Element(node.elements.get(0).key(), Bytes.EMPTY, 0, page));
  }

  /** Whether there is no element. */
  boolean isEmpty() {
    return last.isEmpty();
  }

  /** Writes the rest; returns the root page. */
  long finish() throws IOException {
    int level = 0;
    while (level < levels.size() - 1) {
      end(level);
      level++;
    }
    return write(levels.get(level), level == 0);
  }

  private long write(Node node, boolean leaf) throws IOException {
    int count = (node.bytes + pageBytes - 1) / pageBytes;
    long page = pages.next();
    ByteBuffer out = ByteBuffer.allocate(count * pageBytes).order(ByteOrder.LITTLE_ENDIAN);
    int flags = leaf ? BoltPage.LEAF : BoltPage.BRANCH;
    BoltPage.putHeader(out, page, flags, node.elements.size(), count - 1);
    int at = BoltPage.HEADER_BYTES + node.elements.size() * BoltPage.ELEMENT_BYTES;
    for (Element element : node.elements) {
      int position = at - out.position();
      if (leaf) {
        out.putInt(element.flags()).putInt(position);
        out.putInt(element.key().size()).putInt(element.value().size());
      } else {
        out.putInt(position).putInt(element.key().size()).putLong(element.child());
      }
      at += element.key().size() + element.value().size();
    }
    for (Element element : node.elements) {
      out.put(element.key().unsafeArray()).put(element.value().unsafeArray());
    }
    pages.append(out.rewind());
    return page;
  }
}
