package io.quorate.node.integrity;

import io.quorate.base.Sha256;
import io.quorate.base.VerificationCursor;
import io.quorate.platform.files.DurableFile;
import io.quorate.storage.lmdb.LmdbStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;

/**
 * A mark beside a store in which the last process crashed. The next start verifies such a store
 * with {@link StoreVerifier} before it is used, and then removes the mark. An operator may create
 * the file {@code suspect} as well; its text is the reason.
 */
public final class SuspectMark {
  private static final String NAME = "suspect";

  /** Says how far the verification has come. */
  private static final String VERIFIED = "verified";

  /** Contains the meta pages of LMDB, which each commit changes, at any size of a page. */
  private static final int HEAD_BYTES = 128 << 10;

  private static final int CHARS_MAX = 1_000;

  private SuspectMark() {}

  /** Marks the store in {@code storeDir} with {@code reason}, durably, if it exists. */
  public static void write(Path storeDir, String reason) throws IOException {
    if (Files.isDirectory(storeDir)) {
      DurableFile.remove(storeDir.resolve(VERIFIED));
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

  /** Records that the store is intact up to {@code position}. */
  static void saveProgress(Path storeDir, VerificationCursor.Position position) {
    try {
      String text = identity(storeDir) + position.encode();
      DurableFile.replace(storeDir.resolve(VERIFIED), text.getBytes(StandardCharsets.US_ASCII));
    } catch (IOException e) {
      // A full disk must not prevent the verification, which at worst begins again.
    }
  }

  /** The saved position, if the store has not changed since; otherwise the start. */
  static VerificationCursor.Position progress(Path storeDir) {
    try {
      String text = Files.readString(storeDir.resolve(VERIFIED), StandardCharsets.US_ASCII);
      String identity = identity(storeDir);
      return VerificationCursor.Position.decode(
              text.startsWith(identity) ? text.substring(identity.length()) : "")
          .orElse(VerificationCursor.Position.START);
    } catch (IOException none) {
      return VerificationCursor.Position.START;
    }
  }

  private static String identity(Path storeDir) throws IOException {
    try (InputStream store = Files.newInputStream(LmdbStore.file(storeDir))) {
      return HexFormat.of().formatHex(Sha256.create().digest(store.readNBytes(HEAD_BYTES))) + " ";
    }
  }

  /** Removes the mark, durably. */
  static void clear(Path storeDir) throws IOException {
    DurableFile.remove(storeDir.resolve(VERIFIED));
    DurableFile.remove(storeDir.resolve(NAME));
  }
}
