package io.quorate.chaos.check;

import static io.quorate.chaos.check.Facts.assertBroken;
import static io.quorate.chaos.check.Facts.assertHeld;
import static io.quorate.chaos.check.Facts.finding;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.chaos.history.Comparison;
import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.History;
import io.quorate.chaos.history.OperationOutcome;
import io.quorate.chaos.history.Reply;
import io.quorate.chaos.history.Request;
import io.quorate.chaos.history.Span;
import io.quorate.chaos.history.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the rules for shared locks, evictions, registrations and candidacies. */
class RecipeRulesTest {
  private static final long SECOND = 1_000_000_000L;
  private static final int READER = Integer.MAX_VALUE;
  private static final String HOLDERS = "no more holders";
  private static final String ORDER = "out of turn";
  private static final String FENCES = "tokens increase";
  private static final String NOTICE = "learns that its key is gone";
  private static final String RETURNS = "a lost key comes back";

  private final Checker locks = new LockRules("lock");
  private final Checker comebacks = new ComebackRules();

  /** A hold of the client that is named after its token. */
  private static List<Fact> hold(long fence, int holdersMax, long since, long until) {
    List<Fact> facts = new ArrayList<>();
    if (holdersMax > 1) {
      facts.add(new Fact.LockShared(since, "c" + fence, "l", fence, holdersMax));
    }
    facts.add(update(since, fence, true));
    facts.add(update(until, fence, false));
    return facts;
  }

  private static Fact.LockUpdate update(long at, long fence, boolean isHeld) {
    return new Fact.LockUpdate(at, "c" + fence, "l", fence, isHeld);
  }

  private static Fact.Eviction eviction(long at, long fence, boolean isDone) {
    return new Fact.Eviction(at, "c" + fence, "l", fence, isDone);
  }

  private static Fact.Fault fault(long begin, long end) {
    return new Fact.Fault(new Span(begin, end), "pause", List.of("m1"), true, "paused");
  }

  /** Returns the guarantees of locks that these holds violate. */
  private List<String> broken(List<List<Fact>> holds) {
    List<Finding> findings =
        locks.check(new History(holds.stream().flatMap(List::stream).toList()));
    return Stream.of(HOLDERS, ORDER, FENCES)
        .filter(promise ->
            findings.stream()
                    .filter(each -> each.promise().contains(promise))
                    .findFirst()
                    .orElseThrow()
                    .verdict()
                == CheckVerdict.BROKEN)
        .toList();
  }

  @Test
  void acceptsPermitsThatAreReportedInAnyOrder() {
    assertThat(broken(List.of(hold(3, 2, 1, 5), hold(2, 2, 2, 9), hold(4, 2, 5, 8)))).isEmpty();
  }

  @Test
  void findsMoreHoldersThanPermits() {
    assertThat(broken(List.of(hold(2, 2, 1, 9), hold(3, 2, 2, 5), hold(4, 2, 4, 8))))
        .containsExactly(HOLDERS, ORDER);
  }

  @Test
  void theSmallestNumberOfPermitsCounts() {
    assertThat(broken(List.of(hold(2, 2, 1, 9), hold(3, 3, 2, 9), hold(4, 3, 4, 8))))
        .contains(HOLDERS);
    assertThat(broken(List.of(hold(2, 3, 1, 9), hold(3, 3, 2, 9), hold(4, 2, 4, 8))))
        .contains(HOLDERS);
  }

  @Test
  void findsAPermitThatOvertakesAWaiter() {
    assertThat(broken(List.of(hold(2, 2, 1, 9), hold(4, 2, 2, 3), hold(3, 2, 4, 5))))
        .containsExactly(ORDER);
  }

  @Test
  void findsTwoPermitsWithOneToken() {
    assertThat(broken(List.of(hold(2, 2, 1, 2), hold(2, 2, 3, 4)))).contains(FENCES);
  }

  @Test
  void acceptsReadersTogetherAndWritersAlone() {
    assertThat(
            broken(
                List.of(
                    hold(3, READER, 1, 5),
                    hold(2, READER, 2, 4),
                    hold(4, 1, 5, 6),
                    hold(5, READER, 6, 7))))
        .isEmpty();
  }

  @Test
  void findsAReaderTogetherWithAWriter() {
    assertThat(broken(List.of(hold(2, READER, 1, 5), hold(3, 1, 4, 6)))).contains(HOLDERS);
    assertThat(broken(List.of(hold(2, 1, 1, 5), hold(3, READER, 4, 6)))).contains(HOLDERS);
  }

