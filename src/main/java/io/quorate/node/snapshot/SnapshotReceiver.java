package io.quorate.node.snapshot;

import io.quorate.base.Bytes;
import io.quorate.base.Check;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.base.Heap;
import io.quorate.core.mvcc.Revision;
import io.quorate.node.raft.MemberState;
import io.quorate.node.raft.RaftCommand;
import io.quorate.node.threads.Dispatchers;
import io.quorate.node.threads.MemberThreads;
import io.quorate.node.threads.RelayPool;
import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.log.ProgressMeter;
import io.quorate.storage.lmdb.LmdbStore;
import io.quorate.storage.lmdb.StoreImport;
import io.quorate.storage.lmdb.StoreImports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.ActorAttributes;
import org.apache.pekko.stream.OverflowStrategy;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Receives snapshots from other members. It builds a new store beside the current one, chunk by
 * chunk, and passes the complete one to the RaftActor. One snapshot at a time. Any thread.
 *
 * <p>The rows of an interrupted transfer stay on disk, also after a restart, until a member sends
 * the rest, or until this member has applied so many entries that it no longer needs that snapshot.
 * If they differ from the rows of the next sender, all of them are dropped.
 */
public final class SnapshotReceiver {
  private static final Logger LOG = FieldLogger.of(SnapshotReceiver.class);

  private static final long NOTHING = Long.MAX_VALUE;

  /** Enough to keep the sender working while the import syncs a transaction. */
  private static final int WAITING_FRAGMENTS_MAX =
      (int) Math.max(1, Heap.queue(16L << 20) / ChunkFragments.FRAGMENT_BYTES_MAX);

  private final SnapshotStore store;
  private final MemberState state;
  private final MemberThreads threads;
  private final ActorRef<RaftCommand> raft;
  // Whoever has set it may use the files of an interrupted transfer.
  private final AtomicBoolean busy = new AtomicBoolean();
  private volatile long partialIndex;

  /** A receiver that passes complete snapshots to {@code raft}. */
  public SnapshotReceiver(
      SnapshotStore store, MemberState state, MemberThreads threads, ActorRef<RaftCommand> raft) {
    this.store = store;
    this.state = state;
    this.threads = threads;
    this.raft = raft;
    findPartial();
  }

  /** The interrupted snapshot on disk; drops one that cannot be resumed. */
  private StoreImports.@Nullable Suspended findPartial() {
    LmdbStore disk = store.disk();
    try {
      StoreImports.Suspended held = disk.imports().suspended();
      if (held == null) {
        disk.imports().discard();
      }
      partialIndex = held == null ? NOTHING : held.index();
      return held;
    } catch (IOException | RuntimeException e) {
      LOG.warn("dropping an interrupted snapshot that cannot be read", e);
      dropPartial();
      return null;
    }
  }

