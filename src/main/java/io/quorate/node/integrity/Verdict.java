package io.quorate.node.integrity;

import io.quorate.core.statemachine.CorruptMembers;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * What a member does about its own store, given its own {@link DigestReply} and those of other
 * members. Pure.
 *
 * <p>A check can be wrong, and then it is wrong on every member. So no finding proves anything by
 * itself: a member gives up its store only if a majority of all voters has shown another, sound
 * one.
 */
public enum Verdict {
  /** A majority has the same store. */
  SOUND,
  /** Too few members have answered to tell. */
  ASK_AGAIN,
  /** The member rebuilds the tables that follow from its revisions. */
  REBUILD,
  /** A majority has another, sound store, which is to replace that of this member. */
  QUARANTINE,
  /** No majority can show a sound store. All keep theirs, and the CORRUPT alarm is raised. */
  ALARM;

  /**
   * The verdict of member {@code self}.
   *
   * @param answers by member: that of {@code self}, and of the others that have answered
   * @param voters all voters, whether they have answered or not
   */
  public static Verdict of(long self, Map<Long, DigestReply> answers, Set<Long> voters) {
    CorruptMembers compared = CorruptMembers.of(digests(answers), voters);
    boolean damaged = answers.get(self) instanceof DigestReply.Damaged;
    if (compared.agreed()) {
      return damaged || compared.ids().contains(self) ? QUARANTINE : SOUND;
    }
    long maybeSound = voters.size() - damagedVoters(answers, voters);
    boolean hopeless = damaged && !voters.isEmpty() && maybeSound <= voters.size() / 2;
    return compared.undecided() || hopeless ? ALARM : ASK_AGAIN;
  }

  /**
   * The verdict of a member whose finding is in a derived table. A rebuild destroys nothing and
   * needs no majority. But it interrupts the member, so a finding that most members share raises
   * the alarm instead.
   *
   * @param waits whether members that have not answered are worth another question
   */
  static Verdict ofDerived(
      long self, Map<Long, DigestReply> answers, Set<Long> voters, boolean waits) {
    if (voters.size() > 1 && damagedVoters(answers, voters) > voters.size() / 2) {
      return ALARM;
    }
    boolean open = !answers.keySet().containsAll(voters) && of(self, answers, voters) != QUARANTINE;
    return waits && open ? ASK_AGAIN : REBUILD;
  }

  /** The digests of the members that know of no damage. */
  static Map<Long, Long> digests(Map<Long, DigestReply> answers) {
    Map<Long, Long> digests = new TreeMap<>();
    answers.forEach((member, answer) -> {
      if (answer instanceof DigestReply.Sound sound) {
        digests.put(member, sound.digest());
      }
    });
    return digests;
  }

  private static long damagedVoters(Map<Long, DigestReply> answers, Set<Long> voters) {
    return voters.stream()
        .filter(voter -> answers.get(voter) instanceof DigestReply.Damaged)
        .count();
  }
}
