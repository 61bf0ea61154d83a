package io.quorate.server.api.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.base.SeededRandom;
import io.quorate.core.mvcc.KvOpResult;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.RangeReader;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.server.api.FakeMemberFacts;
import io.quorate.server.api.FakeResponseStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class IncrementalRangeSenderTest {
  private static final int ROUNDS = 50;

  private final KvResponses responses = new KvResponses(new FakeMemberFacts());
  private FakeResponseStream out = new FakeResponseStream();
  private final Queue<Runnable> steps = new ArrayDeque<>();
  private int reads;
  private int pairsRead;
  private int sourceDone;

  private static List<MvccKeyValue> pairs(SeededRandom random, int count, int valueBytesMax) {
    List<MvccKeyValue> pairs = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      pairs.add(
          new MvccKeyValue(
              Bytes.utf8(String.format("key/%06d", i)),
              1 + random.nextInt(1 << 20),
              1 + random.nextInt(1 << 30),
              1 + random.nextInt(300),
              Bytes.wrap(new byte[random.nextInt(valueBytesMax)]),
              random.nextInt(3) == 0 ? -1 : 0));
    }
    return pairs;
  }

  private IncrementalRangeSender.Size send(List<MvccKeyValue> kvs, boolean more, long count) {
    long bytes = 0;
    int largest = 0;
    for (MvccKeyValue kv : kvs) {
      bytes += KvResponses.pairSize(kv);
      largest = Math.max(largest, KvResponses.pairSize(kv));
    }
    IncrementalRangeSender.Size size =
        new IncrementalRangeSender.Size(9, kvs.size(), bytes, largest, more, count);
    IncrementalRangeSender.send(
        out,
        responses.rangeLayout().begin(size),
        responses.rangeLayout(),
        size,
        (last, passed, visitor) -> show(kvs, last, visitor),
        steps::add,
        () -> sourceDone++);
    runSteps();
    return size;
  }

  private void runSteps() {
    for (Runnable step = steps.poll(); step != null; step = steps.poll()) {
      step.run();
    }
  }

  private void show(List<MvccKeyValue> kvs, Bytes last, RangeReader.Visitor visitor) {
    reads++;
    for (MvccKeyValue kv : kvs) {
      if (last == null || kv.key().compareTo(last) > 0) {
        pairsRead++;
        if (!visitor.visit(kv)) {
          return;
        }
      }
    }
  }

  @Test
  void partsFormTheSameMessageAsACompleteResponse() throws Exception {
    SeededRandom random = new SeededRandom(20);
    for (int round = 0; round < ROUNDS; round++) {
      List<MvccKeyValue> kvs =
          pairs(random, 1 + random.nextInt(40), round % 5 == 0 ? 2 << 20 : 1 << (1 + round % 18));
      boolean more = random.nextInt(2) == 0;
      long count = kvs.size() + (more ? 7L : 0);
      out = new FakeResponseStream();
      send(kvs, more, count);
      byte[] whole = responses.range(new KvOpResult.Range(9, kvs, more, count)).toByteArray();
      assertThat(out.messages()).hasSize(1);
      assertThat(out.messages().get(0)).isEqualTo(whole);
      assertThat(RangeResponse.parseFrom(whole).getSerializedSize()).isEqualTo(whole.length);
      assertThat(out.status()).isEqualTo("ok ");
      assertThat(sourceDone).isEqualTo(round + 1);
    }
  }

  @Test
  void aStalledReaderHoldsOnePartAndCausesNoFurtherReads() throws Exception {
    out.read(false);
    List<MvccKeyValue> kvs = pairs(new SeededRandom(3), 2000, 4096);
    IncrementalRangeSender.Size size = send(kvs, false, kvs.size());
    assertThat(size.pairsBytes()).isGreaterThan(2 << 20);
    assertThat(reads).isEqualTo(1);
    assertThat(out.queuedBytes()).isBetween(1L, IncrementalRangeSender.PART_BYTES + 100L);
    assertThat(sourceDone).isZero();
    out.read(true);
    runSteps();
    assertThat(RangeResponse.parseFrom(out.messages().get(0)).getKvsList()).hasSize(2000);
    assertThat(sourceDone).isEqualTo(1);
  }

  @Test
  void noPartOfALargePairExceedsTheLimit() {
    out.read(false);
    IncrementalRangeSender.Size size = send(pairs(new SeededRandom(4), 3, 3 << 20), false, 3);
    assertThat(size.pairBytesMax()).isGreaterThan(1 << 20);
    assertThat(out.queuedBytes()).isLessThan(IncrementalRangeSender.LARGE_PART_BYTES + 100L);
    assertThat(size.heldBytes()).isEqualTo(3L * IncrementalRangeSender.LARGE_PART_BYTES);
  }

  @Test
  void readsPairsOfEqualSizeOnce() {
    List<MvccKeyValue> kvs = new ArrayList<>();
    for (int i = 10; i < 90; i++) {
      kvs.add(new MvccKeyValue(Bytes.utf8("k" + i), 1, 1, 1, Bytes.wrap(new byte[10_000]), 0));
    }
    send(kvs, false, kvs.size());
    assertThat(pairsRead).isEqualTo(kvs.size());
  }

  @Test
  void aWrongSizeNeverCompletesAMessage() {
    List<MvccKeyValue> kvs = pairs(new SeededRandom(6), 40, 10_000);
    long bytes = kvs.stream().mapToLong(KvResponses::pairSize).sum();
    for (long wrongBytes : new long[] {bytes - 100_000, bytes - 2, bytes + 2}) {
      out = new FakeResponseStream();
      var wrong = new IncrementalRangeSender.Size(9, 40, wrongBytes, 10_100, false, 40);
      IncrementalRangeSender.send(
          out,
          responses.rangeLayout().begin(wrong),
          responses.rangeLayout(),
          wrong,
          (last, passed, visitor) -> show(kvs, last, visitor),
          steps::add,
          () -> {});
      assertThatThrownBy(this::runSteps).hasMessageContaining("first pass counted " + wrongBytes);
      assertThat(out.messages()).isEmpty();
      assertThat(out.status()).startsWith("internal");
    }
  }

  @Test
  void failsWhenThePairsDifferFromThoseThatWereCounted() {
    List<MvccKeyValue> kvs = pairs(new SeededRandom(5), 10, 100);
    IncrementalRangeSender.Size wrong =
        new IncrementalRangeSender.Size(9, 11, 100_000, 200, false, 11);
    IncrementalRangeSender.send(
        out,
        responses.rangeLayout().begin(wrong),
        responses.rangeLayout(),
        wrong,
        (last, passed, visitor) -> show(kvs, last, visitor),
        steps::add,
        () -> sourceDone++);
    assertThatThrownBy(this::runSteps).hasMessageContaining("first pass counted 11");
    assertThat(out.status()).startsWith("internal");
    assertThat(sourceDone).isEqualTo(1);
  }
}
