package io.quorate.tools.backup;

import io.quorate.base.Plural;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The parts that one run has dated into the future, and those that later runs have appended to them
 * a millisecond apart. Parts of several times are left alone: then the present clock may be behind.
 */
record FutureParts(BackupFiles files, LostWrites losses, Instant now) {
  /** A smaller error soon passes by itself. */
  private static final Duration AHEAD_MIN = Duration.ofMinutes(10);

  /** Renames them to the present, in their order. Each copy is verified before any is deleted. */
  void redate(Consumer<String> notes) throws IOException {
    Listing listing = files.listing();
    List<BackupPart> future =
        listing.parts().stream()
            .filter(part -> part.time().isAfter(now))
            .sorted(BackupPart.IN_ORDER)
            .toList();
    List<Instant> times = future.stream().map(BackupPart::time).distinct().sorted().toList();
    if (times.isEmpty()
        || times.get(0).isBefore(now.plus(AHEAD_MIN))
        || times.get(times.size() - 1).isAfter(times.get(0).plus(Backup.CLOCK_SKEW_MAX))) {
      return;
    }
    UnaryOperator<Instant> present =
        time ->
            time.isAfter(now)
                ? Instant.ofEpochMilli(now.toEpochMilli() + times.indexOf(time))
                : time;
    List<BackupPart> copies = new ArrayList<>();
    try {
      for (BackupPart part : future) {
        BackupPart copy =
            new BackupPart(
                part.cluster(),
                present.apply(part.baseTime()),
                part.after(),
                part.revision(),
                present.apply(part.time()));
        Optional<String> history = listing.historyName(part).filter(_ -> part.isBase());
        if (history.isPresent()) {
          String lines = TextFile.read(files.target(), history.get()).orElse("");
          TextFile.write(files.target(), copy.historyName(listing.timeline(part)), lines);
        }
        long bytes = files.target().sizes(part.name()).getOrDefault(part.name(), 0L);
        try (PartReader reader = files.read(part)) {
          files.write(
              copy,
              reader.head().orElseThrow(() -> new BackupException(part.name() + " has format 1")),
              BackupTarget.Content.sized(bytes, out -> reader.copyTo(out, done -> {})));
        }
        copies.add(copy);
        files.verify(copy);
        if (part.isBase() && listing.isMarked(part)) {
          losses.mark(copy);
        }
      }
    } catch (BackupException e) {
      files.delete(copies);
      notes.accept("cannot correct the time of the last backups: " + e.getMessage());
      return;
    }
    for (int i = 0; i < future.size(); i++) {
      notes.accept("renaming " + future.get(i).name() + " to " + copies.get(i).name());
    }
    files.delete(future);
    notes.accept(
        "%s dated %s by a wrong clock, and now by the present time"
            .formatted(Plural.of(future.size(), "part was", "parts were"), times.get(0)));
  }
}
