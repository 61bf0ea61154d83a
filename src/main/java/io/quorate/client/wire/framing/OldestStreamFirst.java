package io.quorate.client.wire.framing;

import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.StreamByteDistributor;
import java.util.Map;
import java.util.TreeMap;

/**
 * Sends all that one stream may send before anything of a later one. By default, Netty interleaves
 * streams, so that a small request overtakes a larger one. Confined to its event loop.
 */
public final class OldestStreamFirst implements StreamByteDistributor {
  private final TreeMap<Integer, StreamState> waiting = new TreeMap<>();

  @Override
  public void updateStreamableBytes(StreamState state) {
    if (state.hasFrame()) {
      waiting.put(state.stream().id(), state);
    } else {
      waiting.remove(state.stream().id());
    }
  }

  @Override
  public void updateDependencyTree(int child, int parent, short weight, boolean isExclusive) {
    // Priorities do not count.
  }

  @Override
  public boolean distribute(int maxBytes, Writer writer) {
    int left = maxBytes;
    // A write changes the map.
    for (Map.Entry<Integer, StreamState> next = waiting.firstEntry();
        next != null;
        next = waiting.higherEntry(next.getKey())) {
      StreamState state = next.getValue();
      int wanted = Http2CodecUtil.streamableBytes(state);
      int bytes = Math.min(left, wanted);
      if (state.windowSize() >= 0) {
        writer.write(state.stream(), bytes);
      }
      if (bytes < wanted) {
        return true;
      }
      left -= bytes;
    }
    return false;
  }
}
