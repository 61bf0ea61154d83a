package io.quorate.node.space;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.PageLimits;
import io.quorate.core.mvcc.SpaceUsage;
import io.quorate.core.mvcc.UsageScan;
import io.quorate.node.space.Resources.Resource;
import io.quorate.node.store.StoreReader;
import io.quorate.node.threads.BulkWorkThrottle;
import io.quorate.node.threads.MemberThreads;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds the resource that has filled the store, by a paced scan of all keys. Any thread. */
record FloodScanner(
    long quotaBytes, LongSupplier countedBytes, StoreReader store, MemberThreads threads) {
  /** If a smaller resource has most of the live bytes, updates have filled the store. */
  private static final double FLOOD_SHARE_MIN = 0.25;

  /** How many times as long as a slice the pause after it is. */
  private static final int PAUSE_FACTOR = 4;

  /** The largest groups, in slices of a millisecond or two. */
  private static final PageLimits LIMITS = new PageLimits(100, 1L << 20, 256L << 10);

  /**
   * @param roots those of Kubernetes; without any, nothing is scanned
   * @param isUrgent whether to go on without pauses
   * @param isClosed whether a prefix is that of the closed resource, which stays the flood even if
   *     a cleanup has left it less than half
   */
  CompletionStage<Optional<Resource>> scan(
      List<Bytes> roots, BooleanSupplier isUrgent, Predicate<Bytes> isClosed) {
    if (roots.isEmpty()) {
      return CompletableFuture.completedStage(Optional.empty());
    }
    UsageScan scan = new UsageScan(SpaceUsage.Query.byResource(roots), LIMITS);
    BulkWorkThrottle throttle =
        new BulkWorkThrottle(
            () -> isUrgent.getAsBoolean() ? 0 : PAUSE_FACTOR,
            Duration.ZERO,
            threads.clock()::nanoTime,
            threads::schedule);
    return throttle
        .repeat(() -> !store.read(scan::proceed), threads.readerPool())
        .thenApply(_ -> floodIn(scan.finish(), roots, isClosed));
  }

  private Optional<Resource> floodIn(
      SpaceUsage usage, List<Bytes> roots, Predicate<Bytes> isClosed) {
    return Stream.concat(
            usage.groups().stream().filter(group -> isClosed.test(group.prefix())),
            Resources.dominant(usage, Math.max(0, countedBytes.getAsLong() - quotaBytes)))
        .filter(group -> group.bytes() >= quotaBytes * FLOOD_SHARE_MIN)
        .flatMap(group -> Resources.closable(group, roots).stream())
        .findFirst();
  }
}
