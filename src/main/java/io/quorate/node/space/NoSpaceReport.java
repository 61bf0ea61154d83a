package io.quorate.node.space;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.SpaceUsage;
import io.quorate.core.statemachine.Alarm;
import io.quorate.node.apply.StateSummary;
import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.threads.Failures;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.slf4j.Logger;

/**
 * Logs that the NOSPACE alarm was raised, and then what fills the store. That takes a scan, which
 * begins only once the alarm is in effect, so the alarm never depends on it.
 *
 * <p>Often one prefix has nearly all keys, such as {@code /registry/} under Kubernetes. So the line
 * names the largest prefixes of the first level, and those within the largest one.
 */
public final class NoSpaceReport {
  private static final int PREFIXES_MAX = 3;

  /** Longer prefixes are cut. */
  private static final int PREFIX_BYTES_MAX = 128;

  private static final Bytes SEPARATOR = Bytes.utf8("/");
  private static final Logger LOG = FieldLogger.of(NoSpaceReport.class);

  private final UsageScanner scanner;
  private final AtomicBoolean scanning = new AtomicBoolean();

  /** A report on the store that {@code scanner} reads. */
  public NoSpaceReport(UsageScanner scanner) {
    this.scanner = scanner;
  }

  /** Reports if the applied state has just run out of space. Does not block. */
  public void update(StateSummary before, StateSummary after) {
    if (!isFull(after) || isFull(before)) {
      return;
    }
    LOG.atWarn().addKeyValue("counted-bytes", after.countedBytes()).log("NOSPACE alarm raised");
    if (scanning.compareAndSet(false, true)) {
      largestUnder(Bytes.EMPTY)
          .thenCompose(first -> withinLargest(first).thenApply(second -> List.of(first, second)))
          .whenComplete((levels, failure) -> {
            scanning.set(false);
            if (failure == null) {
              log(levels.get(0), levels.get(1));
            } else {
              LOG.atInfo()
                  .addKeyValue("error", Failures.unwrap(failure).getMessage())
                  .log("largest prefixes not determined");
            }
          });
    }
  }

  private static boolean isFull(StateSummary state) {
    return !state.alarms().isEmpty()
        && state.alarms().stream().anyMatch(alarm -> alarm.type() == Alarm.Type.NOSPACE);
  }

  private CompletionStage<List<SpaceUsage.Group>> largestUnder(Bytes prefix) {
    return scanner
        .scan(new SpaceUsage.Query(prefix, SEPARATOR, 1), () -> false)
        .thenApply(result -> result.usage().first(PREFIXES_MAX).groups());
  }

  private CompletionStage<List<SpaceUsage.Group>> withinLargest(List<SpaceUsage.Group> groups) {
    return groups.isEmpty() || groups.get(0).prefix().isEmpty()
        ? CompletableFuture.completedFuture(List.of())
        : largestUnder(groups.get(0).prefix());
  }

  private static void log(List<SpaceUsage.Group> first, List<SpaceUsage.Group> second) {
    LOG.atWarn()
        .addKeyValue("prefixes", describe(first))
        .addKeyValue("within-largest", describe(second))
        .log("NOSPACE alarm: these prefixes take the most space");
  }

  private static String describe(List<SpaceUsage.Group> groups) {
    return groups.stream()
        .map(group -> name(group.prefix()) + " (" + group.bytes() + " bytes)")
        .collect(Collectors.joining(", "));
  }

  /** In printable ASCII. */
  private static String name(Bytes prefix) {
    if (prefix.size() > PREFIX_BYTES_MAX) {
      return prefix.slice(0, PREFIX_BYTES_MAX) + "...";
    }
    return prefix.isEmpty() ? "keys without a prefix" : prefix.toString();
  }
}
