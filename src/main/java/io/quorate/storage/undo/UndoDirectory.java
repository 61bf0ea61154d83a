package io.quorate.storage.undo;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.undo.Evictions;
import io.quorate.core.undo.Retired;
import io.quorate.core.undo.UndoSegment;
import io.quorate.platform.files.DiskSpace;
import io.quorate.platform.files.DurableFile;
import io.quorate.platform.files.FileTrees;
import io.quorate.platform.log.FieldLogger;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.lmdbjava.Cursor;
import org.slf4j.Logger;

/**
 * The files of one history. Each describes itself, so any of them may be deleted at any time, which
 * leaves a gap. One thread adds and rewrites files; any thread reads and deletes them. Blocks.
 */
public final class UndoDirectory implements DiskSpace.Expendable {
  private static final Logger LOG = FieldLogger.of(UndoDirectory.class);

  /** How often a read starts again because files were rewritten or damaged. */
  private static final int ATTEMPTS_MAX = 2 * UndoBudget.FILES_MAX;

  private static final Pattern END_IN_NAME = Pattern.compile("-([0-9]{1,18})\\.([0-9]{1,9})");

  private interface Content {
    /** Returns what it has evicted. */
    Map<Bytes, Evictions.Last> writeTo(UndoFileWriter writer) throws IOException;
  }

  private final Path dir;
  private final long cluster;
  final Runnable onProgress;
  private volatile List<UndoFile> files = List.of();
  private final Set<UndoFile> cleared = ConcurrentHashMap.newKeySet();

  /**
   * @param onProgress runs often while a file is written, and may pause, or throw to abandon it
   */
  public UndoDirectory(Path dir, long cluster, Runnable onProgress) {
    this.dir = dir;
    this.cluster = cluster;
    this.onProgress = onProgress;
  }

  /**
   * Finds the files. It deletes those of another cluster and those beyond the {@code compacted}
   * revision of the store, which a restore has left from another history.
   */
  public void load(long compacted) throws IOException {
    List<UndoFile> found = new ArrayList<>();
    for (Path path : paths()) {
      if (path.toString().endsWith(UndoFile.SUFFIX)) {
        openOrDelete(path, Revision.firstOf(compacted + 1)).ifPresent(found::add);
      } else if (path.toString().endsWith(UndoFile.SUFFIX + DurableFile.PART)) {
        FileTrees.tryDelete(path);
      }
    }
    // A crash may have left the parts of a merged file.
    found.sort(
        Comparator.<UndoFile, Revision>comparing(file -> file.span().from())
            .thenComparing(file -> file.span().to(), Comparator.reverseOrder()));
    for (UndoFile file : found) {
      if (file.span().from().isBefore(end())) {
        FileTrees.tryDelete(file.path());
      } else {
        replace(List.of(), List.of(file));
      }
    }
  }

  private Optional<UndoFile> openOrDelete(Path path, Revision endMax) {
    try {
      UndoFile file = UndoFile.open(path);
      if (file.cluster() == cluster && !endMax.isBefore(file.span().to())) {
        return Optional.of(file);
      }
      LOG.atInfo()
          .addKeyValue("path", path)
          .log("deleting undo history that does not belong to this store");
    } catch (IllegalArgumentException damaged) {
      warnUnreadable(path, damaged);
    } catch (IOException e) {
      warnUnreadable(path, e);
      // The failure may pass. But a later start could no longer tell that a file is too new.
      if (isNamedUpTo(path, endMax)) {
        return Optional.empty();
      }
    }
    FileTrees.tryDelete(path);
    return Optional.empty();
  }

  private static boolean isNamedUpTo(Path path, Revision endMax) {
    Matcher end = END_IN_NAME.matcher(String.valueOf(path.getFileName()));
    return end.find()
        && !endMax.isBefore(
            new Revision(Long.parseLong(end.group(1)), Integer.parseInt(end.group(2))));
  }

  private List<Path> paths() throws IOException {
    try (Stream<Path> all = Files.list(dir)) {
      return all.sorted().toList();
    } catch (NoSuchFileException none) {
      return List.of();
    }
  }

