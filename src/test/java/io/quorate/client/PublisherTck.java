package io.quorate.client;

import io.quorate.base.WaitLimit;
import java.lang.ref.WeakReference;
import org.awaitility.Awaitility;
import org.reactivestreams.tck.TestEnvironment;
import org.reactivestreams.tck.TestEnvironment.ManualSubscriber;
import org.reactivestreams.tck.flow.FlowPublisherVerification;
import org.testng.annotations.Test;

/** The Reactive Streams TCK for publishers, with time-outs for busy machines. */
public abstract class PublisherTck<T> extends FlowPublisherVerification<T> {
  /** How long the TCK waits to see that no signal comes. */
  private static final long SILENCE_MILLIS = 50;

  /** How often the TCK looks for an error; it sleeps for its whole time-out otherwise. */
  private static final long POLL_MILLIS = 20;

  private final TestEnvironment environment;

  public PublisherTck() {
    this(new TestEnvironment(WaitLimit.MAX.toMillis(), SILENCE_MILLIS, POLL_MILLIS));
  }

  private PublisherTck(TestEnvironment environment) {
    super(environment);
    this.environment = environment;
  }

  /**
   * The original looks for the reference once, after a time that is too short for a busy machine.
   */
  @Override
  @Test
  public void
      required_spec313_cancelMustMakeThePublisherEventuallyDropAllReferencesToTheSubscriber()
          throws Throwable {
    activePublisherTest(
        3,
        false,
        publisher -> {
          WeakReference<?> subscriber = cancelled(publisher);
          Awaitility.await("the subscriber is dropped")
              .until(() -> {
                System.gc();
                return subscriber.get() == null;
              });
        });
  }

  /** In its own stack frame, which holds no reference to the subscriber after the return. */
  private WeakReference<?> cancelled(org.reactivestreams.Publisher<T> publisher) throws Exception {
    ManualSubscriber<T> subscriber = environment.newManualSubscriber(publisher);
    subscriber.request(1);
    subscriber.nextElement();
    subscriber.cancel();
    return new WeakReference<>(subscriber);
  }
}
