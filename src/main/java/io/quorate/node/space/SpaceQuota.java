package io.quorate.node.space;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdException;
import io.quorate.core.mvcc.KvOp;
import io.quorate.node.space.Resources.Resource;
import io.quorate.node.store.StoreReader;
import io.quorate.node.threads.MemberThreads;
import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.metrics.MetricsSource;
import io.quorate.platform.metrics.MetricsText;
import io.quorate.platform.threads.Failures;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Decides which writes fit into the quota. If one resource of Kubernetes has filled the store, only
 * its new objects are refused, and other writes go on into a <i>reserve</i> beyond the quota.
 *
 * <p>Each member finds that resource by scans of its own, which begin when the store is nearly
 * full. Nothing is stored or replicated. Since one member's alarm stops all, a store of Kubernetes
 * keeps the reserve until a scan that began at the quota has found no such resource. Any thread.
 */
public final class SpaceQuota implements QuotaRoom, MetricsSource {
  private static final Logger LOG = FieldLogger.of(SpaceQuota.class);

  /** Scans begin at this share of the quota. Both a scan and a flood take longer in a large one. */
  private static final double SCAN_SHARE = 0.8;

  /** They are repeated when the store has changed by this share, and end that far below. */
  private static final double STEP_SHARE = 0.05;

  private static final double RESERVE_SHARE = 0.25;

  /** A closed resource opens below this share, at which the NOSPACE alarm ends, too. */
  static final double ROOM_SHARE = 0.9;

  /** Scans also repeat after this time, or after so many times their duration. */
  private static final Duration SCAN_INTERVAL_MIN = Duration.ofMinutes(1);

  private static final int SCAN_INTERVAL_FACTOR = 20;

  /**
   * A finished scan.
   *
   * @param countedBytes the size of the store at its beginning
   */
  private record Scan(long countedBytes, long nextNanos) {}

  /** The dominant resource, with the size and the time from which its growth is measured. */
  private record Suspect(
      Resource resource, long firstBytes, long firstNanos, double bytesPerSecond) {
    boolean is(Bytes prefix) {
      return resource.prefix().equals(prefix);
    }
  }

  private final long quotaBytes;
  private final long reserveEndBytes;
  private final boolean closesFloods;
  private final LongSupplier countedBytes;
  private final StoreReader store;
  private final MemberThreads threads;
  private final FloodScanner scanner;
  // All are empty while the store has room. Written under the lock of this.
  private volatile @Nullable List<Bytes> roots;
  private volatile @Nullable Scan last;
  private volatile @Nullable Suspect suspect;
  private volatile boolean isClosed;
  private boolean isScanning;

  /**
   * @param quotaBytes negative for none
   * @param closesFloods false to treat a store of Kubernetes like any other
   */
  public SpaceQuota(
      long quotaBytes,
      boolean closesFloods,
      LongSupplier countedBytes,
      StoreReader store,
      MemberThreads threads) {
    this.quotaBytes = quotaBytes;
    this.reserveEndBytes = (long) (quotaBytes * (1 + RESERVE_SHARE));
    this.closesFloods = closesFloods && quotaBytes >= 0;
    this.countedBytes = countedBytes;
    this.store = store;
    this.threads = threads;
    this.scanner = new FloodScanner(quotaBytes, countedBytes, store, threads);
  }

  /** For all writes but new objects of a flooding resource. */
  @Override
  public boolean fits(long bytes) {
    long total = countedBytes.getAsLong() + bytes;
    return quotaBytes < 0
        || total < quotaBytes
        || (closesFloods && total < reserveEndBytes && hasReserve());
  }

  /** The size up to which the store takes writes once its scans are done; negative for any. */
  public long limitBytes() {
    return suspect == null ? quotaBytes : reserveEndBytes;
  }

  private boolean hasReserve() {
    // In this order, since the end of a scan writes them in the other.
    Scan scan = last;
    return suspect != null || ((scan == null || !beganAtQuota(scan)) && mayBeKubernetes());
  }

  private boolean beganAtQuota(Scan scan) {
    return scan.countedBytes() >= quotaBytes;
  }

  private boolean mayBeKubernetes() {
    List<Bytes> found = roots;
    if (found == null) {
      found = store.tryRead(Resources::roots);
      roots = found;
    }
    return found == null || !found.isEmpty();
  }

  /**
   * The room for {@code op}.
   *
   * @param authorize throws if the client may not execute it, and so must learn nothing
   */
  public QuotaRoom roomFor(KvOp op, Runnable authorize) {
    Suspect known = suspect;
    if (known == null || !Resources.creates(op, key -> isNewIn(known.resource(), key))) {
      return this;
    }
    return new QuotaRoom() {
      @Override
      public boolean fits(long bytes) {
        return !isClosed && countedBytes.getAsLong() + bytes < quotaBytes;
      }

      @Override
      public Optional<EtcdException> refuse() {
        authorize.run();
        close(known.resource());
        return Optional.of(floodOf(known).refusal(quotaBytes));
      }
    };
  }

