package io.quorate.net.grpc;

import io.quorate.base.EtcdError.Code;
import io.quorate.platform.metrics.Histogram;
import io.quorate.platform.metrics.MetricsText;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * The metrics of one RPC method. A call keeps a reference to them, so that counting neither looks
 * up nor allocates anything. Thread-safe.
 */
final class MethodMetrics {
  private final String labels;
  private final Traffic traffic;
  private final LongAdder started = new LongAdder();
  private final LongAdder received = new LongAdder();
  private final LongAdder sent = new LongAdder();
  private final LongAdder[] handled = new LongAdder[Code.values().length];
  private final @Nullable Histogram handling;
  private volatile boolean initialized;

  /**
   * The bytes of the encoded messages of all methods, without what gRPC and HTTP/2 add.
   *
   * @param received from clients
   * @param sent to clients
   */
  record Traffic(LongAdder received, LongAdder sent) {}

  /**
   * @param labels as {@link MetricsText#labels} formats them
   * @param handling how long calls take; null unless metrics are extensive
   */
  MethodMetrics(String labels, Traffic traffic, @Nullable Histogram handling) {
    this.labels = labels;
    this.traffic = traffic;
    this.handling = handling;
    for (int i = 0; i < handled.length; i++) {
      handled[i] = new LongAdder();
    }
  }

  /** Lists every sample from now on, also those that are zero. */
  void initialize() {
    initialized = true;
  }

  /** Counts a call that begins. */
  void started() {
    started.increment();
  }

  /** Counts a message of {@code bytes} from the client. */
  void received(int bytes) {
    received.increment();
    traffic.received().add(bytes);
  }

  /**
   * Counts a message of {@code bytes} to the client; a refused unary call counts as an empty one.
   */
  void sent(int bytes) {
    sent.increment();
    sentBytes(bytes);
  }

  /** Counts the bytes of a part of a message to the client. */
  void sentBytes(int bytes) {
    traffic.sent().add(bytes);
  }

  /**
   * Counts the end of a call that began at {@code startNanos} of {@link System#nanoTime}. Call it
   * once for each call.
   */
  void handled(Code code, long startNanos) {
    handled[code.number()].increment();
    if (handling != null) {
      handling.observeNanos(System.nanoTime() - startNanos);
    }
  }

  void writeStarted(MetricsText page) {
    writeCounter(page, labels, started);
  }

  void writeReceived(MetricsText page) {
    writeCounter(page, labels, received);
  }

  void writeSent(MetricsText page) {
    writeCounter(page, labels, sent);
  }

  void writeHandled(MetricsText page, Code code, String codeLabel) {
    writeCounter(page, codeLabel + "," + labels, handled[code.number()]);
  }

  void writeHandling(MetricsText page) {
    if (handling != null && (initialized || started.sum() > 0)) {
      page.samples(labels, handling);
    }
  }

  private void writeCounter(MetricsText page, String sampleLabels, LongAdder counter) {
    long value = counter.sum();
    if (initialized || value > 0) {
      page.sample(sampleLabels, value);
    }
  }
}
