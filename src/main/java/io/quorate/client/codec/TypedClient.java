package io.quorate.client.codec;

import io.quorate.base.Bytes;
import io.quorate.client.Client;
import io.quorate.client.Compare;
import io.quorate.client.KeyValue;
import io.quorate.client.Put;
import io.quorate.client.PutResult;
import io.quorate.client.Range;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.client.Watch;
import io.quorate.client.Watcher;
import io.quorate.client.flow.Publishers;
import io.quorate.client.wire.ClientFuture;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow.Publisher;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A view of a {@link Client} whose values have one type. It is thread-safe.
 *
 * <p>A write encodes its value on the calling thread; if that fails, it sends nothing and its stage
 * fails with {@link CodecException}. Reads and watches decode nothing until {@link
 * TypedValue#value} is called.
 *
 * @param <T> the type of the values
 */
public final class TypedClient<T> {
  private final Client client;
  private final Codec<T> codec;

  private TypedClient(Client client, Codec<T> codec) {
    this.client = client;
    this.codec = Objects.requireNonNull(codec, "codec");
  }

  /** The same as {@link Client#typed}. */
  public static <T> TypedClient<T> of(Client client, Codec<T> codec) {
    return new TypedClient<>(client, codec);
  }

  /** Reads a key; empty if it does not exist. */
  public CompletionStage<Optional<TypedValue<T>>> get(Bytes key) {
    return map(client.get(key), found -> found.map(this::typed));
  }

  /** Reads a key, in UTF-8; empty if it does not exist. */
  public CompletionStage<Optional<TypedValue<T>>> get(String key) {
    return get(Bytes.utf8(key));
  }

  /**
   * Reads a range in one response; meant for small ranges.
   *
   * @throws IllegalArgumentException if the range asks for keys without their values
   */
  public CompletionStage<TypedRange<T>> range(Range range) {
    return map(
        client.range(withValues(range)),
        result ->
            new TypedRange<>(
                result.revision(),
                result.kvs().stream().map(this::typed).toList(),
                result.count(),
                result.more()));
  }

  /**
   * Streams a range of any size; see {@link Client#stream}.
   *
   * @throws IllegalArgumentException if the range asks for keys without their values
   */
  public Publisher<TypedValue<T>> stream(Range range) {
    return Publishers.map(client.stream(withValues(range)), this::typed);
  }

  /** Writes one key, without a lease. */
  public CompletionStage<PutResult> put(Bytes key, T value) {
    return write(key, value, client::put);
  }

  /** Writes one key, in UTF-8, without a lease. */
  public CompletionStage<PutResult> put(String key, T value) {
    return put(Bytes.utf8(key), value);
  }

  /**
   * Writes one key, without a lease, if it was last written at {@code modRevision}; 0 means that it
   * must not exist. Revisions are compared, since equal values may have different encodings.
   *
   * @return whether the key was written
   */
  public CompletionStage<Boolean> compareAndSet(Bytes key, long modRevision, T value) {
    Txn ifUnchanged = Txn.when(Compare.unchanged(key, modRevision));
    return write(key, value, put -> map(client.txn(ifUnchanged.then(put)), TxnResult::succeeded));
  }

  /** As {@link #compareAndSet(Bytes, long, Object)}, with a key in UTF-8. */
  public CompletionStage<Boolean> compareAndSet(String key, long modRevision, T value) {
    return compareAndSet(Bytes.utf8(key), modRevision, value);
  }

  /**
   * The operation that writes {@code value}, for a transaction or a lease.
   *
   * @throws CodecException if the value cannot be encoded
   */
  public Put putOf(Bytes key, T value) {
    Objects.requireNonNull(value, "value");
    try {
      return Put.of(key, Bytes.copyOf(codec.encode(value)));
    } catch (Exception e) {
      throw new CodecException("cannot encode the value of key " + key, key, e);
    }
  }

  /** As {@link #putOf(Bytes, Object)}, with a key in UTF-8. */
  public Put putOf(String key, T value) {
    return putOf(Bytes.utf8(key), value);
  }

  /** Watches keys; see {@link Client#watch(Watch)}. */
  public Publisher<TypedSignal<T>> watch(Watch watch) {
    return Publishers.map(client.watch(watch), signal -> new TypedSignal<>(signal, codec));
  }

  /**
   * Watches keys with a listener; see {@link Client#watch(Watch, Consumer, Consumer)}. A listener
   * that should outlive a malformed value must catch {@link CodecException}.
   */
  public Watcher watch(
      Watch watch,
      Consumer<? super TypedSignal<T>> listener,
      Consumer<? super Throwable> onFailure) {
    return Watcher.of(watch(watch), listener, onFailure);
  }

  private TypedValue<T> typed(KeyValue kv) {
    return new TypedValue<>(kv, codec);
  }

  /** A missing value would be decoded as if it were empty. */
  private static Range withValues(Range range) {
    if (range.parts() == Range.Parts.KEYS) {
      throw new IllegalArgumentException("a typed range needs the values, not only the keys");
    }
    return range;
  }

  private <R> CompletionStage<R> write(Bytes key, T value, Function<Put, CompletionStage<R>> send) {
    try {
      return send.apply(putOf(key, value));
    } catch (CodecException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Unlike {@code thenApply}, it wraps no failure, and cancelling it cancels the call. */
  private static <A, R> CompletionStage<R> map(CompletionStage<A> call, Function<A, R> mapper) {
    ClientFuture<R> mapped = new ClientFuture<>();
    call.whenComplete((result, failure) -> {
      if (failure == null) {
        mapped.complete(mapper.apply(result));
      } else {
        mapped.completeExceptionally(failure);
      }
    });
    var _ = mapped.whenComplete((result, failure) -> call.toCompletableFuture().cancel(false));
    return mapped;
  }
}
