package io.quorate.tools.backup;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.client.Change;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Leases;
import io.quorate.client.Maintenance;
import io.quorate.client.Range;
import io.quorate.client.Watch;
import io.quorate.client.WatchSignal;
import io.quorate.client.blocking.Cursor;
import io.quorate.core.mvcc.Fingerprint;
import io.quorate.core.mvcc.MvccKeyValue;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;

/** Reads what a running cluster has written. All methods block. */
public final class ClusterHistory implements Backup.History {
  /** The longest time without a signal of the watch, which requests one after five seconds. */
  private static final Duration SILENCE_MAX = Duration.ofMinutes(1);

  /** The most leases whose time to live is remembered. */
  private static final int LEASES_MAX = 100_000;

  /** The most leases that are queried at the same time. */
  private static final int QUERIES_MAX = 64;

  private static final Bytes ANY_KEY = Bytes.wrap(new byte[1]);

  /** The clients of the cluster. */
  public interface Clients {
    /** A client for short calls. */
    Client quick();

    /** A client whose calls may take as long as a read of all keys. */
    default Client patient() {
      return quick();
    }
  }

  private final Clients clients;

  /** The history of the cluster that {@code clients} call. */
  public ClusterHistory(Clients clients) {
    this.clients = clients;
  }

  @Override
  public long clusterId() throws BackupException {
    return await(clients.quick().cluster().id());
  }

  @Override
  public Optional<Instant> time() {
    try {
      return Optional.of(await(clients.quick().maintenance().time()));
    } catch (BackupException e) {
      return Optional.empty();
    }
  }

  @Override
  public long revision() throws BackupException {
    return await(clients.quick().range(Range.of(ANY_KEY))).revision();
  }

  /** An index that includes all acknowledged changes; 0 if the member cannot tell. */
  long appliedIndex() throws BackupException {
    try {
      return proof(0, Fingerprint.EMPTY, 0).appliedIndex();
    } catch (BackupException.Discontinued e) {
      return 0;
    }
  }

  @Override
  public Optional<Maintenance.Proof> continuation(long after, Fingerprint expected, long to)
      throws BackupException {
    try {
      return Optional.of(proof(after, expected, to))
          .filter(proof -> proof.fingerprints().start().equals(expected.encode()));
    } catch (BackupException e) {
      if (e.getCause() instanceof ClientException.Refused refusal
          && refusal.error().equals(Optional.of(EtcdError.FUTURE_REV))) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private Maintenance.Proof proof(long after, Fingerprint expected, long to)
      throws BackupException {
    try {
      return await(clients.patient().maintenance().proof(after, expected.encode(), to));
    } catch (BackupException e) {
      if (e.getCause() instanceof ClientException.Compacted) {
        throw compacted(after, e);
      }
      if (e.getCause() instanceof ClientException.Refused refusal
          && refusal.code() == EtcdError.Code.UNIMPLEMENTED) {
        throw new BackupException.Discontinued(
            "a member cannot prove its history; upgrade all members", e);
      }
      throw e;
    }
  }

  private static BackupException compacted(long after, Throwable cause) {
    return new BackupException.Discontinued("revision " + after + " is compacted", cause);
  }

  @Override
  public Fingerprint writeChanges(long after, long to, OutputStream out) throws IOException {
    Fingerprint written = Fingerprint.EMPTY;
    if (after == to) {
      return written;
    }
    Set<Long> leases = new HashSet<>();
    Watch all = Watch.of(Interval.all()).at(after + 1);
    try (Cursor<WatchSignal> signals = Cursor.of(clients.quick().watch(all))) {
      for (long reached = after; reached < to; ) {
        WatchSignal signal = signals.poll(SILENCE_MAX).orElseThrow(ClusterHistory::silent);
        if (signal instanceof WatchSignal.Changes changes) {
          List<MvccKeyValue> pairs =
              changes.changes().stream()
                  .filter(change -> change.revision() <= to)
                  .map(ClusterHistory::pair)
                  .toList();
          writeLeases(pairs, leases, out);
          for (MvccKeyValue pair : pairs) {
            PartReader.write(new HistoryRecord.Write(pair).encode(), out);
            written = written.then(Fingerprint.of(pair));
          }
        }
        reached = signal.revision();
      }
      return written;
    } catch (ClientException.Compacted e) {
      throw compacted(after, e);
    } catch (ClientException.Interrupted e) {
      throw new BackupException("interrupted", e);
    } catch (ClientException e) {
      throw new BackupException(String.valueOf(e.getMessage()), e);
    }
  }

  private static BackupException silent() {
    return new BackupException("no member has sent changes for " + SILENCE_MAX.toSeconds() + " s");
  }

  /** Writes the leases of {@code pairs} that are not {@code known}, and adds them to these. */
  private void writeLeases(List<MvccKeyValue> pairs, Set<Long> known, OutputStream out)
      throws IOException {
    if (known.size() > LEASES_MAX) {
      known.clear();
    }
    List<Long> ids =
        pairs.stream().map(MvccKeyValue::lease).filter(id -> id != 0 && known.add(id)).toList();
    for (int at = 0; at < ids.size(); at += QUERIES_MAX) {
      List<CompletionStage<Leases.Info>> queries =
          ids.subList(at, Math.min(at + QUERIES_MAX, ids.size())).stream()
              .map(id -> clients.quick().leases().timeToLive(id, false))
              .toList();
      for (CompletionStage<Leases.Info> query : queries) {
        Leases.Info lease = await(query);
        long ttl = lease.exists() ? lease.granted().toSeconds() : HistoryRecord.Lease.ENDED;
        PartReader.write(new HistoryRecord.Lease(lease.id(), ttl).encode(), out);
      }
    }
  }

  private static MvccKeyValue pair(Change change) {
    KeyValue kv = change.kv();
    return change.isDelete()
        ? MvccKeyValue.tombstone(kv.key(), kv.modRevision())
        : new MvccKeyValue(
            kv.key(), kv.createRevision(), kv.modRevision(), kv.version(), kv.value(), kv.lease());
  }

  private static <T> T await(CompletionStage<T> stage) throws BackupException {
    try {
      return stage.toCompletableFuture().get();
    } catch (ExecutionException e) {
      Throwable cause = ClientException.unwrap(e);
      throw new BackupException(String.valueOf(cause.getMessage()), cause);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new BackupException("interrupted", e);
    }
  }
}
