package io.quorate.tools.backup;

import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A target that is listed once for each run, since object stores bill every page. The names follow
 * the run's own writes and deletions, and gain what a query for some names finds. For one thread.
 */
final class ListedTarget implements BackupTarget {
  private final BackupTarget target;
  private @Nullable Set<String> names;

  ListedTarget(BackupTarget target) {
    this.target = target;
  }

  /** Begins a run. */
  void forget() {
    names = null;
  }

  private Set<String> known() throws IOException {
    if (names == null) {
      names = new HashSet<>(target.names());
    }
    return names;
  }

  @Override
  public List<String> names() throws IOException {
    return List.copyOf(known());
  }

  @Override
  public List<String> names(String prefix, String after) throws IOException {
    List<String> found = target.names(prefix, after);
    known().addAll(found);
    return found;
  }

  @Override
  public Map<String, Long> sizes(String prefix) throws IOException {
    return target.sizes(prefix);
  }

  @Override
  public void write(String name, Content content) throws IOException {
    target.write(name, content);
    known().add(name);
  }

  @Override
  public InputStream read(String name) throws IOException {
    return target.read(name);
  }

  @Override
  public void delete(String name) throws IOException {
    target.delete(name);
    known().remove(name);
  }

  @Override
  public void deleteUnfinished(Instant since, Consumer<String> deleted) throws IOException {
    target.deleteUnfinished(since, deleted);
  }

  @Override
  public void close() {
    target.close();
  }
}
