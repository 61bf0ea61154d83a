package io.quorate.node.integrity;

import static io.quorate.core.mvcc.KvOps.putOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.KvStoreHarness;
import io.quorate.core.mvcc.Revision;
import io.quorate.storage.lmdb.LmdbDisk;
import io.quorate.storage.lmdb.Tampering;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the scrub of member 1 against the stores of the others. */
class ScrubTest {
  private static final KvOp DELETE_ALL =
      new KvOp.DeleteRange(KeyRange.ofRequest(Bytes.utf8("a"), Bytes.wrap(new byte[1])), false);

  @TempDir Path dir;
  private final TreeMap<Long, LmdbDisk> disks = new TreeMap<>();
  private final Set<Long> silent = new TreeSet<>();
  private Scrub scrub = new Scrub(1, true);
  private long revision;
  private boolean isSettled = true;

  @AfterEach
  void close() {
    disks.values().forEach(LmdbDisk::close);
  }

  private static KvOp txn(List<? extends KvOp> ops) {
    return new KvOp.Txn(List.of(), List.copyOf(ops), List.of());
  }

  private void members(int count, KvOp... writes) throws IOException {
    for (long id = 1; id <= count; id++) {
      disks.put(id, new LmdbDisk(Files.createDirectory(dir.resolve("m" + id))));
      KvStoreHarness harness = new KvStoreHarness(disks.get(id));
      List.of(writes).forEach(harness::write);
      harness.flush();
      revision = harness.store().revision();
    }
  }

  private void tamper(Consumer<Path> change, long... ids) {
    for (long id : ids) {
      disks.get(id).close();
      change.accept(dir.resolve("m" + id));
      disks.put(id, new LmdbDisk(dir.resolve("m" + id)));
    }
  }

  private Verdict step() {
    Scrub.Checkpoint checkpoint = new Scrub.Checkpoint(revision, KvStore.NEVER_COMPACTED, true);
    Scrub.StepRequest question;
    try (DiskView view = disks.get(1L).openView()) {
      question =
          scrub.read(view, new Scrub.Checkpoint(revision, checkpoint.compacted(), isSettled));
    }
    Map<Long, DigestReply> answers = new TreeMap<>();
    for (long id : disks.tailMap(2L).keySet()) {
      if (question != null && !silent.contains(id)) {
        try (DiskView view = disks.get(id).openView()) {
          Scrub.StepRequest received = Scrub.StepRequest.decode(question.encode());
          DigestReply answer = new Scrub(id, true).answer(view, checkpoint, received);
          answers.put(id, DigestReply.decode(answer.encode()));
        }
      }
    }
    return scrub.judge(answers, disks.keySet());
  }

  /** The first verdict of a pass that is not {@link Verdict#SOUND}, if there is one. */
  private Verdict pass() {
    Verdict verdict = step();
    while (verdict == Verdict.SOUND && !scrub.isBetweenPasses()) {
      verdict = step();
    }
    return verdict;
  }

  @Test
  void aKeyThatOneTransactionWritesTwiceIsSound() throws IOException {
    String longKey = "k".repeat(600);
    members(
        3,
        txn(List.of(putOf("k", "old"), putOf(longKey, "old"))),
        txn(List.of(DELETE_ALL, putOf("k", "new"), putOf(longKey, "new"))),
        txn(List.of(txn(List.of(putOf("n", "new"))), txn(List.of(DELETE_ALL)))),
        txn(List.of(putOf("z", "old"), DELETE_ALL, putOf("z", "new"))));
    assertThat(pass()).isEqualTo(Verdict.SOUND);
  }

  @Test
  void aWrongRowIsReplacedIfAMajorityHasAnother() throws IOException {
    members(3, putOf("a", "1"), putOf("k", "2"));
    tamper(store -> Tampering.replace(store, "k", "other", true), 1);
    assertThat(pass()).isEqualTo(Verdict.QUARANTINE);
  }

  @Test
  void aDamagedRowIsReplacedAlthoughItsCompactionCannotFinish() throws IOException {
    members(3, putOf("k", "1"), putOf("k", "2"));
    tamper(store -> Tampering.damageRevision(store, Revision.firstOf(2)), 1);
    isSettled = false;
    assertThat(pass()).isEqualTo(Verdict.QUARANTINE);
  }

  @Test
  void aFindingWaitsForAMajority() throws IOException {
    members(3, putOf("a", "1"), putOf("k", "2"));
    tamper(store -> Tampering.replace(store, "k", "other", false), 1);
    silent.add(3L);
    for (int i = 0; i <= Scrub.TRIES_MAX; i++) {
      assertThat(pass()).isEqualTo(Verdict.ASK_AGAIN);
    }
    silent.clear();
    assertThat(step()).isEqualTo(Verdict.QUARANTINE);
  }

