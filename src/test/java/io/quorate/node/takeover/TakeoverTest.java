package io.quorate.node.takeover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.typesafe.config.ConfigFactory;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.net.peer.PeerTransport;
import io.quorate.net.tls.TlsContext;
import io.quorate.node.config.NodeSettings;
import io.quorate.node.config.StartException;
import io.quorate.node.datadir.DataDir;
import io.quorate.node.datadir.DataDirException;
import io.quorate.node.datadir.TakeoverDir;
import io.quorate.node.etcdformat.EtcdDirs;
import io.quorate.node.store.InitialStore;
import io.quorate.platform.files.FileTrees;
import io.quorate.platform.freeports.FreePorts;
import io.quorate.platform.threads.Daemons;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.storage.lmdb.LmdbStore;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Takes over directories in states that are hard to catch a real etcd in. */
@Tag("slow")
class TakeoverTest {
  @TempDir Path folder;
  private List<Integer> ports = List.of();
  private boolean isOwnPod = true;
  private long quotaBytes = -1;
  private final CompletableFuture<Void> stop = new CompletableFuture<>();

  @BeforeEach
  void findPorts() throws IOException {
    ports = FreePorts.find(3);
  }

  @AfterEach
  void stopAll() {
    stop.complete(null);
  }

  private EtcdDirs member(int self, int members) {
    return new EtcdDirs(self)
        .row("meta", Bytes.utf8("term"), Bytes.ofLong(1))
        .v2Store(
            1, IntStream.rangeClosed(1, members).mapToObj(id -> attributes(id, false)).toList());
  }

  private String attributes(int id, boolean isLearner) {
    return "{\"peerURLs\":[\"http://127.0.0.1:%d\"],\"isLearner\":%b}"
        .formatted(ports.get(id - 1), isLearner);
  }

  private static EtcdDirs puts(EtcdDirs dir, long term, int first, int last) {
    byte[] put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build().toByteArray();
    IntStream.rangeClosed(first, last)
        .forEach(index -> dir.entry(term, index, true, EtcdDirs.field(4, put)));
    return dir;
  }

  private void run(Path root, int id, boolean isAlone, boolean expectsOthers)
      throws StartException {
    var endpoint =
        new PeerTransport.Endpoint(new InetSocketAddress("127.0.0.1", ports.get(id - 1)), false);
    Takeover.run(
        new Takeover.Settings(
            root,
            Optional.empty(),
            "m" + id,
            List.of(),
            isAlone,
            expectsOthers,
            urls -> isOwnPod,
            quotaBytes,
            true,
            () -> new NodeSettings.Peers(List.of(endpoint), TlsContext.none()),
            ConfigFactory.empty()),
        List.of(),
        stop);
  }

  private static StoreMeta meta(Path root) throws Exception {
    try (DataDir dir = DataDir.open(root);
        LmdbStore store = new LmdbStore(dir.store(), InitialStore.MAP_BYTES)) {
      assertThat(dir.store().resolve("keys-complete")).exists();
      assertThat(dir.owner().orElseThrow().identity().clusterId()).isEqualTo(EtcdDirs.CLUSTER);
      return Objects.requireNonNull(store.meta());
    }
  }

  /** The store of the first member that commits. No member runs to tell the others. */
  private StoreMeta takeOver(List<EtcdDirs> members) throws Exception {
    List<CompletableFuture<Path>> runs = new ArrayList<>();
    for (EtcdDirs member : members) {
      Path root = member.write(folder);
      int id = runs.size() + 1;
      runs.add(
          Daemons.call(
              "takeover",
              () -> {
                run(root, id, false, true);
                return root;
              }));
    }
    var any = CompletableFuture.anyOf(runs.toArray(CompletableFuture[]::new));
    await().until(any::isDone);
    stop.complete(null);
    await().until(() -> runs.stream().allMatch(CompletableFuture::isDone));
    return meta((Path) any.get());
  }

  @Test
  void keepsUnmarkedEntriesOfAMajorityButNotThoseOfADeposedLeader() throws Exception {
    StoreMeta meta =
        takeOver(
            List.of(
                puts(member(1, 3), 7, 2, 4),
                puts(puts(member(2, 3), 6, 2, 6), 7, 2, 4),
                puts(member(3, 3), 6, 2, 9)));
    assertThat(meta.revision()).isEqualTo(4);
    assertThat(meta.appliedTerm()).isEqualTo(7);
  }

  @Test
  void keepsLearnersButNotTheStaleMarkOfAPromotedOne() throws Exception {
    StoreMeta meta =
        takeOver(
            IntStream.rangeClosed(1, 3)
                .mapToObj(id ->
                    member(id, 3)
                        .v2Store(
                            1,
                            List.of(attributes(1, false), attributes(2, true), attributes(3, true)))
                        .row("meta", Bytes.utf8("confState"), Bytes.utf8("{\"voters\":[1,2]}")))
                .toList());
    assertThat(meta.membership().voters()).containsExactly(1L, 2L);
    assertThat(meta.membership().learners()).containsExactly(3L);
  }

