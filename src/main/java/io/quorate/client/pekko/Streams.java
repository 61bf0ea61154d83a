package io.quorate.client.pekko;

import io.quorate.client.Change;
import io.quorate.client.Client;
import io.quorate.client.KeyValue;
import io.quorate.client.Lease;
import io.quorate.client.LeaseState;
import io.quorate.client.Put;
import io.quorate.client.PutResult;
import io.quorate.client.Range;
import io.quorate.client.Watch;
import io.quorate.client.WatchSignal;
import java.util.List;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.JavaFlowSupport;
import org.apache.pekko.stream.javadsl.Source;

/**
 * The operations of a client as sources and flows of Pekko Streams. They are reusable: a source
 * sends a new request whenever it is run. Backpressure reaches the member. Failures are {@link
 * io.quorate.client.ClientException}s.
 */
public final class Streams {
  private Streams() {}

  /** The keys of a range, all as of one revision; see {@link Client#stream}. */
  public static Source<KeyValue, NotUsed> range(Client client, Range range) {
    return JavaFlowSupport.Source.fromPublisher(client.stream(range));
  }

  /** The signals of a watch; see {@link Client#watch}. */
  public static Source<WatchSignal, NotUsed> watch(Client client, Watch watch) {
    return JavaFlowSupport.Source.fromPublisher(client.watch(watch));
  }

  /**
   * The changes of a watch, one by one, without its other signals. Fails with {@link
   * io.quorate.client.ClientException.Compacted} if changes are missing.
   *
   * @throws IllegalArgumentException if {@code watch} begins with a list, which consists of keys,
   *     not changes
   */
  public static Source<Change, NotUsed> changes(Client client, Watch watch) {
    if (watch.begin() instanceof Watch.Begin.List) {
      throw new IllegalArgumentException(
          "a watch that begins with a list has signals other than changes: watch from a revision,"
              + " or use watch()");
    }
    return watch(client, watch)
        .mapConcat(signal ->
            signal instanceof WatchSignal.Changes changes ? changes.changes() : List.of());
  }

  /** The states of a lease; ends after {@link LeaseState.Lost}. See {@link Lease#states}. */
  public static Source<LeaseState, NotUsed> states(Lease lease) {
    return JavaFlowSupport.Source.fromPublisher(lease.states());
  }

  /**
   * Executes puts, and emits their results in the same order. With more than one in flight, the
   * puts may take effect in a different order, so avoid two puts to the same key.
   *
   * @param parallelism the maximum number of puts in flight, at least 1
   */
  public static Flow<Put, PutResult, NotUsed> puts(Client client, int parallelism) {
    return Flow.of(Put.class).mapAsync(parallelism, client::put);
  }
}
