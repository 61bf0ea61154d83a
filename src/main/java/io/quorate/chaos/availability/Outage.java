package io.quorate.chaos.availability;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** The faults of a trial. The last two enlarge the store for all that follow. */
public enum Outage {
  DISK_FULL("no space left"),
  DISK_SLOW(""),
  DISK_HUNG(""),
  DISK_FAILED("input/output error"),
  KILL(""),
  PAUSE(""),
  PARTITION(""),
  ONE_WAY(""),
  BYTES_LOST(""),
  CPU(""),
  HEAP(""),
  DESCRIPTORS("too many open files|accepting no more connections"),
  DAMAGE("quarantine"),
  RESTART(""),
  BLACK_HOLE(""),
  RESTART_ALL(""),
  SNAPSHOT("sent a snapshot|rows of a snapshot|applied snapshot"),
  DEFRAGMENT("defragment");

  /** Whom a fault hits. */
  public enum Victim {
    FOLLOWER,
    LEADER,
    ALL
  }

  private final Pattern evidence;

  Outage(String evidence) {
    this.evidence = Pattern.compile(evidence, Pattern.CASE_INSENSITIVE);
  }

  /** Its name on the command line. */
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Whom it can hit. */
  public List<Victim> victims() {
    return switch (this) {
      case BLACK_HOLE, RESTART_ALL -> List.of(Victim.ALL);
      case SNAPSHOT -> List.of(Victim.FOLLOWER);
      default -> List.of(Victim.FOLLOWER, Victim.LEADER);
    };
  }

  /** Whether it needs a disk image. */
  public boolean needsDisk() {
    return name().startsWith("DISK_");
  }

  /** Whether {@code log} shows its effect. One that cannot miss needs no evidence. */
  boolean showsIn(String log) {
    return evidence.matcher(log).find();
  }
}
