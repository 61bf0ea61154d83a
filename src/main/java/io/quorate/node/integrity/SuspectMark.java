package io.quorate.node.integrity;

import io.quorate.platform.files.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A mark beside a store in which the last process crashed. The next start verifies such a store
 * with {@link StoreVerifier} before it is used, and then removes the mark. An operator may create
 * the file {@code suspect} as well; its text is the reason.
 */
public final class SuspectMark {
  private static final String NAME = "suspect";
  private static final int CHARS_MAX = 1_000;

  private SuspectMark() {}

  /** Marks the store in {@code storeDir} with {@code reason}, durably, if it exists. */
  public static void write(Path storeDir, String reason) throws IOException {
    if (Files.isDirectory(storeDir)) {
      DurableFile.replace(storeDir.resolve(NAME), reason.getBytes(StandardCharsets.UTF_8));
    }
  }

  /** The reason in the mark of {@code storeDir}, in one line; empty without a mark. */
  public static Optional<String> read(Path storeDir) throws IOException {
    Path file = storeDir.resolve(NAME);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    String line = text.strip().replaceAll("\\s+", " ");
    return Optional.of(line.length() > CHARS_MAX ? line.substring(0, CHARS_MAX) : line);
  }

  /** Removes the mark, durably. */
  static void clear(Path storeDir) throws IOException {
    DurableFile.remove(storeDir.resolve(NAME));
  }
}
