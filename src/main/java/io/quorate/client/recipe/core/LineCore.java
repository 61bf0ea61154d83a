package io.quorate.client.recipe.core;

import io.quorate.base.Bytes;
import io.quorate.client.Change;
import io.quorate.client.Compare;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import io.quorate.client.RangeResult;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.client.Watch;
import io.quorate.client.WatchSignal;
import io.quorate.client.driver.Patience;
import io.quorate.client.driver.Scope;
import io.quorate.client.recipe.RecipeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The one waiting line of locks, elections and queues. A place is a key with a lease, and places
 * are ordered by create revision. All recipes of a client that use a name share one list and one
 * watch of its line, and decide from that copy whose turn it is.
 *
 * <p>If many clients stand in a long line, each change would reach all of them. So a client with
 * few places dozes: it drops its copy, watches only some keys, and lists the line again when one of
 * them is deleted.
 *
 * @param <P> the places of this client
 */
abstract class LineCore<P extends LineCore.Place> {
  /** The most keys in a line. */
  static final int PLACES_MAX = 100_000;

  /** No client dozes in a shorter line. */
  private static final int LONG_LINE = 6;

  /** A client with more places follows the whole line, which costs less than their lists. */
  private static final int DOZING_PLACES_MAX = 4;

  /** A place of this client. */
  abstract static class Place {
    final Share share;
    final Bytes key;

    /** The create revision of the key; 0 until it is known. */
    long fence;

    Place(Share share, Bytes key) {
      this.share = share;
      this.key = key;
    }

    final Claim claim() {
      return new Claim(share, key, fence);
    }

    /** The copy of the line shows that the key was deleted. */
    abstract void onGone();
  }

  final Scope scope;
  final Line line = new Line();

  /** The revision of the copy; 0 while there is none. */
  long revision;

  private final Interval watched;
  private final Interval places;
  private final Duration linger;
  private final Set<Scope> users = new LinkedHashSet<>();
  private final Map<Bytes, P> seen = new LinkedHashMap<>();

  /** The places that are newer than the copy, by create revision. */
  private final NavigableMap<Long, P> unseen = new TreeMap<>();

  private boolean isFollowing;
  private @Nullable TxnResult firstList;
  private @Nullable Scope idle;

  /** From one list to the next. */
  private @Nullable Scope round;

  private @Nullable Scope wholeWatch;
  private boolean isDozing;

  /** Watches {@code watched}, which contains {@code places}, until {@code linger} after its use. */
  LineCore(Scope scope, Interval watched, Interval places, Duration linger) {
    this.scope = scope;
    this.watched = watched;
    this.places = places;
    this.linger = linger;
    scope.onEnd(why -> List.copyOf(users).forEach(user -> user.endAs(why)));
  }

  /** What a list reads besides the places. */
  abstract List<Range> otherReads();

  /** A new copy begins, and lasts as long as {@code round}. */
  abstract void onList(Scope round, List<RangeResult> others);

  abstract void onChange(Change change);

  /** The copy now contains {@code place}. */
  abstract void onSeen(P place);

  /**
   * A key that must be deleted before {@code place} needs the copy again, or else its own key.
   * Empty if it needs the copy now.
   */
  abstract Optional<Bytes> sentinelOf(P place);

  /** The copy is complete for another revision. */
  abstract void serve();

  /**
   * Creates the key of {@code place}, unless one of the {@code conditions} is false. A repetition
   * has no effect, since only this place uses that key.
   */
  final void join(
      P place, Bytes value, Patience patience, List<Compare> conditions, Runnable onRefused) {
    enter(place);
    List<Compare> compares = new ArrayList<>(conditions);
    compares.add(Compare.absent(place.key));
    // A list in the same transaction saves a round trip, but a crowd must not list all together.
    boolean lists = !isFollowing && users.size() == 1;
    Txn txn =
        new Txn(compares, List.of(place.share.put(place.key, value)), List.of(Range.of(place.key)))
            .then(lists ? reads() : List.of());
    place.share.write(
        patience,
        place.key,
        List.of(),
        txn,
        result -> {
          place.fence =
              result.succeeded()
                  ? result.revision()
                  : result.range(0).first().map(KeyValue::createRevision).orElse(0L);
          if (place.fence == 0) {
            onRefused.run();
            return;
          }
          unseen.put(place.fence, place);
          firstList = lists && result.succeeded() && !isFollowing ? result : null;
          scope.step(this::follow);
        });
  }

