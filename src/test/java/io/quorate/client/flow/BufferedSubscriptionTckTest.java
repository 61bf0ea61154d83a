package io.quorate.client.flow;

import io.quorate.client.ClientException;
import io.quorate.client.PublisherTck;
import java.util.concurrent.Flow.Publisher;
import java.util.concurrent.Flow.Subscriber;
import org.testng.annotations.Test;

/** The Reactive Streams TCK for {@link BufferedSubscription}. */
@Test
public class BufferedSubscriptionTckTest extends PublisherTck<Long> {
  /** Emits consecutive numbers on demand. */
  private static final class Counting extends BufferedSubscription<Long> {
    private final long end;
    private long next;

    Counting(Subscriber<? super Long> subscriber, long end) {
      super(subscriber);
      this.end = end;
    }

    @Override
    protected void onDemand() {
      if (next < end) {
        offer(next++);
      }
      if (next == end) {
        complete();
      }
    }

    @Override
    protected void onTerminated() {}
  }

  @Override
  public Publisher<Long> createFlowPublisher(long elements) {
    return subscriber -> new Counting(subscriber, elements).signalSubscribe();
  }

  @Override
  public Publisher<Long> createFailedFlowPublisher() {
    return subscriber -> {
      Counting failing = new Counting(subscriber, 0);
      failing.signalSubscribe();
      failing.fail(new ClientException.Closed());
    };
  }
}