  @Test
  void findsAReaderAndAWriterThatOvertakeEachOther() {
    assertThat(broken(List.of(hold(3, READER, 1, 2), hold(2, 1, 3, 4))))
        .containsExactly(ORDER, FENCES);
    assertThat(broken(List.of(hold(3, 1, 1, 2), hold(2, READER, 3, 4))))
        .containsExactly(ORDER, FENCES);
  }

  @Test
  void excusesASecondHolderOnlyAfterAnEviction() {
    Fact first = update(1, 2, true);
    Fact second = update(5, 3, true);
    Fact noticed = update(6, 2, false);
    assertHeld(finding(locks, "one holder", first, eviction(4, 2, false), second, noticed));
    Fact late = eviction(7, 2, false);
    assertBroken(
        finding(locks, "one holder", first, second, noticed, late), first, second, noticed, late);
  }

  @Test
  void findsAHolderThatDoesNotLearnOfItsEviction() {
    Fact held = update(1, 2, true);
    Fact asked = eviction(2, 2, false);
    Fact done = eviction(SECOND, 2, true);
    Fact late = update(17 * SECOND, 2, false);
    assertHeld(finding(locks, NOTICE, held, asked, done, update(15 * SECOND, 2, false)));
    assertHeld(finding(locks, NOTICE, held, asked, done, fault(0, 3 * SECOND), late));
    assertBroken(finding(locks, NOTICE, held, asked, done, late), held, asked, done, late);
    Fact end = new Fact.End(17 * SECOND, true, "");
    assertBroken(finding(locks, NOTICE, held, asked, done, end), held, asked, done);
  }

  @Test
  void checksTheGuardedWritesOfEveryWorkloadWithLocks() {
    for (String workload : List.of("lock", "semaphore", "rwlock", "latch")) {
      Fact good = guarded(workload, 5, 7);
      Fact stale = guarded(workload, 2, 9);
      assertBroken(
          finding(Checkers::all, "no write after", update(1, 2, true), good, stale), good, stale);
    }
  }

  private static Fact.Operation guarded(String workload, long fence, long revision) {
    Comparison guard = new Comparison("l/" + fence, Comparison.Field.CREATE, "" + fence);
    return answered(
        workload + "-1",
        revision,
        Request.when(guard, new Step.Write("x", "v" + fence, 0)),
        new Reply.Result(List.of(), 0));
  }

  private static Fact.Operation answered(
      String client, long at, Request request, Reply.Result result) {
    Optional<Reply> reply = Optional.of(new Reply(at, true, List.of(result)));
    return new Fact.Operation(
        client, "", new Span(at, at + 1), request, OperationOutcome.DONE, reply, "");
  }

  private static Fact.Presence presence(long at, String value, boolean isWanted) {
    return new Fact.Presence(at, "c2", "p/", value, isWanted);
  }

  /** A list in which the key has one of {@code values}. */
  private static Fact.Operation list(long at, String... values) {
    return answered(
        "c2",
        at,
        Request.of(new Step.Range("p/")),
        new Reply.Result(
            Stream.of(values).map(value -> Facts.row("p/k", value, 2, 2, 1)).toList(),
            values.length));
  }

  /** The verdict after {@code before} and then a list without the value "b" in each second. */
  private CheckVerdict afterAbsence(int seconds, Fact... before) {
    List<Fact> facts = new ArrayList<>(List.of(before));
    facts.add(presence(0, "b", true));
    for (int i = 0; i <= seconds; i++) {
      facts.add(i % 2 == 0 ? list(i * SECOND) : list(i * SECOND, "a"));
    }
    return finding(Checkers::all, RETURNS, facts.toArray(Fact[]::new)).verdict();
  }

  @Test
  void findsAKeyThatStaysAway() {
    assertThat(afterAbsence(15)).isEqualTo(CheckVerdict.HELD);
    assertThat(afterAbsence(16)).isEqualTo(CheckVerdict.BROKEN);
  }

  @Test
  void expectsNoKeyDuringFaultsOrWithoutAnswers() {
    assertThat(afterAbsence(20, fault(SECOND, 6 * SECOND))).isEqualTo(CheckVerdict.HELD);
    assertHeld(finding(comebacks, RETURNS, presence(0, "a", true), list(1), list(60 * SECOND)));
  }

  @Test
  void findsAnEarlierValueThatComesBack() {
    Fact a = presence(0, "a", true);
    Fact b = presence(1, "b", true);
    Fact later = list(3, "b");
    Fact earlier = list(5, "a");
    assertHeld(finding(comebacks, "earlier value", a, b, list(2, "a"), later));
    assertBroken(
        finding(comebacks, "earlier value", a, b, later, list(4), earlier), later, earlier);
  }

