package io.quorate.client.wire.framing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ResponseDeframerTest {
  private static ByteBuf frame(byte[] message) {
    return Unpooled.buffer().writeByte(0).writeInt(message.length).writeBytes(message);
  }

  private static byte[] bytes(int length, int value) {
    byte[] bytes = new byte[length];
    java.util.Arrays.fill(bytes, (byte) value);
    return bytes;
  }

  @Test
  void deliversNothingWithoutDemand() throws Exception {
    ResponseDeframer inbound = new ResponseDeframer();
    List<byte[]> delivered = new ArrayList<>();
    inbound.deframe(frame(bytes(10, 1)), 0);
    assertThat(inbound.deliver(delivered::add)).isZero();
    assertThat(delivered).isEmpty();
    inbound.request(1);
    assertThat(inbound.deliver(delivered::add)).isEqualTo(15);
    assertThat(delivered).containsExactly(bytes(10, 1));
  }

  @Test
  void returnsWindowOfRequestedPartialMessage() throws Exception {
    ResponseDeframer inbound = new ResponseDeframer();
    List<byte[]> delivered = new ArrayList<>();
    ByteBuf whole = frame(bytes(100, 7));
    inbound.request(1);
    inbound.deframe(whole.readRetainedSlice(60), 3);
    // The window must open for the rest of the message, which may be larger than the window.
    assertThat(inbound.deliver(delivered::add)).isEqualTo(63);
    inbound.deframe(whole, 0);
    assertThat(inbound.deliver(delivered::add)).isEqualTo(45);
    assertThat(delivered).containsExactly(bytes(100, 7));
  }

  @Test
  void reentrantRequestsKeepTheOrder() throws Exception {
    ResponseDeframer inbound = new ResponseDeframer();
    List<Integer> delivered = new ArrayList<>();
    int all = 0;
    for (int i = 0; i < 5; i++) {
      ByteBuf frame = frame(bytes(i + 1, i));
      all += frame.readableBytes();
      inbound.deframe(frame, 0);
    }
    int[] back = new int[1];
    ResponseDeframer.Sink sink =
        new ResponseDeframer.Sink() {
          @Override
          public void onMessage(byte[] message) {
            delivered.add((int) message[0]);
            inbound.request(1);
            int more = inbound.deliver(this);
            back[0] += more;
          }
        };
    inbound.request(1);
    int first = inbound.deliver(sink);
    back[0] += first;
    assertThat(delivered).containsExactly(0, 1, 2, 3, 4);
    assertThat(back[0]).isEqualTo(all);
  }

  @Test
  void reassemblesMessagesFromAnyFragments() throws Exception {
    for (int seed = 0; seed < 300; seed++) {
      Random random = new Random(seed);
      ByteBuf wire = Unpooled.buffer();
      List<byte[]> sent = new ArrayList<>();
      for (int i = random.nextInt(20); i >= 0; i--) {
        byte[] message =
            bytes(random.nextInt(3) == 0 ? random.nextInt(5_000) : random.nextInt(9), i);
        sent.add(message);
        wire.writeBytes(frame(message));
      }
      int all = wire.readableBytes();
      ResponseDeframer inbound = new ResponseDeframer();
      List<byte[]> delivered = new ArrayList<>();
      int wanted = 0;
      int back = 0;
      while (wire.isReadable()) {
        if (random.nextBoolean()) {
          int more = random.nextInt(3);
          wanted += more;
          inbound.request(more);
        }
        int length = Math.min(wire.readableBytes(), 1 + random.nextInt(1_500));
        inbound.deframe(wire.readRetainedSlice(length), 0);
        back += inbound.deliver(delivered::add);
        assertThat(delivered.size()).isLessThanOrEqualTo(wanted);
        assertThat(back).isLessThanOrEqualTo(all - wire.readableBytes());
      }
      inbound.request(Integer.MAX_VALUE);
      back += inbound.deliver(delivered::add);
      assertThat(delivered).as("seed %d", seed).containsExactlyElementsOf(sent);
      assertThat(back).as("seed %d", seed).isEqualTo(all);
    }
  }

  @Test
  void closeReturnsUndeliveredBytesToTheWindow() throws Exception {
    ResponseDeframer inbound = new ResponseDeframer();
    inbound.deframe(frame(bytes(10, 1)), 0);
    inbound.deframe(frame(bytes(100, 1)).slice(0, 50), 0);
    assertThat(inbound.hasUndelivered()).isTrue();
    assertThat(inbound.close()).isEqualTo(65);
    assertThat(inbound.hasUndelivered()).isFalse();
    assertThat(inbound.close()).isZero();
  }

  @Test
  void rejectsCompressedAndImpossibleMessages() {
    ByteBuf compressed = Unpooled.buffer().writeByte(1).writeInt(0);
    assertThatThrownBy(() -> new ResponseDeframer().deframe(compressed, 0))
        .hasMessage("a message is compressed, but the client accepts no compression");
    ByteBuf endless = Unpooled.buffer().writeByte(0).writeInt(-1);
    assertThatThrownBy(() -> new ResponseDeframer().deframe(endless, 0))
        .hasMessage("a message of 4294967295 bytes is too large");
  }
}
