package io.quorate.platform.files;

import io.quorate.platform.os.OperatingSystem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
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
        if (Stream.of(REASON, "quota exceeded", localReason()).anyMatch(reason::contains)) {
          return true;
        }
      }
    }
    return false;
  }

  /** Whether a native library reports a full disk or an exhausted quota with {@code error}. */
  public static boolean isErrorNumber(int error) {
    return switch (OperatingSystem.CURRENT) {
      // ENOSPC and EDQUOT
      case LINUX -> error == 28 || error == 122;
      case POSIX -> error == 28 || error == 69;
      // ERROR_HANDLE_DISK_FULL and ERROR_DISK_FULL
      case WINDOWS -> error == 39 || error == 112;
    };
  }

  /** Java reports no error number, and the C library translates its texts. */
  private static String localReason() {
    if (OperatingSystem.WINDOWS.isCurrent()) {
      return "not enough space on the disk";
    }
    Path alwaysFull = Path.of("/dev/full");
    try {
      Files.write(alwaysFull, new byte[1], StandardOpenOption.WRITE);
      return REASON;
    } catch (FileSystemException cannotOpen) {
      return REASON;
    } catch (IOException full) {
      return String.valueOf(full.getMessage()).toLowerCase(Locale.ROOT);
    }
  }
}
