package io.quorate.tools.bench;

import io.quorate.client.wire.ChannelSettings;
import io.quorate.client.wire.GrpcChannel;
import java.util.ArrayList;
import java.util.List;
import org.HdrHistogram.Histogram;

/**
 * The connections of a load, spread over the members of a cluster. There is one I/O thread for each
 * processor, which its connections share, so that many connections do not need many threads.
 */
final class Connections implements AutoCloseable {
  /**
   * A connection to one member.
   *
   * @param settings the settings of the channel
   * @param channel the channel, with one I/O thread
   * @param latencies the histogram of that thread, which alone changes it
   */
  record Connection(ChannelSettings settings, GrpcChannel channel, Histogram latencies) {}

  private final List<Connection> all = new ArrayList<>();
  private final int threads;

  /**
   * Opens {@code count} connections.
   *
   * @param members the settings for each member, with one I/O thread
   */
  Connections(List<ChannelSettings> members, int count) {
    this.threads = Math.min(count, Runtime.getRuntime().availableProcessors());
    for (int i = 0; i < count; i++) {
      ChannelSettings member = members.get(i % members.size());
      if (i < threads) {
        all.add(new Connection(member, GrpcChannel.open(member), Load.newHistogram()));
      } else {
        Connection first = all.get(i % threads);
        all.add(new Connection(member, first.channel().openSibling(member), first.latencies()));
      }
    }
  }

  /** Returns the connection of a client. Clients take turns. */
  Connection of(int client) {
    return all.get(client % all.size());
  }

  int count() {
    return all.size();
  }

  /** Returns all latencies, after the last answer. */
  Histogram latencies() {
    Histogram sum = Load.newHistogram();
    all.subList(0, threads).forEach(each -> sum.add(each.latencies()));
    return sum;
  }

  /** Closes the connections, those that own a thread last. */
  @Override
  public void close() {
    for (int i = all.size() - 1; i >= 0; i--) {
      all.get(i).channel().close();
    }
  }
}
