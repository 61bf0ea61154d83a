package io.quorate.net.x509;

import io.quorate.base.LogSanitizer;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A file of certificate revocation lists, which is read again when its attributes have changed. As
 * in etcd, every certificate is refused while it cannot be used, since it may revoke any of them.
 * Thread-safe; blocks while it reads. A pipe is read only once.
 */
public final class RevocationFile implements Verifier.Revocations {
  /** The largest file, in bytes. Reading it takes less than three times as much heap. */
  static final int FILE_BYTES_MAX = 16 * 1024 * 1024;

  /**
   * The coarsest time of a file system. Two writes within it may leave the same attributes, so a
   * changed file is read once more after it.
   */
  static final Duration TIME_STEP_MAX = Duration.ofSeconds(2);

  /**
   * The outcome of reading the file.
   *
   * @param serials null if the file cannot be used
   * @param failure the reason for that, or empty
   * @param lasts whether the outcome depends only on the content, unlike an error of I/O
   */
  private record Content(@Nullable RevokedSerials serials, String failure, boolean lasts) {}

  private final Path file;
  private final ReloadingFiles.Listener listener;
  private final LongSupplier nanoTime;
  private final boolean canReread;
  private Map<String, Object> attributes;
  private long changedNanos;
  private boolean isSettled;
  private Content content;

  RevocationFile(Path file, ReloadingFiles.Listener listener, LongSupplier nanoTime) {
    this.file = file;
    this.listener = listener;
    this.nanoTime = nanoTime;
    this.canReread = Files.isRegularFile(file);
    this.attributes = attributes(file);
    this.changedNanos = nanoTime.getAsLong();
    this.content = read(file);
    if (content.serials() == null) {
      listener.changed(List.of(file), content.failure());
    }
  }

  /** Reads {@code file} for the first time, and tells {@code listener} if it cannot be used. */
  public static RevocationFile open(Path file, ReloadingFiles.Listener listener) {
    return new RevocationFile(file, listener, System::nanoTime);
  }

  @Override
  public boolean contains(BigInteger serial) throws CertificateException {
    return current().contains(serial);
  }

  @Override
  public synchronized Object content() {
    if (canReread) {
      refresh();
    }
    return content;
  }

  synchronized RevokedSerials current() throws CertificateException {
    if (canReread) {
      refresh();
    }
    RevokedSerials serials = content.serials();
    if (serials == null) {
      throw new CertificateException("cannot use the revocation list: " + content.failure());
    }
    return serials;
  }

  private void refresh() {
    Map<String, Object> found = attributes(file);
    long now = nanoTime.getAsLong();
    boolean hasChanged = !found.equals(attributes);
    if (hasChanged) {
      attributes = found;
      changedNanos = now;
    }
    boolean wasSettled = isSettled;
    isSettled = now - changedNanos >= TIME_STEP_MAX.toNanos();
    if (hasChanged || isSettled != wasSettled || !content.lasts()) {
      String before = content.failure();
      content = read(file);
      if (hasChanged || !content.failure().equals(before)) {
        listener.changed(List.of(file), content.failure());
      }
    }
  }

  /** What a write or a replacement changes; empty if the file is missing. */
  private static Map<String, Object> attributes(Path file) {
    boolean isUnix = file.getFileSystem().supportedFileAttributeViews().contains("unix");
    try {
      return Files.readAttributes(
          file, isUnix ? "unix:size,lastModifiedTime,fileKey,ctime" : "size,lastModifiedTime");
    } catch (IOException e) {
      return Map.of(); // reading it names the reason
    }
  }

  private static Content read(Path file) {
    try {
      return new Content(RevokedSerials.parse(ReloadingFiles.read(file, FILE_BYTES_MAX)), "", true);
    } catch (IOException | GeneralSecurityException e) {
      String failure = LogSanitizer.sanitize(String.valueOf(e.getMessage()));
      return new Content(null, failure, e instanceof GeneralSecurityException);
    }
  }
}
