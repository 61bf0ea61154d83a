package io.quorate.base;

/**
 * The versions of everything that members write to disk. {@code docs/internals/storage-format.md}
 * says what each has changed. A released version keeps its layout and its meaning forever.
 *
 * <p>A program reads every version up to the latest one here. A later one is refused before
 * anything is changed, so a new version in the log or the store needs a new {@link ClusterFormat}.
 */
public final class FormatVersions {
  /** The metadata of a store. */
  public static final int STORE = 2;

  /** The metadata of a store with users. */
  public static final int STORE_WITH_USERS = 3;

  /** The metadata of a store that has rows of an unfinished transaction. */
  public static final int STORE_UNFINISHED = 4;

  /**
   * The metadata of a store that may have times. Its last byte says whether a transaction is
   * unfinished.
   */
  public static final int STORE_WITH_TIMES = 5;

  /** Encloses the metadata of a store for as long as that has values in pieces. */
  public static final int STORE_WITH_PIECES = 6;

  /** Like {@link #STORE_WITH_TIMES}, for a store that may have compressed values. */
  public static final int STORE_WITH_COMPRESSION = 7;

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

  /** The retention policy in a backup target. */
  public static final int BACKUP_RETENTION = 1;

  /** The plan of a restore in a backup target. */
  public static final int BACKUP_MANIFEST = 1;

  /** The forks of a store, in the store and in a backup target. */
  public static final int ANCESTRY = 1;

  /** The users and roles in a backup. */
  public static final int AUTH_STATE = 1;

  /** The record of a quarantine. */
  public static final int QUARANTINE = 1;

  /** A file of the undo history. */
  public static final int UNDO = 1;

  /** An undo file with evictions. */
  public static final int UNDO_WITH_EVICTIONS = 2;

  /** An undo file that also has the keys with a lease. */
  public static final int UNDO_WITH_LEASES = 3;

  /** The status of a member that takes over from etcd, in its directory and between members. */
  public static final int TAKEOVER = 1;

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
