package io.quorate.node.takeover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.node.datadir.TakeoverDir;
import io.quorate.node.etcdformat.EtcdDirs;
import io.quorate.node.etcdformat.EtcdMember;
import io.quorate.node.takeover.PeerStatus.Store;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.proto.etcd.PutRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Member 1 has converted its data, and member 2 copies the result. */
class PreparedStoreTest {
  private static final String MEMBER = "{\"peerURLs\":[\"http://127.0.0.1:%d\"]}";

  @TempDir Path folder;
  private final List<AutoCloseable> opened = new ArrayList<>();
  private Path root;
  private PreparedStore source;
  private Store converted;

  @BeforeEach
  void convert() throws IOException {
    root = etcdDir(1, 3);
    source = start(root, root);
    source.convert(2, true, bytes -> {});
    converted = source.status().prepared().orElseThrow();
  }

  @AfterEach
  void stop() throws Exception {
    while (!opened.isEmpty()) {
      opened.remove(0).close();
    }
  }

  /** The directory of a member whose log ends at {@code last}. */
  private Path etcdDir(int self, int last) throws IOException {
    return etcdFiles(self, last).write(folder);
  }

  private static EtcdDirs etcdFiles(int self, int last) {
    EtcdDirs dir =
        new EtcdDirs(self)
            .row("meta", Bytes.utf8("term"), Bytes.ofLong(1))
            .v2Store(1, List.of(MEMBER.formatted(1), MEMBER.formatted(2)));
    byte[] put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build().toByteArray();
    for (int index = 2; index <= last; index++) {
      dir.entry(2, index, true, EtcdDirs.field(4, put));
    }
    return dir;
  }

  private PreparedStore start(Path dataDir, Path etcdFiles) throws IOException {
    TakeoverDir dir = new TakeoverDir(dataDir, Optional.empty());
    opened.add(dir);
    EtcdMember etcd = EtcdMember.open(etcdFiles, Optional.empty(), false, false);
    opened.add(etcd);
    return new PreparedStore(dir, etcd);
  }

  private PreparedStore startReceiver() throws IOException {
    Path dir = etcdDir(2, 3);
    return start(dir, dir);
  }

  private Bytes chunk(long offset) {
    try {
      return source.chunk(converted.incarnation(), offset);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void keepsTheStoreAcrossARestartSinceOthersMayHaveCommittedIt() throws Exception {
    Bytes first = chunk(0);
    stop();
    source = start(root, root);
    assertThat(source.status().prepared()).contains(converted);
    assertThat(chunk(0)).isEqualTo(first);
  }

  @Test
  void discardsTheStoreIfEtcdHasAcceptedEntriesSince() throws Exception {
    stop();
    assertThat(start(root, etcdDir(1, 4)).status().prepared()).isEmpty();
    assertThat(root.resolve("member/takeover")).doesNotExist();
  }

  @Test
  void sendsNoChunkOfAnotherStore() throws IOException {
    source.convert(2, true, bytes -> {});
    assertThat(chunk(0).isEmpty()).isTrue();
  }

  @Test
  void offersAnInterruptedCopyOnlyOnceItIsRepeated() throws IOException {
    PreparedStore receiver = startReceiver();
    receiver.copy(
        converted, offset -> offset == 0 ? chunk(0).slice(0, 100) : Bytes.EMPTY, bytes -> {});
    assertThat(receiver.status().prepared()).isEmpty();
    receiver.copy(converted, this::chunk, bytes -> {});
    assertThat(receiver.status().prepared()).contains(converted);
  }

  @Test
  void refusesACopyWithAFlippedBit() throws IOException {
    PreparedStore receiver = startReceiver();
    assertThatThrownBy(() ->
            receiver.copy(
                converted,
                offset -> {
                  byte[] bytes = chunk(offset).toArray();
                  bytes[bytes.length / 2] ^= 1;
                  return Bytes.wrap(bytes);
                },
                bytes -> {}))
        .hasMessageContaining("wrong checksum");
    assertThat(receiver.status().prepared()).isEmpty();
  }

  /**
   * A member with {@code history}, in which the word at position N is revision N + 2: {@code a=1}
   * puts a key, {@code a} deletes it, and {@code -} is a row that is not there. {@code !} after a
   * word marks the compact revision.
   */
  private PreparedStore startWith(int self, String history) throws IOException {
    EtcdDirs dir = etcdFiles(self, 1);
    long main = 1;
    for (String word : history.split(" ", -1)) {
      Bytes revision = new ByteWriter(17).putLong(++main).put('_').putLong(0).toBytes();
      if (word.endsWith("!")) {
        dir.row("meta", Bytes.utf8("scheduledCompactRev"), revision);
      }
      String[] parts = word.replace("!", "").split("=", -1);
      KeyValue.Builder kv = KeyValue.newBuilder().setKey(ByteString.copyFromUtf8(parts[0]));
      if (parts.length > 1) {
        kv.setValue(ByteString.copyFromUtf8(parts[1]));
        kv.setCreateRevision(main).setModRevision(main).setVersion(1);
        dir.row("key", revision, Bytes.wrap(kv.build().toByteArray()));
      } else if (!parts[0].equals("-")) {
        dir.row("key", revision.concat(Bytes.utf8("t")), Bytes.wrap(kv.build().toByteArray()));
      }
    }
    Path path = dir.write(folder);
    return start(path, path);
  }

  private PreparedStore receiverOf(String converting, String copying) throws IOException {
    source = startWith(1, converting);
    source.convert(2, true, bytes -> {});
    converted = source.status().prepared().orElseThrow();
    return startWith(2, copying);
  }

  @ParameterizedTest
  @CsvSource({
    "a=1 b=1 c=1, a=2 b=1 c=1, 2",
    "a=1 b=1 c=1, x=1 b=1 c=1, 2",
    "a=1 b=1 c=1!, a=1 b=2 c=1!, 3",
    "a=1 - c=1, a=1 b=1 c=1, 3",
    "a=1 b=1 c=1, a=1 - c=1, 3",
    "a=1 b=1 c=1, a=1 b=1 c=1 d=1, 5",
    "a=1 - c=1!, a=1 b=1 c=1!, 4",
    "a=1 b=1 c=1!, a=1 - c=1!, 3",
    "a=1 - c=1!, - a c=1!, 2",
    "- b=1! a, a=1 b=1 a, 3"
  })
  void refusesAStoreThatDiffersFromTheOwnInAnyRevision(
      String converting, String copying, long revision) throws IOException {
    PreparedStore receiver = receiverOf(converting, copying);
    assertThatThrownBy(() -> receiver.copy(converted, this::chunk, bytes -> {}))
        .hasMessageContaining("another history than this one at revision " + revision + ":");
    assertThat(receiver.status().prepared()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "a=1 b=1 c=1, a=1 b=1",
    "- - b=1 c=1!, a=1 a b=1 c=1!",
    "- - a=2 c=1!, a=1 a a=2 c=1",
    "a=1 a a=2 c=1!, - - a=2 c=1!",
    "- a b=1!, - - b=1!",
    "- b=1 a!, - b=1 -!",
    "- b=1 - c=1!, a=1 b=1"
  })
  void acceptsAStoreThatIsAheadOrHasGotElsewhereInACompaction(String converting, String copying)
      throws IOException {
    PreparedStore receiver = receiverOf(converting, copying);
    receiver.copy(converted, this::chunk, bytes -> {});
    assertThat(receiver.status().prepared()).contains(converted);
  }
}
