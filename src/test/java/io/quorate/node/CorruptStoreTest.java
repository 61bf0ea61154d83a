package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.EtcdError;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.statemachine.Alarm;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.node.config.Forcing;
import io.quorate.node.integrity.Quarantine;
import io.quorate.node.integrity.QuarantineExit;
import io.quorate.node.integrity.QuarantinedException;
import io.quorate.node.integrity.RebuildException;
import io.quorate.node.integrity.SuspectMark;
import io.quorate.platform.files.Volume;
import io.quorate.storage.lmdb.CorruptStoreException;
import io.quorate.storage.lmdb.Tampering;
import io.quorate.testkit.MetricsPages;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests members with a corrupt store and an intact log. */
@Tag("member")
class CorruptStoreTest extends SimulatedCluster {

  private static String metrics(Node node) {
    return MetricsPages.page(node.parts.corruption);
  }

  /** Stops a follower whose store has all writes. */
  private long stopFollower() {
    Node follower = follower();
    readIndex(follower);
    join(follower.maintenance().checkpoint());
    stop(follower.memberId());
    return follower.memberId();
  }

  private Node awaitRepair(Node node) {
    assertThat(node.readiness().isQuarantined()).isTrue();
    await(() -> !node.readiness().isQuarantined());
    put(leader(), "after", "that");
    assertThat(keys(node)).isEqualTo(keys(leader()));
    assertThat(hash(node)).isEqualTo(hash(leader()));
    return node;
  }

  private void awaitRepaired(long id) {
    assertThat(metrics(awaitRepair(restart(id))))
        .contains("\nquorate_quarantined 0\n", "{kind=\"snapshot\"} 1\n");
    assertThat(store(id).resolve("damaged/gen-1/data.mdb")).isRegularFile();
    assertThat(restart(id).readiness().isQuarantined()).isFalse();
    assertThat(keys(nodes.get(id))).isEqualTo(keys(leader()));
  }

  @Test
  void repairsAFollowerWithADifferentState() throws IOException {
    bootstrap(3);
    putMany(50);
    long id = stopFollower();
    Path store = store(id);
    Tampering.changeDigest(store);
    Node corrupt = start(id);
    put(leader(), "a", "1");
    assertThat(join(corrupt.failed()))
        .isInstanceOf(QuarantinedException.class)
        .hasMessageContaining("differs from that of other members");
    awaitRepaired(id);
  }

  @Test
  void repairsAFollowerWhoseCompactionMeetsADamagedRow() throws IOException {
    bootstrap(3);
    put(leader(), "a", "old");
    Revision dead = Revision.firstOf(leader().revision());
    put(leader(), "a", "new");
    long id = stopFollower();
    propose(leader(), new StateMachineCommand.Compact(leader().revision()));
    Tampering.damageRevision(store(id), dead);
    assertThat(join(start(id).failed())).isInstanceOf(QuarantinedException.class);
    awaitRepaired(id);
  }

  @Test
  void repairsALeaderWhoseStateMachineMeetsADamagedRow() throws IOException {
    bootstrap(3);
    put(leader(), "a", "1");
    Node leader = leader();
    leader.parts.corruption.fail(new CorruptStoreException("as a test says"));
    assertThat(join(leader.failed())).isInstanceOf(QuarantinedException.class);
    awaitRepaired(leader.memberId());
  }

  @Test
  void nobodyEntersQuarantineIfAllStateMachinesMeetADamagedRow() throws IOException {
    bootstrap(3);
    put(leader(), "a", "1");
    stop(follower().memberId());
    nodes
        .values()
        .forEach(node -> node.parts.corruption.fail(new CorruptStoreException("as a test says")));
    for (Node node : nodes.values()) {
      assertThat(join(node.failed())).isInstanceOf(RebuildException.class);
      assertThat(Quarantine.isIn(store(node.memberId()))).isFalse();
    }
  }

