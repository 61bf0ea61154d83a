package io.quorate.core.mvcc;

import io.quorate.base.Bytes;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The newest row of each key, in key order: a persistent AVL tree. A version that {@link #root()}
 * has returned never changes, so readers on any thread traverse it while the one writer continues.
 *
 * <p>Nodes made since the last {@link #root()} belong to the writer alone and are changed in place
 * (the "transient" of persistent collections): a batch of writes copies each path once, not once
 * per write. Keys are never removed: a deletion adds a tombstone.
 */
final class RowMap<R> {
  /** One version of the map; null is the empty one. */
  static final class Node<R> {
    private final long owner;
    // The key of the row. Reaching it through the row would cost three more cache misses.
    private final byte[] key;
    private R row;
    private @Nullable Node<R> left;
    private @Nullable Node<R> right;
    private int height;

    private Node(
        long owner,
        byte[] key,
        R row,
        @Nullable Node<R> left,
        @Nullable Node<R> right,
        int height) {
      this.owner = owner;
      this.key = key;
      this.row = row;
      this.left = left;
      this.right = right;
      this.height = height;
    }
  }

  private @Nullable Node<R> root;
  private long owner = 1;
  private int size;

  /** The current version; later writes do not change it. */
  @Nullable Node<R> root() {
    owner++;
    return root;
  }

  /** The number of keys. */
  int size() {
    return size;
  }

  /** Makes {@code row} the newest of {@code key}. */
  void put(Bytes key, R row) {
    root = put(root, key, row);
  }

  /** The newest row of {@code key} as the writer sees it. */
  @Nullable R get(Bytes key) {
    return get(root, key);
  }

  /** The newest row of {@code key} in {@code version}. */
  static <R> @Nullable R get(@Nullable Node<R> version, Bytes key) {
    Node<R> node = version;
    while (node != null) {
      int order = compare(key, node);
      if (order == 0) {
        return node.row;
      }
      node = order < 0 ? node.left : node.right;
    }
    return null;
  }

  /** Passes the rows to {@code sink}, in key order. */
  void forEach(Consumer<R> sink) {
    Cursor<R> cursor = new Cursor<>(root(), Bytes.EMPTY);
    for (R row = cursor.row(); row != null; row = cursor.row()) {
      sink.accept(row);
      cursor.advance();
    }
  }

  private Node<R> put(@Nullable Node<R> node, Bytes key, R row) {
    if (node == null) {
      size++;
      return new Node<>(owner, key.unsafeArray(), row, null, null, 1);
    }
    Node<R> own = editable(node);
    int order = compare(key, own);
    if (order == 0) {
      own.row = row;
      return own;
    }
    if (order < 0) {
      own.left = put(own.left, key, row);
    } else {
      own.right = put(own.right, key, row);
    }
    return balance(own);
  }

  private static int compare(Bytes key, Node<?> node) {
    return Arrays.compareUnsigned(key.unsafeArray(), node.key);
  }

  private Node<R> editable(Node<R> node) {
    return node.owner == owner
        ? node
        : new Node<>(owner, node.key, node.row, node.left, node.right, node.height);
  }

  private Node<R> balance(Node<R> node) {
    int lean = height(node.left) - height(node.right);
    if (lean > 1 && node.left != null) {
      Node<R> left = editable(node.left);
      if (height(left.left) < height(left.right)) {
        left = rotateLeft(left);
      }
      node.left = left;
      return rotateRight(node);
    }
    if (lean < -1 && node.right != null) {
      Node<R> right = editable(node.right);
      if (height(right.right) < height(right.left)) {
        right = rotateRight(right);
      }
      node.right = right;
      return rotateLeft(node);
    }
    node.height = 1 + Math.max(height(node.left), height(node.right));
    return node;
  }

  private Node<R> rotateRight(Node<R> node) {
    Node<R> up = editable(java.util.Objects.requireNonNull(node.left));
    node.left = up.right;
    node.height = 1 + Math.max(height(node.left), height(node.right));
    up.right = node;
    up.height = 1 + Math.max(height(up.left), height(up.right));
    return up;
  }

  private Node<R> rotateLeft(Node<R> node) {
    Node<R> up = editable(java.util.Objects.requireNonNull(node.right));
    node.right = up.left;
    node.height = 1 + Math.max(height(node.left), height(node.right));
    up.left = node;
    up.height = 1 + Math.max(height(up.left), height(up.right));
    return up;
  }

  private static int height(@Nullable Node<?> node) {
    return node == null ? 0 : node.height;
  }

  /** Iterates over one version in ascending or descending key order. */
  static final class Cursor<R> {
    private static final int DEPTH_MAX = 48; // 1.44 log2(n): more rows than a heap can hold

    @SuppressWarnings("unchecked") // An array cannot have a type argument.
    private final Node<R>[] path = (Node<R>[]) new Node<?>[DEPTH_MAX];

    private final boolean descending;
    private int depth;
    private @Nullable R row;

    /** Ascends from the key {@code from} on. */
    Cursor(@Nullable Node<R> version, Bytes from) {
      this(version, from, false);
    }

    private Cursor(@Nullable Node<R> version, @Nullable Bytes bound, boolean descending) {
      this.descending = descending;
      Node<R> node = version;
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
    static <R> Cursor<R> below(@Nullable Node<R> version, @Nullable Bytes to) {
      return new Cursor<>(version, to, true);
    }

    /** The row under the cursor, null at the end. */
    @Nullable R row() {
      return row;
    }

    /** Moves to the next key. */
    void advance() {
      if (depth == 0) {
        row = null;
        return;
      }
      Node<R> top = path[--depth];
      row = top.row;
      Node<R> node = later(top);
      while (node != null) {
        path[depth++] = node;
        node = earlier(node);
      }
    }

    private @Nullable Node<R> earlier(Node<R> node) {
      return descending ? node.right : node.left;
    }

    private @Nullable Node<R> later(Node<R> node) {
      return descending ? node.left : node.right;
    }
  }
}
