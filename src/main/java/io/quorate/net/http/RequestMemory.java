package io.quorate.net.http;

import io.quorate.base.Check;
import io.quorate.base.Heap;
import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.metrics.BudgetMetrics;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.slf4j.Logger;

/**
 * The heap memory of requests that have arrived in part, and its limit. Beyond it, those that began
 * first are given up. So clients that send slowly take nothing from those that send quickly: a
 * request always has room until as much as the whole budget has arrived after it. Thread-safe.
 */
public final class RequestMemory implements Extension {
  /** The budget is the maximum heap divided by this. */
  private static final int HEAP_DIVISOR = 8;

  private static final Logger LOG = FieldLogger.of(RequestMemory.class);

  /** Holds a part of a request. */
  abstract static class Holder {
    /** Drops what it holds; returns its bytes. Called with the lock of the memory. */
    abstract long giveUp();
  }

  /** The key of this extension of an actor system. */
  private static final class Id extends AbstractExtensionId<RequestMemory> {
    private static final Id INSTANCE = new Id();

    @Override
    public RequestMemory createExtension(ExtendedActorSystem system) {
      return new RequestMemory(Heap.share(HEAP_DIVISOR));
    }
  }

  private final long bytesMax;
  // Guarded by this, as is what the holders hold.
  private final Set<Holder> oldestFirst = new LinkedHashSet<>();
  private long heldBytes;
  private long givenUp;
  private boolean isExhausted;

  /**
   * @param bytesMax the budget
   */
  public RequestMemory(long bytesMax) {
    Check.that(bytesMax > 0, "budget of %d bytes", bytesMax);
    this.bytesMax = bytesMax;
  }

  /** The instance of {@code system}, which all its ports share. */
  static RequestMemory of(ActorSystem system) {
    return Id.INSTANCE.get(system);
  }

  /** The bytes that all holders hold. */
  synchronized long heldBytes() {
    return heldBytes;
  }

  synchronized BudgetMetrics.Usage usage() {
    return new BudgetMetrics.Usage(bytesMax, heldBytes, givenUp);
  }

  /** Counts {@code bytes} more of {@code holder}. Called with the lock. */
  void hold(Holder holder, int bytes) {
    oldestFirst.add(holder);
    heldBytes += bytes;
    Iterator<Holder> oldest = oldestFirst.iterator();
    while (heldBytes > bytesMax) {
      Holder first = oldest.next();
      oldest.remove();
      heldBytes -= first.giveUp();
      givenUp++;
      if (!isExhausted) {
        isExhausted = true;
        LOG.atWarn()
            .addKeyValue("limit-bytes", bytesMax)
            .log("aborting slow requests because they hold too much memory");
      }
    }
  }

  /** {@code holder} holds its {@code bytes} no more. Called with the lock. */
  void release(Holder holder, long bytes) {
    if (oldestFirst.remove(holder)) {
      heldBytes -= bytes;
    }
    isExhausted &= heldBytes > bytesMax / 2;
  }
}
