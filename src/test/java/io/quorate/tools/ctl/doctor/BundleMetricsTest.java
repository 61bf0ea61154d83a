package io.quorate.tools.ctl.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BundleMetricsTest {
  @Test
  void omitsTheSeriesThatNameKeys() {
    String page = "a 1\nquorate_undo_eviction_age_seconds{prefix=\"/app/*\"} 5\nb 2\n";
    assertThat(Bundle.withoutKeys(page)).isEqualTo("a 1\nb 2\n");
  }
}
