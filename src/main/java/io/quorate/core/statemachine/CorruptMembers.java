package io.quorate.core.statemachine;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Which members are corrupt, by the digests of all members at one index.
 *
 * @param ids the members whose digest differs from that of a majority of all voters, by id
 * @param agreed whether a majority of all voters has the same digest
 * @param undecided whether voters differ and no digest can still get a majority
 */
public record CorruptMembers(Set<Long> ids, boolean agreed, boolean undecided) {
  /**
   * Compares digests.
   *
   * @param digests by member, without those that did not answer
   * @param voters all voters, whether they answered or not
   */
  public static CorruptMembers of(Map<Long, Long> digests, Set<Long> voters) {
    Map<Long, Integer> votes = new TreeMap<>();
    int answered = 0;
    for (long voter : voters) {
      Long digest = digests.get(voter);
      if (digest != null) {
        answered++;
        votes.merge(digest, 1, Integer::sum);
      }
    }
    int votesMax = 0;
    long agreed = 0;
    for (Map.Entry<Long, Integer> each : votes.entrySet()) {
      if (each.getValue() > votesMax) {
        votesMax = each.getValue();
        agreed = each.getKey();
      }
    }
    Set<Long> corrupt = new TreeSet<>();
    if (votesMax > voters.size() / 2) {
      for (Map.Entry<Long, Long> each : digests.entrySet()) {
        if (each.getValue() != agreed) {
          corrupt.add(each.getKey());
        }
      }
      return new CorruptMembers(corrupt, true, false);
    }
    int silent = voters.size() - answered;
    return new CorruptMembers(
        corrupt, false, votes.size() > 1 && votesMax + silent <= voters.size() / 2);
  }
}