  /** Oldest first. */
  public List<UndoFile> files() {
    return files;
  }

  /** The first write after the last file. */
  public Revision end() {
    List<UndoFile> all = files;
    return all.isEmpty() ? Revision.START : all.get(all.size() - 1).span().to();
  }

  /** The size of all files. Does not block. */
  @Override
  public long bytes() {
    return files.stream().mapToLong(UndoFile::fileBytes).sum();
  }

  /** Runs {@code read} on the files that are intact, perhaps more than once. */
  public <T> T read(Function<List<UndoFile>, T> read) {
    List<UndoFile> unreadable = new ArrayList<>();
    for (int attempt = 1; attempt < ATTEMPTS_MAX; attempt++) {
      try {
        return read.apply(files.stream().filter(file -> !unreadable.contains(file)).toList());
      } catch (UndoFile.UnreadableException e) {
        unreadable.add(e.file);
        failed(e);
      }
    }
    throw EtcdError.REQUEST_TOO_MANY_REQUESTS.exception();
  }

  void failed(UndoFile.UnreadableException e) {
    if (files.contains(e.file)) {
      warnUnreadable(e.file.path(), e);
      if (e.isFinal()) {
        delete(e.file);
      }
    }
  }

  private static void warnUnreadable(Path path, Exception e) {
    LOG.atWarn()
        .addKeyValue("path", path)
        .addKeyValue("error", e.getMessage())
        .log("cannot read a file of the undo history");
  }

  /** Adds a file after the others, durably. */
  public UndoFile append(UndoSegment.Span span, List<Retired> entries, long now)
      throws IOException {
    return write(
        List.of(),
        span,
        new UndoFile.Written(now, now),
        writer -> {
          for (Retired entry : entries) {
            onProgress.run();
            writer.add(entry);
          }
          return Map.of();
        },
        () -> {});
  }

  /** Removes the values of the matching entries of {@code keys} from all files, or fails. */
  public void erase(KeyRange keys, Predicate<Retired> matches) throws IOException {
    erase(keys, matches, _ -> false);
  }

  /** Notes that {@code file} has no secret. That also holds for a merger of such files. */
  public void markCleared(UndoFile file) {
    cleared.add(file);
  }

  /** Whether {@code file} is known to have no secret. */
  public boolean isCleared(UndoFile file) {
    return cleared.contains(file);
  }

  /**
   * Like {@link #erase(KeyRange, Predicate)}, without reading the files that have no match.
   *
   * @return how many values it has erased
   */
  public long erase(KeyRange keys, Predicate<Retired> matches, Predicate<UndoFile> hasNoMatch)
      throws IOException {
    Predicate<Retired> isErased =
        entry -> entry.valueBytes() > 0 && keys.contains(entry.key()) && matches.test(entry);
    long erased = 0;
    for (UndoFile file : files) {
      try {
        if (!hasNoMatch.test(file) && hasAny(file, keys, isErased)) {
          erased += rewrite(List.of(file), entry -> false, isErased);
        }
      } catch (UndoFile.UnreadableException e) {
        failed(e);
        if (files.contains(file)) {
          throw new IOException(e.getMessage(), e);
        }
      }
    }
    // Files that a start could not read, or whose deletion has failed.
    List<Path> known = files.stream().map(UndoFile::path).toList();
    for (Path path : paths()) {
      if (!known.contains(path)) {
        DurableFile.remove(path);
      }
    }
    return erased;
  }

  private boolean hasAny(UndoFile file, KeyRange keys, Predicate<Retired> matches) {
    AtomicBoolean found = new AtomicBoolean();
    file.scan(
        keys.from(),
        entry -> {
          onProgress.run();
          found.set(matches.test(entry));
          return !found.get() && keys.contains(entry.key());
        });
    return found.get();
  }

  /** Replaces adjacent files by one, which records the entries that it lacks. */
  void rewrite(List<UndoFile> parts, Predicate<Retired> isEvicted) throws IOException {
    rewrite(parts, isEvicted, entry -> false);
  }

