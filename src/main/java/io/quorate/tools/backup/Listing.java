package io.quorate.tools.backup;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What the names in a target say.
 *
 * @param parts all parts, in any order
 * @param marks the names of the marks of {@link LostWrites}
 * @param hasPolicy whether there is a {@link RetentionFile}
 */
public record Listing(List<BackupPart> parts, Set<String> marks, boolean hasPolicy) {
  /** A file that 0.6.0 has stored in targets without a retention policy. Nothing reads it. */
  static final String PENDING_POLICY = "quorate.retention-pending";

  static Listing of(List<String> names) {
    return new Listing(
        names.stream().map(BackupPart::parse).flatMap(Optional::stream).toList(),
        names.stream().filter(BackupPart::isMarkName).collect(Collectors.toUnmodifiableSet()),
        names.contains(RetentionFile.NAME));
  }

  /** Whether a backup writes files with such a name. */
  static boolean isOwn(String name) {
    return BackupPart.parse(name).isPresent()
        || BackupPart.isMarkName(name)
        || name.equals(RetentionFile.NAME)
        || name.equals(PENDING_POLICY);
  }

  /** Whether the chain of {@code part} is marked as having writes that the cluster has lost. */
  public boolean isMarked(BackupPart part) {
    return marks.contains(part.markName());
  }

  /** The chains of {@code cluster}, the oldest first. */
  public List<Chain> chains(long cluster) {
    return Chain.of(parts.stream().filter(part -> part.cluster() == cluster).toList());
  }
}
