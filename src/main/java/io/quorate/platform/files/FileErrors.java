package io.quorate.platform.files;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.Locale;

/** Errors of the file system in the words of the operating system, as Go prints them. */
public final class FileErrors {
  private FileErrors() {}

  /** Why an operation has failed, such as {@code permission denied}. */
  public static String reason(IOException e) {
    if (e instanceof NoSuchFileException) {
      return "no such file or directory";
    }
    if (e instanceof AccessDeniedException) {
      return "permission denied";
    }
    if (e instanceof NotDirectoryException) {
      return "not a directory";
    }
    if (e instanceof Volume.TooSmallException) {
      return String.valueOf(e.getMessage());
    }
    String name = e.getClass().getSimpleName();
    if (e instanceof FileSystemException file) {
      return file.getReason() == null
          ? name + " " + e.getMessage()
          : file.getReason().toLowerCase(Locale.ROOT);
    }
    return e.getMessage() == null ? name : e.getMessage().toLowerCase(Locale.ROOT);
  }
}