  private boolean isNewIn(Resource resource, Bytes key) {
    return key.startsWith(resource.prefix())
        && !Boolean.TRUE.equals(
            store.tryRead(view -> view.getWithoutValue(key, view.revision()) != null));
  }

  /** The resource that takes most of the store, if that is nearly full. */
  public Optional<Flood> flood() {
    return Optional.ofNullable(suspect).map(this::floodOf);
  }

  private Flood floodOf(Suspect known) {
    long freeBytes = Math.max(0, quotaBytes - countedBytes.getAsLong());
    Resource resource = known.resource();
    return new Flood(
        resource.name(),
        resource.prefix(),
        resource.bytes(),
        isClosed,
        isClosed || known.bytesPerSecond() <= 0
            ? OptionalLong.empty()
            : OptionalLong.of((long) (freeBytes / known.bytesPerSecond())));
  }

  @Override
  public void writeTo(MetricsText page) {
    flood().ifPresent(flood -> flood.writeTo(page));
  }

  /** The size of the store may have changed. Does not block. */
  public void update() {
    boolean hasResults = roots != null || last != null;
    if (closesFloods && (hasResults || countedBytes.getAsLong() >= quotaBytes * SCAN_SHARE)) {
      check();
    }
  }

  private synchronized void check() {
    long counted = countedBytes.getAsLong();
    Suspect known = suspect;
    if (counted < quotaBytes * ROOM_SHARE) {
      open();
    } else if (counted >= quotaBytes && known != null) {
      close(known.resource());
    }
    if (hasAmpleRoom()) {
      roots = null;
      last = null;
      suspect = null;
    } else if (!isScanning && isScanDue(counted)) {
      isScanning = true;
      long beginNanos = threads.clock().nanoTime();
      scan().whenComplete((found, failure) -> scanned(counted, beginNanos, found, failure));
    }
  }

  private boolean hasAmpleRoom() {
    return countedBytes.getAsLong() < quotaBytes * (SCAN_SHARE - STEP_SHARE);
  }

  private boolean isScanDue(long counted) {
    Scan scan = last;
    if (scan == null) {
      return counted >= quotaBytes * SCAN_SHARE;
    }
    return Math.abs(counted - scan.countedBytes()) >= quotaBytes * STEP_SHARE
        || threads.clock().nanoTime() - scan.nextNanos() >= 0
        || (isUrgent() && !beganAtQuota(scan));
  }

  /** Whether a flood might be filling the reserve. */
  private boolean isUrgent() {
    return suspect == null && countedBytes.getAsLong() >= quotaBytes;
  }

  private CompletionStage<Optional<Resource>> scan() {
    return CompletableFuture.supplyAsync(() -> store.read(Resources::roots), threads.readerPool())
        .thenCompose(found -> {
          roots = found;
          return scanner.scan(found, this::isUrgent, this::isClosed);
        });
  }

  private boolean isClosed(Bytes prefix) {
    Suspect known = suspect;
    return isClosed && known != null && known.is(prefix);
  }

  private synchronized void scanned(
      long counted, long beginNanos, Optional<Resource> found, @Nullable Throwable failure) {
    long now = threads.clock().nanoTime();
    if (failure != null) {
      LOG.atInfo()
          .addKeyValue("error", Failures.unwrap(failure).getMessage())
          .log("largest resource not determined");
    } else if (found.isPresent()) {
      suspect(found.get(), now);
    } else {
      open();
      suspect = null;
    }
    long interval =
        Math.max(SCAN_INTERVAL_MIN.toNanos(), SCAN_INTERVAL_FACTOR * (now - beginNanos));
    last = new Scan(counted, now + interval);
    isScanning = false;
    check();
  }

  private void suspect(Resource found, long nowNanos) {
    Suspect known = suspect;
    if (known == null || !known.is(found.prefix())) {
      open();
      LOG.atInfo()
          .addKeyValue("resource", found.name())
          .addKeyValue("bytes", found.bytes())
          .log("one resource takes most of the store");
    } else if (!isClosed && found.bytes() > known.firstBytes()) {
      double seconds = Math.max(1, nowNanos - known.firstNanos()) / 1e9;
      double bytesPerSecond = (found.bytes() - known.firstBytes()) / seconds;
      suspect = new Suspect(found, known.firstBytes(), known.firstNanos(), bytesPerSecond);
      return;
    }
    suspect = new Suspect(found, found.bytes(), nowNanos, 0);
  }

  private synchronized void close(Resource resource) {
    Suspect known = suspect;
    if (!isClosed && known != null && known.is(resource.prefix())) {
      isClosed = true;
      LOG.atWarn()
          .addKeyValue("resource", resource.name())
          .addKeyValue("bytes", resource.bytes())
          .log("a resource has filled the quota; refusing its new objects");
    }
  }

  private void open() {
    if (isClosed) {
      isClosed = false;
      LOG.info("accepting new objects of all resources again");
    }
  }
}