  @Test
  void theSameFindingOnAMajorityRaisesTheAlarm() throws IOException {
    members(3, putOf("a", "1"), putOf("k", "2"));
    tamper(store -> Tampering.replace(store, "k", "other", false), 1, 2);
    assertThat(pass()).isEqualTo(Verdict.ALARM);
  }

  @Test
  void oneOtherMemberOfTwoIsNoMajority() throws IOException {
    members(2, putOf("k", "2"));
    tamper(store -> Tampering.replace(store, "k", "other", false), 1);
    assertThat(pass()).isEqualTo(Verdict.ALARM);
  }

  @Test
  void aMemberWithAFindingVouchesForNothing() throws IOException {
    members(1, putOf("a", "1"), putOf("k", "2"));
    tamper(store -> Tampering.replace(store, "k", "other", false), 1);
    assertThat(pass()).isEqualTo(Verdict.ALARM);
    try (DiskView view = disks.get(1L).openView()) {
      Scrub.StepRequest intact =
          new Scrub.StepRequest(new ScrubStep.Revisions(Revision.START), new Revision(2, 0), -1);
      assertThat(scrub.answer(view, new Scrub.Checkpoint(revision, -1, true), intact))
          .isEqualTo(new DigestReply.Damaged());
    }
  }

  @Test
  void aSoleMemberRebuildsAMissingKeyOnce() throws IOException {
    members(1, putOf("k", "2"));
    tamper(store -> Tampering.removeKey(store, "k"), 1);
    assertThat(pass()).isEqualTo(Verdict.REBUILD);
    scrub = new Scrub(1, false);
    assertThat(pass()).isEqualTo(Verdict.ALARM);
  }

  @Test
  void aDamagedKeyIsRebuiltUnlessAMajorityHasTheSameFinding() throws IOException {
    members(3, putOf("a", "1"), putOf("k", "2"));
    tamper(store -> Tampering.damageKey(store, "k"), 1);
    assertThat(pass()).isEqualTo(Verdict.REBUILD);
    tamper(store -> Tampering.damageKey(store, "k"), 2);
    assertThat(pass()).isEqualTo(Verdict.ALARM);
  }

  @Test
  void aDamagedLargeValueIsNotRebuilt() throws IOException {
    members(3, putOf("k", "v".repeat(1_000)));
    tamper(store -> Tampering.damageRevision(store, new Revision(2, 0)), 1);
    assertThat(pass()).isEqualTo(Verdict.QUARANTINE);
  }

  @Test
  void aStepEndsWithinAMainRevision() throws IOException {
    int rows = 2 * ScrubStep.ROWS_MAX + 1;
    members(3, txn(IntStream.range(0, rows).mapToObj(i -> putOf("k" + i, "v")).toList()));
    List<ScrubStep.Position> ends = new ArrayList<>();
    try (DiskView view = disks.get(1L).openView()) {
      ScrubStep step = new ScrubStep(new ScrubStep.Revisions(Revision.START), true, 0, null);
      while (step.more()) {
        step = ScrubStep.read(view, step.end(), new Revision(2, Integer.MAX_VALUE));
        ends.add(step.end());
      }
    }
    assertThat(ends)
        .extracting(end -> ((ScrubStep.Revisions) end).after().sub())
        .containsExactly(999, 1999, 2000);
    assertThat(pass()).isEqualTo(Verdict.SOUND);
    tamper(store -> Tampering.replace(store, "k1500", "other", true), 1);
    assertThat(pass()).isEqualTo(Verdict.QUARANTINE);
  }

  @Test
  void ignoresRowsAboveTheCheckpoint() throws IOException {
    members(3, putOf("a", "1"), putOf("k", "2"));
    tamper(store -> Tampering.replace(store, "k", "other", true), 1);
    revision--;
    assertThat(pass()).isEqualTo(Verdict.SOUND);
  }

  @Test
  void aStepEndsAfterFewKeysWithLargeValues() throws IOException {
    String half = "v".repeat((int) ScrubStep.BYTES_MAX / 2);
    members(1, putOf("a", half), putOf("b", half), putOf("c", half));
    try (DiskView view = disks.get(1L).openView()) {
      ScrubStep first = ScrubStep.read(view, new ScrubStep.Keys(Bytes.EMPTY), Revision.START);
      assertThat(first.end()).isEqualTo(new ScrubStep.Keys(Bytes.utf8("b\0")));
      assertThat(ScrubStep.read(view, first.end(), Revision.START).more()).isFalse();
    }
  }

  @Test
  void pausesLongerAfterAStepThatHasWaitedForTheDisk() {
    assertThat(ScrubRunner.stepsSkippedAfter(Duration.ofMillis(1))).isZero();
    assertThat(ScrubRunner.stepsSkippedAfter(Duration.ofMillis(50))).isEqualTo(20);
    assertThat(ScrubRunner.stepsSkippedAfter(Duration.ofHours(1))).isEqualTo(40);
  }
}
