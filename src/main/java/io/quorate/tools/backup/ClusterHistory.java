package io.quorate.tools.backup;

import io.quorate.base.Ancestry;
import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.client.Auth;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Maintenance;
import io.quorate.client.Range;
import io.quorate.core.auth.AuthState;
import io.quorate.core.mvcc.Fingerprint;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.RevisionTimes.TimeMark;
import io.quorate.platform.threads.Daemons;
import io.quorate.tools.cli.LongCall;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * Reads what a running cluster has written. While it follows the changes, it may have their only
 * copy, so it waits for a cluster that does not respond. All methods block.
 */
public final class ClusterHistory implements Backup.History {
  /** How long a run that follows the changes waits for the cluster by default. */
  public static final Duration OUTAGE_MAX = Duration.ofMinutes(10);

  private static final Duration RETRY_PAUSE = Duration.ofMillis(200);

  /** How often the times of new revisions are asked for. */
  private static final Duration TIMES_INTERVAL = Duration.ofSeconds(2);

  private static final Bytes ANY_KEY = Bytes.wrap(new byte[1]);

  /** The clients of the cluster. */
  public interface Clients {
    /** A client for short calls. */
    Client quick();

    /** A client whose calls may take as long as a read of all keys. */
    default Client patient() {
      return quick();
    }

    /** How long the cluster may leave calls, or a watch that lags, without a response. */
    default Duration outageMax() {
      return OUTAGE_MAX;
    }

    /** Hears of a call of the patient client. */
    default void onLongCall() {}
  }

  private final Clients clients;
  private final LongFunction<SpoolFiles> spools;
  private volatile boolean isFollowing;

  /** The history of the cluster that {@code clients} call; changes wait in {@code workDir}. */
  public ClusterHistory(Clients clients, Path workDir) {
    this(clients, after -> new SpoolFiles(workDir, after));
  }

  ClusterHistory(Clients clients, LongFunction<SpoolFiles> spools) {
    this.clients = clients;
    this.spools = spools;
  }

  @Override
  public long clusterId() throws BackupException {
    return call(() -> clients.quick().cluster().id());
  }

  @Override
  public Ancestry ancestry() throws BackupException {
    try {
      return Ancestry.decode(call(() -> clients.patient().maintenance().ancestry()))
          .of(clusterId());
    } catch (BackupException e) {
      if (isUnimplemented(e)) {
        return Ancestry.NONE;
      }
      throw e;
    }
  }

  private static boolean isUnimplemented(BackupException e) {
    return e.getCause() instanceof ClientException.Refused refusal
        && refusal.code() == EtcdError.Code.UNIMPLEMENTED;
  }

  @Override
  public boolean awaitsMember() throws BackupException {
    return call(() -> clients.quick().cluster().members()).stream()
        .anyMatch(member -> member.clientUrls().isEmpty());
  }

  @Override
  public Optional<Instant> time() {
    try {
      return Optional.of(call(() -> clients.quick().maintenance().time()));
    } catch (BackupException e) {
      return Optional.empty();
    }
  }

