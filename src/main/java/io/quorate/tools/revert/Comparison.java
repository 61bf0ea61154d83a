package io.quorate.tools.revert;

import io.quorate.base.Bytes;
import io.quorate.client.ClientException;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import io.quorate.proto.own.Coverage;
import io.quorate.tools.inspect.PastReads;
import io.quorate.tools.revert.DeletedKeys.Cursor;
import io.quorate.tools.revert.Remainder.Single;
import io.quorate.tools.values.ObjectFields;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Compares the keys that existed before a deletion with the state {@code now}. It takes every
 * removal in the history, however it was grouped or hidden. For one thread; blocks.
 */
record Comparison(RemovalLog log, KeyState now) {
  /** How many keys of one removal are named. The others are counted. */
  private static final int NAMES_MAX = 1_000;

  /**
   * What a revert undoes, in the time after revision {@code from} and up to {@code to}.
   *
   * @param revisions those of its removals, whose keys {@code hasKey} omits if they are streamed
   * @param streamed the states that have those keys
   * @param began the revisions at which its requests began
   */
  record Undone(
      Set<Long> revisions,
      Predicate<Bytes> hasKey,
      List<KeyState> streamed,
      long from,
      LongSummaryStatistics began,
      long to) {
    /** A failure to find it out never stops a revert. */
    Remainder remainder(Supplier<RemovalLog> reader) {
      try {
        RemovalLog log = reader.get();
        return new Comparison(log, log.present).remainder(this);
      } catch (ClientException e) {
        return Remainder.none(List.of("the comparison has failed: " + e.getMessage()));
      }
    }

    /** Of the keys that came and went between the compared states, only unusual ones count. */
    boolean concerns(Removal it) {
      boolean existed =
          it.created() <= from
              || (it.created() < began.getMin() && began.getMin() <= it.revision());
      return it.isOpen() || (it.revision() > from && (existed || it.keys() > 1 || !it.isRoutine()));
    }

    boolean hasPlain(Removal removal) {
      return removal.object().isEmpty() && revisions.contains(removal.revision());
    }
  }

  /** The missing keys of one removal. */
  static final class Missing {
    private final List<Bytes> names = new ArrayList<>(1);
    private long keys;

    private void add(Bytes key) {
      if (keys++ < NAMES_MAX) {
        names.add(key);
      }
    }
  }

  private Remainder remainder(Undone undone) {
    Interval scope = log.scope.keys();
    Stream<Removal> since =
        log.removals().stream()
            .filter(undone::concerns)
            .filter(it -> !undone.hasPlain(it) || scope.isSingle() || !scope.contains(it.key()));
    Map<Removal, Missing> missing = missing(since, undone.hasKey().negate(), undone.began.getMax());
    int all = missing.size();
    List<Remainder.Deleted> deleted = new ArrayList<>();
    for (Deletion deletion : Grouping.of(log.removals())) {
      for (Request request : deletion.requests) {
        request.removals().stream()
            .filter(it -> missing.containsKey(it) && isManaged(it, request.cause()))
            .forEach(missing::remove);
      }
      List<Missing> named =
          deletion.removals().flatMap(it -> Stream.ofNullable(missing.get(it))).toList();
      long keys = named.stream().mapToLong(it -> it.keys).sum();
      if (keys > 0) {
        List<Bytes> names = named.stream().flatMap(it -> it.names.stream()).toList();
        deleted.add(new Remainder.Deleted(deletion.id(), keys, names));
      }
    }
    Function<DeletionId, Boolean> isFar = id -> id.last() <= undone.from || id.first() > undone.to;
    Comparator<DeletionId> order = Comparator.comparing(isFar).thenComparing(DeletionId::isRoutine);
    deleted.sort(Comparator.comparing(it -> it.id(), order.thenComparingLong(DeletionId::first)));
    int managed = all - missing.size();
    Coverage lacking = log.coverage(undone.from() + 1, now.revision(), undone.from + 1).build();
    lacking = PastReads.narrow(lacking, Predicate.not(log::isRoutine));
    List<Single> singles =
        Stream.concat(leased(undone).stream(), overwritten(undone).stream()).toList();
    return new Remainder(log.prefix, deleted, singles, managed, PastReads.omissions(lacking));
  }

  private boolean isManaged(Removal removal, Removal cause) {
    return removal.routine() == Routine.MANAGED
        || (removal.isRoutine()
            && (cause.routine() == Routine.MANAGED || log.hadFinished(removal)));
  }

