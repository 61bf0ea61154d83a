package io.quorate.tools.backup;

import io.quorate.base.Ancestry;
import io.quorate.base.Ancestry.Fork;
import io.quorate.base.Bytes;
import io.quorate.base.FormatVersions;
import io.quorate.platform.log.Progress;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The parts in a target, sealed. A part begins with a text that names its format:
 *
 * <pre>
 * "quorate backup 2\n" (17)              | chunks, see {@link SealedOutput}
 * "quorate cipher 2\n" (17) | salt (32)  | encrypted chunks
 * </pre>
 *
 * <p>The chunks begin with a {@link PartHead}, except in format 1.
 */
public final class BackupFiles {
  private static final String PLAIN = "quorate backup ";
  private static final String ENCRYPTED = "quorate cipher ";
  private static final int FORMAT_BYTES = 17;

  /** The longest time in which a part is written. */
  private static final Duration UNFINISHED_MAX = Duration.ofDays(1);

  private final BackupTarget target;
  private final Optional<BackupKey> key;

  /** The parts in {@code target}, all of them encrypted with {@code key} if there is one. */
  public BackupFiles(BackupTarget target, Optional<BackupKey> key) {
    this.target = target;
    this.key = key;
  }

  /** Lists all parts. */
  public List<BackupPart> list() throws IOException {
    return listing().parts();
  }

  /** Lists the target. */
  public Listing listing() throws IOException {
    return Listing.of(target.names());
  }

  /** Reads the ancestry of each timeline of {@code listing} from its first intact copy. */
  public Catalog catalog(Listing listing, List<Fork> known) throws IOException {
    Set<Long> read = new HashSet<>();
    List<Fork> forks = new ArrayList<>(known);
    for (BackupPart base :
        listing.parts().stream().filter(BackupPart::isBase).sorted(BackupPart.IN_ORDER).toList()) {
      Optional<String> name = listing.historyName(base);
      if (name.isPresent() && !read.contains(listing.timeline(base))) {
        Optional<String> hex = TextFile.read(target, name.get());
        if (hex.isPresent()) {
          read.add(listing.timeline(base));
          forks.addAll(decode(name.get(), hex.get()).forks());
        }
      }
    }
    return new Catalog(listing, forks);
  }

  private static Ancestry decode(String name, String hex) throws BackupException {
    try {
      return Ancestry.decode(Bytes.wrap(HexFormat.of().parseHex(hex.strip())));
    } catch (IllegalArgumentException e) {
      throw new BackupException(name + " has " + e.getMessage(), e);
    }
  }

  /** Stores the {@code ancestry} of a chain, which must precede its {@code base}. */
  void write(BackupPart base, Ancestry ancestry) throws IOException {
    if (!ancestry.forks().isEmpty()) {
      TextFile.write(
          target,
          base.historyName(ancestry.timeline(base.cluster())),
          HexFormat.of().formatHex(ancestry.encode().unsafeArray()) + "\n");
    }
  }

  /** The same parts, through another view of their target. */
  BackupFiles through(BackupTarget view) {
    return new BackupFiles(view, key);
  }

  /** The target, for the files that are not parts. */
  public BackupTarget target() {
    return target;
  }

  /** Adds {@code part}; it is whole and durable when this returns. */
  void write(BackupPart part, PartHead head, BackupTarget.Content content) throws IOException {
    Progress progress = Progress.current();
    String task = "storing " + part.name();
    target.write(
        part.name(),
        BackupTarget.Content.sized(
            content.bytes(),
            out -> {
              SealedOutput sealed =
                  new SealedOutput(
                      out,
                      begin(part, out),
                      bytes -> progress.reportBytes(task, bytes, content.bytes()));
              PartReader.write(head.encode(), sealed);
              sealed.endChunk();
              content.writeTo(sealed);
              sealed.finish();
            }));
  }

  private ChunkSeal begin(BackupPart part, OutputStream out) throws IOException {
    out.write(format(FormatVersions.BACKUP_WITH_HEAD).getBytes(StandardCharsets.ISO_8859_1));
    if (key.isEmpty()) {
      return new ChecksumSeal(part.name());
    }
    byte[] salt = key.get().newSalt();
    out.write(salt);
    return key.get().seal(part.name(), salt);
  }

  private String format(int version) {
    return (key.isEmpty() ? PLAIN : ENCRYPTED) + version + "\n";
  }

