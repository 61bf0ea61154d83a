package io.quorate.embedded;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The options of {@link Quorate#start(QuorateOptions)}. Immutable: each {@code with} method returns
 * a copy.
 *
 * @param members the number of members, 1 or 3
 * @param folder the data directory, with one subdirectory per member, which a later start reuses;
 *     empty for in-memory members, whose data is deleted when they are closed
 * @param flags additional flags of {@code quorate serve} for all members, such as {@code
 *     --quota-backend-bytes=33554432}; flags for names, directories, URLs and logging are rejected
 * @param name the prefix of the member names and their directories: 1 to {@value #NAME_CHARS_MAX}
 *     letters, digits, dots, dashes and underscores, beginning with a letter or digit
 * @param startTimeout how long a start waits until all members are ready, greater than 0
 */
public record QuorateOptions(
    int members, Optional<Path> folder, List<String> flags, String name, Duration startTimeout) {
  /** The maximum length of {@link #name}, in characters. */
  public static final int NAME_CHARS_MAX = 100;

  private static final QuorateOptions DEFAULTS =
      new QuorateOptions(1, Optional.empty(), List.of(), "quorate", Duration.ofSeconds(30));

  /**
   * Checks the limits, and copies the list.
   *
   * @throws IllegalArgumentException if a limit is exceeded; flags are checked at startup
   */
  public QuorateOptions {
    flags = List.copyOf(flags);
    if (members != 1 && members != 3) {
      throw new IllegalArgumentException("a cluster must have 1 or 3 members, not " + members);
    }
    if (name.length() > NAME_CHARS_MAX || !name.matches("[A-Za-z0-9][A-Za-z0-9._-]*")) {
      throw new IllegalArgumentException("member names cannot begin with \"" + name + "\"");
    }
    if (startTimeout.isZero() || startTimeout.isNegative()) {
      throw new IllegalArgumentException("the start timeout must be positive, not " + startTimeout);
    }
  }

  /** One member in memory, no flags, 30 seconds to start. */
  public static QuorateOptions defaults() {
    return DEFAULTS;
  }

  /** Returns a copy with another number of members. */
  public QuorateOptions withMembers(int count) {
    return new QuorateOptions(count, folder, flags, name, startTimeout);
  }

  /** Returns a copy that keeps data in {@code path}, which is created if it does not exist. */
  public QuorateOptions inFolder(Path path) {
    return new QuorateOptions(members, Optional.of(path), flags, name, startTimeout);
  }

  /** Returns a copy with additional flags. */
  public QuorateOptions withFlags(String... more) {
    return new QuorateOptions(
        members,
        folder,
        Stream.concat(flags.stream(), Arrays.stream(more)).toList(),
        name,
        startTimeout);
  }

  /** Returns a copy with another {@link #name}. */
  public QuorateOptions withName(String begin) {
    return new QuorateOptions(members, folder, flags, begin, startTimeout);
  }

  /** Returns a copy with another start timeout. */
  public QuorateOptions withStartTimeout(Duration timeout) {
    return new QuorateOptions(members, folder, flags, name, timeout);
  }
}