  private void enter(P place) {
    Scope user = place.share.holder();
    users.add(user);
    if (idle != null) {
      idle.end();
    }
    user.onEnd(_ -> leave(place));
  }

  /** The key of the place no longer matters. */
  final void forget(P place) {
    seen.remove(place.key, place);
    unseen.remove(place.fence, place);
  }

  /** The holder of the place has ended. */
  void leave(P place) {
    forget(place);
    if (users.remove(place.share.holder()) && users.isEmpty()) {
      if (linger.isZero()) {
        scope.end();
      } else {
        idle = scope.after(linger, scope::end);
      }
    }
  }

  private List<Range> reads() {
    return Stream.concat(Stream.of(Range.of(places).limit(PLACES_MAX + 1)), otherReads().stream())
        .toList();
  }

  private void follow() {
    if (isDozing) {
      Objects.requireNonNull(round).end();
    } else if (isFollowing) {
      update();
      return;
    }
    isFollowing = true;
    scope.retry(
        Patience.UNLESS_FINAL,
        next -> {
          round = next;
          next.onEnd(_ -> {
            revision = 0;
            isDozing = false;
          });
          TxnResult list = firstList;
          firstList = null;
          if (list == null) {
            next.txn(Txn.when().then(reads()), result -> begin(next, result));
          } else {
            begin(next, list);
          }
        });
  }

  private void begin(Scope next, TxnResult list) {
    List<RangeResult> ranges =
        list.results().stream()
            .filter(RangeResult.class::isInstance)
            .map(RangeResult.class::cast)
            .toList();
    revision = list.revision();
    line.clear();
    ranges.getFirst().kvs().forEach(line::put);
    wholeWatch = next.child();
    onList(next, ranges.subList(1, ranges.size()));
    for (P place : List.copyOf(seen.values())) {
      if (!line.has(place.claim())) {
        lose(place);
      }
    }
    update();
    wholeWatch.watch(Watch.of(watched).at(list.revision() + 1), this::accept);
  }

  private void accept(WatchSignal signal) {
    revision = signal.revision();
    List<P> deleted = new ArrayList<>();
    for (Change change : signal.changes()) {
      if (places.contains(change.key())) {
        line.apply(change);
        if (change.isDelete() && seen.containsKey(change.key())) {
          deleted.add(seen.get(change.key()));
        }
      }
      onChange(change);
    }
    deleted.forEach(this::lose);
    update();
  }

  private void lose(P place) {
    if (seen.remove(place.key, place)) {
      place.onGone();
    }
  }

  final void update() {
    if (line.size() > PLACES_MAX) {
      throw new RecipeException.Crowded(PLACES_MAX);
    }
    while (!unseen.isEmpty() && unseen.firstKey() <= revision) {
      P place = unseen.pollFirstEntry().getValue();
      if (line.has(place.claim())) {
        seen.put(place.key, place);
        onSeen(place);
      } else {
        place.onGone();
      }
    }
    if (revision > 0) {
      serve();
    }
    if (revision > 0
        && line.size() > LONG_LINE
        && users.size() <= DOZING_PLACES_MAX
        && users.size() == seen.size()) {
      dozeIfPossible();
    }
  }

  private void dozeIfPossible() {
    Set<Bytes> keys = new LinkedHashSet<>(seen.keySet());
    for (P place : seen.values()) {
      Optional<Bytes> sentinel = sentinelOf(place);
      if (sentinel.isEmpty()) {
        return;
      }
      keys.add(sentinel.get());
    }
    if (keys.isEmpty()) {
      return;
    }
    Objects.requireNonNull(wholeWatch).end();
    for (Bytes key : keys) {
      Watch deletion = Watch.of(key).at(revision + 1).without(Watch.Filter.PUTS);
      Objects.requireNonNull(round).watch(deletion, signal -> onDozingSignal(key, signal));
    }
    revision = 0;
    isDozing = true;
  }

  private void onDozingSignal(Bytes key, WatchSignal signal) {
    if (!signal.changes().isEmpty()) {
      Optional.ofNullable(seen.get(key)).ifPresent(this::lose);
      scope.step(this::follow);
    }
  }
}
