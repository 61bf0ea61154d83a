package io.quorate.net.peer;

import io.quorate.platform.threads.LinkageErrors;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/** The connections of one {@link PeerTransport}, so that all of them can be closed. Thread-safe. */
final class OpenConnections {
  private final CompletableFuture<Done> allClosed = new CompletableFuture<>();
  private final Set<Runnable> closers = Collections.newSetFromMap(new IdentityHashMap<>());
  private boolean closed;

  /**
   * Tracks {@code flow} from its start to its end.
   *
   * @param closer closes the connection; has no effect after its end
   * @param onEnd called at the end, with the failure if there was one
   */
  Flow<ByteString, ByteString, NotUsed> track(
      Flow<ByteString, ByteString, NotUsed> flow,
      Runnable closer,
      BiConsumer<Done, @Nullable Throwable> onEnd) {
    return flow.watchTermination((_, ended) -> {
      opened(closer);
      ended.whenComplete((done, error) -> {
        LinkageErrors.notice(error);
        try {
          onEnd.accept(done, error);
        } finally {
          ended(closer);
        }
      });
      return NotUsed.getInstance();
    });
  }

  private void opened(Runnable closer) {
    boolean late;
    synchronized (this) {
      closers.add(closer);
      late = closed;
    }
    if (late) {
      closer.run();
    }
  }

  private void ended(Runnable closer) {
    boolean last;
    synchronized (this) {
      closers.remove(closer);
      last = closed && closers.isEmpty();
    }
    if (last) {
      allClosed.complete(Done.getInstance());
    }
  }

  /** Closes all connections, and every later one; the stage completes once none is open. */
  CompletionStage<Done> close() {
    List<Runnable> all;
    synchronized (this) {
      closed = true;
      all = List.copyOf(closers);
    }
    all.forEach(Runnable::run);
    if (all.isEmpty()) {
      allClosed.complete(Done.getInstance());
    }
    return allClosed;
  }
}