  /** Starts {@code count} members whose stores all had the same {@code change}. */
  private void startAllTampered(int count, Consumer<Path> change) throws IOException {
    bootstrap(count);
    putMany(10);
    for (Node node : nodes.values()) {
      readIndex(node);
      join(node.maintenance().checkpoint());
    }
    stopAll();
    for (long id : members.keySet()) {
      change.accept(store(id));
      start(id);
    }
  }

  @Test
  void theSameFindingOnAllMembersRaisesTheAlarmAndReadsGoOn() throws IOException {
    startAllTampered(3, store -> Tampering.replace(store, "k7", "other", false));
    for (Node node : nodes.values()) {
      await(() -> !node.state().summary().alarms().isEmpty());
      assertThat(node.state().summary().alarms()).allMatch(a -> a.type() == Alarm.Type.CORRUPT);
    }
    for (Node node : nodes.values()) {
      assertThat(keys(node)).hasSize(10).contains("k7=v7");
      await(() -> metrics(node).contains("\nquorate_scrub_damaged 1\n"));
      join(node.maintenance().checkpoint());
      node.parts.disk.openSnapshot().close();
      assertThat(node.failed().toCompletableFuture()).isNotDone();
      assertThat(Quarantine.isIn(store(node.memberId()))).isFalse();
    }
  }

  @Test
  void aMemberWithoutRoomForBothStoresKeepsItsOwn() throws IOException {
    Node corrupt = startTampered(true);
    long id = corrupt.memberId();
    assertThat(join(corrupt.failed())).isInstanceOf(QuarantinedException.class);
    volumes.put(id, new Volume(1L << 30, 0));
    Node waiting = restart(id);
    await(waiting.parts.diskSpace::isFull);
    assertThat(waiting.readiness().isQuarantined()).isTrue();
    assertThat(metrics(waiting)).contains("\nquorate_quarantined 1\n", "{kind=\"snapshot\"} 0\n");
    assertThat(store(id).resolve("quarantined/gen-1/data.mdb")).isRegularFile();
    assertThat(leader().state().summary().alarms()).isEmpty();
    volumes.remove(id);
    await(() -> !waiting.readiness().isQuarantined());
    assertThat(keys(waiting)).contains("k7=v7");
  }

  @Test
  void aSoleMemberRebuildsItsKeys() throws IOException {
    startAllTampered(1, store -> Tampering.damageKey(store, "k7"));
    assertThat(join(nodes.get(1L).failed())).isInstanceOf(RebuildException.class);
    assertThat(keys(restart(1))).hasSize(10).contains("k7=v7");
    assertThat(metrics(nodes.get(1L))).contains("{kind=\"rebuild\"} 1\n");
  }

  @Test
  void aMemberInQuarantineKeepsItsStoreAndContinuesAloneIfForced() throws IOException {
    Node corrupt = startTampered(true);
    long id = corrupt.memberId();
    assertThat(join(corrupt.failed())).isInstanceOf(QuarantinedException.class);
    stopAll();
    for (int starts = 0; starts < 2; starts++) {
      assertThat(start(id).readiness().isQuarantined()).isTrue();
      stop(id);
    }
    QuarantineExit.force(
        store(id), store(id).resolveSibling("journal"), List.copyOf(members.values()));
    forcing = Forcing.COMMAND;
    Node alone = start(id);
    assertThat(keys(alone)).hasSize(50).contains("k7=other");
  }

  @Test
  void neverReturnsARowWithAWrongChecksum() throws IOException {
    bootstrap(3);
    String needle = "needle-in-the-store-of-one-member";
    put(leader(), "needle", needle);
    long id = stopFollower();
    Path store = store(id).resolve("gen-1/data.mdb");
    byte[] bytes = Files.readAllBytes(store);
    int flipped = 0;
    for (int at = 0; at < bytes.length - needle.length(); at++) {
      if (new String(bytes, at, needle.length(), StandardCharsets.ISO_8859_1).equals(needle)) {
        bytes[at + 3] ^= 1;
        flipped++;
      }
    }
    assertThat(flipped).isPositive();
    Files.write(store, bytes);
    Node corrupt = start(id);
    await(corrupt::hasLeader);
    assertThatThrownBy(() -> keys(corrupt)).hasMessage(EtcdError.STOPPED.text());
    // The scrub meets the row of the key first, but its revision is damaged as well.
    assertThat(join(corrupt.failed())).isInstanceOf(RebuildException.class);
    assertThat(join(restart(id).failed()))
        .isInstanceOf(QuarantinedException.class)
        .hasMessageContaining("checksum");
    awaitRepaired(id);
  }

