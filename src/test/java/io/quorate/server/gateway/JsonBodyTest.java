package io.quorate.server.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.http.BodyPart;
import io.quorate.net.http.HeaderFields;
import io.quorate.net.http.ResponseBody;
import io.quorate.net.http.StreamMemory;
import io.quorate.platform.heap.HeapAccount;
import io.quorate.platform.heap.HeapHolder;
import io.quorate.platform.heap.HeapUse;
import io.quorate.proto.etcd.Event;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.proto.etcd.WatchResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonBodyTest {
  private static final int EVENTS = 1_000;
  private static final Event EVENT =
      Event.newBuilder()
          .setKv(KeyValue.newBuilder().setKey(ByteString.copyFrom(new byte[300])))
          .build();
  private static final byte[] MESSAGE =
      FramedMessage.of(
              WatchResponse.newBuilder().addAllEvents(Collections.nCopies(EVENTS, EVENT)).build())
          .unsafeArray();
  private static final String LINE =
      "{\"result\":{\"events\":[%s]}}\n"
          .formatted(
              String.join(
                  ",",
                  Collections.nCopies(EVENTS, "{\"kv\":{\"key\":\"" + "A".repeat(400) + "\"}}")));

  /** A call that has sent its parts, and has ended with status OK. */
  private record Ended(Deque<BodyPart> parts) implements ResponseBody {
    @Override
    public void attach(Runnable wake) {}

    @Override
    public BodyPart poll() {
      return parts.poll();
    }

    @Override
    public HeaderFields pollEnd() {
      return HeaderFields.trailers(Map.of("grpc-status", "0"));
    }

    @Override
    public boolean isAborted() {
      return false;
    }

    @Override
    public boolean isRequestPaused() {
      return false;
    }

    @Override
    public void cancel() {}
  }

  private static JsonBody body(byte[] bytes, int partBytes, HeapHolder holder) {
    Deque<BodyPart> parts = new ArrayDeque<>();
    for (int at = 0; at < bytes.length; at += partBytes) {
      parts.add(
          FramedMessage.raw(Arrays.copyOfRange(bytes, at, Math.min(bytes.length, at + partBytes))));
    }
    StreamMemory memory = new StreamMemory(holder);
    memory.reservedByHandler();
    return new JsonBody(
        MessageType.of(WatchResponse.getDescriptor()), true, new Ended(parts), memory);
  }

  private static List<String> texts(JsonBody body) {
    List<String> texts = new ArrayList<>();
    for (BodyPart part = body.poll(); part != null; part = body.poll()) {
      texts.add(new String(part.unsafeArray(), 0, part.length(), UTF_8));
    }
    return texts;
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 307, 70_000, 1_000_000})
  void sendsEachLineAsOnePartWhereverTheMessagesAreCut(int partBytes) {
    byte[] two = Arrays.copyOf(MESSAGE, 2 * MESSAGE.length);
    System.arraycopy(MESSAGE, 0, two, MESSAGE.length, MESSAGE.length);
    JsonBody body = body(two, partBytes, HeapHolder.unlimited());

    assertThat(texts(body)).containsExactly(LINE, LINE);
    assertThat(body.pollEnd()).isNotNull();
  }

  @Test
  void sendsALineInSeveralPartsIfTheHeapHasNoRoomForIt() {
    HeapAccount account = new HeapAccount(LINE.length(), 0);
    List<String> texts = texts(body(MESSAGE, 10_000, account.newHolder()));

    assertThat(texts).hasSizeGreaterThan(2);
    assertThat(String.join("", texts)).isEqualTo(LINE);
    assertThat(account.bytes(HeapUse.RESPONSES)).isZero();
  }

  @Test
  void anIncompleteLineLeavesRoomForTheRestOfItsMessage() {
    HeapAccount account = new HeapAccount(2L * LINE.length(), 0);
    HeapHolder holder = account.newHolder();
    texts(body(Arrays.copyOf(MESSAGE, MESSAGE.length * 3 / 4), 10_000, holder));

    assertThat(holder.claim(HeapUse.RESPONSES).tryAdd(LINE.length() / 2)).isTrue();
  }

  @Test
  void resetsAStreamThatEndsWithinAMessage() {
    JsonBody body =
        body(Arrays.copyOf(MESSAGE, MESSAGE.length / 2), 10_000, HeapHolder.unlimited());

    assertThat(texts(body)).isEmpty();
    assertThat(body.pollEnd()).isNull();
    assertThat(body.isAborted()).isTrue();
  }

  private static byte[] largeEvent() {
    KeyValue.Builder pair = KeyValue.newBuilder().setValue(ByteString.copyFrom(new byte[100_000]));
    return FramedMessage.of(
            WatchResponse.newBuilder().addEvents(Event.newBuilder().setKv(pair)).build())
        .unsafeArray();
  }

  @Test
  void aFieldThatIsJoinedFromPartsCountsUntilItIsPrinted() {
    HeapHolder waiting = HeapHolder.unlimited();
    HeapHolder complete = HeapHolder.unlimited();
    texts(body(Arrays.copyOf(largeEvent(), 90_000), 10_000, waiting));
    texts(body(largeEvent(), 10_000, complete));

    assertThat(waiting.bytes(HeapUse.RESPONSES)).isGreaterThan(89_000);
    assertThat(complete.bytes(HeapUse.RESPONSES)).isZero();
  }

  @Test
  void resetsAStreamWithAFieldForWhichTheHeapHasNoRoom() {
    JsonBody body = body(largeEvent(), 10_000, new HeapAccount(100_000, 0).newHolder());

    assertThat(texts(body)).isEmpty();
    assertThat(body.isAborted()).isTrue();
  }
}
