package io.quorate.tools.backup;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Ancestry;
import io.quorate.base.Ancestry.Fork;
import io.quorate.core.auth.AuthState;
import io.quorate.core.mvcc.RevisionTimes.TimeMark;
import io.quorate.tools.backup.plan.Plan;
import io.quorate.tools.backup.plan.Refusal;
import io.quorate.tools.backup.plan.Request;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The life of a cluster and its target, one event a second, without a member or a file. Each write
 * has a number of its own, and so stands for a whole state of the keys.
 *
 * <p>A plan must have exactly the state that was asked for, and a request with only one right
 * answer must get a plan. Each choice of a refusal must have a plan, too.
 */
final class CatalogScenario {
  private static final Instant BEGIN = Instant.parse("2027-01-01T00:00:00Z");

  private record Write(int number, long second) {}

  /**
   * The store at one time.
   *
   * @param history the writes by their revisions, also those that are compacted or were skipped
   */
  private record Store(NavigableMap<Long, Write> history, long compacted, int users) {
    long revision() {
      return history.lastKey();
    }

    int keys() {
      return history.lastEntry().getValue().number();
    }

    Store at(long revision) {
      return new Store(new TreeMap<>(history.headMap(revision, true)), compacted, users);
    }

    List<TimeMark> marksAfter(long revision) {
      return history.tailMap(revision, false).entrySet().stream()
          .map(write -> new TimeMark(write.getKey(), write.getValue().second()))
          .toList();
    }
  }

  private final Random random;
  private final ModelTarget target = new ModelTarget();
  private final List<String> log = new ArrayList<>();
  private final SequencedMap<BackupPart, Store> saved = new LinkedHashMap<>();
  private final NavigableMap<Instant, Store> past = new TreeMap<>();
  private final Map<Long, Set<Integer>> keysByRevision = new HashMap<>();
  private final List<BackupPart> chain = new ArrayList<>();
  private Instant second = BEGIN;
  private Store store = new Store(new TreeMap<>(Map.of(1L, new Write(0, 0))), -1, 0);
  private long cluster = 1;
  private long timeline = 1;
  private int serial = 1;

  /** Whether a history has ended without a fork: ever, and since the last recorded one. */
  private boolean wasEverUnrecorded;

  private boolean isUnrecorded;

  CatalogScenario(long seed) {
    random = new Random(seed * 0x9E3779B97F4A7C15L);
  }

  List<String> log() {
    return log;
  }

  void run(int events) throws IOException {
    // Without them, far more requests have one answer.
    boolean changesUsers = random.nextBoolean();
    boolean hasSurprises = random.nextBoolean();
    tick();
    backUp();
    for (int i = 0; i < events; i++) {
      tick();
      switch (random.nextInt(32)) {
        case 0 ->
            store = new Store(store.history(), store.compacted(), changesUsers ? serial++ : 0);
        case 1, 2 -> store = new Store(store.history(), store.revision(), store.users());
        case 3 -> restore(!hasSurprises || random.nextBoolean());
        case 4 -> force();
        case 5 -> rollBack(hasSurprises);
        case 6 -> damage();
        case 7 -> expire();
        case 8, 9 -> ask();
        case 10, 11, 12, 13, 14, 15, 16, 17, 18, 19 -> backUp();
        default -> write();
      }
    }
    for (int i = 0; i < 10; i++) {
      ask();
    }
  }

  private void tick() {
    second = second.plusSeconds(1);
    past.put(second, store);
    keysByRevision.computeIfAbsent(store.revision(), _ -> new HashSet<>()).add(store.keys());
  }

  private Instant now() {
    return second.plusMillis(500);
  }

  private void write() {
    append(store.revision() + 1, new Write(serial++, second.getEpochSecond()), store.compacted());
    log.add(second + " write " + store.revision());
  }

  private void append(long revision, Write write, long compacted) {
    NavigableMap<Long, Write> history = new TreeMap<>(store.history());
    history.put(revision, write);
    store = new Store(history, compacted, store.users());
  }

  private void backUp() {
    BackupPart part;
    long after;
    if (chain.isEmpty()
        || chain.getLast().revision() < store.compacted()
        || random.nextInt(6) == 0) {
      chain.clear();
      part = BackupPart.base(cluster, store.revision(), now());
      after = Math.max(1, store.compacted() - 1);
      if (target.forks.stream().anyMatch(fork -> fork.timeline() == timeline)) {
        target.names.add(part.historyName(timeline));
      }
    } else {
      part = chain.getLast().next(store.revision(), now());
      after = part.after();
    }
    AuthState users = AuthState.restore(false, 1 + store.users(), List.of(), List.of());
    chain.add(target.add(part, store.compacted(), users, store.marksAfter(after)));
    saved.put(part, store);
    log.add(
        "%s on %x, users %d, compacted %d"
            .formatted(part.name(), timeline, store.users(), store.compacted()));
  }