  private void dropPartial() {
    partialIndex = NOTHING;
    try {
      store.disk().imports().discard();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * The last row of an interrupted snapshot. Fails while another transfer is running, and while the
   * disk has no room.
   *
   * @param offer the estimated size of the snapshot in bytes
   */
  public CompletionStage<Bytes> partialSnapshot(Bytes offer) {
    if (!busy.compareAndSet(false, true)) {
      return CompletableFuture.failedFuture(
          new EtcdException(EtcdError.Code.UNAVAILABLE, "another snapshot is being received"));
    }
    return CompletableFuture.supplyAsync(
            () -> {
              store.room().begin(offer.longAt(0) - store.disk().imports().suspendedBytes());
              return SnapshotCodec.encodeLastRow(findPartial());
            },
            threads.readerPool())
        .whenComplete((answer, failure) -> busy.set(false));
  }

  /** Drops an interrupted snapshot if this member has {@code applied} its entries itself. */
  public void dropObsolete(long applied) {
    if (applied >= partialIndex && busy.compareAndSet(false, true)) {
      try {
        RelayPool.runLongTask(this::dropPartial);
      } finally {
        busy.set(false);
      }
    }
  }

  /** Receives a snapshot. An empty response means that it is complete. */
  public CompletionStage<Bytes> receive(Bytes bytes, Source<Bytes, NotUsed> chunks) {
    SnapshotCodec.Header header = SnapshotCodec.Header.decode(bytes);
    if (!busy.compareAndSet(false, true)) {
      return CompletableFuture.failedFuture(
          new IllegalStateException("another snapshot is being received"));
    }
    Incoming incoming = new Incoming(header);
    return chunks
        .buffer(WAITING_FRAGMENTS_MAX, OverflowStrategy.backpressure())
        .async()
        .map(incoming::take)
        .concatLazy(Source.unfold(incoming, Incoming::writeKeys))
        .withAttributes(ActorAttributes.dispatcher(Dispatchers.READERS_PATH))
        .runWith(Sink.ignore(), threads.system())
        .handleAsync((done, failure) -> incoming.end(failure), threads.readerPool());
  }

  /**
   * A snapshot that is being received. It works on files, so its methods are for the reader pool.
   */
  private final class Incoming {
    private final SnapshotCodec.Header header;
    private final ChunkFragments fragments = new ChunkFragments();
    private @Nullable StoreImport content;
    private @Nullable ProgressMeter meter;
    private boolean allRows;
    private boolean complete;
    private boolean ended;
    private @Nullable Exception contentFailure;

    Incoming(SnapshotCodec.Header header) {
      this.header = header;
    }

    synchronized Bytes take(Bytes fragment) {
      Check.that(!ended, "a fragment after the end of its snapshot");
      try {
        StoreImport into = content;
        if (into == null) {
          into = open(header.resumed());
          content = into;
        }
        store.room().check();
        Bytes chunk = fragments.add(fragment);
        allRows = chunk != null && SnapshotCodec.add(chunk, into);
        logProgress(into);
        return fragment;
      } catch (IOException | RuntimeException e) {
        throw failed(e);
      }
    }

    private void logProgress(StoreImport into) {
      long now = threads.clock().nanoTime();
      if (meter == null && (into.rows() > 0 || allRows)) {
        meter = new ProgressMeter("bytes", 0, into.totalBytes(), now);
        line()
            .addKeyValue("bytes", into.totalBytes())
            .addKeyValue("resumed-after", header.resumed())
            .log("started receiving a snapshot");
      } else if (meter != null && meter.isDue(now)) {
        threads.progress().advance();
        meter
            .progress(line(), into.countedBytes(), into.totalBytes(), now)
            .log(allRows ? "indexing a received snapshot" : "receiving a snapshot");
      }
    }

    private LoggingEventBuilder line() {
      return LOG.atInfo()
          .addKeyValue("sender-id", Long.toHexString(header.message().from()))
          .addKeyValue("index", header.message().meta().index());
    }

    private IllegalStateException failed(Exception why) {
      contentFailure = why;
      store.room().failed(why);
      return new IllegalStateException("cannot store a snapshot", why);
    }

    /** Goes on after the last row; empty if nothing is left to do. */
    synchronized Optional<Pair<Incoming, Bytes>> writeKeys() {
      Check.that(!ended, "a step after the end of a snapshot");
      StoreImport into = content;
      if (into == null || !allRows || isStaleTerm()) {
        return Optional.empty();
      }
      try {
        store.room().check();
        logProgress(into);
        if (into.writeKeys()) {
          return Optional.of(Pair.create(this, Bytes.EMPTY));
        }
        into.finish();
      } catch (RuntimeException e) {
        throw failed(e);
      }
      complete = true;
      return Optional.empty();
    }

    private StoreImport open(Revision resumed) throws IOException {
      partialIndex = NOTHING;
      return resumed.equals(Revision.START)
          ? store.disk().imports().begin()
          : store.disk().imports().resume(resumed);
    }

    /**
     * Whether the Raft core would ignore the snapshot because of its old term. Then it is kept for
     * the next leader.
     */
    private boolean isStaleTerm() {
      return state.status().term() > header.message().term();
    }

    private boolean contradicts(StoreImport received) {
      long index = header.message().meta().index();
      boolean contradicts = state.isContradictedBy(received.terms(), index);
      if (contradicts) {
        LOG.atError()
            .addKeyValue("sender-id", Long.toHexString(header.message().from()))
            .addKeyValue("snapshot-index", index)
            .log("refusing a snapshot that lacks writes of this member");
      }
      return contradicts;
    }

    /** Ends the transfer; throws unless the snapshot is complete. */
    synchronized Bytes end(@Nullable Throwable failure) {
      StoreImport received = content;
      ended = true;
      try {
        if (received != null && complete && failure == null) {
          Objects.requireNonNull(meter)
              .summary(line(), received.countedBytes(), threads.clock().nanoTime())
              .log("received a snapshot");
          store.room().completed();
          store.onReceived().run();
          raft.tell(
              new RaftCommand.SnapshotArrived(header.message(), received, contradicts(received)));
          return Bytes.EMPTY;
        }
        if (received != null) {
          interrupted(received);
        }
      } finally {
        busy.set(false);
      }
      throw new IllegalStateException("the snapshot is incomplete", failure);
    }

    /**
     * Keeps the received rows of an interrupted transfer, unless these are the reason of the
     * interruption.
     */
    private void interrupted(StoreImport received) {
      try {
        if (contentFailure == null) {
          received.suspend();
          line()
              .addKeyValue("bytes", received.countedBytes())
              .log("a snapshot was interrupted; it will be resumed");
          partialIndex = header.message().meta().index();
        } else {
          LOG.atWarn()
              .addKeyValue("error", contentFailure.getMessage())
              .log("dropping an interrupted snapshot");
          received.close();
        }
      } catch (RuntimeException e) {
        LOG.warn("cannot keep an interrupted snapshot", e);
        received.close();
      }
    }
  }
}
