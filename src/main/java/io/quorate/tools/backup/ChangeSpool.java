package io.quorate.tools.backup;

import io.quorate.base.Bytes;
import io.quorate.client.Change;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Watch;
import io.quorate.client.WatchSignal;
import io.quorate.client.blocking.Cursor;
import io.quorate.core.mvcc.Fingerprint;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.platform.threads.Daemons;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Follows all writes of a cluster with a watch, and keeps them on disk until they are needed. So
 * backups and migrations outlast the compactions during their work on a whole store.
 *
 * <p>If the watch fails, the revisions so far remain readable, and the failure follows them.
 * Thread-safe.
 */
public final class ChangeSpool implements AutoCloseable {
  /** Stands for a revision after which no fingerprints are computed. */
  public static final long NEVER = Long.MAX_VALUE;

  /** Writes that follow each other so closely have their leases queried together. */
  private static final Duration BATCH_PAUSE = Duration.ofMillis(1);

  private static final long BATCH_BYTES = 1 << 20;

  /** Is asked as soon as writes arrive, since a compaction may pass the end of their leases. */
  public interface Ttls {
    /** The TTL of each pair's lease, in seconds; 0 or missing at the end if it is unknown. */
    List<Long> of(List<KeyValue> pairs) throws BackupException;
  }

  private final Client client;
  private final Ttls ttls;
  private final SpoolFiles files;
  private final long revisionBytesMax;
  private final AtomicLong interruptions = new AtomicLong();
  private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();

  // Confined to the thread that follows.
  private long revision;
  private Fingerprint growth = Fingerprint.EMPTY;

  private ChangeSpool(Client client, Ttls ttls, SpoolFiles files, long revisionBytesMax) {
    this.client = client;
    this.ttls = ttls;
    this.files = files;
    this.revisionBytesMax = revisionBytesMax;
    this.revision = files.last();
  }

  /**
   * Begins to add the revisions that follow {@code files}, which are empty.
   *
   * @param summedAfter the revision after which {@link SpoolFiles#growthAt} is known, or {@link
   *     #NEVER}; it makes the cluster also send the values that are overwritten
   * @param revisionBytesMax the most heap that one revision may take, with those values
   */
  public static ChangeSpool follow(
      Client client, Ttls ttls, SpoolFiles files, long summedAfter, long revisionBytesMax) {
    ChangeSpool spool = new ChangeSpool(client, ttls, files, revisionBytesMax);
    Daemons.start("change-spool", () -> spool.run(summedAfter));
    return spool;
  }

  /** What has arrived. */
  public SpoolFiles files() {
    return files;
  }

  /** How often the watch has lost its member, after which the cluster may have another history. */
  long interruptions() {
    return interruptions.get();
  }

  private void run(long summedAfter) {
    try {
      watch(Watch.of(Interval.all()), summedAfter);
      watch(Watch.of(Interval.all()).withPrevious(), NEVER);
    } catch (BackupException e) {
      files.end(e);
    } catch (ClientException.StoreReplaced e) {
      files.end(new BackupException.Discontinued(String.valueOf(e.getMessage()), e));
    } catch (ClientException.Compacted e) {
      files.end(compacted());
    } catch (RuntimeException | Error e) {
      files.end(new BackupException("the watch has failed: " + e.getMessage(), e));
    }
  }

  private BackupException compacted() {
    return new BackupException.Discontinued("revision " + revision + " is compacted");
  }

  private void watch(Watch all, long last) throws BackupException {
    if (revision >= last || stopped.isDone()) {
      return;
    }
    try (Cursor<WatchSignal> signals =
        Cursor.of(client.monitoredWatch(all.at(revision + 1), monitor()))) {
      var _ = stopped.thenRun(signals::close);
      for (WatchSignal signal : signals) {
        List<Change> changes = batch(signal, signals);
        List<KeyValue> leased = leased(changes);
        Iterator<Long> seconds = (leased.isEmpty() ? List.<Long>of() : ttls.of(leased)).iterator();
        for (int begin = 0, i = 1; i <= changes.size(); i++) {
          if (i == changes.size() || changes.get(i).revision() != changes.get(begin).revision()) {
            add(changes.subList(begin, i), seconds, all.returnsPrevious());
            begin = i;
            if (revision >= last) {
              return;
            }
          }
        }
      }
    }
  }