  /** Returns how many values it has erased. */
  private long rewrite(
      List<UndoFile> parts, Predicate<Retired> isEvicted, Predicate<Retired> isErased)
      throws IOException {
    AtomicLong erased = new AtomicLong();
    List<UndoFile.Cursor> cursors = new ArrayList<>();
    Runnable closeParts = () -> cursors.forEach(UndoFile.Cursor::close);
    try {
      parts.forEach(part -> cursors.add(part.new Cursor(Bytes.EMPTY)));
      write(
          parts,
          parts.stream().map(UndoFile::span).reduce(UndoSegment.Span::plus).orElseThrow(),
          new UndoFile.Written(
              parts.get(0).written().first(), parts.get(parts.size() - 1).written().last()),
          writer -> {
            TreeMap<Retired, UndoFile.Cursor> heads = new TreeMap<>(Retired.ORDER);
            Consumer<UndoFile.Cursor> advance =
                cursor ->
                    Optional.ofNullable(cursor.next()).ifPresent(head -> heads.put(head, cursor));
            cursors.forEach(advance);
            Evictions evicted = new Evictions();
            for (var head = heads.pollFirstEntry(); head != null; head = heads.pollFirstEntry()) {
              onProgress.run();
              Retired entry = head.getKey();
              if (isEvicted.test(entry)) {
                evicted.add(entry.key(), Evictions.Last.of(entry.until(), entry.wasDeleted()));
              } else if (isErased.test(entry)) {
                writer.add(entry.erased());
                erased.incrementAndGet();
              } else {
                writer.add(entry);
              }
              advance.accept(head.getValue());
            }
            return evicted.byPrefix();
          },
          closeParts);
      return erased.get();
    } finally {
      closeParts.run();
    }
  }

  private UndoFile write(
      List<UndoFile> replaced,
      UndoSegment.Span span,
      UndoFile.Written written,
      Content content,
      Runnable closeSources)
      throws IOException {
    onProgress.run();
    if (!Files.isDirectory(dir)) {
      DurableFile.syncName(Files.createDirectory(dir));
    }
    String name = span.from() + "-" + span.to();
    Path part = dir.resolve(name + UndoFile.SUFFIX + DurableFile.PART);
    Path path;
    try (UndoFileWriter writer = new UndoFileWriter(part)) {
      writer.finish(cluster, span.withEvicted(content.writeTo(writer)), written);
      // A read that began before an eviction must not find fewer entries under the same name.
      path = dir.resolve(name + "-" + writer.count() + UndoFile.SUFFIX);
      onProgress.run();
      // The file may replace its source, which Windows refuses while that is open.
      closeSources.run();
      DurableFile.rename(part, path);
    } finally {
      FileTrees.tryDelete(part);
    }
    DurableFile.syncName(path);
    UndoFile file = UndoFile.open(path);
    boolean isCleared = !replaced.isEmpty() && cleared.containsAll(replaced);
    replace(replaced, List.of(file));
    if (isCleared) {
      markCleared(file);
    }
    replaced.stream()
        .map(UndoFile::path)
        .filter(old -> !old.equals(path))
        .forEach(FileTrees::tryDelete);
    return file;
  }

  private synchronized void replace(List<UndoFile> removed, List<UndoFile> added) {
    files =
        Stream.concat(files.stream().filter(file -> !removed.contains(file)), added.stream())
            .sorted(Comparator.comparing(file -> file.span().from()))
            .toList();
    cleared.retainAll(files);
  }

  /** Deletes a file. If that fails, the next start finds it again. */
  public void delete(UndoFile file) {
    replace(List.of(file), List.of());
    FileTrees.tryDelete(file.path());
  }

  /** Deletes the oldest files, until at most {@code bytesMax} are left. */
  @Override
  public void shrinkTo(long bytesMax) {
    for (UndoFile file : files) {
      if (bytes() > bytesMax) {
        delete(file);
      }
    }
  }

  /** Deletes everything, durably, or fails. */
  public void purge() throws IOException {
    replace(files, List.of());
    List<Path> all = paths();
    for (Path path : all) {
      DurableFile.remove(path);
    }
    if (!all.isEmpty()) {
      LOG.atInfo().addKeyValue("files", all.size()).log("deleted the undo history");
    }
  }
}
