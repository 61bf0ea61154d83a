package io.quorate.platform.metrics;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** The metrics of the parts of the heap beyond which a member refuses requests. Thread-safe. */
public final class BudgetMetrics {
  /**
   * The state of one budget.
   *
   * @param refused the requests that it has refused or aborted so far
   */
  public record Usage(long limitBytes, long usedBytes, long refused) {}

  private final Map<String, Supplier<Usage>> budgets = new ConcurrentSkipListMap<>();

  /** Has no budget yet. */
  public BudgetMetrics() {}

  /** Adds the budget {@code name}; any thread may call {@code usage}. */
  public void add(String name, Supplier<Usage> usage) {
    budgets.put(name, usage);
  }

  /** Writes all budgets, and {@code others}, whose owners cannot be asked by any thread. */
  public void writeTo(MetricsText page, Map<String, Usage> others) {
    Map<String, Usage> all = new TreeMap<>(others);
    budgets.forEach((name, usage) -> all.put(name, usage.get()));
    page.family("quorate_budget_limit_bytes", MetricsText.Type.GAUGE, "Budgets of the heap.");
    samples(page, all, Usage::limitBytes);
    page.family("quorate_budget_used_bytes", MetricsText.Type.GAUGE, "Bytes in use, by budget.");
    samples(page, all, Usage::usedBytes);
    page.family("quorate_budget_refused_total", MetricsText.Type.COUNTER, "Refusals, by budget.");
    samples(page, all, Usage::refused);
  }

  private static void samples(
      MetricsText page, Map<String, Usage> all, ToLongFunction<Usage> value) {
    all.forEach(
        (name, usage) -> page.sample(MetricsText.labels("budget", name), value.applyAsLong(usage)));
  }
}
