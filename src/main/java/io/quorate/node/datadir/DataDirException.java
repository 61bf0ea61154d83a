package io.quorate.node.datadir;

import io.quorate.node.config.StartException;
import org.jspecify.annotations.Nullable;

/** A data directory cannot be created, opened or used. The message is one line for the user. */
public final class DataDirException extends StartException {
  private static final long serialVersionUID = 1;

  /** An error with a one-line {@code message}. */
  public DataDirException(@Nullable String message) {
    super(message);
  }
}
