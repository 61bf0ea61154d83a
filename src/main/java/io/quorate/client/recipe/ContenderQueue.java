package io.quorate.client.recipe;

import io.quorate.base.Bytes;
import io.quorate.client.Client;
import io.quorate.client.Compare;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.client.flow.Attempts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The queue of contenders for a lock or an election: one key for each, below one prefix, ordered by
 * create revision. The first one holds the lock or leads. Source: {@code Mutex} and {@code
 * Election} of etcd's {@code client/v3/concurrency}. A key is the prefix, a slash and the lease id
 * in lower-case hexadecimal, and each contender waits for the deletion of the key right before its
 * own.
 *
 * <p>Shared locks differ in their {@link Rule}. No key can be created before an existing one, so a
 * contender that was admitted stays so.
 *
 * <p>In a shared {@link Session}, a number follows the lease id, so that each contender has a key
 * of its own. A contender withdraws by releasing its {@link LeaseShare}.
 */
final class ContenderQueue {
  /** Begins the last part of a reader's key. It sorts after the hexadecimal keys of writers. */
  private static final String READER = "read-";

  /** For whom a contender waits. */
  sealed interface Rule {
    /** For all earlier contenders. */
    record Exclusive() implements Rule {}

    /** For earlier contenders that are not readers. */
    record Reader() implements Rule {}

    /**
     * Until fewer than {@code permits} contenders are before it, and all of them have stored the
     * same number as their value.
     */
    record Counted(int permits) implements Rule {
      Bytes value() {
        return Bytes.utf8(Integer.toString(permits));
      }
    }
  }

  private final Session session;
  private final String name;
  private final Rule rule;

  ContenderQueue(Session session, String name) {
    this(session, name, new Rule.Exclusive());
  }

  ContenderQueue(Session session, String name, Rule rule) {
    this.session = session;
    this.name = checkName(name);
    this.rule = rule;
  }

  static String checkName(String name) {
    if (name.isEmpty()) {
      throw new IllegalArgumentException("the name must not be empty");
    }
    return name;
  }

  Client client() {
    return session.client();
  }

  String name() {
    return name;
  }

  QueueScans scans() {
    return new QueueScans(client(), name);
  }

  /** The keys for which a contender may have to wait: its rivals. */
  Interval keys() {
    return rule instanceof Rule.Reader
        ? Interval.between(Bytes.utf8(name + "/"), Bytes.utf8(name + "/" + READER))
        : Interval.prefix(name + "/");
  }

  /** The key of the contender with this share. */
  Bytes key(LeaseShare share) {
    String kind = rule instanceof Rule.Reader ? READER : "";
    return Bytes.utf8(name + "/" + kind + share.id());
  }

  /** The value of a contender for a lock. */
  Bytes lockValue() {
    return rule instanceof Rule.Counted counted ? counted.value() : Bytes.EMPTY;
  }

  /** The conditions for creating {@code key}. A comparison cannot count the keys of a semaphore. */
  Txn whenMayJoin(Bytes key, boolean isBlocking) {
    return isBlocking || rule instanceof Rule.Counted
        ? Txn.when(Compare.absent(key))
        : Txn.when(
            Compare.absent(key),
            new Compare.OfNumber(keys(), Compare.Field.CREATE_REVISION, Compare.Is.EQUAL, 0));
  }

  /** Reads the first rival. */
  Range readFirst() {
    return Range.of(keys()).sorted(Range.SortBy.CREATE_REVISION, false).limit(1);
  }

  /** Reads what {@link #blockers} and {@link #mismatch} need, if the claim is valid. */
  Txn readPredecessors(Claim claim) {
    Range before =
        Range.of(keys())
            .sorted(Range.SortBy.CREATE_REVISION, true)
            .within(new Range.Bounds(0, 0, 0, claim.fence() - 1));
    return rule instanceof Rule.Counted counted
        ? Txn.when(claim.guard()).then(before.limit(counted.permits()), readFirst())
        : Txn.when(claim.guard()).then(before.limit(1));
  }

  /** The keys of which one must be deleted before the contender is admitted; empty if it is. */
  List<KeyValue> blockers(TxnResult predecessors) {
    List<KeyValue> before = predecessors.range(0).kvs();
    boolean isAdmitted =
        rule instanceof Rule.Counted counted
            && before.size() < counted.permits()
            && before.stream().map(KeyValue::value).allMatch(counted.value()::equals);
    return isAdmitted ? List.of() : before;
  }

  /**
   * The first contender decides the number of permits. A later one that disagrees is about to
   * leave, so it only delays those behind it.
   */
  Optional<RecipeException> mismatch(TxnResult predecessors) {
    if (!(rule instanceof Rule.Counted counted)) {
      return Optional.empty();
    }
    return predecessors
        .range(1)
        .first()
        .filter(first -> !first.value().equals(counted.value()))
        .map(first -> new RecipeException.PermitMismatch(name, counted.permits(), first));
  }

  /** Joins the queue with {@code value}, and waits until the contender is admitted. */
  <T> RecipeFuture<T> join(Bytes value, Function<Claim, T> mapper) {
    return join(session.share(), value, mapper, _ -> {});
  }

  /**
   * As {@link #join(Bytes, Function)}, with a share that nothing else uses.
   *
   * @param onBlocked hears of each key that the contender waits for
   */
  <T> RecipeFuture<T> join(
      CompletionStage<LeaseShare> share,
      Bytes value,
      Function<Claim, T> mapper,
      Consumer<KeyValue> onBlocked) {
    return new Contender<T>(
            this, value, true, claim -> mapper.apply(claim.orElseThrow()), onBlocked)
        .start(share);
  }

  /**
   * As {@link #join(Bytes, Function)}, but joins again after an outage, until {@code within} has
   * passed.
   *
   * @param what names the operation in the timeout
   * @param release gets a result that comes too late
   */
  <T> RecipeFuture<T> joinWithin(
      Duration within, String what, Bytes value, Function<Claim, T> mapper, Consumer<T> release) {
    RecipeFuture<T> result = new RecipeFuture<>(() -> {});
    AtomicReference<@Nullable KeyValue> blocker = new AtomicReference<>();
    Attempts<T> attempts =
        Attempts.start(
            result,
            () -> join(session.share(), value, mapper, blocker::set),
            Retries::isOutage,
            release);
    return result.failAfter(
        within,
        () ->
            attempts.explain(
                new RecipeException.TimedOut(what + " " + name, within, blocker.get())));
  }

  /** Joins the queue if the contender is admitted at once; otherwise it withdraws. */
  <T> RecipeFuture<Optional<T>> tryJoin(Bytes value, Function<Claim, T> mapper) {
    return new Contender<Optional<T>>(this, value, false, claim -> claim.map(mapper), _ -> {})
        .start(session.share());
  }
}
