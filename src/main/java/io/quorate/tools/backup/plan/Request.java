package io.quorate.tools.backup.plan;

import io.quorate.tools.backup.BackupPart;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What an operator asks for.
 *
 * @param cluster only the backups of this cluster count
 * @param backup the name of the last backup that counts
 * @param users whose users and roles to restore: {@link #EARLIER}, {@link #LATER}, {@link #LATEST},
 *     {@link #ANY}, or the name of a backup
 * @param connected the cluster that will get some keys of this state, and prefers its own past
 */
public record Request(
    Point point,
    Optional<Long> cluster,
    Optional<String> backup,
    Optional<String> users,
    Optional<Long> connected) {
  /** The last backup before the point. */
  public static final String EARLIER = "earlier";

  /** The first backup after the point. */
  public static final String LATER = "later";

  /** The newest backup. */
  public static final String LATEST = "latest";

  /** For a command that needs only the keys. No command line can contain it. */
  public static final String ANY = "\0";

  /** The state that is wanted. */
  public sealed interface Point {}

  /** The last backup. */
  public record Latest() implements Point {}

  /** The state at a revision. */
  public record Revision(long revision) implements Point {}

  /** The state before a whole second, or that of the backup which was made at {@code moment}. */
  public record Time(Instant moment) implements Point {}

  /** This request for {@code other} in the backups up to {@code last}. */
  Request at(Point other, BackupPart last) {
    return new Request(other, Optional.empty(), Optional.of(last.name()), users, connected);
  }

  /** This request for the state of one backup. */
  public Request at(BackupPart part) {
    // Without a point, a revert looks for the latest deletion in that backup.
    boolean isExact = connected.isPresent() && !(point instanceof Latest);
    return at(isExact ? new Revision(part.revision()) : new Latest(), part);
  }

  Request withUsers(String choice) {
    return new Request(point, cluster, backup, Optional.of(choice), connected);
  }

  /**
   * The time that the user gives for {@code moment}; a revert includes the second that it names.
   */
  Instant asTyped(Instant moment) {
    return connected.isPresent() ? moment.minusSeconds(1) : moment;
  }

  /** The flags of {@code backup restore} that make this request, or those of {@code revert}. */
  public List<String> flags() {
    boolean reverts = connected.isPresent();
    Stream<String> when =
        switch (point) {
          case Latest _ -> Stream.of();
          case Revision(long revision) ->
              Stream.of((reverts ? "--rev=" : "--revision=") + revision);
          case Time(Instant moment) -> Stream.of("--time=" + asTyped(moment));
        };
    return Stream.of(
            when,
            cluster.stream().map(id -> "--cluster-id=" + Long.toHexString(id)),
            backup.stream().map(name -> (reverts ? "--backup-name=" : "--backup=") + name),
            users.stream().filter(whose -> !whose.equals(ANY)).map(whose -> "--users=" + whose))
        .flatMap(flags -> flags)
        .toList();
  }
}