  /** Restores any backup, as this release or as 0.7.0 does. */
  private void restore(boolean isRecorded) {
    BackupPart part = any(List.copyOf(saved.keySet()));
    store = requireNonNull(saved.get(part));
    cluster = serial++ + 1;
    log.add("%s restore %s as %x, recorded %b".formatted(second, part.name(), cluster, isRecorded));
    if (isRecorded) {
      fork(cluster, target.catalog().listing().timeline(part), Ancestry.Cause.RESTORE, 0);
    } else {
      long first = Ancestry.firstRevisionAt(now());
      append(first, store.history().lastEntry().getValue(), first);
      timeline = cluster;
      chain.clear();
      wasEverUnrecorded = true;
      isUnrecorded = true;
    }
  }

  private void force() {
    loseWrites();
    // The survivor may be a former leader, with entries that the others have replaced.
    int uncommitted = random.nextInt(3);
    for (int i = 0; i < uncommitted; i++) {
      write();
      keysByRevision.computeIfAbsent(store.revision(), _ -> new HashSet<>()).add(store.keys());
    }
    fork(serial++ + 1, timeline, Ancestry.Cause.FORCED_CLUSTER, uncommitted);
  }

  private void loseWrites() {
    store =
        store.at(Math.max(Math.max(1, store.compacted()), store.revision() - random.nextInt(4)));
  }

  private void fork(long id, long parent, Ancestry.Cause cause, int uncommitted) {
    long revision = store.revision();
    if (random.nextInt(3) > 0) {
      long first = Ancestry.firstRevisionAt(now());
      append(first, new Write(store.keys(), second.getEpochSecond()), first);
    }
    target.forks.add(
        new Fork(id, cluster, parent, revision, store.revision(), now(), cause, uncommitted));
    timeline = id;
    chain.clear();
    isUnrecorded = false;
    log.add(second + " " + target.forks.getLast());
  }

  /** The volumes return to an earlier state, and the job marks the chains with lost writes. */
  private void rollBack(boolean happens) {
    if (!happens || chain.isEmpty()) {
      return;
    }
    // No backup can know of the writes since the last one.
    past.tailMap(chain.getLast().time(), false).clear();
    loseWrites();
    log.add(second + " roll back to " + store.revision());
    Listing listing = target.catalog().listing();
    saved.forEach((part, had) -> {
      if (listing.timeline(part) == timeline
          && !had.history().lastEntry().getValue().equals(store.history().get(had.revision()))) {
        target.names.add(part.markName());
        chain.clear();
      }
    });
    wasEverUnrecorded = true;
    isUnrecorded = true;
    backUp();
  }

  /** Damages any file, or deletes changes that others follow. */
  private void damage() {
    BackupPart part = any(List.copyOf(saved.keySet()));
    target.damaged.add(part);
    if (!part.isBase() && !part.isIdle() && chain.contains(part) && !part.equals(chain.getLast())) {
      target.names.remove(part.name());
    }
    log.add("damage " + part.name());
  }

  /** Each write that the store lacks stays in the target. */
  private void expire() {
    Catalog catalog = target.catalog();
    Set<Integer> lost = backedUpKeys();
    store.history().values().forEach(write -> lost.remove(write.number()));
    for (BackupPart part :
        new Retention(1 + random.nextInt(3), Duration.ZERO)
            .expired(catalog.inherited(timeline), now())) {
      if (!catalog.listing().isMarked(part) && !chain.isEmpty()) {
        target.names.remove(part.name());
        saved.remove(part);
        log.add("expire " + part.name());
      }
    }
    assertThat(backedUpKeys()).as("the lost writes").containsAll(lost);
  }

  private Set<Integer> backedUpKeys() {
    return saved.entrySet().stream()
        .filter(part -> target.names.contains(part.getKey().name()))
        .map(part -> part.getValue().keys())
        .collect(Collectors.toCollection(HashSet::new));
  }

