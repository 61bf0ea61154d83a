package io.quorate.storage.lmdb;

import org.jspecify.annotations.Nullable;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.Env;
import org.lmdbjava.LmdbNativeException;
import org.lmdbjava.Txn;

/** The store is corrupt: a checksum is wrong, or LMDB found a damaged page. */
public final class CorruptStoreException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  /** An exception with one line that says what was found. */
  public CorruptStoreException(String message) {
    super(message);
  }

  /** The message of {@code failure} if it means that the store is corrupt; otherwise null. */
  public static @Nullable String reason(@Nullable Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof CorruptStoreException
          || cause instanceof Env.FileInvalidException
          || cause instanceof LmdbNativeException.PageCorruptedException
          || cause instanceof LmdbNativeException.PageNotFoundException) {
        return cause.getMessage();
      }
    }
    return null;
  }

  /**
   * Whether LMDB has refused to read its own tables, as it does if their names, flags or depths are
   * damaged. Errors of the operating system and exhausted limits are not such refusals.
   */
  public static boolean isOfStructure(Throwable failure) {
    return failure instanceof Dbi.IncompatibleException
        || failure instanceof Dbi.BadDbiException
        || failure instanceof Dbi.BadValueSizeException
        || failure instanceof Cursor.FullException
        || failure instanceof Txn.BadException;
  }
}
