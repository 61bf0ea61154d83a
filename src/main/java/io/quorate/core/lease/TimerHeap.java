package io.quorate.core.lease;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A priority queue of timers: a binary heap in which each entry knows its index, so that any of
 * them is moved or removed in O(log n).
 */
final class TimerHeap {
  private final List<LeaseTimer> heap = new ArrayList<>();

  @Nullable LeaseTimer first() {
    return heap.isEmpty() ? null : heap.get(0);
  }

  int size() {
    return heap.size();
  }

  /** Sets {@code timer} to {@code atNanos}, whether it is in the heap or not. */
  void set(LeaseTimer timer, long atNanos) {
    timer.atNanos = atNanos;
    if (timer.index == LeaseTimer.NOT_IN_HEAP) {
      heap.add(timer);
      timer.index = heap.size() - 1;
    }
    sift(timer);
  }

  /** Removes {@code timer}; ignored when it is not in the heap. */
  void remove(LeaseTimer timer) {
    if (timer.index == LeaseTimer.NOT_IN_HEAP) {
      return;
    }
    LeaseTimer last = heap.remove(heap.size() - 1);
    if (last != timer) {
      place(last, timer.index);
      sift(last);
    }
    timer.index = LeaseTimer.NOT_IN_HEAP;
  }

  void clear() {
    for (LeaseTimer timer : heap) {
      timer.index = LeaseTimer.NOT_IN_HEAP;
    }
    heap.clear();
  }

  private void place(LeaseTimer timer, int index) {
    heap.set(index, timer);
    timer.index = index;
  }

  private void sift(LeaseTimer timer) {
    int at = timer.index;
    while (at > 0 && timer.before(heap.get((at - 1) / 2))) {
      place(heap.get((at - 1) / 2), at);
      at = (at - 1) / 2;
    }
    while (2 * at + 1 < heap.size()) {
      int child = 2 * at + 1;
      if (child + 1 < heap.size() && heap.get(child + 1).before(heap.get(child))) {
        child++;
      }
      if (!heap.get(child).before(timer)) {
        break;
      }
      place(heap.get(child), at);
      at = child;
    }
    place(timer, at);
  }
}