  private Node startTampered(boolean inKeys) throws IOException {
    bootstrap(3);
    putMany(50);
    propose(leader(), new StateMachineCommand.Compact(20));
    long id = follower().memberId();
    for (Node node : nodes.values()) {
      readIndex(node);
      join(node.maintenance().checkpoint());
      join(node.maintenance().whenCompacted());
    }
    stop(id);
    Tampering.replace(store(id), "k7", "other", inKeys);
    return start(id);
  }

  @Test
  void repairsAWrongRowWithAMatchingChecksum() throws IOException {
    Node corrupt = startTampered(true);
    assertThat(join(corrupt.failed()))
        .isInstanceOf(QuarantinedException.class)
        .hasMessageContaining("differ from those of other members");
    awaitRepaired(corrupt.memberId());
    assertThat(keys(nodes.get(corrupt.memberId()))).contains("k7=v7");
  }

  @Test
  void repairsTablesThatContradictEachOther() throws IOException {
    Node corrupt = startTampered(false);
    assertThat(join(corrupt.failed()))
        .isInstanceOf(QuarantinedException.class)
        .hasMessageContaining("differs from its row at revision");
    awaitRepaired(corrupt.memberId());
  }

  @Test
  void repairsAStoreThatCannotBeOpened() throws IOException {
    bootstrap(3);
    put(leader(), "k", "v");
    long id = stopFollower();
    Tampering.flipMagic(store(id));
    assertThat(keys(awaitRepair(start(id)))).contains("k=v");
  }

  @Test
  void repairsSuchAStoreFromMembersThatWereAddedLater() throws IOException {
    bootstrap(1);
    List<ClusterMember> founders = List.copyOf(members.values());
    put(leader(), "k", "v");
    for (long id = 2; id <= 3; id++) {
      grow(id, false);
    }
    put(leader(), "k", "w");
    join(nodes.get(1L).maintenance().checkpoint());
    stop(1);
    Tampering.flipMagic(store(1));
    Node repaired = start(1, founders, false);
    await(() -> !repaired.readiness().isQuarantined());
    assertThat(keys(repaired)).containsExactly("k=w");
  }

  @Test
  void leavesTheStoreOfASoleMemberUnchanged() throws IOException {
    bootstrap(1);
    put(leader(), "k", "v");
    long id = leader().memberId();
    join(leader().maintenance().checkpoint());
    stop(id);
    Path file = store(id).resolve("gen-1/data.mdb");
    Tampering.flipMagic(store(id));
    byte[] before = Files.readAllBytes(file);
    assertThatThrownBy(() -> start(id)).hasMessageContaining("not a valid LMDB file");
    assertThat(Files.readAllBytes(file)).isEqualTo(before);
  }

  private long suspected(boolean isTrapped) throws IOException {
    bootstrap(3);
    put(leader(), "k", "v");
    long revision = leader().revision();
    long id = stopFollower();
    Path store = store(id);
    if (isTrapped) {
      assertThat(Tampering.setDuplicatesFlag(store.resolve("gen-1"), revision)).isPositive();
    }
    SuspectMark.write(store, "as a test says");
    return id;
  }

  @Test
  void repairsAStoreThatCrashesItsReader() throws IOException {
    long id = suspected(true);
    assertThat(keys(awaitRepair(start(id)))).contains("k=v");
    assertThat(SuspectMark.read(store(id))).isEmpty();
  }

  @Test
  void keepsASuspectStoreThatIsIntact() throws IOException {
    long id = suspected(false);
    Node kept = start(id);
    assertThat(kept.readiness().isQuarantined()).isFalse();
    assertThat(SuspectMark.read(store(id))).isEmpty();
  }
}
