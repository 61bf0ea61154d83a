package io.quorate.tools.backup.plan;

import io.quorate.tools.backup.BackupPart;
import io.quorate.tools.backup.Catalog;
import io.quorate.tools.backup.PartHead;
import java.io.IOException;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The heads of the parts that a planner has read. For one thread. */
final class Heads {
  final Catalog.Contents contents;

  /** What is wrong with the files that were passed over. */
  final Set<String> ignored = new TreeSet<>();

  private final Map<BackupPart, Optional<PartHead>> known = new HashMap<>();

  Heads(Catalog.Contents contents) {
    this.contents = contents;
  }

  /** Reads those heads of {@code parts} that are not known; throws at the first damaged one. */
  void of(List<BackupPart> parts) throws IOException {
    List<BackupPart> missing = parts.stream().filter(part -> !known.containsKey(part)).toList();
    Iterator<Optional<PartHead>> read = contents.heads(missing).iterator();
    missing.forEach(part -> known.put(part, read.next()));
  }

  /** The head of {@code part}; empty in format 1. */
  Optional<PartHead> of(BackupPart part) throws IOException {
    of(List.of(part));
    return Objects.requireNonNull(known.get(part));
  }

  void forget() {
    known.clear();
  }
}
