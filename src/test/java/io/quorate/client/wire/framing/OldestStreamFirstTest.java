package io.quorate.client.wire.framing;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.StreamByteDistributor.StreamState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OldestStreamFirstTest {
  private record State(Http2Stream stream, long pendingBytes, boolean hasFrame, int windowSize)
      implements StreamState {}

  private final Http2Connection connection = new DefaultHttp2Connection(false);
  private final OldestStreamFirst distributor = new OldestStreamFirst();
  private final Map<Integer, State> states = new HashMap<>();
  private final List<Integer> completed = new ArrayList<>();

  private void set(Http2Stream stream, long bytes, int window) {
    states.put(stream.id(), new State(stream, bytes, bytes > 0, window));
    distributor.updateStreamableBytes(states.get(stream.id()));
  }

  private void open(int id, int bytes, int window) throws Http2Exception {
    set(connection.local().createStream(id, false), bytes, window);
  }

  private void write(Http2Stream stream, int bytes) {
    State state = states.get(stream.id());
    set(stream, state.pendingBytes() - bytes, state.windowSize() - bytes);
    if (state.pendingBytes() == bytes) {
      completed.add(stream.id());
    }
  }

  @Test
  void aSmallRequestOvertakesOnlyOneWhoseWindowIsFull() throws Exception {
    open(1, 5000, 100);
    open(3, 9000, 65_535);
    open(5, 10, 65_535);
    open(7, 3000, 65_535);
    int rounds = 1;
    while (distributor.distribute(4000, this::write)) {
      rounds++;
    }
    assertThat(completed).containsExactly(3, 5, 7);
    assertThat(rounds).isEqualTo(4);
  }
}
