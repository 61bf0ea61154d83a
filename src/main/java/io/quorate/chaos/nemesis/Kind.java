package io.quorate.chaos.nemesis;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** The kinds of faults. */
public enum Kind {
  /** A member is killed and restarted after a while. */
  KILL("a member is killed and restarted"),
  /** The leader is killed and restarted after a while. */
  KILL_LEADER("the leader is killed and restarted"),
  /** A majority is killed at once, so the cluster is unavailable until it is restarted. */
  KILL_MAJORITY("a majority is killed at once and restarted"),
  /** All members are stopped gracefully and restarted, one after the other. */
  RESTART("all members are restarted, one after the other"),
  /** A member is paused with SIGSTOP. */
  PAUSE("a member is paused"),
  /** The leader is paused with SIGSTOP. */
  PAUSE_LEADER("the leader is paused"),
  /** All members lose power at once, and with it all data that was not synced. */
  POWER_CUT("all members lose power and all unsynced data"),
  /** Messages from the leader are held back. */
  ONE_WAY("messages from the leader are held back"),
  /** Messages to the leader are held back. */
  ONE_WAY_BACK("messages to the leader are held back"),
  /** A member is partitioned from the others. */
  TWO_WAY("a member is partitioned from the others"),
  /** Two parts of the cluster are connected by one member alone. */
  BRIDGE("two parts of the cluster are connected by one member alone"),
  /** Messages between members are delayed. */
  DELAY("messages between members are delayed"),
  /** Connections between members are reset at random. */
  RESET("connections between members are reset at random"),
  /** Connections of clients are reset at random. */
  RESET_CLIENTS("connections of clients are reset at random"),
  /** The wall clock of a member jumps. */
  CLOCK("the wall clock of a member jumps"),
  /** The disk of a member stalls repeatedly for a short time. */
  SLOW_DISK("the disk of a member stalls repeatedly"),
  /** The disk of the leader stalls for the whole duration. */
  STALLED_DISK("the disk of the leader stalls"),
  /** The disk of a member is full. */
  FULL_DISK("the disk of a member is full"),
  /** The disk of a member refuses writes until the member exits, and loses power later. */
  FAILED_SYNC("the disk of a member refuses writes, and later loses power"),
  /** A member is killed and restarts with an empty disk. */
  LOST_DISK("a member restarts with an empty disk"),
  /** A bit in the log of a stopped member flips. */
  FLIP_LOG("a bit in the log of a member flips"),
  /** A bit in the store of a stopped member flips. */
  FLIP_STORE("a bit in the store of a member flips"),
  /** A member is added as a learner, promoted and removed. */
  MEMBERS("a member is added, promoted, and removed"),
  /** The leadership is transferred. */
  TRANSFER("the leadership is transferred"),
  /** Old revisions are compacted, and a member is defragmented. */
  COMPACT("old revisions are compacted, and a member is defragmented"),
  /** A snapshot is read. */
  SNAPSHOT("a snapshot is read"),
  /**
   * All clients lose their responses, and then all contact until their leases of up to 30 s have
   * expired. In a JUnit test that also has {@link #COMPACT}, the revisions that they miss are
   * compacted.
   */
  ISOLATE_CLIENTS("clients are cut off until their leases have expired"),
  /**
   * One instance of the application is cut off in the middle of a write until its leases of up to
   * 30 s have expired. Its held requests arrive after others have taken over. All clients without a
   * name count as one instance.
   */
  ISOLATE_INSTANCE("an instance is cut off, and its requests arrive late");

  private final String says;

  Kind(String says) {
    this.says = says;
  }

  /** Returns its name in options and histories. */
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Whether it cuts clients off until their leases have expired. */
  public boolean isolates() {
    return this == ISOLATE_CLIENTS || this == ISOLATE_INSTANCE;
  }

  /** Returns a description for people. */
  public String says() {
    return says;
  }

  /** Returns the kind with this label, if there is one. */
  public static Optional<Kind> of(String label) {
    return Arrays.stream(values()).filter(each -> each.label().equals(label)).findFirst();
  }
}
