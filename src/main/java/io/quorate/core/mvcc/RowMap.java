package io.quorate.core.mvcc;

import io.quorate.base.Bytes;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The newest row of each key, in key order: a persistent AVL tree. A version that {@link #root()}
 * has returned never changes, so readers on any thread traverse it while the one writer continues.
 *
 * <p>Nodes made since the last {@link #root()} belong to the writer alone and are changed in place
 * (the "transient" of persistent collections): a batch of writes copies each path once, not once
 * per write. Keys are never removed: a deletion adds a tombstone.
 */
final class RowMap {
  /** One version of the map; null is the empty one. */
  static final class Node {
    private final long owner;
    // The key of the row. Reaching it through the row would cost three more cache misses.
    private final byte[] key;
    private RevisionRow row;
    private @Nullable Node left;
    private @Nullable Node right;
    private int height;

    private Node(
        long owner,
        byte[] key,
        RevisionRow row,
        @Nullable Node left,
        @Nullable Node right,
        int height) {
      this.owner = owner;
      this.key = key;
      this.row = row;
      this.left = left;
      this.right = right;
      this.height = height;
    }
  }

  private @Nullable Node root;
  private long owner = 1;
  private int size;

  /** The current version; later writes do not change it. */
  @Nullable Node root() {
    owner++;
    return root;
  }

  /** The number of keys. */
  int size() {
    return size;
  }

  /** Makes {@code row} the newest of its key. */
  void put(RevisionRow row) {
    root = put(root, row);
  }

  /** The newest row of {@code key} as the writer sees it. */
  @Nullable RevisionRow get(Bytes key) {
    return get(root, key);
  }

  /** The newest row of {@code key} in {@code version}. */
  static @Nullable RevisionRow get(@Nullable Node version, Bytes key) {
    Node node = version;
    while (node != null) {
      int order = compare(key, node);
      if (order == 0) {
        return node.row;
      }
      node = order < 0 ? node.left : node.right;
    }
    return null;
  }

  private Node put(@Nullable Node node, RevisionRow row) {
    if (node == null) {
      size++;
      return new Node(owner, row.key().unsafeArray(), row, null, null, 1);
    }
    Node own = editable(node);
    int order = compare(row.key(), own);
    if (order == 0) {
      own.row = row;
      return own;
    }
    if (order < 0) {
      own.left = put(own.left, row);
    } else {
      own.right = put(own.right, row);
    }
    return balance(own);
  }

  private static int compare(Bytes key, Node node) {
    return Arrays.compareUnsigned(key.unsafeArray(), node.key);
  }

  private Node editable(Node node) {
    return node.owner == owner
        ? node
        : new Node(owner, node.key, node.row, node.left, node.right, node.height);
  }

  private Node balance(Node node) {
    int lean = height(node.left) - height(node.right);
    if (lean > 1 && node.left != null) {
      Node left = editable(node.left);
      if (height(left.left) < height(left.right)) {
        left = rotateLeft(left);
      }
      node.left = left;
      return rotateRight(node);
    }
    if (lean < -1 && node.right != null) {
      Node right = editable(node.right);
      if (height(right.right) < height(right.left)) {
        right = rotateRight(right);
      }
      node.right = right;
      return rotateLeft(node);
    }
    node.height = 1 + Math.max(height(node.left), height(node.right));
    return node;
  }

  private Node rotateRight(Node node) {
    Node up = editable(java.util.Objects.requireNonNull(node.left));
    node.left = up.right;
    node.height = 1 + Math.max(height(node.left), height(node.right));
    up.right = node;
    up.height = 1 + Math.max(height(up.left), height(up.right));
    return up;
  }

  private Node rotateLeft(Node node) {
    Node up = editable(java.util.Objects.requireNonNull(node.right));
    node.right = up.left;
    node.height = 1 + Math.max(height(node.left), height(node.right));
    up.left = node;
    up.height = 1 + Math.max(height(up.left), height(up.right));
    return up;
  }

  private static int height(@Nullable Node node) {
    return node == null ? 0 : node.height;
  }

  /** Iterates over one version in ascending or descending key order. */
  static final class Cursor {
    private static final int DEPTH_MAX = 48; // 1.44 log2(n): more rows than a heap can hold

    private final Node[] path = new Node[DEPTH_MAX];
    private final boolean descending;
    private int depth;
    private @Nullable RevisionRow row;

    /** Ascends from the key {@code from} on. */
    Cursor(@Nullable Node version, Bytes from) {
      this(version, from, false);
    }

    private Cursor(@Nullable Node version, @Nullable Bytes bound, boolean descending) {
      this.descending = descending;
      Node node = version;
      while (node != null) {
        if (bound == null || (compare(bound, node) <= 0) != descending) {
          path[depth++] = node;
          node = earlier(node);
        } else {
          node = later(node);
        }
      }
      advance();
    }

    /** Descends from the last key below {@code to} on; from the very last one if that is null. */
    static Cursor below(@Nullable Node version, @Nullable Bytes to) {
      return new Cursor(version, to, true);
    }

    /** The row under the cursor, null at the end. */
    @Nullable RevisionRow row() {
      return row;
    }

    /** Moves to the next key. */
    void advance() {
      if (depth == 0) {
        row = null;
        return;
      }
      Node top = path[--depth];
      row = top.row;
      Node node = later(top);
      while (node != null) {
        path[depth++] = node;
        node = earlier(node);
      }
    }

    private @Nullable Node earlier(Node node) {
      return descending ? node.right : node.left;
    }

    private @Nullable Node later(Node node) {
      return descending ? node.left : node.right;
    }
  }
}