  private static List<Change> batch(WatchSignal first, Cursor<WatchSignal> signals) {
    List<Change> changes = new ArrayList<>(first.changes());
    try {
      for (long bytes = leased(changes).isEmpty() ? BATCH_BYTES : 0; bytes < BATCH_BYTES; ) {
        List<Change> next = signals.poll(BATCH_PAUSE).map(WatchSignal::changes).orElse(List.of());
        changes.addAll(next);
        bytes += next.isEmpty() ? BATCH_BYTES : heapBytes(next);
      }
    } catch (ClientException e) {
      // The cursor throws it again, after these changes are kept.
    }
    return changes;
  }

  private static List<KeyValue> leased(List<Change> changes) {
    return changes.stream().map(Change::kv).filter(kv -> kv.lease() != 0).toList();
  }

  private Watch.Monitor monitor() {
    return new Watch.Monitor() {
      @Override
      public void onInterrupted() {
        interruptions.incrementAndGet();
      }

      @Override
      public void onPartialRevision(List<Change> received) {
        if (heapBytes(received) > revisionBytesMax) {
          files.end(tooLarge(revisionBytesMax));
          stopped.complete(true);
        }
      }
    };
  }

  static BackupException tooLarge(long revisionBytesMax) {
    return new BackupException.Discontinued(
        "one revision has more than %d MiB of changes".formatted(revisionBytesMax >> 20));
  }

  private static long heapBytes(List<Change> changes) {
    long bytes = 0;
    for (Change change : changes) {
      bytes += pair(change).heapBytes() + change.previous().map(kv -> kv.value().size()).orElse(0);
    }
    return bytes;
  }

  private void add(List<Change> changes, Iterator<Long> seconds, boolean isSummed)
      throws BackupException {
    if (heapBytes(changes) > revisionBytesMax) {
      throw tooLarge(revisionBytesMax);
    }
    if (isSummed) {
      growth = growth.plus(growthOf(changes));
    }
    List<HistoryRecord.Lease> leases = new ArrayList<>();
    for (KeyValue kv : leased(changes)) {
      leases.add(new HistoryRecord.Lease(kv.lease(), seconds.hasNext() ? seconds.next() : 0));
    }
    files.add(changes.stream().map(ChangeSpool::pair).toList(), leases, growth);
    revision = changes.get(0).revision();
  }

  /** What one revision adds to the fingerprint of all keys. It may write a key twice. */
  private Fingerprint growthOf(List<Change> changes) throws BackupException {
    Fingerprint sum = Fingerprint.EMPTY;
    Map<Bytes, Fingerprint> written = new HashMap<>();
    for (Change change : changes) {
      Fingerprint after = change.isDelete() ? Fingerprint.EMPTY : Fingerprint.of(pair(change));
      Fingerprint before = written.put(change.key(), after);
      sum = sum.plus(after).minus(before == null ? before(change) : before);
    }
    return sum;
  }

  private Fingerprint before(Change change) throws BackupException {
    if (!change.isDelete() && change.kv().version() == 1) {
      return Fingerprint.EMPTY;
    }
    Optional<KeyValue> previous = change.previous();
    return Fingerprint.of(pair(previous.orElseThrow(this::compacted)));
  }

  private static MvccKeyValue pair(Change change) {
    return change.isDelete()
        ? MvccKeyValue.tombstone(change.key(), change.revision())
        : pair(change.kv());
  }

  /** The pair as the spool keeps it. */
  public static MvccKeyValue pair(KeyValue kv) {
    return new MvccKeyValue(
        kv.key(), kv.createRevision(), kv.modRevision(), kv.version(), kv.value(), kv.lease());
  }

  /** Ends the watch, and frees the disk. */
  @Override
  public void close() {
    files.close();
    stopped.complete(true);
  }
}
