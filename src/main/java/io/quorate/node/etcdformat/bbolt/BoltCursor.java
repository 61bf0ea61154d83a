package io.quorate.node.etcdformat.bbolt;

import io.quorate.base.Bytes;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the elements of a bucket, by key. Keys must ascend from above the empty one, and
 * only the root may have no elements: so damaged pages that form a cycle are found. Not
 * thread-safe.
 */
public final class BoltCursor {
  /** The most levels of a tree; each page of a branch has at least two children. */
  private static final int LEVELS_MAX = 64;

  /** How often one move is tried in a file that is being written. */
  private static final int ATTEMPTS_MAX = 1_000;

  /** A page on the way from the root, and the index of its present element. */
  private static final class Step {
    private final BoltPage page;
    private int index = -1;

    Step(BoltPage page) {
      this.page = page;
    }
  }

  private final @Nullable String bucket;
  private final Deque<Step> steps = new ArrayDeque<>();
  private BoltFile file;
  private boolean isPositioned;
  private Bytes key = Bytes.EMPTY;

  /**
   * @param bucket null for the bucket of buckets
   */
  BoltCursor(BoltFile file, @Nullable String bucket) {
    this.file = file;
    this.bucket = bucket;
  }

  /**
   * Moves to the next element, at first to the first one; false at the end.
   *
   * @throws BoltException if the file is damaged
   */
  public boolean next() throws IOException {
    return move(false);
  }

  /** Moves a new cursor to the last element; false if there is none. */
  public boolean last() throws IOException {
    return move(true);
  }

  private boolean move(boolean isToLast) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        if (!isPositioned) {
          position();
          isPositioned = true;
        }
        return isToLast ? toLast() : toNext();
      } catch (BoltException e) {
        if (attempt == ATTEMPTS_MAX || !file.isOutdated()) {
          throw e;
        }
        file = file.newest();
        isPositioned = false;
      }
    }
  }

  /** Descends from the root to the last element that does not exceed {@link #key}, if any. */
  private void position() throws IOException {
    steps.clear();
    BoltPage root = file.root(bucket);
    if (root == null) {
      return;
    }
    steps.push(new Step(root));
    while (!key.isEmpty()) {
      Step step = steps.element();
      while (step.index + 1 < step.page.count()
          && step.page.key(step.index + 1).compareTo(key) <= 0) {
        step.index++;
      }
      if (step.page.isLeaf() || step.index < 0) {
        return;
      }
      descend(step);
    }
  }

  private boolean toNext() throws IOException {
    while (!steps.isEmpty()) {
      Step step = steps.peek();
      step.index++;
      if (step.index == step.page.count()) {
        steps.pop();
      } else if (step.page.isLeaf()) {
        advance(step);
        return true;
      } else {
        descend(step);
      }
    }
    return false;
  }

  private boolean toLast() throws IOException {
    while (!steps.isEmpty() && steps.element().page.count() > 0) {
      Step step = steps.element();
      step.index = step.page.count() - 1;
      if (step.page.isLeaf()) {
        advance(step);
        return true;
      }
      descend(step);
    }
    return false;
  }

  private void advance(Step step) throws BoltException {
    Bytes next = step.page.key(step.index);
    if (key.compareTo(next) >= 0) {
      throw step.page.damaged("its keys do not ascend");
    }
    key = next;
  }

  private void descend(Step step) throws IOException {
    BoltPage child = file.page(step.page.child(step.index));
    if (child.count() == 0 || steps.size() == LEVELS_MAX) {
      throw step.page.damaged("its children do not form a tree");
    }
    steps.push(new Step(child));
  }

  /** The key of the present element. */
  public Bytes key() {
    return key;
  }

  /** The value of the present element. */
  public Bytes value() throws BoltException {
    Step leaf = steps.element();
    return leaf.page.value(leaf.index);
  }

  boolean isBucket() {
    Step leaf = steps.element();
    return leaf.page.isBucket(leaf.index);
  }
}
