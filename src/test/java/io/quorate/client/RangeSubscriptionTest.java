package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.base.Bytes;
import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.fake.FakeStore;
import io.quorate.junit.QuorateTest;
import io.quorate.testkit.SignalRecorder;
import io.quorate.testkit.Stages;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@QuorateTest
@Tag("slow")
class RangeSubscriptionTest {
  private static final int KEYS = 2_000;

  /** All values together are several times as large as the flow control window of a stream. */
  private static final int VALUE_BYTES = 4 * 1024;

  /** In a larger burst, puts can wait for longer than the request timeout on a busy machine. */
  private static final int PUTS_AT_ONCE = 20;

  /** Reads with a demand of one; runs {@code then} after the first key. */
  private static List<KeyValue> read(Client client, Range range, Runnable then) {
    SignalRecorder<KeyValue> recorder = new SignalRecorder<>(1);
    recorder.onItem =
        kv -> {
          if (recorder.items().size() == 1) {
            then.run();
          }
          recorder.request(1);
        };
    client.stream(range).subscribe(recorder);
    await().until(recorder::isOver);
    if (recorder.failure() instanceof RuntimeException failure) {
      throw failure;
    }
    return recorder.items();
  }

  private static List<KeyValue> read(Client client, Range range) {
    return read(client, range, () -> {});
  }

  private static List<String> fill(Client client, String prefix) {
    Bytes value = Bytes.wrap(new byte[VALUE_BYTES]);
    List<String> keys = IntStream.range(0, KEYS).mapToObj(i -> prefix + (100_000 + i)).toList();
    for (int from = 0; from < KEYS; from += PUTS_AT_ONCE) {
      keys.subList(from, from + PUTS_AT_ONCE).stream()
          .map(key -> client.put(Bytes.utf8(key), value))
          .toList()
          .forEach(Stages::get);
    }
    return keys;
  }

  @Test
  void deliversAllKeysRequestedOneByOne(Client client) {
    List<String> keys = fill(client, "one/");
    List<KeyValue> found = read(client, Range.prefix("one/"));
    assertThat(found.stream().map(KeyValue::keyText)).containsExactlyElementsOf(keys);
    assertThat(found).allMatch(kv -> kv.value().size() == VALUE_BYTES);
  }

  @Test
  void readsOneRevisionDuringChanges(Client client) {
    List<String> keys = fill(client, "then/");
    CompletableFuture<?>[] later = new CompletableFuture<?>[2];
    List<KeyValue> found =
        read(
            client,
            Range.prefix("then/"),
            () -> {
              Delete half =
                  Delete.of(Interval.between(Bytes.utf8("then/1010"), Bytes.utf8("then/z")));
              later[0] = client.delete(half).toCompletableFuture();
              later[1] = client.put("then/100000a", "new").toCompletableFuture();
            });
    assertThat(found.stream().map(KeyValue::keyText)).containsExactlyElementsOf(keys);
    CompletableFuture.allOf(later).join();
  }

  @Test
  void limitAppliesToTheWholeRange(Client client) {
    List<String> keys = fill(client, "limit/");
    for (int limit : new int[] {1, 63, 64, 65, 500, KEYS - 1, KEYS, KEYS + 1}) {
      assertThat(read(client, Range.prefix("limit/").limit(limit)).stream().map(KeyValue::keyText))
          .as("limit %d", limit)
          .containsExactlyElementsOf(keys.subList(0, Math.min(limit, KEYS)));
    }
  }

  @Test
  void readsAGivenRevisionWhetherOrNotItsFirstKeyExists(Client client) {
    client.put("at/", "v").toCompletableFuture().join();
    long revision = client.put("at/1", "v").toCompletableFuture().join().revision();
    client.put("at/2", "v").toCompletableFuture().join();
    Range all = Range.prefix("at/").at(revision);
    assertThat(read(client, all)).map(KeyValue::keyText).containsExactly("at/", "at/1");
    assertThat(read(client, all.limit(1))).map(KeyValue::keyText).containsExactly("at/");
    assertThat(read(client, Range.prefix("at").at(revision).limit(1))).hasSize(1);
    Interval none = Interval.between(Bytes.utf8("at/1"), Bytes.utf8("at/"));
    assertThat(read(client, Range.of(none).at(revision))).isEmpty();
  }

  @Test
  void otherSortOrdersAreReadInOnePage(Client client) {
    for (int i = 0; i < 200; i++) {
      client.put("order/" + i, "v").toCompletableFuture().join();
    }
    List<KeyValue> found =
        read(client, Range.prefix("order/").sorted(Range.SortBy.CREATE_REVISION, true));
    assertThat(found).hasSize(200);
    assertThat(found.get(0).keyText()).isEqualTo("order/199");
  }

  @Test
  void compactedRevisionFailsAsCompacted(Client client) {
    long revision = client.put("c/1", "v").toCompletableFuture().join().revision();
    client.put("c/1", "w").toCompletableFuture().join();
    client.compact(revision + 1, false).toCompletableFuture().join();
    assertThatThrownBy(() -> read(client, Range.prefix("c/").at(revision)))
        .isInstanceOf(ClientException.Compacted.class);
  }

  @Test
  void readsPagesFromMemberWithoutRangeStream() {
    try (FakeGrpcMember member = new FakeGrpcMember(new FakeStore());
        Client client = Client.at(member.endpoint()).open()) {
      List<String> keys = new ArrayList<>();
      for (int i = 0; i < 300; i++) {
        keys.add("k" + (1_000 + i));
        Stages.get(client.put(keys.get(i), "v"));
      }
      assertThat(read(client, Range.prefix("k")).stream().map(KeyValue::keyText))
          .containsExactlyElementsOf(keys);
      assertThat(member.count(io.quorate.client.wire.RpcMethods.RANGE)).isGreaterThan(1);
    }
  }
}
