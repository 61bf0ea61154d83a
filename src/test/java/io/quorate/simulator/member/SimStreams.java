package io.quorate.simulator.member;

import io.quorate.core.watch.WatchRequest;
import io.quorate.core.watch.WatchSink;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The watch streams of a member. */
public final class SimStreams {
  private final SimNode node;
  private final SimNode.World world;
  private final Map<Long, Runnable> onLostByStream = new TreeMap<>();

  SimStreams(SimNode node, SimNode.World world) {
    this.node = node;
    this.world = world;
  }

  /** Opens a stream with one watch; {@code onLost} runs when the process ends. */
  public long open(WatchSink sink, WatchRequest request, Runnable onLost) {
    long stream = node.newId();
    onLostByStream.put(stream, onLost);
    node.process()
        .run(
            () -> {
              if (node.isQuarantined()) {
                onLostByStream.remove(stream);
                node.process().later(0, onLost);
                return;
              }
              node.store().hub().open(stream, sink, world.time().now());
              node.store().hub().create(stream, request);
            });
    return stream;
  }

  public void close(long stream) {
    onLostByStream.remove(stream);
    node.process().run(() -> node.store().hub().close(stream));
  }

  public void writable(long stream) {
    node.process().run(() -> node.store().hub().onWritable(stream));
  }

  /** Ends all streams at the end of the process. */
  public void clear() {
    List<Runnable> lost = List.copyOf(onLostByStream.values());
    onLostByStream.clear();
    lost.forEach(Runnable::run);
  }
}
