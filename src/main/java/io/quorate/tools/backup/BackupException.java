package io.quorate.tools.backup;

import java.io.IOException;

/** A backup cannot be made, read or used; the message is one line for the user. */
public class BackupException extends IOException {
  private static final long serialVersionUID = 1;

  /** An exception with one line that says what failed, and why. */
  public BackupException(String message) {
    super(message);
  }

  /** As {@link #BackupException(String)}, with the cause. */
  public BackupException(String message, Throwable cause) {
    super(message, cause);
  }

  /** The target has not taken a file. It may be full, which each kind reports in its own way. */
  public static final class NotStored extends BackupException {
    private static final long serialVersionUID = 1;

    /** An exception with one line that says what failed, and why. */
    public NotStored(String message, Throwable cause) {
      super(message, cause);
    }
  }

  /** A file is not what was written, or not with this key. */
  public static final class Damaged extends BackupException {
    private static final long serialVersionUID = 1;

    private final String file;

    /** The {@code fault} of {@code file}, in words that follow its name. */
    public Damaged(String file, String fault) {
      super(file + " " + fault);
      this.file = file;
    }

    public String file() {
      return file;
    }
  }

  /** No changes can follow the last part, so that only a new base can contain them. */
  static final class Discontinued extends BackupException {
    private static final long serialVersionUID = 1;

    Discontinued(String message) {
      super(message);
    }

    Discontinued(String message, Throwable cause) {
      super(message, cause);
    }
  }
}
