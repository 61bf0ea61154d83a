package io.quorate.tools.backup;

import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * What the names in a target say.
 *
 * @param parts all parts, in any order
 * @param marks the names of the marks of {@link LostWrites}
 * @param timelines the timelines of the chains that have a history file, by the names of the chains
 * @param hasPolicy whether there is a {@link RetentionFile}
 */
public record Listing(
    List<BackupPart> parts, Set<String> marks, Map<String, Long> timelines, boolean hasPolicy) {
  private static final Pattern MARK = Pattern.compile("[0-9a-f]{16}-\\d{8}T\\d{9}Z\\.lost");
  private static final Pattern HISTORY =
      Pattern.compile("([0-9a-f]{16}-\\d{8}T\\d{9}Z)-([0-9a-f]{16})\\.history");

  /** A file that 0.6.0 has stored in targets without a retention policy. Nothing reads it. */
  static final String PENDING_POLICY = "quorate.retention-pending";

  /** What {@code names} say. */
  public static Listing of(List<String> names) {
    return new Listing(
        names.stream().map(BackupPart::parse).flatMap(Optional::stream).toList(),
        names.stream().filter(MARK.asMatchPredicate()).collect(Collectors.toUnmodifiableSet()),
        names.stream()
            .map(HISTORY::matcher)
            .filter(Matcher::matches)
            .collect(
                Collectors.toMap(
                    name -> name.group(1),
                    name -> HexFormat.fromHexDigitsToLong(name.group(2)),
                    Math::max)),
        names.contains(RetentionFile.NAME));
  }

  /** Whether a backup writes files with such a name. */
  static boolean isOwn(String name) {
    return BackupPart.parse(name).isPresent()
        || MARK.matcher(name).matches()
        || HISTORY.matcher(name).matches()
        || name.equals(RetentionFile.NAME)
        || name.equals(PENDING_POLICY);
  }

  /** Whether the chain of {@code part} is marked as having writes that the cluster has lost. */
  public boolean isMarked(BackupPart part) {
    return !marks.isEmpty() && marks.contains(part.markName());
  }

  /** The ID of the timeline of {@code part}. */
  public long timeline(BackupPart part) {
    return timelines.getOrDefault(part.chainName(), part.cluster());
  }

  /** The name of the file with the ancestry of the chain of {@code part}, if there is one. */
  Optional<String> historyName(BackupPart part) {
    return Optional.ofNullable(timelines.get(part.chainName())).map(part::historyName);
  }

  Optional<Chain> newest(long timeline) {
    return chains(timeline).stream().reduce((_, newer) -> newer);
  }

  /** The chains of {@code timeline}, the oldest first. */
  public List<Chain> chains(long timeline) {
    return Chain.of(parts.stream().filter(part -> timeline(part) == timeline).toList());
  }
}