  @Override
  public long revision() throws BackupException {
    return call(() -> clients.quick().range(Range.of(ANY_KEY))).revision();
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
      clients.onLongCall();
      return call(() -> clients.patient().maintenance().proof(after, expected.encode(), to));
    } catch (BackupException e) {
      if (e.getCause() instanceof ClientException.Compacted) {
        throw new BackupException.Discontinued("revision " + after + " is compacted", e);
      }
      if (isUnimplemented(e)) {
        throw new BackupException.Discontinued(
            "etcd cannot prove that its history continues the last backup", e);
      }
      throw e;
    }
  }

  @Override
  public boolean hasUsers(AuthState auth) throws BackupException {
    return call(() -> clients.quick().auth().status())
        .equals(new Auth.Status(auth.isEnabled(), auth.revision()));
  }

  @Override
  public Backup.Changes follow(long after) throws BackupException {
    long present = revision();
    FollowedTimes times =
        new FollowedTimes(
            new ClusterClock(), present, time().orElseGet(Instant::now).getEpochSecond());
    // Earlier changes have a proof, which saves reading the values that they have overwritten.
    SpoolFiles files = spools.apply(Math.min(after, present));
    isFollowing = true;
    ChangeSpool.Ttls ttls = pairs -> call(() -> clients.quick().maintenance().grantedTtls(pairs));
    var spool =
        ChangeSpool.follow(clients.quick(), ttls, files, present, Backup.REVISION_BYTES_MAX);
    Followed changes = new Followed(spool, times);
    Daemons.start("revision-times", changes::followTimes);
    return changes;
  }

  private final class ClusterClock implements FollowedTimes.Source {
    @Override
    public long revision() throws BackupException {
      return ClusterHistory.this.revision();
    }

    @Override
    public long now() throws BackupException {
      return call(() -> clients.quick().maintenance().time()).getEpochSecond();
    }

    @Override
    public long revisionAt(long second) throws BackupException {
      return call(() -> clients.quick().maintenance().revisionAt(Instant.ofEpochSecond(second)));
    }
  }

  private final class Followed implements Backup.Changes {
    private final ChangeSpool spool;
    private final SpoolFiles files;
    private final FollowedTimes times;
    private final CountDownLatch closed = new CountDownLatch(1);

    Followed(ChangeSpool spool, FollowedTimes times) {
      this.spool = spool;
      this.files = spool.files();
      this.times = times;
    }

    private void followTimes() {
      try {
        while (!closed.await(TIMES_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
          try {
            times.update();
          } catch (BackupException e) {
            // The next update asks for these seconds again.
          }
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    @Override
    public List<Backup.Step> steps(long after, long to) throws BackupException {
      for (long seen = files.last(); !files.await(to, clients.outageMax()); seen = files.last()) {
        if (files.last() == seen) {
          throw silent();
        }
      }
      List<Long> ends = new ArrayList<>(files.boundaries(after, to));
      ends.add(to);
      List<Backup.Step> steps = new ArrayList<>();
      Fingerprint before = files.growthAt(after);
      long begin = after;
      for (long end : ends) {
        steps.add(new Backup.Step(end, files.growthAt(end).minus(before), timesOf(begin, end)));
        begin = end;
      }
      return steps;
    }

    private List<TimeMark> timesOf(long after, long to) throws BackupException {
      try {
        return times.marks(after, to);
      } catch (BackupException e) {
        if (e.getCause() instanceof ClientException.Refused) {
          return List.of();
        }
        throw e;
      }
    }

    @Override
    public long interruptions() {
      return spool.interruptions();
    }

    @Override
    public Fingerprint write(long after, long to, OutputStream out) throws IOException {
      Fingerprint written = Fingerprint.EMPTY;
      SpoolFiles.Reader reader = files.read(after);
      for (long reached = after; reached < to; ) {
        var next = reader.nextEntry(clients.outageMax()).orElseThrow(ClusterHistory.this::silent);
        for (HistoryRecord.Lease lease : next.leases()) {
          PartReader.write(lease.encode(), out);
        }
        for (MvccKeyValue pair : next.pairs()) {
          PartReader.write(new HistoryRecord.Write(pair).encode(), out);
          written = written.then(Fingerprint.of(pair));
          reached = pair.modRevision();
        }
        files.release(reached);
      }
      return written;
    }

    @Override
    public void close() {
      isFollowing = false;
      closed.countDown();
      spool.close();
    }
  }

  private BackupException silent() {
    return new BackupException(
        "no member has sent changes for " + clients.outageMax().toSeconds() + " s");
  }

  /** Makes a call that has no effect, and so can be repeated. */
  private <T> T call(Supplier<CompletionStage<T>> call) throws BackupException {
    OptionalLong failedNanos = OptionalLong.empty();
    try {
      while (true) {
        try {
          return await(call.get());
        } catch (BackupException e) {
          long since = failedNanos.orElseGet(System::nanoTime);
          failedNanos = OptionalLong.of(since);
          boolean mayWait = System.nanoTime() - since < clients.outageMax().toNanos();
          boolean isOutage =
              e.getCause() instanceof ClientException.Unavailable
                  || e.getCause() instanceof TimeoutException;
          if (!isFollowing || !isOutage || !mayWait) {
            throw e;
          }
          Thread.sleep(RETRY_PAUSE);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new BackupException("interrupted", e);
    }
  }

  private <T> T await(CompletionStage<T> stage) throws BackupException, InterruptedException {
    try {
      return LongCall.await(stage, () -> clients.quick().range(Range.of(ANY_KEY)));
    } catch (TimeoutException e) {
      throw new BackupException(String.valueOf(e.getMessage()), e);
    } catch (ExecutionException e) {
      Throwable cause = ClientException.unwrap(e);
      throw new BackupException(String.valueOf(cause.getMessage()), cause);
    }
  }
}
