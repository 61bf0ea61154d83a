package io.quorate.tools.revert;

import io.quorate.base.Bytes;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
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
      intervals.add(Interval.between(first, key.concat(Bytes.wrap(new byte[1]))));
      directory = own;
    }
    return intervals;
  }

  @Override
  public long revision() {
    return versions.values().stream().mapToLong(Version::revision).min().orElse(0);
  }

  @Override
  public boolean isSubset() {
    return true;
  }

  /** Most keys have not changed since the earliest revision, so one range reads them. */
  @Override
  public Stream<KeyValue> read(Interval keys, Range.Parts parts) {
    List<Map.Entry<Bytes, Version>> wanted =
        Stream.iterate(
                versions.ceilingEntry(keys.key()),
                it -> it != null && keys.contains(it.getKey()),
                it -> versions.higherEntry(it.getKey()))
            .toList();
    if (wanted.isEmpty()) {
      return Stream.empty();
    }
    long earliest = wanted.stream().mapToLong(it -> it.getValue().revision()).min().orElseThrow();
    Stream<KeyValue> all = timeline.at(earliest).read(keys, parts);
    Cursor cursor = new Cursor(all);
    return wanted.stream()
        .map(
            entry -> {
              Bytes key = entry.getKey();
              Version version = entry.getValue();
              return cursor
                  .seek(key)
                  .filter(kv -> version.modified() <= earliest)
                  .or(() -> timeline.at(version.revision()).get(key))
                  .orElse(new KeyValue(key, Bytes.EMPTY, 0, 0, LOST, 0));
            })
        .onClose(all::close);
  }

  /** The keys of {@code scope} that one revision has deleted, however many they are. */
  record AtOnce(KeyState before, KeyState after, Scope scope) implements KeyState {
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
      Stream<KeyValue> left = after.read(keys, Range.Parts.KEYS);
      Cursor cursor = new Cursor(left);
      return before
          .read(keys, parts)
          .filter(kv -> scope.contains(kv.key()) && cursor.seek(kv.key()).isEmpty())
          .onClose(left::close);
    }
  }

  /** Looks up ascending keys in a sorted stream. */
  static final class Cursor {
    private final Iterator<KeyValue> pairs;
    private @Nullable KeyValue current;

    Cursor(Stream<KeyValue> pairs) {
      this.pairs = pairs.iterator();
    }

    Optional<KeyValue> seek(Bytes key) {
      while ((current == null || current.key().compareTo(key) < 0) && pairs.hasNext()) {
        current = pairs.next();
      }
      return Optional.ofNullable(current).filter(kv -> kv.key().equals(key));
    }
  }
}
