package io.quorate.net.sockets;

import io.quorate.platform.log.FieldLogger;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.slf4j.Logger;

/**
 * Waits until the channels of an actor system are ready. It neither reads nor writes: that is done
 * by those who wait, on their own threads. Thread-safe.
 *
 * <p>Each wait is a task of the dispatcher for sockets. If that task and those who wait share a
 * thread, a request costs no more than one wait, one read and one write: whoever asks for the next
 * request has done so before the selector waits again, so the kernel need not be told.
 */
final class ReadySelector implements Extension {
  /** The dispatcher of Pekko's own sockets. */
  private static final String DISPATCHER = "pekko.io.pinned-dispatcher";

  private static final Logger LOG = FieldLogger.of(ReadySelector.class);

  /** The key of this extension of an actor system. */
  private static final class Id extends AbstractExtensionId<ReadySelector> {
    private static final Id INSTANCE = new Id();

    @Override
    public ReadySelector createExtension(ExtendedActorSystem system) {
      ReadySelector ready = start(system.dispatchers().lookup(DISPATCHER));
      Runnable end = ready::close;
      system.registerOnTermination(end);
      return ready;
    }
  }

  /** Who waits for a channel. */
  interface Listener {
    /**
     * The channel is ready, or has failed. Must not block.
     *
     * @param operations those of {@link SelectionKey} that were awaited and are possible; they are
     *     not awaited any more
     */
    void onReady(int operations);
  }

  private final Selector selector;
  private final Executor executor;
  private final Queue<CompletableFuture<Void>> toBeFreed = new ConcurrentLinkedQueue<>();
  private volatile boolean isSelecting;
  private volatile boolean isOver;

  private ReadySelector(Selector selector, Executor executor) {
    this.selector = selector;
    this.executor = executor;
  }

  static ReadySelector of(ActorSystem system) {
    return Id.INSTANCE.get(system);
  }

  /** Waits by tasks of {@code executor}, one at a time. */
  static ReadySelector start(Executor executor) {
    try {
      ReadySelector ready = new ReadySelector(Selector.open(), executor);
      executor.execute(ready::select);
      return ready;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Lets {@code listener} wait for {@code channel}, in place of an earlier listener.
   *
   * @throws IOException after {@link #close()}, which closes the channel
   */
  void register(SelectableChannel channel, Listener listener) throws IOException {
    try {
      channel.register(selector, 0, listener);
    } catch (ClosedSelectorException e) {
      channel.close();
    }
    if (isOver) {
      channel.close();
      throw new IOException("the actor system has terminated");
    }
  }

  /**
   * Calls the listener of {@code channel} once, when it is ready for {@code operation} or has
   * failed.
   *
   * @param operation one of {@link SelectionKey}
   */
  void await(SelectableChannel channel, int operation) {
    SelectionKey key = channel.keyFor(selector);
    try {
      if (key != null) {
        key.interestOpsOr(operation);
        wakeUp();
      }
    } catch (CancelledKeyException e) {
      LOG.debug("a closed channel is not awaited");
    }
  }

  /** Closes {@code channel}. The system frees a registered one only when the selector knows. */
  void close(SelectableChannel channel) throws IOException {
    channel.close();
    wakeUp();
  }

  /** Completes when the system has freed the channels that were closed before. */
  CompletableFuture<Void> freed() {
    CompletableFuture<Void> freed = new CompletableFuture<>();
    toBeFreed.add(freed);
    if (isOver) {
      completeFreed(1);
    } else {
      wakeUp();
    }
    return freed;
  }

  private void completeFreed(int max) {
    for (int i = 0; i < max; i++) {
      CompletableFuture<Void> next = toBeFreed.poll();
      if (next == null) {
        return;
      }
      next.complete(null);
    }
  }

  private void wakeUp() {
    if (isSelecting) {
      selector.wakeup();
    }
  }

  /** Closes all channels. */
  void close() {
    isOver = true;
    try (selector) {
      for (SelectionKey key : selector.keys()) {
        key.channel().close();
      }
    } catch (IOException e) {
      LOG.atWarn().addKeyValue("error", e.getMessage()).log("cannot close the sockets");
    }
    completeFreed(Integer.MAX_VALUE);
  }

  private void select() {
    try {
      isSelecting = true;
      int closed = toBeFreed.size();
      if (closed == 0) {
        selector.select(this::onReady);
      } else {
        selector.selectNow(this::onReady);
      }
      isSelecting = false;
      completeFreed(closed);
      executor.execute(this::select);
    } catch (ClosedSelectorException e) {
      LOG.debug("the actor system has terminated");
    } catch (IOException e) {
      LOG.error("sockets have failed", e);
      close();
    }
  }

  private void onReady(SelectionKey key) {
    if (isSelecting) {
      isSelecting = false; // what is awaited from here on counts at the next select
    }
    try {
      int operations = key.readyOps();
      key.interestOpsAnd(~operations);
      ((Listener) key.attachment()).onReady(operations);
    } catch (CancelledKeyException e) {
      LOG.debug("a closed channel is not awaited");
    } catch (RuntimeException e) {
      // The other channels go on.
      LOG.error("a connection has failed", e);
    }
  }
}
