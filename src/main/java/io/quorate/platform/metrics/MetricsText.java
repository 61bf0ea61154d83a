package io.quorate.platform.metrics;

import io.quorate.base.Check;
import java.math.BigDecimal;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;

/**
 * Writes a page of metrics in the text format of Prometheus, version 0.0.4: families, each with a
 * header and its samples. Not thread-safe; one instance for each page.
 */
public final class MetricsText {
  /** The content type of a page, exactly as etcd 3.7.3 sends it. */
  public static final String CONTENT_TYPE =
      "text/plain; version=0.0.4; charset=utf-8; escaping=underscores";

  /** The types of families. */
  public enum Type {
    /** A value that only grows. */
    COUNTER("counter"),
    /** A value that goes up and down. */
    GAUGE("gauge"),
    /** Buckets, their sum and their count. */
    HISTOGRAM("histogram"),
    /** A sum and a count. */
    SUMMARY("summary");

    private final String word;

    Type(String word) {
      this.word = word;
    }
  }

  private static final int FIRST_BYTES = 32 * 1024;
  private static final int NANO_DIGITS = 9;

  /** The least power of ten that Go writes as an exponent. */
  private static final int EXPONENT_MIN = 6;

  private final StringBuilder out = new StringBuilder(FIRST_BYTES);
  private final Set<String> names = new HashSet<>();
  private String family = "";

  /** An empty page. */
  public MetricsText() {}

  /** Writes a family with one gauge. */
  public MetricsText gauge(String name, String help, long value) {
    return family(name, Type.GAUGE, help).sample("", value);
  }

  /** Writes a family with one gauge in seconds, given in nanoseconds. */
  public MetricsText gaugeOfNanos(String name, String help, long nanos) {
    return family(name, Type.GAUGE, help).sampleOfNanos("", nanos);
  }

  /** Writes a family with one counter. */
  public MetricsText counter(String name, String help, LongAdder counter) {
    return counter(name, help, counter.sum());
  }

  /** Writes a family with one counter, whose value is {@code value}. */
  public MetricsText counter(String name, String help, long value) {
    return family(name, Type.COUNTER, help).sample("", value);
  }

  /** Writes a family with one histogram. */
  public MetricsText histogram(String name, String help, Histogram histogram) {
    return family(name, Type.HISTOGRAM, help).samples("", histogram);
  }

  /** Begins a family, to which the following samples belong. Each name may be used once. */
  public MetricsText family(String name, Type type, String help) {
    Check.that(names.add(name), "two families are called %s", name);
    family = name;
    out.append("# HELP ").append(name).append(' ').append(help).append('\n');
    out.append("# TYPE ").append(name).append(' ').append(type.word).append('\n');
    return this;
  }

  /**
   * Writes a sample of the current family.
   *
   * @param labels the result of {@link #labels}, or an empty text
   */
  public MetricsText sample(String labels, long value) {
    return sample("", labels, Long.toString(value));
  }

  /** Writes a sample whose value is already a decimal number. */
  public MetricsText sample(String labels, String value) {
    return sample("", labels, value);
  }

  /** Writes a sample in seconds, given in nanoseconds. */
  public MetricsText sampleOfNanos(String labels, long nanos) {
    return sample("", labels, exact(BigDecimal.valueOf(nanos, NANO_DIGITS)));
  }

  /** Writes the samples of a summary of {@code count} durations, in seconds. */
  public MetricsText samplesOfNanos(String labels, long count, long sumNanos) {
    sample("_sum", labels, exact(BigDecimal.valueOf(sumNanos, NANO_DIGITS)));
    return sample("_count", labels, Long.toString(count));
  }

  /** Writes the samples of a histogram. */
  public MetricsText samples(String labels, Histogram histogram) {
    long below = 0;
    String more = labels.isEmpty() ? "" : labels + ",";
    for (int i = 0; i < histogram.bounds(); i++) {
      below += histogram.countOf(i);
      String bound = bound(histogram.bound(i));
      sample("_bucket", more + "le=\"" + bound + "\"", Long.toString(below));
    }
    String all = Long.toString(below + histogram.countOf(histogram.bounds()));
    sample("_bucket", more + "le=\"+Inf\"", all);
    sample("_sum", labels, exact(histogram.sum()));
    return sample("_count", labels, all);
  }

  private MetricsText sample(String suffix, String labels, String value) {
    out.append(family).append(suffix);
    if (!labels.isEmpty()) {
      out.append('{').append(labels).append('}');
    }
    out.append(' ').append(value).append('\n');
    return this;
  }

  /**
   * Formats the labels of a sample. The arguments are names and values in turn, the names in
   * alphabetical order.
   */
  public static String labels(String... namesAndValues) {
    Check.that(namesAndValues.length % 2 == 0, "a label without a value");
    StringBuilder labels = new StringBuilder(64);
    for (int i = 0; i < namesAndValues.length; i += 2) {
      labels.append(i == 0 ? "" : ",").append(namesAndValues[i]).append("=\"");
      String value = namesAndValues[i + 1];
      labels.append(value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n"));
      labels.append('"');
    }
    return labels.toString();
  }

  /** Formats a bound as Go does: without trailing zeros, and from a million on with an exponent. */
  private static String bound(double value) {
    BigDecimal exact = new BigDecimal(Double.toString(value)).stripTrailingZeros();
    int exponent = exact.precision() - exact.scale() - 1;
    return exponent < EXPONENT_MIN
        ? exact.toPlainString()
        : exact.movePointLeft(exponent).toPlainString()
            + String.format(Locale.ROOT, "e+%02d", exponent);
  }

  private static String exact(BigDecimal value) {
    return value.stripTrailingZeros().toPlainString();
  }

  /** Everything added so far, in the text format of Prometheus. */
  @Override
  public String toString() {
    return out.toString();
  }
}
