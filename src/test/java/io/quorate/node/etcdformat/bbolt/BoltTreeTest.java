package io.quorate.node.etcdformat.bbolt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Test;

/** Checks what bbolt 1.5 asserts in {@code node.go} and {@code tx_check.go}. */
class BoltTreeTest {
  /** Small, so that few elements make many levels. */
  private static final int PAGE_BYTES = 128;

  /** Fills a leaf that has a key of 8 bytes. */
  private static final int LEAF_ROOM = PAGE_BYTES - 40;

  private static final int ELEMENTS_MAX = 200;

  private static final class MemoryPages implements BoltTree.Pages {
    private final TreeMap<Long, ByteBuffer> unvisited = new TreeMap<>();
    private long next = 2;

    @Override
    public long next() {
      return next;
    }

    @Override
    public void append(int count, List<Bytes> content) {
      ByteBuffer pages = ByteBuffer.allocate(count * PAGE_BYTES).order(ByteOrder.LITTLE_ENDIAN);
      content.forEach(piece -> pages.put(piece.unsafeArray()));
      pages.rewind();
      assertThat(BoltPage.idIn(pages)).isEqualTo(next);
      assertThat((BoltPage.moreIn(pages) + 1) * PAGE_BYTES).isEqualTo(pages.remaining());
      unvisited.put(next, pages);
      next += pages.remaining() / PAGE_BYTES;
    }

    /** Adds the keys below page {@code id} to {@code keys}, and returns its height. */
    int visit(long id, List<Bytes> keys) throws IOException {
      assertThat(unvisited).as("a page has one parent").containsKey(id);
      BoltPage page = new BoltPage(id, unvisited.remove(id));
      assertThat(page.count()).as("elements").isGreaterThanOrEqualTo(page.isLeaf() ? 1 : 2);
      int height = 0;
      for (int i = 0; i < page.count(); i++) {
        if (page.isLeaf()) {
          keys.add(page.key(i));
        } else {
          int first = keys.size();
          int below = visit(page.child(i), keys);
          assertThat(page.key(i)).as("the first key of the child").isEqualTo(keys.get(first));
          assertThat(i == 0 || height == below + 1).as("all leaves have one depth").isTrue();
          height = below + 1;
        }
      }
      return height;
    }
  }

  private static int check(int count, IntSupplier extraBytes) throws IOException {
    MemoryPages pages = new MemoryPages();
    BoltTree tree = new BoltTree(pages, PAGE_BYTES);
    List<Bytes> keys = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      keys.add(Bytes.ofLong(i).concat(Bytes.wrap(new byte[extraBytes.getAsInt()])));
      tree.add(keys.get(i), List.of(Bytes.wrap(new byte[PAGE_BYTES / 2])), LEAF_ROOM, 0);
    }
    List<Bytes> found = new ArrayList<>();
    int height = pages.visit(tree.finish(), found);
    assertThat(found).isEqualTo(keys);
    assertThat(pages.unvisited).as("unreachable pages").isEmpty();
    return height;
  }

  @Test
  void keepsTheInvariantsOfBboltAtEverySize() throws Exception {
    Random random = new Random(1);
    for (int count = 1; count <= ELEMENTS_MAX; count++) {
      check(count, () -> 0);
      check(count, () -> PAGE_BYTES);
      check(count, () -> random.nextInt(random.nextInt(8) == 0 ? 3 * PAGE_BYTES : 8));
    }
    assertThat(check(ELEMENTS_MAX, () -> 0)).isGreaterThan(3);
  }

  @Test
  void refusesAKeyThatBboltCannotWriteAgain() throws Exception {
    check(3, () -> BoltTree.KEY_BYTES_MAX - Long.BYTES);
    assertThatThrownBy(() -> check(1, () -> BoltTree.KEY_BYTES_MAX - Long.BYTES + 1))
        .hasMessage("a name has 32769 bytes, but etcd stores at most 32768");
  }
}
