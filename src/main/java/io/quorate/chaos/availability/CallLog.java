package io.quorate.chaos.availability;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/** The unary calls of a trial. Times are those of {@link System#nanoTime}. Thread-safe. */
final class CallLog {
  /** A call that takes longer is bad, like one that fails. */
  static final Duration SLOW = Duration.ofSeconds(1);

  private static final class Entry {
    private final boolean isWrite;
    private final long begin;
    private OptionalLong success = OptionalLong.empty();

    Entry(boolean isWrite, long begin) {
      this.isWrite = isWrite;
      this.begin = begin;
    }

    boolean isBad() {
      return success.isEmpty() || success.getAsLong() - begin > SLOW.toNanos();
    }
  }

  private final List<Entry> calls = new ArrayList<>();

  /** Records a call, and returns what takes the time of its success. */
  synchronized LongConsumer begin(boolean isWrite, long now) {
    Entry call = new Entry(isWrite, now);
    calls.add(call);
    return end -> {
      synchronized (this) {
        call.success = OptionalLong.of(end);
      }
    };
  }

  private Stream<Entry> begun(long from, long to) {
    return calls.stream().filter(call -> call.begin >= from && call.begin <= to);
  }

  /** The share of bad calls among those that began in this interval. */
  synchronized double badShare(long from, long to) {
    return begun(from, to).mapToInt(call -> call.isBad() ? 1 : 0).average().orElse(0);
  }

  /** When the last bad call of this interval began, or else {@code from}. */
  synchronized long lastBad(long from, long to) {
    return begun(from, to).filter(Entry::isBad).mapToLong(call -> call.begin).max().orElse(from);
  }

  /** The longest part of this interval in which no write succeeded, or no read. */
  synchronized Duration silence(long from, long to) {
    return Duration.ofNanos(Math.max(silence(true, from, to), silence(false, from, to)));
  }

  private long silence(boolean ofWrites, long from, long to) {
    long[] successes =
        calls.stream()
            .filter(call -> call.isWrite == ofWrites)
            .flatMapToLong(call -> call.success.stream())
            .filter(time -> time >= from && time <= to)
            .sorted()
            .toArray();
    long longest = 0;
    long last = from;
    for (long time : successes) {
      longest = Math.max(longest, time - last);
      last = time;
    }
    return Math.max(longest, to - last);
  }
}
