package io.quorate.chaos.check;

import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.History;
import io.quorate.chaos.history.KeyState;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * Checks the work queue by the changes of its keys, and by the key that each acknowledgement
 * writes.
 */
final class QueueRules implements Checker {
  private static final String JOBS = "queue/0/items/jobs/";
  private static final String CLAIMS = "queue/0/items/claims/";
  private static final String DONE = "queue/done/";

  /**
   * The revisions in which a claim existed; it ends with {@link Long#MAX_VALUE} if that is unknown.
   */
  private record Claim(String job, long begin, long end, Fact source) {}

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
        changes.firstKey(),
        isRemoved ? changes.lastKey() : Long.MAX_VALUE,
        changes.firstEntry().getValue().source());
  }

  private static Finding outcomes(History history, List<Fact.Offer> offers) {
    FindingBuilder finding =
        new FindingBuilder("queue: each job still waits, or was acknowledged once");
    for (Fact.State state : history.of(Fact.State.class)) {
      Map<String, Long> versions =
          state.rows().stream().collect(Collectors.toMap(KeyState::key, KeyState::version));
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
   * Compares each job with the one that was claimed last, of those whose offers had ended before.
   */
  private static Finding order(
      RevisionLog log, List<Fact.Offer> offers, Map<String, List<Claim>> claims) {
    FindingBuilder finding =
        new FindingBuilder("queue: jobs are claimed in the order of their offers");
    ToLongFunction<Fact.Offer> claimed =
        offer ->
            claims.getOrDefault(offer.job(), List.of()).stream()
                .mapToLong(Claim::begin)
                .findFirst()
                .orElse(Long.MAX_VALUE);
    Deque<Fact.Offer> ended =
        new ArrayDeque<>(
            offers.stream().sorted(Comparator.comparingLong(offer -> offer.span().end())).toList());
    Fact.Offer last = null;
    for (Fact.Offer offer : offers.stream().sorted(Comparator.comparingLong(Fact::at)).toList()) {
      while (!ended.isEmpty() && ended.getFirst().span().end() < offer.at()) {
        Fact.Offer next = ended.removeFirst();
        last = last == null || claimed.applyAsLong(next) > claimed.applyAsLong(last) ? next : last;
      }
      long revision = claimed.applyAsLong(offer);
      if (last != null && revision != Long.MAX_VALUE) {
        finding.countChecked();
        NavigableMap<Long, RevisionLog.Change> changes = log.of(JOBS + last.job());
        boolean isKnown =
            !changes.isEmpty()
                && changes.firstEntry().getValue().value().isPresent()
                && log.isComplete(changes.firstKey(), revision);
        if (isKnown && claimed.applyAsLong(last) > revision) {
          finding.broken(
              "job " + offer.job() + " has overtaken " + last.job(), List.of(last, offer));
        }
      }
    }
    return finding.build("jobs");
  }
}
