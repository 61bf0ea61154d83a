package io.quorate.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.auth.AuthState;
import io.quorate.core.mvcc.Fingerprint;
import io.quorate.core.mvcc.RevisionTimes.TimeMark;
import io.quorate.testkit.Programs;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BackupFilesTest {
  private static final BackupPart PART = BackupPart.base(1, 2, Instant.EPOCH);
  private static final BackupPart OTHER = BackupPart.base(1, 3, Instant.EPOCH);

  private static final PartHead HEAD =
      new PartHead(
          new Fingerprint(1, 2),
          new Fingerprint(3, 4),
          5,
          AuthState.INITIAL,
          List.of(new TimeMark(6, 7), new TimeMark(9, 8)),
          0);

  /** Three chunks, of which the last one is short. */
  private static final int CONTENT_BYTES = 2 * SealedOutput.CHUNK_BYTES + 1000;

  /** The length of a chunk in the file, without a key: its size, checksum and length field. */
  private static final int CHUNK_BYTES = SealedOutput.CHUNK_BYTES + 4 + 4;

  private static final int FORMAT_BYTES = 17;
  private static final String UID = "unix:uid";

  @TempDir Path folder;
  private final byte[] content = new byte[CONTENT_BYTES];

  @BeforeEach
  void fill() {
    new Random(1).nextBytes(content);
  }

  private BackupFiles files(boolean encrypted) throws IOException {
    return new BackupFiles(
        new FolderTarget(folder), encrypted ? Optional.of(key(1)) : Optional.empty());
  }

  private BackupKey key(int seed) throws IOException {
    byte[] secret = new byte[32];
    Arrays.fill(secret, (byte) seed);
    Path file = folder.resolve("key" + seed);
    return BackupKey.read(Files.writeString(file, Base64.getEncoder().encodeToString(secret)));
  }

  private static byte[] read(BackupFiles files, BackupPart part) throws IOException {
    try (PartReader reader = files.read(part)) {
      assertThat(reader.head().orElseThrow().encode()).isEqualTo(HEAD.encode());
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      reader.copyTo(out, bytes -> {});
      return out.toByteArray();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void readsWhatItWrote(boolean encrypted) throws Exception {
    BackupFiles files = files(encrypted);
    files.write(PART, HEAD, out -> out.write(content));
    files.write(OTHER, HEAD, out -> {});
    assertThat(files.list()).containsExactlyInAnyOrder(PART, OTHER);
    assertThat(read(files, PART)).isEqualTo(content);
    assertThat(read(files, OTHER)).isEmpty();
    Path file = folder.resolve(PART.name());
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
  }

  /** Each change that somebody who cannot decrypt a part could make to it. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void noticesEveryChange(boolean encrypted) throws Exception {
    BackupFiles files = files(encrypted);
    files.write(PART, HEAD, out -> out.write(content));
    Path file = folder.resolve(PART.name());
    byte[] good = Files.readAllBytes(file);
    int head = FORMAT_BYTES + (encrypted ? BackupKey.SALT_BYTES : 0);
    int begin = head + Integer.BYTES + java.nio.ByteBuffer.wrap(good).getInt(head);
    int chunk = CHUNK_BYTES + (encrypted ? 12 : 0);

    byte[] altered = good.clone();
    altered[begin + chunk + 99] ^= 1;
    refused(files, file, altered, encrypted ? "chunk 2 was altered" : "chunk 2 has a wrong");

    byte[] exchanged = good.clone();
    System.arraycopy(good, begin, exchanged, begin + chunk, chunk);
    System.arraycopy(good, begin + chunk, exchanged, begin, chunk);
    refused(files, file, exchanged, "chunk 1");

    refused(files, file, Arrays.copyOf(good, begin + 2 * chunk), "is truncated");
    byte[] cut = Arrays.copyOf(good, begin + 2 * chunk);
    // Claims that the second chunk of the content is the last one.
    int length = chunk - 4;
    byte[] negative = java.nio.ByteBuffer.allocate(4).putInt(-length).array();
    System.arraycopy(negative, 0, cut, begin + chunk, 4);
    refused(files, file, cut, "chunk 2");
    refused(files, file, Arrays.copyOf(good, good.length + 1), "there is trailing data");

    Files.write(file, good);
    Files.move(file, folder.resolve(OTHER.name()));
    assertThatThrownBy(() -> read(files, OTHER)).isInstanceOf(BackupException.class);
  }

  private static void refused(BackupFiles files, Path file, byte[] bytes, String why)
      throws IOException {
    Files.write(file, bytes);
    assertThatThrownBy(() -> read(files, PART))
        .isInstanceOf(BackupException.class)
        .hasMessageContaining(why);
  }

  @Test
  void needsTheKeyOfTheBackup() throws Exception {
    BackupFiles plain = files(false);
    BackupFiles encrypted = files(true);
    encrypted.write(PART, HEAD, out -> out.write("secret".getBytes(StandardCharsets.UTF_8)));
    plain.write(OTHER, HEAD, out -> out.write(content));
    assertThat(Files.readString(folder.resolve(PART.name()), StandardCharsets.ISO_8859_1))
        .doesNotContain("secret");
    assertThatThrownBy(() -> read(plain, PART)).hasMessageContaining("pass --encryption-key-file");
    assertThatThrownBy(() -> read(encrypted, OTHER)).hasMessageContaining("but a key was given");
    BackupFiles wrong = new BackupFiles(new FolderTarget(folder), Optional.of(key(2)));
    assertThatThrownBy(() -> read(wrong, PART)).hasMessageContaining("the key is wrong");
    Path notKey = Files.writeString(folder.resolve("not-a-key"), "password");
    assertThatThrownBy(() -> BackupKey.read(notKey)).hasMessageContaining("does not contain a key");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void readsAKeyAsEditorsSaveIt(String charset) throws Exception {
    files(true).write(PART, HEAD, out -> {});
    String text = "\uFEFF" + Files.readString(folder.resolve("key1")) + "\r\n";
    Path saved = Files.write(folder.resolve("saved"), text.getBytes(charset));
    BackupFiles files =
        new BackupFiles(new FolderTarget(folder), Optional.of(BackupKey.read(saved)));
    assertThat(read(files, PART)).isEmpty();
  }

  @Test
  void saysThatARawKeyMustBeEncoded() throws Exception {
    Path raw = Files.write(folder.resolve("raw"), Arrays.copyOf(content, 32));
    assertThatThrownBy(() -> BackupKey.read(raw)).hasMessageContaining("must be in Base64");
  }

  @Test
  void twoJobsMayWriteTheSamePart() throws Exception {
    BackupFiles files = files(false);
    files.write(
        PART,
        HEAD,
        out -> {
          files.write(PART, HEAD, other -> other.write(content));
          files.deleteUnfinished(Instant.now(), note -> {});
          out.write(content);
        });
    assertThat(read(files, PART)).isEqualTo(content);
    assertThat(new FolderTarget(folder).names()).containsExactly(PART.name());
  }

  @Test
  void theHeadOfALargePartIsInItsFirstBytes() throws Exception {
    BackupFiles files = files(true);
    files.write(PART, HEAD, out -> out.write(content));
    Path file = folder.resolve(PART.name());
    Files.write(file, Arrays.copyOf(Files.readAllBytes(file), 1024));
    assertThat(files.head(PART).orElseThrow().encode()).isEqualTo(HEAD.encode());
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs the user root")
  void rootGivesItsFilesToTheUserOfTheJob() throws Exception {
    if (!Files.getAttribute(folder, UID).equals(0)) {
      Programs.missing("root", "only root can give files away");
    }
    BackupFiles files = files(false);
    Files.setAttribute(folder, UID, 1001);
    files.write(PART, HEAD, out -> {});
    assertThat(Files.getAttribute(folder.resolve(PART.name()), UID)).isEqualTo(1001);

    // A volume of Kubernetes belongs to root, and the job writes through its group.
    Files.setAttribute(folder, UID, 0);
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxrwx---"));
    RetentionFile.write(files.target(), Retention.DEFAULT);
    assertThat(Files.getAttribute(folder.resolve(RetentionFile.NAME), UID)).isEqualTo(1001);

    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxrwxrwx"));
    assertThatThrownBy(() -> files.write(OTHER, HEAD, out -> {}))
        .hasMessageContaining("belong to user 1001");
    assertThat(files.target().names()).containsOnly(PART.name(), RetentionFile.NAME);

    // A job of root keeps its backups to itself, whoever owns the folder.
    Files.setAttribute(folder, UID, 1001);
    Files.setAttribute(folder.resolve(PART.name()), UID, 0);
    files.write(OTHER, HEAD, out -> {});
    assertThat(Files.getAttribute(folder.resolve(OTHER.name()), UID)).isEqualTo(0);
  }

  @Test
  void deletesUnfinishedPartsAfterADay() throws Exception {
    Files.createFile(folder.resolve(PART.name() + ".part"));
    Files.createFile(folder.resolve(PART.name() + ".0123456789abcdef.part"));
    Files.createFile(folder.resolve("notes.part"));
    Files.createFile(folder.resolve(RetentionFile.NAME + ".0123456789abcdef.part"));
    List<String> notes = new ArrayList<>();
    files(false).deleteUnfinished(Instant.now().plus(Duration.ofHours(25)), notes::add);
    assertThat(notes).hasSize(3).allMatch(note -> note.startsWith("deleted the unfinished"));
    assertThat(new FolderTarget(folder).names()).containsExactly("notes.part");
  }

  @Test
  void failureLeavesNothing() throws Exception {
    BackupFiles files = files(false);
    assertThatThrownBy(() ->
            files.write(
                PART,
                HEAD,
                out -> {
                  out.write(content);
                  throw new BackupException("the member has gone");
                }))
        .hasMessage("the member has gone");
    assertThat(folder).isEmptyDirectory();
    assertThatThrownBy(() -> new FolderTarget(folder.resolve("none")))
        .hasMessageEndingWith("none does not exist");
  }
}
