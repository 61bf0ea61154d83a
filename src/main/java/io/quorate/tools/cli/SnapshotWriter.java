package io.quorate.tools.cli;

import io.quorate.base.Bytes;
import io.quorate.platform.files.SteadyOutput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow.Subscriber;
import java.util.concurrent.Flow.Subscription;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** A subscriber that writes each chunk to a file, on the thread of the publisher. */
final class SnapshotWriter implements Subscriber<Bytes> {
  /** The maximum number of requested chunks of 32 KiB that have not arrived. */
  private static final int CHUNKS_IN_FLIGHT_MAX = 64;

  private final SteadyOutput file;
  private final LongConsumer progress;
  private final CompletableFuture<Long> written = new CompletableFuture<>();
  private @Nullable Subscription subscription;
  private long bytes;

  /**
   * @param progress receives the number of bytes written so far, and may refuse the rest with an
   *     {@link UncheckedIOException}
   */
  SnapshotWriter(FileChannel file, LongConsumer progress) {
    this.file = new SteadyOutput(file);
    this.progress = progress;
  }

  /** Completes with the number of bytes once all are written, but not synced. */
  CompletableFuture<Long> written() {
    return written;
  }

  @Override
  public void onSubscribe(Subscription given) {
    subscription = given;
    given.request(CHUNKS_IN_FLIGHT_MAX);
  }

  @Override
  public void onNext(Bytes part) {
    Subscription from = subscription;
    if (from == null || written.isDone()) {
      return;
    }
    try {
      file.write(part.unsafeArray());
      bytes += part.size();
      progress.accept(bytes);
      from.request(1);
    } catch (IOException e) {
      from.cancel();
      written.completeExceptionally(e);
    } catch (UncheckedIOException e) {
      from.cancel();
      written.completeExceptionally(e.getCause());
    }
  }

  @Override
  public void onError(Throwable failure) {
    written.completeExceptionally(failure);
  }

  @Override
  public void onComplete() {
    written.complete(bytes);
  }
}
