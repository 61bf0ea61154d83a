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

  /** A leaf continues on another page while more than its size divided by this would be unused. */
  private static final int UNUSED_DIVISOR = 16;

  /** Writes pages, one after the other. */
  interface Pages {
    /** The number of the next page. */
    long next();

    /** Appends {@code count} pages, which hold {@code content} and then zeros. */
    void append(int count, List<Bytes> content);
  }

  /**
   * An element of a node.
   *
   * @param room the bytes that are set aside for the value
   * @param flags those of a leaf's element
   * @param child the page below, in a branch
   */
  private record Element(Bytes key, List<Bytes> value, int room, int flags, long child) {
    int bytes() {
      return BoltPage.ELEMENT_BYTES + key.size() + key.size() % 2 + room;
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
  void add(Bytes key, List<Bytes> value, int room, int flags) throws IOException {
    Check.that(last.compareTo(key) < 0, "key %s follows %s", key, last);
    if (key.size() > KEY_BYTES_MAX) {
      throw new BoltException(
          "a name has %d bytes, but etcd stores at most %d".formatted(key.size(), KEY_BYTES_MAX));
    }
    last = key;
    add(0, new Element(key, value, room, flags, 0));
  }

  private void add(int level, Element element) {
    if (level == levels.size()) {
      levels.add(new Node());
    }
    Node node = levels.get(level);
    int unused = Math.floorMod(-node.bytes, pageBytes);
    boolean isFull = node.bytes + element.bytes() > pageBytes;
    if (level == 0 && element.bytes() > unused && unused <= node.bytes / UNUSED_DIVISOR) {
      end(level);
    } else if (isFull && level > 0 && node.elements.size() > CHILDREN_MIN) {
      Element passed = node.removeLast();
      end(level);
      levels.get(level).add(passed);
    }
    levels.get(level).add(element);
  }

  /** Writes the node of {@code level}, and adds it to the level above. */
  private void end(int level) {
    Node node = levels.set(level, new Node());
    long page = write(node, level == 0);
    add(level + 1, new Element(node.elements.get(0).key(), List.of(), 0, 0, page));
  }

  /** Whether there is no element. */
  boolean isEmpty() {
    return last.isEmpty();
  }

  /** Writes the rest; returns the root page. */
  long finish() {
    int level = 0;
    while (level < levels.size() - 1) {
      end(level);
      level++;
    }
    return write(levels.get(level), level == 0);
  }

  private long write(Node node, boolean leaf) {
    int count = (node.bytes + pageBytes - 1) / pageBytes;
    long page = pages.next();
    int at = BoltPage.HEADER_BYTES + node.elements.size() * BoltPage.ELEMENT_BYTES;
    ByteBuffer head = ByteBuffer.allocate(at).order(ByteOrder.LITTLE_ENDIAN);
    int flags = leaf ? BoltPage.LEAF : BoltPage.BRANCH;
    BoltPage.putHeader(head, page, flags, node.elements.size(), count - 1);
    List<Bytes> content = new ArrayList<>();
    for (Element element : node.elements) {
      int valueBytes = 0;
      content.add(element.key());
      for (Bytes piece : element.value()) {
        content.add(piece);
        valueBytes += piece.size();
      }
      Check.that(valueBytes <= element.room(), "the value of %s exceeds its room", element.key());
      int position = at - head.position();
      if (leaf) {
        head.putInt(element.flags()).putInt(position);
        head.putInt(element.key().size()).putInt(valueBytes);
      } else {
        head.putInt(position).putInt(element.key().size()).putLong(element.child());
      }
      at += element.key().size() + valueBytes;
    }
    content.add(0, Bytes.wrap(head.array()));
    pages.append(count, content);
    return page;
  }
}
