package io.quorate.client.wire.framing;

import static io.quorate.client.wire.framing.WriteBatcher.BATCH_BYTES_MAX;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WriteBatcherTest {
  private final EmbeddedChannel channel = new EmbeddedChannel(new WriteBatcher());
  private final List<ByteBuf> parts = new ArrayList<>();
  private final List<ChannelFuture> writes = new ArrayList<>();

  private void write(String... texts) {
    for (String text : texts) {
      ByteBuf part = Unpooled.buffer(1).writeBytes(text.getBytes(US_ASCII));
      parts.add(part);
      writes.add(channel.write(part));
    }
  }

  private List<String> flush() {
    channel.flush();
    List<String> sent = new ArrayList<>();
    for (ByteBuf each = channel.readOutbound(); each != null; each = channel.readOutbound()) {
      sent.add(each.toString(US_ASCII));
      each.release();
    }
    return sent;
  }

  @Test
  void smallWritesBecomeOneAndCompleteWithIt() {
    write("a", "", "bc");
    assertThat(writes).noneMatch(ChannelFuture::isDone);
    assertThat(flush()).containsExactly("abc");
    assertThat(writes).allMatch(ChannelFuture::isSuccess);
    assertThat(parts).allMatch(part -> part.refCnt() == 0);
    assertThat(flush()).isEmpty();
  }

  @Test
  void keepsTheOrderAroundFullBatchesAndLargeBuffers() {
    String fitting = "x".repeat(BATCH_BYTES_MAX - 1);
    String large = "y".repeat(BATCH_BYTES_MAX + 1);
    write("a", fitting, "b", large, "c");
    assertThat(flush()).containsExactly("a" + fitting, "b", large, "c");
    assertThat(writes).allMatch(ChannelFuture::isSuccess);
  }

  @Test
  void closeFailsWhatWasNotFlushed() {
    write("a", "b");
    channel.close();
    assertThat(writes).allMatch(write -> write.cause() instanceof ClosedChannelException);
  }
}
