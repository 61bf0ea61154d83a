package io.quorate.platform.metrics;

/** Has metrics to expose, as a collector of Prometheus. */
@FunctionalInterface
public interface MetricsSource {
  /** Writes the current values. Any thread; must not block. */
  void writeTo(MetricsText page);
}
