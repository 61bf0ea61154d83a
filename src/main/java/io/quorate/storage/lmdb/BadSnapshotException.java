package io.quorate.storage.lmdb;

import java.io.IOException;

/** A file is not a valid snapshot; the message is one line for the user. */
public final class BadSnapshotException extends IOException {
  private static final long serialVersionUID = 1;

  /** An exception with one line that names the file and its fault. */
  public BadSnapshotException(String message) {
    super(message);
  }

  /** An exception with the message of {@code cause}. */
  public BadSnapshotException(IOException cause) {
    super(cause.getMessage(), cause);
  }

  /** A row cannot be read, in the words of etcdutl. */
  public static BadSnapshotException ofRows(String damage) {
    return new BadSnapshotException(
        "snapshot file integrity check failed. 1 errors found: " + damage);
  }
}
