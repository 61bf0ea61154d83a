package io.quorate.platform.files;

import io.quorate.platform.os.OperatingSystem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A write has found the disk full, or would. */
public final class DiskFullException extends UncheckedIOException {
  /** What a full disk is called, as Go prints it. */
  public static final String REASON = "no space left on device";

  private static final long serialVersionUID = 1;

  private DiskFullException(FileSystemException cause) {
    super(cause.getMessage(), cause);
  }

  /** A write to {@code path} has failed. */
  public DiskFullException(Path path) {
    this(new FileSystemException(path.toString(), null, REASON));
  }

  /** A copy in {@code dir} is refused. */
  public DiskFullException(Path dir, long neededBytes, long freeBytes) {
    this(
        new FileSystemException(
            dir.toString(),
            null,
            "%s: a copy of the store needs %s free bytes, but there are %s"
                .formatted(REASON, neededBytes, freeBytes)));
  }

  /** Whether a full disk, or an exhausted quota of the file system, has caused {@code failure}. */
  public static boolean isCauseOf(@Nullable Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof IOException error) {
        String reason = FileErrors.reason(error);
        if (Stream.of(REASON, "quota exceeded", "not enough space on the disk")
                .anyMatch(reason::contains)
            || isTranslated(reason)) {
          return true;
        }
      }
    }
    return false;
  }

  /** Whether a native library reports a full disk or an exhausted quota with {@code error}. */
  public static boolean isErrorNumber(int error) {
    return errorNumbers().contains(error);
  }

  private static List<Integer> errorNumbers() {
    return switch (OperatingSystem.CURRENT) {
      // ENOSPC and EDQUOT
      case LINUX -> List.of(28, 122);
      case POSIX -> List.of(28, 69);
      // ERROR_HANDLE_DISK_FULL and ERROR_DISK_FULL
      case WINDOWS -> List.of(39, 112);
    };
  }

  private static boolean isTranslated(String reason) {
    return errorNumbers().stream()
        .flatMap(error -> ErrorTexts.of(error).stream())
        .anyMatch(text -> reason.contains(text.toLowerCase(Locale.ROOT)));
  }
}