  /** Opens {@code part}, and reads its head. */
  PartReader read(BackupPart part) throws IOException {
    InputStream in = target.read(part.name());
    boolean isOpen = false;
    try {
      String format = readFormat(in);
      checkEncryption(part, format);
      boolean hasHead = format.equals(format(FormatVersions.BACKUP_WITH_HEAD));
      if (!hasHead && !format.equals(format(FormatVersions.BACKUP))) {
        throw new BackupException.Damaged(
            part.name(),
            format.length() < FORMAT_BYTES
                ? "is truncated"
                : "is not a backup file that this version supports");
      }
      ChunkSeal seal =
          key.isEmpty()
              ? new ChecksumSeal(part.name())
              : key.get().seal(part.name(), in.readNBytes(BackupKey.SALT_BYTES));
      PartReader reader =
          new PartReader(part.name(), new SealedInput(in, seal, part.name()), hasHead);
      isOpen = true;
      return reader;
    } finally {
      if (!isOpen) {
        in.close();
      }
    }
  }

  private static String readFormat(InputStream in) throws IOException {
    return new String(in.readNBytes(FORMAT_BYTES), StandardCharsets.ISO_8859_1);
  }

  /** An attacker could replace an encrypted part, so with a key all parts must be encrypted. */
  private void checkEncryption(BackupPart part, String format) throws BackupException {
    if (format.startsWith(PLAIN) && key.isPresent()) {
      throw new BackupException(part.name() + " is not encrypted, but a key was given");
    }
    if (format.startsWith(ENCRYPTED) && key.isEmpty()) {
      throw new BackupException(part.name() + " is encrypted; pass --encryption-key-file");
    }
  }

  /** Refuses to add to an encrypted {@code part} without a key, and to a plain one with a key. */
  void checkEncryption(BackupPart part) throws IOException {
    try (InputStream in = target.read(part.name())) {
      checkEncryption(part, readFormat(in));
    }
  }

  /** The head of {@code part}; empty in format 1. */
  Optional<PartHead> head(BackupPart part) throws IOException {
    try (PartReader reader = read(part)) {
      return reader.head();
    }
  }

  /**
   * Reads {@code part} to its end, and checks that the changes are complete.
   *
   * @return its head; empty in format 1
   * @throws BackupException.Damaged if it is damaged, or was written with another key
   */
  Optional<PartHead> verify(BackupPart part) throws IOException {
    try (PartReader reader = read(part)) {
      if (part.isBase()) {
        reader.copyTo(OutputStream.nullOutputStream(), bytes -> {});
      } else {
        verifyChanges(part, reader);
      }
      return reader.head();
    }
  }

  private static void verifyChanges(BackupPart part, PartReader changes) throws IOException {
    long reached = part.after();
    for (var next = changes.next(); next.isPresent(); next = changes.next()) {
      if (next.get() instanceof HistoryRecord.Write write) {
        long revision = write.pair().modRevision();
        if (revision != reached && revision != reached + 1) {
          throw new BackupException.Damaged(
              part.name(), "has revision " + revision + " after revision " + reached);
        }
        reached = revision;
      }
    }
    if (reached != part.revision()) {
      throw new BackupException.Damaged(part.name(), "ends at revision " + reached);
    }
  }

  /** Whether the target has {@code name} now, whatever an earlier listing says. */
  public boolean has(String name) throws IOException {
    return target.names(name, "").contains(name);
  }

  /** Deletes {@code parts}, in their order, and then the history files of their bases. */
  void delete(Collection<BackupPart> parts) throws IOException {
    for (BackupPart part : parts) {
      Progress.current().report("deleting " + part.name(), 0, 0);
      target.delete(part.name());
    }
    for (String chain :
        parts.stream().filter(BackupPart::isBase).map(BackupPart::chainName).toList()) {
      for (String name : target.names()) {
        if (name.startsWith(chain) && name.endsWith(".history")) {
          target.delete(name);
        }
      }
    }
  }

  /** Deletes the unfinished files to which nothing was written for a day. */
  void deleteUnfinished(Instant now, Consumer<String> notes) throws IOException {
    target.deleteUnfinished(
        now.minus(UNFINISHED_MAX),
        name -> notes.accept("deleted the unfinished upload " + name + " of an earlier run"));
  }
}
