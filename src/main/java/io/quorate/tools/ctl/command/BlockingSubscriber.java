package io.quorate.tools.ctl.command;

import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.ctl.session.Connection;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Flow.Subscriber;
import java.util.concurrent.Flow.Subscription;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Handles what a publisher sends, one item at a time, on the thread of the command, where it may
 * block. At most one item waits.
 *
 * @param <T> the type of items
 */
final class BlockingSubscriber<T> implements Subscriber<T> {
  private final BlockingQueue<Optional<T>> waiting = new LinkedBlockingQueue<>();
  private @Nullable Subscription subscription;
  private volatile @Nullable Throwable failure;

  @Override
  public void onSubscribe(Subscription given) {
    subscription = given;
    given.request(1);
  }

  @Override
  public void onNext(T item) {
    waiting.add(Optional.of(item));
  }

  @Override
  public void onError(Throwable why) {
    failure = why;
    waiting.add(Optional.empty());
  }

  @Override
  public void onComplete() {
    waiting.add(Optional.empty());
  }

  /**
   * Handles all items until the publisher ends.
   *
   * @throws CommandException if it fails
   */
  void forEach(Consumer<T> handler) {
    try {
      for (Optional<T> next = waiting.take(); next.isPresent(); next = waiting.take()) {
        handler.accept(next.get());
        Subscription from = subscription;
        if (from != null) {
          from.request(1);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    Throwable why = failure;
    if (why != null) {
      throw new CommandException(Exit.ERROR, Connection.text(why));
    }
  }
}
