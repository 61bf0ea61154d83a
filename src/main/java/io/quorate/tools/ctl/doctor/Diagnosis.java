package io.quorate.tools.ctl.doctor;

import io.quorate.base.HumanBytes;
import java.time.Duration;

/** What the facts mean. Deterministic. */
record Diagnosis(Roster roster, Findings findings) {
  static Diagnosis of(Facts facts) {
    Roster roster = Roster.of(facts);
    Findings findings = new Findings();
    new ConsensusChecks(facts, roster, findings).run();
    roster.up().forEach(member -> new MemberChecks(member, findings).run());
    new SetupChecks(facts, roster, findings).run();
    return new Diagnosis(roster, findings);
  }

  static String size(double bytes) {
    return bytes >= 0 ? HumanBytes.of((long) bytes) : "-";
  }

  /** A time in its largest unit of which it has at least two. */
  static String span(double seconds) {
    Duration time = Duration.ofSeconds(Math.round(seconds));
    if (Double.isNaN(seconds)) {
      return "-";
    } else if (time.toDays() >= 2) {
      return time.toDays() + "d";
    } else if (time.toHours() >= 2) {
      return time.toHours() + "h";
    }
    return time.toMinutes() >= 2 ? time.toMinutes() + "m" : time.toSeconds() + "s";
  }
}