  @Test
  void findsAKeyThatRemainsAfterItsClose() {
    Fact wanted = presence(0, "a", true);
    Fact closed = presence(1, "a", false);
    Fact remains = list(2, "a");
    assertHeld(finding(comebacks, "after its close", wanted, closed, list(2)));
    assertBroken(finding(comebacks, "after its close", wanted, closed, remains), closed, remains);
  }

  @Test
  void findsGainsAndLossesOutOfTurn() {
    Fact wanted = presence(0, "a", true);
    Fact gained = update(1, 2, true);
    Fact lost = update(2, 2, false);
    Fact gainedAgain = update(3, 2, true);
    Fact lostAgain = update(3, 2, false);
    assertHeld(finding(comebacks, "alternate", wanted, gained, lost, gainedAgain));
    assertBroken(finding(comebacks, "alternate", wanted, gained, gainedAgain), gained, gainedAgain);
    assertBroken(finding(comebacks, "alternate", wanted, gained, lost, lostAgain), lost, lostAgain);
    assertBroken(finding(comebacks, "alternate", wanted, lost), lost);
  }

  private static Fact increment(long begin, long end, long value) {
    return new Fact.Increment(
        new Span(begin, end),
        "c",
        value > 0 ? OperationOutcome.DONE : OperationOutcome.UNKNOWN,
        value);
  }

  private static CheckVerdict counter(long last, Fact... increments) {
    Fact state = Facts.state(99, "m", 9, Facts.row("counter/0", "" + last, 1, 1, 1));
    return Checkers.verdict(
        new CounterRules()
            .check(new History(Stream.concat(Stream.of(increments), Stream.of(state)).toList())));
  }

  @Test
  void eachIncrementCountsOnce() {
    assertThat(counter(3, increment(0, 5, 3), increment(1, 2, 1), increment(1, 9, 0)))
        .isEqualTo(CheckVerdict.HELD);
    assertThat(
            List.of(
                counter(2, increment(0, 5, 1), increment(1, 2, 1)),
                counter(2, increment(0, 1, 2), increment(2, 3, 1)),
                counter(2, increment(0, 1, 1)),
                counter(0, increment(0, 1, 1))))
        .containsOnly(CheckVerdict.BROKEN);
  }

  /**
   * Offers a and b in turn. Each further event is a claim or a place, with a minus for its removal.
   */
  private static List<String> queue(int versionOfDone, String... claims) {
    List<Fact> facts =
        new ArrayList<>(
            List.of(
                new Fact.Offer(new Span(0, 1), "c", "a"),
                new Fact.Offer(new Span(2, 3), "c", "b")));
    long revision = 1;
    for (String each :
        Stream.concat(
                Stream.of("jobs/a", "jobs/b"), Stream.of(claims).map(claim -> "claims/" + claim))
            .toList()) {
      String key =
          ("queue/0/items/" + each.replace("-", "")).replace("items/claims/place", "takers");
      revision++;
      facts.add(
          Facts.message(
              revision,
              "w",
              revision,
              each.contains("-")
                  ? Facts.removal(key, revision)
                  : Facts.put(Facts.row(key, "", revision, revision, 1))));
    }
    facts.add(
        Facts.state(
            99,
            "m",
            99,
            Facts.row("queue/0/items/jobs/b", "", 3, 3, 1),
            Facts.row("queue/done/a", "", 50, 50, versionOfDone)));
    return new QueueRules()
        .check(new History(facts)).stream()
            .filter(finding -> finding.verdict() != CheckVerdict.HELD)
            .map(Finding::why)
            .toList();
  }

  @Test
  void jobsAreClaimedInOrderByOneAtATimeAndAcknowledgedOnce() {
    assertThat(queue(1, "a/1", "b/1", "-a/1", "a/2")).isEmpty();
    assertThat(queue(1, "b/1", "a/1")).containsExactly("job b has overtaken a");
    assertThat(queue(1, "place/1", "place/2", "b/2", "a/1")).isEmpty();
    assertThat(queue(1, "place/1", "place/2", "b/1", "a/2"))
        .containsExactly("job b has overtaken a");
    assertThat(queue(1, "place/1", "-place/1", "place/2", "b/2", "a/3"))
        .containsExactly("job b has overtaken a");
    assertThat(queue(1, "a/1", "a/2", "b/1")).containsExactly("job a was claimed twice");
    assertThat(queue(0, "a/1", "b/1")).containsExactly("job a is lost");
    assertThat(queue(2, "a/1", "b/1")).containsExactly("job a was duplicated");
  }
}
