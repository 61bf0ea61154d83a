package io.quorate.tools.cli;

import io.quorate.base.Bytes;
import io.quorate.base.HumanBytes;
import io.quorate.platform.files.DurableFile;
import io.quorate.platform.files.FileErrors;
import io.quorate.platform.files.Volume;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow.Publisher;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongConsumer;

/**
 * Saves a snapshot to a file that only its owner can read. It writes to a file with the suffix
 * {@code .part}, syncs it, and renames it at the end. So after any failure an earlier snapshot
 * still exists.
 */
public final class SnapshotSave {
  /** Judges the content of a snapshot. */
  public interface Verifier {
    /** Throws if the complete file {@code part} must not replace an earlier snapshot. */
    void verify(Path part);
  }

  private final Path file;
  private final Path part;

  private SnapshotSave(Path file) {
    this.file = file;
    this.part = file.resolveSibling(file.getFileName() + DurableFile.PART);
  }

  /**
   * Saves a snapshot. Blocks.
   *
   * @param snapshot the chunks; the publisher verifies their hash before it completes
   * @param within the time-out of the whole operation
   * @param progress receives the number of bytes written so far
   * @throws CommandException with the message of etcd, if it has one
   */
  public static void save(
      Publisher<Bytes> snapshot, Path file, Duration within, LongConsumer progress) {
    save(snapshot, file, within, progress, part -> {});
  }

  /** The same, but the file gets its name only if {@code verifier} accepts it. */
  public static void save(
      Publisher<Bytes> snapshot,
      Path file,
      Duration within,
      LongConsumer progress,
      Verifier verifier) {
    SnapshotSave save = new SnapshotSave(file);
    boolean opened = false;
    try (FileChannel to = save.open()) {
      opened = true;
      fetch(snapshot, to, within, progress);
      verifier.verify(save.part);
      save.rename();
    } catch (IOException e) {
      throw failed("could not close file descriptor: " + reason(e), e);
    } finally {
      if (opened) {
        save.part.toFile().delete();
      }
    }
  }

  /**
   * Warns if a snapshot of about {@code bytes} may not fit. That size is only an estimate, and a
   * refusal could cost the last backup of a failing member.
   */
  public static void warnOfRoom(Path file, long bytes, PrintWriter err) {
    Path dir = file.toAbsolutePath().resolveSibling(".");
    long free = Volume.of(dir).freeBytes();
    if (free < bytes) {
      err.println(
          "Warning: the snapshot needs up to %s, but only %s are free"
              .formatted(HumanBytes.of(bytes), HumanBytes.of(free)));
      err.flush();
    }
  }

  private FileChannel open() {
    try {
      // A file left by an interrupted save may have other permissions.
      Files.deleteIfExists(part);
      return DurableFile.createPrivate(part);
    } catch (IOException e) {
      throw failed("could not open " + part + " (open " + part + ": " + reason(e) + ")", e);
    }
  }

  /** Writes a snapshot to an open file, and syncs it. */
  public static void fetch(
      Publisher<Bytes> snapshot, FileChannel to, Duration within, LongConsumer progress) {
    SnapshotWriter writer = new SnapshotWriter(to, progress);
    snapshot.subscribe(writer);
    try {
      writer.written().get(within.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw failed("could not write snapshot: " + reason(cause), cause);
    } catch (TimeoutException e) {
      throw failed("context deadline exceeded", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw failed("interrupted", e);
    }
    try {
      to.force(true);
    } catch (IOException e) {
      throw failed("could not fsync snapshot: " + reason(e), e);
    }
  }

  private void rename() {
    try {
      Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
      DurableFile.syncName(file);
    } catch (IOException e) {
      throw failed("could not rename " + part + " to " + file + " (" + reason(e) + ")", e);
    }
  }

  private static CommandException failed(String why, Throwable cause) {
    return new CommandException(Exit.INTERRUPTED, why, cause);
  }

  private static String reason(Throwable e) {
    return e instanceof IOException io ? FileErrors.reason(io) : String.valueOf(e.getMessage());
  }
}
