package io.quorate.chaos.check;

import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.History;
import io.quorate.chaos.history.KeyState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Checks the work queue by the changes of its keys, and by the key that each acknowledgement
 * writes.
 */
final class QueueRules implements Checker {
  private static final String JOBS = "queue/0/items/jobs/";
  private static final String CLAIMS = "queue/0/items/claims/";
  private static final String TAKERS = "queue/0/takers/";
  private static final String DELAYED = "queue/0/delayed/";
  private static final String DONE = "queue/done/";

  /**
   * The revisions in which a claim existed; it ends with {@link Long#MAX_VALUE} if that is unknown.
   */
  private record Claim(String job, String place, long begin, long end, Fact source) {}

  @Override
  public List<Finding> check(History history) {
    List<Fact.Offer> offers = history.of(Fact.Offer.class);
    if (offers.isEmpty()) {
      return List.of();
    }
    RevisionLog log = new RevisionLog(history);
    Map<String, List<Claim>> claims =
        log.keys(CLAIMS).stream()
            .map(key -> claim(key, log.of(key)))
            .sorted(Comparator.comparingLong(Claim::begin))
            .collect(Collectors.groupingBy(Claim::job));
    return List.of(outcomes(history, offers), exclusion(log, claims), order(log, offers, claims));
  }

  private static Claim claim(String key, NavigableMap<Long, RevisionLog.Change> changes) {
    boolean isRemoved = changes.lastEntry().getValue().value().isEmpty();
    return new Claim(
        key.substring(CLAIMS.length(), key.lastIndexOf('/')),
        TAKERS + key.substring(key.lastIndexOf('/') + 1),
        changes.firstKey(),
        isRemoved ? changes.lastKey() : Long.MAX_VALUE,
        changes.firstEntry().getValue().source());
  }

  private static Finding outcomes(History history, List<Fact.Offer> offers) {
    FindingBuilder finding =
        new FindingBuilder("queue: each job still waits, or was acknowledged once");
    for (Fact.State state : history.of(Fact.State.class)) {
      Map<String, Long> versions =
          state.rows().stream()
              .collect(Collectors.toMap(row -> undelayed(row.key()), KeyState::version, Long::sum));
      for (Fact.Offer offer : offers) {
        finding.countChecked();
        long count =
            versions.getOrDefault(JOBS + offer.job(), 0L)
                + versions.getOrDefault(DONE + offer.job(), 0L);
        if (count != 1) {
          finding.broken(
              "job " + offer.job() + (count == 0 ? " is lost" : " was duplicated"), List.of(offer));
        }
      }
    }
    return finding.build("jobs");
  }

  /** A job whose claims are lost repeatedly waits under another key. */
  private static String undelayed(String key) {
    return key.startsWith(DELAYED) ? JOBS + key.substring(key.lastIndexOf('/') + 1) : key;
  }

  private static Finding exclusion(RevisionLog log, Map<String, List<Claim>> claims) {
    FindingBuilder finding = new FindingBuilder("queue: a job has one claim at a time");
    for (List<Claim> ofJob : claims.values()) {
      finding.countChecked(ofJob.size());
      for (int i = 1; i < ofJob.size(); i++) {
        Claim earlier = ofJob.get(i - 1);
        Claim later = ofJob.get(i);
        if (earlier.end() > later.begin() && log.isComplete(earlier.begin(), later.begin())) {
          finding.broken(
              "job " + later.job() + " was claimed twice",
              List.of(earlier.source(), later.source()));
        }
      }
    }
    return finding.build("claims");
  }

  /**
   * The n-th place in line claims the n-th free job. So at its first claim, a job may overtake one
   * earlier job for each consumer that was ahead of its own.
   */
  private static Finding order(
      RevisionLog log, List<Fact.Offer> offers, Map<String, List<Claim>> claims) {
    FindingBuilder finding =
        new FindingBuilder("queue: consumers get jobs in the order of their offers");
    List<String> places = log.keys(TAKERS);
    Deque<Fact.Offer> open =
        new ArrayDeque<>(
            offers.stream().sorted(Comparator.comparingLong(offer -> offer.span().end())).toList());
    // The offers that have ended, by the revision of their first claim.
    NavigableMap<Long, List<Fact.Offer>> ended = new TreeMap<>();
    for (Fact.Offer offer : offers.stream().sorted(Comparator.comparingLong(Fact::at)).toList()) {
      while (!open.isEmpty() && open.getFirst().span().end() < offer.at()) {
        Fact.Offer next = open.removeFirst();
        List<Claim> own = claims.get(next.job());
        long claimed = own == null ? Long.MAX_VALUE : own.getFirst().begin();
        ended.computeIfAbsent(claimed, _ -> new ArrayList<>()).add(next);
      }
      List<Claim> own = claims.get(offer.job());
      if (own == null || ended.isEmpty()) {
        continue;
      }
      finding.countChecked();
      Claim first = own.getFirst();
      List<Fact.Offer> overtaken =
          ended.tailMap(first.begin(), false).values().stream()
              .flatMap(List::stream)
              .filter(earlier -> isKnownUntil(log, earlier, first.begin()))
              .toList();
      if (!overtaken.isEmpty() && overtaken.size() > consumersAhead(log, places, first)) {
        Fact.Offer last = overtaken.getLast();
        finding.broken("job " + offer.job() + " has overtaken " + last.job(), List.of(last, offer));
      }
    }
    return finding.build("jobs");
  }

  private static boolean isKnownUntil(RevisionLog log, Fact.Offer offer, long revision) {
    NavigableMap<Long, RevisionLog.Change> changes = log.of(JOBS + offer.job());
    return !changes.isEmpty()
        && changes.firstEntry().getValue().value().isPresent()
        && log.isComplete(changes.firstKey(), revision);
  }

  /** The places that existed when that of {@code claim} was created; all if that is unknown. */
  private static long consumersAhead(RevisionLog log, List<String> places, Claim claim) {
    NavigableMap<Long, RevisionLog.Change> own = log.of(claim.place());
    Long joined = own.lowerKey(claim.begin());
    return joined == null
        ? places.size()
        : places.stream().filter(place -> existsBefore(log.of(place), joined)).count();
  }

  /** A key whose first known change is its removal has existed. */
  private static boolean existsBefore(
      NavigableMap<Long, RevisionLog.Change> changes, long revision) {
    Map.Entry<Long, RevisionLog.Change> last = changes.lowerEntry(revision);
    return last == null
        ? changes.firstEntry().getValue().value().isEmpty()
        : last.getValue().value().isPresent();
  }
}
