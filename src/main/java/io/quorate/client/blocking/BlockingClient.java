package io.quorate.client.blocking;

import io.quorate.base.Bytes;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Delete;
import io.quorate.client.DeleteResult;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Lease;
import io.quorate.client.Put;
import io.quorate.client.PutResult;
import io.quorate.client.Range;
import io.quorate.client.RangeResult;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.client.Watch;
import io.quorate.client.WatchSignal;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * A view of a {@link Client} whose methods wait for their results. It is thread-safe, and a waiting
 * virtual thread does not pin its carrier.
 *
 * <p>A failed call throws its {@link ClientException}, with the stack of the caller.
 *
 * <p>An interrupt cancels the call, which throws {@link ClientException.Interrupted} and leaves the
 * thread interrupted. A write that was sent may be applied nevertheless. A thread that is already
 * interrupted sends nothing.
 *
 * <p>On an I/O thread of a client, such as in a listener or a dependent stage, a call sends nothing
 * and throws {@link IllegalStateException}, since only that thread could receive the response.
 */
public final class BlockingClient {
  private final Client client;

  private BlockingClient(Client client) {
    this.client = client;
  }

  /** The same as {@link Client#blocking}. */
  public static BlockingClient of(Client client) {
    return new BlockingClient(client);
  }

  /**
   * Waits for any stage, such as that of a recipe or of {@link Client#cluster}, by the rules of
   * this class. If the thread is interrupted or an I/O thread, the stage is cancelled; a stage that
   * has already completed returns its result instead.
   *
   * <p>An unchecked exception that is not a {@link ClientException} is thrown as it is, with the
   * stack of the caller as a suppressed exception. A checked one is wrapped in a {@link
   * java.util.concurrent.CompletionException}.
   */
  public static <T> T await(CompletionStage<T> stage) {
    return Waits.result(stage.toCompletableFuture());
  }

  private static <T> T call(Supplier<CompletionStage<T>> start) {
    Waits.checkThread();
    return await(start.get());
  }

  /** The client of this view. */
  public Client async() {
    return client;
  }

  /** Reads a key; empty if it does not exist. */
  public Optional<KeyValue> get(Bytes key) {
    return call(() -> client.get(key));
  }

  /** Reads a key, in UTF-8; empty if it does not exist. */
  public Optional<KeyValue> get(String key) {
    return get(Bytes.utf8(key));
  }

  /** Reads a range in one response; meant for small ranges. */
  public RangeResult range(Range range) {
    return call(() -> client.range(range));
  }

  /** Iterates over a range of any size, as of one revision; see {@link Client#stream}. */
  public Cursor<KeyValue> stream(Range range) {
    Waits.checkThread();
    return Cursor.of(client.stream(range));
  }

  /** Counts the existing keys in {@code keys}. */
  public long count(Interval keys) {
    return call(() -> client.count(keys));
  }

  /** Writes one key. */
  public PutResult put(Bytes key, Bytes value) {
    return put(Put.of(key, value));
  }

  /** Writes one key; key and value are in UTF-8. */
  public PutResult put(String key, String value) {
    return put(Put.of(key, value));
  }

  /** Writes one key. */
  public PutResult put(Put put) {
    return call(() -> client.put(put));
  }

  /** Deletes one key, if it exists. */
  public DeleteResult delete(Bytes key) {
    return delete(Delete.of(key));
  }

  /** Deletes one key, in UTF-8, if it exists. */
  public DeleteResult delete(String key) {
    return delete(Delete.of(key));
  }

  /** Deletes keys. */
  public DeleteResult delete(Delete delete) {
    return call(() -> client.delete(delete));
  }

  /** Executes a transaction: all its operations take effect atomically, in one revision. */
  public TxnResult txn(Txn txn) {
    return call(() -> client.txn(txn));
  }

  /** Compacts the history; see {@link Client#compact}. */
  public void compact(long revision, boolean isPhysical) {
    call(() -> client.compact(revision, isPhysical));
  }

  /**
   * Iterates over the signals of a watch; see {@link Client#watch(Watch)}. For a watch from now on,
   * this method first reads the current revision, and fails as any read does. So the cursor has
   * every change that is made after the method returns.
   */
  public Cursor<WatchSignal> watch(Watch watch) {
    Waits.checkThread();
    if (!(watch.begin() instanceof Watch.Begin.Now)) {
      return Cursor.of(client.watch(watch));
    }
    // Whoever may watch the keys may read the first of them.
    Range first = Range.of(Interval.from(watch.keys().key()).key()).only(Range.Parts.COUNT);
    return Cursor.of(client.watch(watch.at(range(first).revision() + 1)));
  }

  /** Grants a lease and keeps it alive; see {@link Client#lease}. */
  public Lease lease(Duration ttl) {
    Waits.checkThread();
    CompletableFuture<Lease> granted = client.lease(ttl).toCompletableFuture();
    try {
      return await(granted.copy());
    } catch (ClientException.Interrupted e) {
      // Nobody else could stop the keep-alives.
      var _ = granted.thenAccept(Lease::revoke);
      throw e;
    }
  }
}
