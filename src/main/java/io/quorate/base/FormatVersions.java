package io.quorate.base;

/**
 * The versions of everything that members write to disk. {@code docs/internals/storage-format.md}
 * says what each has changed. A released version keeps its layout and its meaning forever.
 *
 * <p>A program reads every version up to the latest one here. A later one is refused before
 * anything is changed. So a new version of any of them needs a new one of the data directory as
 * well, which a member raises before it writes the new layout for the first time: until then, an
 * earlier release can take the directory back.
 */
public final class FormatVersions {
  /** Everything below {@code member}, as its identity file says: a new directory. */
  public static final int DATA_DIR = 1;

  /**
   * A data directory whose log has users, logins, a cluster version, more than one learner at a
   * time, or a membership that was forced.
   */
  public static final int DATA_DIR_WITH_USERS = 2;

  /** A data directory whose log has entries that name their requester, or an incarnation. */
  public static final int DATA_DIR_WITH_REQUESTERS = 3;

  /** A data directory whose log has times. */
  public static final int DATA_DIR_WITH_TIMES = 4;

  /**
   * A data directory whose store has values in pieces. Members report that they read it, but only
   * the store records it, so that a defragmentation restores the way back.
   */
  public static final int DATA_DIR_WITH_PIECES = 5;

  /** The latest version of the data directory. */
  public static final int DATA_DIR_LATEST = DATA_DIR_WITH_PIECES;

  /** The metadata of a store. */
  public static final int STORE = 2;

  /** The metadata of a store with users, which earlier releases would open to everybody. */
  public static final int STORE_WITH_USERS = 3;

  /**
   * The metadata of a store that has rows of an unfinished transaction, which earlier releases
   * would take for applied. Only the checkpoints in the middle of a large entry have this version.
   */
  public static final int STORE_UNFINISHED = 4;

  /**
   * The metadata of a store with times, to which earlier releases would add revisions without one.
   * Its last byte says whether a transaction is unfinished.
   */
  public static final int STORE_WITH_TIMES = 5;

  /** Encloses the metadata of a store for as long as that has values in pieces. */
  public static final int STORE_WITH_PIECES = 6;

  /** A command in the log. */
  public static final int COMMAND = 1;

  /** A command that names its client. */
  public static final int COMMAND_WITH_CLIENT = 2;

  /** A command that names its requester, who must be root. */
  public static final int COMMAND_WITH_REQUESTER = 3;

  /** A change of the membership in the log. */
  public static final int CONF_CHANGE = 1;

  /** An event of the log. */
  public static final int LOG_EVENT = 1;

  /** A segment of the log. */
  public static final int SEGMENT = 1;

  /** The versions of the cluster in the store. */
  public static final int CLUSTER_VERSIONS = 1;

  /** A part of a backup. */
  public static final int BACKUP = 1;

  /** A part of a backup that begins with fingerprints, users and roles. */
  public static final int BACKUP_WITH_HEAD = 2;

  /** The retention policy in a backup target. Earlier releases ignore this file. */
  public static final int BACKUP_RETENTION = 1;

  /** The evidence for the policy of a backup target without one. Earlier releases ignore it. */
  public static final int BACKUP_PENDING = 1;

  /** The users and roles in a backup. */
  public static final int AUTH_STATE = 1;

  /** The record of a quarantine. */
  public static final int QUARANTINE = 1;

  /** A file of the undo history. Earlier releases ignore these files. */
  public static final int UNDO = 1;

  /** An undo file with evictions. 0.3.0 deletes it and reports a gap, so it can still start. */
  public static final int UNDO_WITH_EVICTIONS = 2;

  /** The status of a member that takes over from etcd, in its directory and between members. */
  public static final int TAKEOVER = 1;

  /**
   * The first release of Quorate that reads all of these but pieces. Data directories and stores in
   * a later version than the first name it, so that an earlier release can say which one to start.
   */
  public static final String READER = "0.2.0";

  /** The first release that reads {@link #STORE_WITH_PIECES}. */
  public static final String PIECES_READER = "0.6.0";

  private static final String TOO_NEW_TEXT = ", but this version only knows formats up to ";

  private FormatVersions() {}

  /**
   * Why {@code version} is refused, in the words that follow "it has".
   *
   * @param known the latest version that this program reads
   * @param reader the first release that reads it, as the data says; empty if it does not
   */
  public static String refusal(int version, int known, String reader) {
    return "format "
        + version
        + TOO_NEW_TEXT
        + known
        + (reader.isEmpty() ? "" : "; Quorate " + LogSanitizer.sanitize(reader) + " reads it");
  }

  /** Whether {@code message} contains a {@link #refusal}. */
  public static boolean isRefusal(String message) {
    return message.contains(TOO_NEW_TEXT);
  }
}
