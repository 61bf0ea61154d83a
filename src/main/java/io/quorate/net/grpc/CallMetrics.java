package io.quorate.net.grpc;

import io.quorate.base.EtcdError.Code;
import io.quorate.base.GoText;
import io.quorate.platform.metrics.Histogram;
import io.quorate.platform.metrics.MetricsSource;
import io.quorate.platform.metrics.MetricsText;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * The metrics of all RPCs, under the names of grpc-go's Prometheus interceptors and of etcd.
 * Thread-safe.
 */
public final class CallMetrics implements MetricsSource {
  /** The type of a method, as in the label {@code grpc_type}. */
  enum MethodType {
    UNARY("unary"),
    SERVER_STREAM("server_stream"),
    BIDI_STREAM("bidi_stream");

    private final String label;

    MethodType(String word) {
      this.label = word;
    }
  }

  private final boolean extensive;
  private final MethodMetrics.Traffic traffic =
      new MethodMetrics.Traffic(new LongAdder(), new LongAdder());
  private final Map<String, MethodMetrics> methods = new ConcurrentSkipListMap<>();

  /**
   * Metrics of a server that has had no calls.
   *
   * @param extensive whether to measure how long calls take as well: etcd's {@code
   *     --metrics=extensive}
   */
  public CallMetrics(boolean extensive) {
    this.extensive = extensive;
  }

  /** The metrics of one method. Its server looks them up once, at start. */
  MethodMetrics method(String service, String method, MethodType shape) {
    return methods.computeIfAbsent(
        service + "/" + method,
        path ->
            new MethodMetrics(
                MetricsText.labels(
                    "grpc_method", method, "grpc_service", service, "grpc_type", shape.label),
                traffic,
                extensive
                    ? new Histogram(.005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10)
                    : null));
  }

  /**
   * Lists the methods that are registered by now with every status code, called or not. Methods
   * that are registered later are listed once they are called. etcd does the same, and registers
   * its lock and election services later.
   */
  public void initialize() {
    methods.values().forEach(MethodMetrics::initialize);
  }

  @Override
  public void writeTo(MetricsText page) {
    page.family("grpc_server_started_total", MetricsText.Type.COUNTER, "Calls that have started.");
    methods.values().forEach(method -> method.writeStarted(page));
    page.family(
        "grpc_server_handled_total", MetricsText.Type.COUNTER, "Calls that have ended, by status.");
    for (Code code : Code.values()) {
      String label = MetricsText.labels("grpc_code", GoText.name(code));
      methods.values().forEach(method -> method.writeHandled(page, code, label));
    }
    if (extensive) {
      page.family(
          "grpc_server_handling_seconds", MetricsText.Type.HISTOGRAM, "How long calls took.");
      methods.values().forEach(method -> method.writeHandling(page));
    }
    page.family(
        "grpc_server_msg_received_total",
        MetricsText.Type.COUNTER,
        "Messages received from clients.");
    methods.values().forEach(method -> method.writeReceived(page));
    page.family(
        "grpc_server_msg_sent_total", MetricsText.Type.COUNTER, "Messages sent to clients.");
    methods.values().forEach(method -> method.writeSent(page));
    page.counter(
        "etcd_network_client_grpc_received_bytes_total",
        "Bytes of the messages received from clients.",
        traffic.received());
    page.counter(
        "etcd_network_client_grpc_sent_bytes_total",
        "Bytes of the messages sent to clients.",
        traffic.sent());
  }
}
