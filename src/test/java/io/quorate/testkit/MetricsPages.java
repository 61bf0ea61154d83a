package io.quorate.testkit;

import io.quorate.platform.metrics.MetricsSource;
import io.quorate.platform.metrics.MetricsText;

/** Renders metrics as a scraper sees them. */
public final class MetricsPages {
  private MetricsPages() {}

  public static String page(MetricsSource source) {
    MetricsText page = new MetricsText();
    source.writeTo(page);
    return page.toString();
  }
}
