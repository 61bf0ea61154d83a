package io.quorate.storage.journal;

import java.io.IOException;
import java.nio.file.Path;

/**
 * The journal on disk differs from what was written to it. The member must not use it; an operator
 * or the cluster replaces it.
 */
public final class CorruptJournalException extends IOException {
  private static final long serialVersionUID = 1L;

  private final transient Path file;
  private final long offset;
  private final String reason;
  private final boolean hasAdvice;

  /** Creates the error for {@code file}, which is corrupt at {@code offset}, in bytes. */
  public CorruptJournalException(Path file, long offset, String reason) {
    this(file, offset, reason, false);
  }

  private CorruptJournalException(Path file, long offset, String reason, boolean hasAdvice) {
    super("journal is corrupt: " + file + " at offset " + offset + ": " + reason);
    this.file = file;
    this.offset = offset;
    this.reason = reason;
    this.hasAdvice = hasAdvice;
  }

  CorruptJournalException withAdvice(String advice) {
    return new CorruptJournalException(file, offset, reason + "; " + advice, true);
  }

  /** Whether the message ends with a remedy for this kind of damage. */
  public boolean hasAdvice() {
    return hasAdvice;
  }

  /** The corrupt file. */
  public Path file() {
    return file;
  }

  /** The offset in bytes of the first record that cannot be trusted. */
  public long offset() {
    return offset;
  }
}
