package io.quorate.client.codec;

import static io.quorate.testkit.Stages.failure;
import static io.quorate.testkit.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import io.quorate.base.Bytes;
import io.quorate.base.WaitLimit;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import io.quorate.client.Watch;
import io.quorate.client.Watcher;
import io.quorate.client.blocking.Cursor;
import io.quorate.testkit.InterceptingProxy;
import io.quorate.testkit.StoreFixture;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests {@link Client#typed} with a real store. */
class TypedClientTest extends StoreFixture {
  private TypedClient<Long> numbers;

  @BeforeEach
  void open() {
    numbers = client.typed(Codec.LONG);
  }

  private static String show(TypedValue<Long> found) {
    try {
      return found.keyText() + "=" + found.value();
    } catch (CodecException e) {
      return e.key() + " is malformed";
    }
  }

  private static String show(Optional<TypedValue<Long>> found) {
    return found.map(TypedClientTest::show).orElse("nothing");
  }

  @Test
  void readsWhatItWrote() {
    assertThat(get(numbers.get("n"))).isEmpty();
    get(numbers.put("n", -12L));
    assertThat(get(numbers.get("n"))).map(TypedValue::value).hasValue(-12L);
    assertThat(get(client.get("n"))).map(KeyValue::valueText).hasValue("-12");
    get(client.namespace("app/").typed(Codec.LONG).put("n", 1L));
    assertThat(show(get(numbers.get("app/n")))).isEqualTo("app/n=1");
  }

  @Test
  void setsOnlyWhatIsUnchanged() {
    assertThat(get(numbers.compareAndSet("n", 0, 1L))).isTrue();
    assertThat(get(numbers.compareAndSet("n", 0, 2L))).isFalse();
    long seen = get(numbers.get("n")).orElseThrow().modRevision();
    assertThat(get(numbers.compareAndSet("n", seen, 3L))).isTrue();
    assertThat(get(numbers.compareAndSet("n", seen, 4L))).isFalse();
    assertThat(show(get(numbers.get("n")))).isEqualTo("n=3");
  }

  @Test
  void malformedValueHarmsNoOtherKeyAndCanBeReplaced() {
    get(numbers.put("a", 1L));
    get(client.put("b", "two"));
    long revision = get(numbers.put("c", 3L)).revision();
    TypedRange<Long> range = get(numbers.range(Range.prefix("").limit(2)));
    assertThat(range.values().stream().map(TypedClientTest::show))
        .containsExactly("a=1", "b is malformed");
    assertThat(range).isEqualTo(new TypedRange<>(revision, range.values(), 3, true));
    try (Cursor<TypedValue<Long>> all = Cursor.of(numbers.stream(Range.prefix("")))) {
      assertThat(all.stream().map(TypedClientTest::show))
          .containsExactly("a=1", "b is malformed", "c=3");
    }
    assertThat(get(numbers.compareAndSet("b", range.values().get(1).modRevision(), 2L))).isTrue();
  }

  @Test
  void watchOutlivesAMalformedValue() {
    get(numbers.put("n", 1L));
    List<String> seen = new CopyOnWriteArrayList<>();
    Watcher watcher =
        numbers.watch(
            Watch.of("n").withList().withPrevious(),
            signal -> {
              signal.listed().forEach(found -> seen.add(show(found)));
              signal
                  .changes()
                  .forEach(c -> seen.add(show(c.previous()) + ", " + show(c.current())));
            },
            failure -> seen.add(failure.toString()));
    await().until(() -> !seen.isEmpty());
    get(client.put("n", "two"));
    get(client.delete("n"));
    await().until(() -> seen.size() == 3);
    watcher.close();
    assertThat(seen).containsExactly("n=1", "n=1, n is malformed", "n is malformed, nothing");
  }

  @Test
  void valueThatCannotBeEncodedIsNotSent() {
    IOException cause = new IOException();
    TypedClient<Long> broken =
        client.typed(
            Codec.of(
                value -> {
                  throw cause;
                },
                Codec.LONG::decode));
    assertThat(List.of(failure(broken.put("n", 1L)), failure(broken.compareAndSet("n", 0, 1L))))
        .allSatisfy(thrown ->
            assertThat(thrown)
                .isInstanceOf(CodecException.class)
                .hasMessage("cannot encode the value of key n")
                .hasCause(cause));
    assertThat(get(client.get("n"))).isEmpty();
  }

  @Test
  void refusesRangesWithoutValues() {
    Range keys = Range.prefix("").only(Range.Parts.KEYS);
    assertThatIllegalArgumentException().isThrownBy(() -> numbers.range(keys));
    assertThatIllegalArgumentException().isThrownBy(() -> numbers.stream(keys));
  }

  @Test
  void failsWithTheExceptionOfTheClientItself() {
    assertThat(failure(numbers.get(Bytes.EMPTY))).isInstanceOf(ClientException.Refused.class);
  }

  @Test
  void cancellingTheStageCancelsTheCall() throws IOException {
    try (InterceptingProxy proxy = new InterceptingProxy(port)) {
      proxy.disconnect();
      try (Client late = clientAt(proxy.endpoint()).open()) {
        late.typed(Codec.LONG).compareAndSet("n", 0, 1L).toCompletableFuture().cancel(false);
        proxy.restore();
        assertThat(late.put("later", "")).succeedsWithin(WaitLimit.MAX);
        assertThat(get(late.get("n"))).isEmpty();
      }
    }
  }
}
