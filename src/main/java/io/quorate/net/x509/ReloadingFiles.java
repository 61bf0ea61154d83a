package io.quorate.net.x509;

import io.quorate.base.LogSanitizer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;

/**
 * The parsed content of files, which are read again at each use, since certificates are renewed
 * while members run. If the new content is invalid, it is reported once and the last valid content
 * stays in use. So the files of a pair can be replaced one after the other. Thread-safe; blocks for
 * small reads from local disks. A pipe is read only once.
 */
public final class ReloadingFiles<T> {
  /** The largest file, in bytes. */
  static final int FILE_BYTES_MAX = 1024 * 1024;

  /** Parses the contents of the files, in their order. */
  public interface Parser<T> {
    /** Throws if the contents are invalid. */
    T parse(List<String> contents) throws GeneralSecurityException;
  }

  /** Is told when the files have changed. */
  public interface Listener {
    /** {@code failure} says why the new content is not used; it is empty if it is used. */
    void changed(List<Path> files, String failure);
  }

  /** The contents of the files, or the reason why they cannot be read. */
  private record FileContents(List<String> contents, String failure) {}

  private final List<Path> files;
  private final Parser<T> parser;
  private final Listener listener;
  private final boolean canReread;
  private FileContents lastRead;
  private T lastValid;

  private ReloadingFiles(
      List<Path> files, Parser<T> parser, Listener listener, FileContents seen, T good) {
    this.files = files;
    this.parser = parser;
    this.listener = listener;
    this.canReread = files.stream().allMatch(Files::isRegularFile);
    this.lastRead = seen;
    this.lastValid = good;
  }

  /**
   * Reads {@code files} for the first time; invalid content is an error, since there is no earlier
   * one.
   */
  public static <T> ReloadingFiles<T> open(List<Path> files, Parser<T> parser, Listener listener)
      throws IOException {
    FileContents seen = read(files);
    if (!seen.failure().isEmpty()) {
      throw new IOException(seen.failure());
    }
    try {
      return new ReloadingFiles<>(files, parser, listener, seen, parser.parse(seen.contents()));
    } catch (GeneralSecurityException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** The current content, or the last valid one. */
  public synchronized T get() {
    FileContents now = canReread ? read(files) : lastRead;
    if (!now.equals(lastRead)) {
      lastRead = now;
      String failure = now.failure();
      if (failure.isEmpty()) {
        try {
          lastValid = parser.parse(now.contents());
        } catch (GeneralSecurityException e) {
          failure = LogSanitizer.sanitize(String.valueOf(e.getMessage()));
        }
      }
      listener.changed(files, failure);
    }
    return lastValid;
  }

  private static FileContents read(List<Path> files) {
    List<String> contents = new ArrayList<>();
    for (Path file : files) {
      try {
        contents.add(new String(read(file, FILE_BYTES_MAX), StandardCharsets.ISO_8859_1));
      } catch (IOException e) {
        return new FileContents(List.of(), String.valueOf(e.getMessage()));
      }
    }
    return new FileContents(contents, "");
  }

  /** The content of {@code file}. The message of a failure is that of Go. */
  static byte[] read(Path file, int bytesMax) throws IOException {
    try {
      if (Files.size(file) > bytesMax) {
        throw new IOException("more than " + bytesMax + " bytes");
      }
      return Files.readAllBytes(file);
    } catch (NoSuchFileException e) {
      throw new IOException("open " + file + ": no such file or directory", e);
    } catch (AccessDeniedException e) {
      throw new IOException("open " + file + ": permission denied", e);
    } catch (IOException e) {
      throw new IOException("read " + file + ": " + e.getMessage(), e);
    }
  }
}
