package io.quorate.node.etcdformat.bbolt;

import static io.quorate.node.etcdformat.bbolt.EtcdFiles.bucket;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BoltFileTest {
  private static final int PAGE_BYTES = 4096;
  private static final List<String> BUCKETS =
      List.of("alarm", "authRoles", "authUsers", "key", "lease", "members", "meta");

  @TempDir Path dir;
  private Path snapshot;
  private byte[] content;

  @BeforeEach
  void unpack() throws IOException {
    snapshot = EtcdFiles.unpack(dir, "3.7.db");
    content = Files.readAllBytes(snapshot);
  }

  private Path altered() throws IOException {
    return Files.write(dir.resolve("altered.db"), content);
  }

  @Test
  void readsTheBucketsOfEtcd() throws Exception {
    // The compaction has removed four revisions. One of the others takes three pages.
    assertThat(bucket(snapshot, "key")).hasSize(18);
    assertThat(bucket(snapshot, "key").values()).anyMatch(value -> value.size() > 2 * PAGE_BYTES);
    assertThat(bucket(snapshot, "lease")).hasSize(2);
    assertThat(bucket(snapshot, "authRoles").keySet())
        .containsExactly(Bytes.utf8("reader"), Bytes.utf8("root"));
    assertThat(bucket(snapshot, "meta").get(Bytes.utf8("storageVersion")))
        .isEqualTo(Bytes.utf8("3.7.0"));
    assertThat(bucket(snapshot, "members_removed")).isEmpty();
    assertThat(bucket(snapshot, "none")).isEmpty();
  }

  @Test
  void usesTheOtherMetaPageWhenOneIsTorn() throws Exception {
    for (int page : new int[] {0, 1}) {
      content = Files.readAllBytes(snapshot);
      content[page * PAGE_BYTES + 40] ^= 1;
      // A snapshot has the same content in both.
      assertThat(bucket(altered(), "key")).isEqualTo(bucket(snapshot, "key"));
    }
  }

  @Test
  void refusesForeignAndTruncatedFiles() throws Exception {
    Path foreign = Files.write(dir.resolve("foreign"), new byte[3 * PAGE_BYTES]);
    assertThatThrownBy(() -> bucket(foreign, "key"))
        .isInstanceOf(BoltException.class)
        .hasMessage(foreign + " is not an etcd (bbolt) store");
    Path empty = Files.write(dir.resolve("empty"), new byte[EtcdFiles.DIGEST_BYTES]);
    assertThatThrownBy(() -> bucket(empty, "key"))
        .hasMessageContaining("is not an etcd (bbolt) store");
    assertThatThrownBy(() -> BoltFile.open(snapshot, content.length / 2))
        .isInstanceOf(BoltException.class)
        .hasMessageContaining("is truncated: it has " + content.length / 2 + " bytes");
  }

  @Test
  void refusesACycleOfPages() throws Exception {
    // Turns each leaf into a branch whose children are the leaf itself.
    ByteBuffer pages = ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN);
    for (int page = 2; page < content.length / PAGE_BYTES; page++) {
      int at = page * PAGE_BYTES;
      if (pages.getShort(at + 8) == BoltPage.LEAF) {
        pages.putShort(at + 8, (short) BoltPage.BRANCH).putLong(at + 24, page);
      }
    }
    Path file = altered();
    assertThatThrownBy(() -> bucket(file, "key")).isInstanceOf(BoltException.class);
  }

  @Test
  void damageEndsWithAnExceptionOfItsOwn() throws Exception {
    Random random = new Random(25);
    int refused = 0;
    for (int round = 0; round < 300; round++) {
      content = Files.readAllBytes(snapshot);
      for (int i = 0; i < 20; i++) {
        content[2 * PAGE_BYTES + random.nextInt(content.length - 2 * PAGE_BYTES)] =
            (byte) random.nextInt();
      }
      Path file = altered();
      try {
        for (String bucket : BUCKETS) {
          bucket(file, bucket);
        }
      } catch (BoltException e) {
        refused++;
      }
    }
    assertThat(refused).isPositive();
  }
}