  @Test
  void refusesALaterLogThatLacksTheOwnLatestWrite() {
    Bytes revision = new ByteWriter(17).putLong(2).put('_').putLong(0).toBytes();
    List<EtcdDirs> members = new ArrayList<>();
    for (int id = 1; id <= 2; id++) {
      KeyValue kv =
          KeyValue.newBuilder()
              .setKey(ByteString.copyFromUtf8("k" + id))
              .setCreateRevision(2)
              .setModRevision(2)
              .setVersion(1)
              .build();
      members.add(
          puts(member(id, 2).row("key", revision, Bytes.wrap(kv.toByteArray())), 2 * id, 2, 3));
    }
    assertThatThrownBy(() -> takeOver(members))
        .hasMessageContaining("the latest log has another history");
  }

  @Test
  void forcedMemberContinuesAlone() throws Exception {
    Path root =
        puts(member(2, 3), 2, 2, 3)
            .entry(2, 4, false, Bytes.EMPTY)
            .entry(2, 5, true, Bytes.utf8("\22\4QGET"))
            .write(folder);
    run(root, 2, true, true);
    assertThat(meta(root).membership().voters()).containsExactly(2L);
    assertThat(meta(root).revision()).isEqualTo(3);
  }

  private void assertRefused(Path root, boolean expectsOthers, String... reasons)
      throws IOException {
    Map<String, Integer> before = TakeoverIT.contents(root);
    assertThatThrownBy(() -> run(root, 1, false, expectsOthers))
        .isInstanceOf(DataDirException.class)
        .message()
        .contains(reasons)
        .hasLineCount(1);
    assertThat(TakeoverIT.contents(root)).isEqualTo(before);
  }

  private void assertRefused(EtcdDirs dir, String reason) throws IOException {
    assertRefused(dir.write(folder), false, reason);
  }

  @Test
  void refusesInOneLineBeforeAnythingChanges() throws IOException {
    assertRefused(
        member(1, 1).entry(2, 2, false, Bytes.EMPTY), "a change of membership is pending");
    assertRefused(new EtcdDirs(1, 1), "not written by etcd 3.5 or later");
    assertRefused(
        member(1, 1).row("meta", Bytes.utf8("storageVersion"), Bytes.utf8("3.8.0")),
        "storage version 3.8");
    assertRefused(
        member(2, 2)
            .change(1, 2, 1, 2, "")
            .row("meta", Bytes.utf8("consistent_index"), Bytes.ofLong(2)),
        "was removed");
    assertRefused(member(1, 1).entry(2, Bytes.utf8("\22\3PUT\32\4/1/k")), "keys of the v2 API");
    assertRefused(member(1, 1).write(folder), true, "restored as a single-member cluster");

    assertRefused(
        member(1, 3).row("alarm", Bytes.utf8("\10\3\20\2"), Bytes.EMPTY), "CORRUPT alarm");

    isOwnPod = false;
    quotaBytes = 0;
    Path root = member(1, 1).v2Store(1, List.of(attributes(1, false)), "k").write(folder);
    Files.createDirectories(root.resolve("member/etcd/snap"));
    assertRefused(
        root,
        false,
        "belongs to another StatefulSet",
        "keys of the v2 API",
        "left from an earlier takeover",
        "raise --quota-backend-bytes");
  }

  /** Takes back the last {@code undone} steps of a takeover, as if it had crashed before them. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5})
  void finishesAfterACrashAtAnyStep(int undone) throws Exception {
    Path root = puts(member(1, 1), 2, 2, 3).write(folder);
    Path member = root.resolve("member");
    Map<String, Integer> ofEtcd = TakeoverIT.contents(member);
    run(root, 1, false, false);
    for (String name : List.of("snap", "wal", "stamp")) {
      FileTrees.delete(member.resolve(name));
    }
    Files.createDirectory(member.resolve("takeover"));
    List<String> now = List.of("identity", "store", "etcd/wal", "etcd/snap");
    List<String> before = List.of("takeover/identity", "takeover/store", "wal", "snap");
    for (int step = 0; step < Math.min(undone, now.size()); step++) {
      Files.move(member.resolve(now.get(step)), member.resolve(before.get(step)));
    }
    if (undone <= now.size()) {
      Files.createFile(root.resolve("proxy"));
    }

    assertThat(TakeoverDir.isDue(root)).isTrue();
    run(root, 1, false, false);
    assertThat(TakeoverDir.isDue(root)).isFalse();
    assertThat(meta(root).revision()).isEqualTo(3);
    assertThat(TakeoverIT.contents(member.resolve("etcd"))).isEqualTo(ofEtcd);
  }
}