  private void ask() throws IOException {
    BackupPart last = saved.lastEntry().getKey();
    boolean isOnly = !isUnrecorded && !chain.isEmpty() && isIntact(last);
    check(new Request.Latest(), Optional.empty(), List.of(saved.lastEntry().getValue()), isOnly);

    BackupPart part = any(List.copyOf(saved.keySet()));
    Store had = requireNonNull(saved.get(part));
    check(new Request.Latest(), Optional.of(part), List.of(had), isIntact(part));
    check(new Request.Time(part.time()), Optional.empty(), List.of(had), isIntact(part));

    if (!past.isEmpty()) {
      Instant moment = any(List.copyOf(past.keySet()));
      boolean isCovered =
          saved.keySet().stream()
              .anyMatch(one ->
                  one.baseTime().isBefore(moment) && one.time().isAfter(moment) && isIntact(one));
      check(
          new Request.Time(moment),
          Optional.empty(),
          List.of(requireNonNull(past.get(moment))),
          isCovered);
    }

    long revision = Math.max(1, part.revision() - random.nextInt(3));
    List<Store> states =
        saved.values().stream()
            .filter(one -> one.history().containsKey(revision) && one.compacted() <= revision)
            .map(one -> one.at(revision))
            .toList();
    boolean isUnique = keysByRevision.getOrDefault(revision, Set.of()).size() == 1;
    boolean isHeld =
        had.history().containsKey(revision)
            && part.after() < revision
            && had.compacted() <= revision;
    check(
        new Request.Revision(revision),
        Optional.empty(),
        states,
        !wasEverUnrecorded && isUnique && isHeld && isIntact(part));
  }

  /** Whether all files are intact that lead to {@code part}. */
  private boolean isIntact(BackupPart part) {
    return target.damaged.stream()
        .noneMatch(one ->
            one.equals(part)
                || (one.baseTime().equals(part.baseTime())
                    && one.time().isBefore(part.time())
                    && !one.isIdle()));
  }

  /** A plan must have the keys of all {@code states}. */
  private void check(
      Request.Point point, Optional<BackupPart> last, List<Store> states, boolean hasOneAnswer)
      throws IOException {
    for (Optional<String> users : List.of(Optional.of(Request.ANY), Optional.<String>empty())) {
      Request request =
          new Request(point, Optional.empty(), last.map(BackupPart::name), users, Optional.empty());
      log.add("ask " + request.flags());
      try {
        Plan plan = target.planner().plan(request);
        assertThat(states)
            .as("the keys of %s", plan)
            .extracting(Store::keys)
            .containsOnly(keysOf(plan));
        if (users.isEmpty()) {
          checkUsers(plan, point instanceof Request.Revision ? List.of() : states);
        }
      } catch (Refusal refusal) {
        boolean needsUsers =
            users.isEmpty()
                && (saved.values().stream().anyMatch(one -> one.users() != 0)
                    || target.damaged.stream().anyMatch(BackupPart::isBase));
        assertThat(hasOneAnswer && !needsUsers).as("refused: %s", refusal.getMessage()).isFalse();
        assertThat(refusal.choices().isEmpty() && hasOneAnswer)
            .as("no choice: %s", refusal.getMessage())
            .isFalse();
        for (Plan choice : refusal.choices()) {
          assertThat(target.planner().plan(choice.request()).summary()).isEqualTo(choice.summary());
          assertThat(!hasOneAnswer || keysOf(choice) == states.getFirst().keys())
              .as("%s", choice)
              .isTrue();
        }
      }
      log.removeLast();
    }
  }

  /** The users are those of the point, and no later backup shows a change. */
  private void checkUsers(Plan plan, List<Store> states) {
    int users = requireNonNull(saved.get(plan.users())).users();
    assertThat(states).as("the users of %s", plan).allMatch(one -> one.users() == users);
    var last = saved.lastEntry();
    if (!target.damaged.contains(last.getKey())) {
      assertThat(last.getValue().users()).as("the latest users, beside %s", plan).isEqualTo(users);
    }
  }

  /** Executes {@code plan}. */
  private int keysOf(Plan plan) {
    RestorePoint point = plan.point();
    BackupPart reached = point.chain().base();
    assertThat(point.revision())
        .isGreaterThanOrEqualTo(requireNonNull(saved.get(reached)).compacted());
    assertThat(target.damaged).doesNotContain(reached);
    for (BackupPart part : point.changes()) {
      assertThat(target.damaged).doesNotContain(part);
      assertThat(part.after()).isEqualTo(reached.revision());
      reached = part;
    }
    return requireNonNull(requireNonNull(saved.get(reached)).history().get(point.revision()))
        .number();
  }

  private <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }
}
