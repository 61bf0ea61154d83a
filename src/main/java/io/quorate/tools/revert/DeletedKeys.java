package io.quorate.tools.revert;

import io.quorate.base.Bytes;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import io.quorate.tools.revert.DeletedKeys.Cursor;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Deleted keys, each as it was at a revision of its own. It holds no values. For one thread. */
final class DeletedKeys implements KeyState {
  /**
   * @param revision at which the key is read
   * @param modified a revision since which it was unchanged then
   */
  private record Version(long revision, long modified) {}

  private final Timeline timeline;
  private final NavigableMap<Bytes, Version> versions = new TreeMap<>();

  DeletedKeys(Timeline timeline) {
    this.timeline = timeline;
  }

  /**
   * Adds a key as it was at {@code revision}. If it was deleted twice, the first time counts.
   *
   * @param modified 0 if it is unknown
   */
  void add(Bytes key, long revision, long modified) {
    versions.merge(
        key,
        new Version(revision, modified == 0 ? revision : Math.min(modified, revision)),
        BinaryOperator.minBy(Comparator.comparingLong(Version::revision)));
    ObjectGraph.checkSize(versions.size());
  }

  boolean contains(Bytes key) {
    return versions.containsKey(key);
  }

  /** Disjoint intervals that have all its keys, each within one directory. */
  List<Interval> intervals(UnaryOperator<Bytes> directoryOf) {
    List<Interval> intervals = new ArrayList<>();
    Bytes directory = null;
    for (Bytes key : versions.keySet()) {
      Bytes own = directoryOf.apply(key);
      Bytes first = own.equals(directory) ? intervals.remove(intervals.size() - 1).key() : key;
      intervals.add(including(first, key));
      directory = own;
    }
    return intervals;
  }

  static Interval including(Bytes first, Bytes last) {
    return Interval.between(first, last.concat(Bytes.wrap(new byte[1])));
  }

  @Override
  public long revision() {
    return versions.values().stream().mapToLong(Version::revision).min().orElse(0);
  }

  @Override
  public boolean isSubset() {
    return true;
  }

  /** Reads one of its intervals. Most keys are unchanged since the earliest revision. */
  @Override
  public Stream<KeyValue> read(Interval keys, Range.Parts parts) {
    Map<Bytes, Version> wanted = versions.subMap(keys.key(), keys.end());
    if (wanted.isEmpty()) {
      return Stream.empty();
    }
    long earliest = wanted.values().stream().mapToLong(Version::revision).min().orElseThrow();
    Cursor cursor = new Cursor(timeline.at(earliest), keys, parts);
    return wanted.entrySet().stream()
        .map(it ->
            cursor
                .seek(it.getKey())
                .filter(kv -> it.getValue().modified() <= earliest)
                .or(() -> timeline.at(it.getValue().revision()).get(it.getKey()))
                .orElse(new KeyValue(it.getKey(), Bytes.EMPTY, 0, 0, LOST, 0)))
        .onClose(cursor::close);
  }

  /** The keys of {@code scope} that one revision has deleted, however many they are. */
  record AtOnce(KeyState before, KeyState after, Predicate<Bytes> scope) implements KeyState {
    @Override
    public long revision() {
      return before.revision();
    }

    @Override
    public boolean isSubset() {
      return true;
    }

    @Override
    public boolean lacksLeases() {
      return before.lacksLeases();
    }

    @Override
    public Stream<KeyValue> read(Interval keys, Range.Parts parts) {
      Cursor left = new Cursor(after, keys, Range.Parts.KEYS);
      return before
          .read(keys, parts)
          .filter(kv -> scope.test(kv.key()) && left.seek(kv.key()).isEmpty())
          .onClose(left::close);
    }
  }

  /** Looks up ascending keys in a state. */
  static final class Cursor implements AutoCloseable {
    private final Stream<KeyValue> all;
    private final Iterator<KeyValue> pairs;
    private @Nullable KeyValue current;

    Cursor(KeyState state, Interval keys, Range.Parts parts) {
      this.all = state.read(keys, parts);
      this.pairs = all.iterator();
    }

    @Override
    public void close() {
      all.close();
    }

    Optional<KeyValue> seek(Bytes key) {
      while ((current == null || current.key().compareTo(key) < 0) && pairs.hasNext()) {
        current = pairs.next();
      }
      return Optional.ofNullable(current).filter(kv -> kv.key().equals(key));
    }
  }
}
