package io.quorate.storage.undo;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.undo.Thinning;
import io.quorate.core.undo.UndoSegment;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * Fits a history into its budget. It thins the files one {@link Thinning.Level} at a time, the
 * oldest first, and only then deletes any. For the thread that writes the directory; blocks.
 *
 * @param bytesMax the budget
 * @param spanSecondsMax how far apart files may have been written to be merged; they expire
 *     together
 * @param store the newest pair of a key
 */
public record UndoBudget(
    UndoDirectory directory,
    long bytesMax,
    long spanSecondsMax,
    Function<Bytes, Optional<MvccKeyValue>> store) {
  /** Every read opens all files. */
  static final int FILES_MAX = 96;

  /** A pass frees this part of the budget, and a rewrite at least this part of a file's values. */
  private static final int PARTS = 8;

  /** How many files a merge reads at a time. Each needs a block of values in the heap. */
  private static final int MERGED_FILES_MAX = 4;

  /** Does nothing within the budget. Afterwards the history is within it, even on a failure. */
  public void enforce() throws IOException {
    try {
      if (directory.bytes() > bytesMax && bytesMax > 0) {
        thin();
      }
      if (directory.files().size() > FILES_MAX) {
        merge(UndoFile::fileBytes, MERGED_FILES_MAX * directory.bytes() / FILES_MAX);
      }
    } catch (UndoFile.UnreadableException e) {
      directory.failed(e);
    } finally {
      if (directory.bytes() > bytesMax) {
        directory.shrinkTo(bytesMax - bytesMax / PARTS);
      }
      // Files cannot be merged across gaps.
      List<UndoFile> all = directory.files();
      all.subList(0, Math.max(0, all.size() - 2 * FILES_MAX)).forEach(directory::delete);
    }
  }

  private boolean isTight() {
    return directory.bytes() > bytesMax - bytesMax / PARTS;
  }

  private void thin() throws IOException {
    thin(Thinning.Level.CONSTANTLY_REWRITTEN, 0);
    thin(Thinning.Level.OFTEN_REWRITTEN, 0);
    // However much was deleted before, the latest changes stay, as of a namespace being deleted.
    long spared = bytesMax / PARTS;
    thin(Thinning.Level.REWRITTEN_AGAIN, spared);
    // The lost entries of a key become one.
    if (isTight()) {
      merge(UndoFile::valueBytes, bytesMax / PARTS / PARTS);
    }
    thin(Thinning.Level.REWRITTEN, spared);
    if (isTight()) {
      merge(UndoFile::valueBytes, bytesMax / PARTS);
    }
    if (directory.bytes() > bytesMax) {
      thin(Thinning.Level.ALL_BUT_LAST, spared);
    }
  }

  private void thin(Thinning.Level level, long sparedBytes) throws IOException {
    long fromHere = directory.bytes();
    for (UndoFile file : directory.files()) {
      if (isTight() && fromHere > sparedBytes && isWorthThinning(file, level)) {
        directory.rewrite(List.of(file), new Thinning(level, store));
      }
      fromHere -= file.fileBytes();
    }
  }

  private boolean isWorthThinning(UndoFile file, Thinning.Level level) {
    long bytes = file.valueBytes();
    return bytes > 0 && new Thinning(level, store).estimateLoss(file, bytes) > bytes / PARTS;
  }

  /** Merges the neighbors whose sizes add up to at most {@code sizeMax}. */
  private void merge(ToLongFunction<UndoFile> sizeOf, long sizeMax) throws IOException {
    List<UndoFile> all = directory.files();
    for (int first = 0, end = 1; first < all.size(); first = end++) {
      while (end < all.size() && mayMerge(all.subList(first, end + 1), sizeOf, sizeMax)) {
        end++;
      }
      if (end - first > 1) {
        directory.rewrite(all.subList(first, end), new Thinning(Thinning.Level.NONE, store));
      }
    }
  }

  private boolean mayMerge(List<UndoFile> parts, ToLongFunction<UndoFile> sizeOf, long sizeMax) {
    UndoSegment.Span before = parts.get(parts.size() - 2).span();
    UndoFile added = parts.get(parts.size() - 1);
    return parts.size() <= MERGED_FILES_MAX
        && before.to().equals(added.span().from())
        && before.excluded().equals(added.span().excluded())
        && Math.abs(added.written().last() - parts.get(0).written().first()) <= spanSecondsMax
        && parts.stream().mapToLong(sizeOf).sum() <= sizeMax
        && parts.stream().mapToLong(UndoFile::fileBytes).sum() <= bytesMax / 2;
  }
}
