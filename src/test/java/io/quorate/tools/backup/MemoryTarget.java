package io.quorate.tools.backup;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** A target in memory, whose requests can fail. For one thread. */
final class MemoryTarget implements BackupTarget {
  /** Precedes each request, such as {@code read NAME}. */
  interface Fault {
    void before(String request) throws IOException;
  }

  final SortedMap<String, byte[]> files = new TreeMap<>();
  Fault fault = request -> {};

  /** Whether a file that is not empty has no room beside the present ones. */
  Predicate<String> isFull = name -> false;

  @Override
  public List<String> names() throws IOException {
    fault.before("list");
    return List.copyOf(files.keySet());
  }

  @Override
  public List<String> names(String prefix, String after) throws IOException {
    fault.before("find " + prefix);
    return files.keySet().stream()
        .filter(name -> name.startsWith(prefix) && name.compareTo(after) > 0)
        .toList();
  }

  @Override
  public void write(String name, Content content) throws IOException {
    fault.before("write " + name);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    content.writeTo(out);
    if (out.size() > 0 && isFull.test(name)) {
      throw new BackupException.NotStored("no room for " + name, new IOException());
    }
    files.put(name, out.toByteArray());
  }

  @Override
  public InputStream read(String name) throws IOException {
    fault.before("read " + name);
    byte[] content = files.get(name);
    if (content == null) {
      throw new BackupException(name + " does not exist");
    }
    return new ByteArrayInputStream(content);
  }

  @Override
  public void delete(String name) throws IOException {
    fault.before("delete " + name);
    files.remove(name);
  }

  @Override
  public void deleteUnfinished(Instant since, Consumer<String> deleted) {
    // A write leaves nothing unless it is complete.
  }

  @Override
  public void close() {
    // Holds nothing open.
  }

  /** Takes no byte until a base is deleted. */
  void fill() {
    long count = bases();
    isFull = name -> bases() >= count;
    fault =
        request -> {
          if (bases() < count) {
            isFull = name -> false;
          }
        };
  }

  long bases() {
    return files.keySet().stream().filter(name -> name.endsWith(".base")).count();
  }

  Listing listing() {
    return Listing.of(List.copyOf(files.keySet()));
  }
}