  /** The keys that were created up to {@code last}, and are gone, terminating or another object. */
  Map<Removal, Missing> missing(Stream<Removal> removals, Predicate<Bytes> isWanted, long last) {
    Map<Removal, Missing> missing = new HashMap<>();
    BiConsumer<Removal, Bytes> add =
        (removal, key) -> missing.computeIfAbsent(removal, any -> new Missing()).add(key);
    ClusterTimeline cluster = log.cluster;
    Map<Bytes, NavigableMap<Bytes, Removal>> byPlace = new HashMap<>();
    for (Removal it : removals.filter(it -> it.keys() > 1 || it.created() <= last).toList()) {
      if (it.names().isEmpty()) {
        KeyState before = cluster.at(Math.max(it.revision() - 1, log.oldest()));
        KeyState removed = new DeletedKeys.AtOnce(before, cluster.at(it.revision()), isWanted);
        try (Stream<KeyValue> gone =
            new DeletedKeys.AtOnce(removed, now, isWanted)
                .read(Interval.prefix(it.key()), Range.Parts.KEYS)) {
          gone.filter(kv -> kv.createRevision() <= last).forEach(kv -> add.accept(it, kv.key()));
        }
      }
      Bytes place = it.object().isPresent() ? it.directory() : it.application();
      it.names().stream()
          .filter(isWanted)
          .forEach(key -> byPlace.computeIfAbsent(place, any -> new TreeMap<>()).put(key, it));
    }
    for (NavigableMap<Bytes, Removal> keys : byPlace.values()) {
      Interval range = DeletedKeys.including(keys.firstKey(), keys.lastKey());
      boolean hasObjects = keys.values().stream().anyMatch(it -> it.object().isPresent());
      // Only the age of the youngest key of a removal is known.
      boolean hasYoung = keys.values().stream().anyMatch(it -> it.created() > last);
      try (Cursor present =
              new Cursor(now, range, hasObjects ? Range.Parts.ALL : Range.Parts.KEYS);
          Cursor then = hasYoung ? new Cursor(cluster.at(last), range, Range.Parts.KEYS) : null) {
        keys.forEach((key, removal) -> {
          boolean existed = then == null || removal.created() <= last || then.seek(key).isPresent();
          if (existed && present.seek(key).filter(kv -> isBack(removal, kv)).isEmpty()) {
            add.accept(removal, key);
          }
        });
      }
    }
    return missing;
  }

  private static boolean isBack(Removal removal, KeyValue kv) {
    ObjectFields object = ObjectFields.of(kv.value());
    // A controller creates the endpoints of a restored service anew.
    return !DeletionStart.isMarked(object)
        && (List.of("", object.uid()).contains(removal.last().uid())
            || removal.is(it -> it.is("services/endpoints")));
  }

  /** The top-level prefixes of the keys outside Kubernetes that the revert restores. */
  private Stream<Interval> applications(Undone undone) {
    return log.removals().stream()
        .filter(undone::hasPlain)
        .map(Removal::application)
        .distinct()
        .map(it ->
            log.cluster.mayRead(Interval.prefix(it)) ? Interval.prefix(it) : log.scope.keys());
  }

  /**
   * The missing keys whose leases are alive, which the log omits. They are only named, since such a
   * key may be a lock that its owner has released.
   */
  private List<Single> leased(Undone undone) {
    List<Interval> applications = applications(undone).toList();
    Map<Bytes, Single> found = new TreeMap<>();
    for (long revision : new TreeSet<>(List.of(undone.from, undone.began.getMin() - 1))) {
      KeyState then = log.cluster.at(Math.max(revision, log.oldest()));
      KeyState gone = new DeletedKeys.AtOnce(then, now, undone.hasKey.negate());
      for (KeyState restored : undone.streamed) {
        gone = new DeletedKeys.AtOnce(gone, restored, any -> true);
      }
      RevertPlan plan = new RevertPlan(log.cluster.client(), gone, now, false);
      for (Interval keys : applications) {
        gone.forEach(
            keys,
            Range.Parts.KEYS,
            kv -> {
              if (kv.lease() != 0
                  && found.size() < Selector.LISTED_KEYS_MAX
                  && plan.lives(kv.lease())) {
                found.put(kv.key(), new Single(kv.key(), then.revision(), 0, true));
              }
            });
      }
    }
    return List.copyOf(found.values());
  }

  /** The keys that are rewritten all day come last. */
  private List<Single> overwritten(Undone undone) {
    ClusterTimeline cluster = log.cluster;
    DeletedKeys earlier = new DeletedKeys(cluster);
    ToLongFunction<KeyValue> before = kv -> Math.max(undone.from(), kv.createRevision());
    applications(undone)
        .flatMap(keys -> cluster.at(undone.to()).read(keys, Range.Parts.KEYS))
        .filter(kv -> kv.modRevision() > before.applyAsLong(kv))
        .limit(Selector.LISTED_KEYS_MAX)
        .forEach(kv -> earlier.add(kv.key(), before.applyAsLong(kv), 0));
    List<Single> found = new ArrayList<>();
    Consumer<Step> add =
        step -> {
          KeyValue then = step.past().orElseThrow();
          boolean isObject = Removal.isObject(then.value(), ObjectFields.of(then.value()));
          step.present()
              .filter(kv -> kv.lease() == 0 && !(kv.keyText().startsWith(log.root) && isObject))
              .map(kv -> kv.version() - then.version())
              .ifPresent(
                  it -> found.add(new Single(then.key(), before.applyAsLong(then), it, false)));
        };
    new RevertPlan(cluster.client(), earlier, now, false)
        .forEach(earlier.intervals(Removal::applicationOf), add);
    found.sort(Comparator.comparingLong(Single::writes));
    return found;
  }
}
