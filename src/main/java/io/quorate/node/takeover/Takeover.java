package io.quorate.node.takeover;

import com.typesafe.config.Config;
import io.quorate.node.config.NodeSettings;
import io.quorate.node.config.StartException;
import io.quorate.node.datadir.DataDir;
import io.quorate.node.datadir.DataDirException;
import io.quorate.node.datadir.DataDirLayout;
import io.quorate.node.datadir.MemberIdentity;
import io.quorate.node.datadir.TakeoverDir;
import io.quorate.node.etcdformat.EtcdMember;
import io.quorate.node.etcdformat.EtcdState;
import io.quorate.node.members.MembersClient;
import io.quorate.platform.files.Volume;
import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.log.Progress;
import io.quorate.platform.pekko.TemporarySystem;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.slf4j.Logger;

/** Turns etcd's data directory into that of a member with the same IDs; see {@link NextStep}. */
public final class Takeover {
  private static final Duration ASK_EVERY = Duration.ofMillis(250);
  private static final Duration LOG_EVERY = Duration.ofSeconds(5);

  /**
   * How long a member still answers after its commit, so that the others need not wait for its
   * start.
   */
  private static final Duration LINGER = ASK_EVERY.multipliedBy(3);

  /** How much is converted between two checks of the free space. */
  private static final long SPACE_CHECK_BYTES = 4 << 20;

  private static final Logger LOG = FieldLogger.of(Takeover.class);

  /**
   * The flags that a takeover needs.
   *
   * @param isAlone whether {@code --force-new-cluster} drops the other members
   * @param expectsOthers whether the flags name or discover other members
   * @param isOwnPod false for the peer URLs of a member outside of {@code --stateful-set}
   * @param quotaBytes negative for no quota
   */
  public record Settings(
      Path dataDir,
      Optional<Path> walDir,
      String name,
      List<String> peerUrls,
      boolean isAlone,
      boolean expectsOthers,
      Predicate<List<String>> isOwnPod,
      long quotaBytes,
      boolean compressesValues,
      PeerSettings peers,
      Config overrides) {}

  /** Finds what would prevent the start of the member, while etcd can still return. */
  public interface Check {
    void run() throws StartException, IOException;
  }

  /** Loads the certificates of the peer ports. */
  public interface PeerSettings {
    NodeSettings.Peers open() throws StartException, IOException;
  }

  private final Settings settings;
  private final CompletionStage<?> stop;
  private long loggedNanos = System.nanoTime() - LOG_EVERY.toNanos();
  private long checkedStep;

  private Takeover(Settings settings, CompletionStage<?> stop) {
    this.settings = settings;
    this.stop = stop;
  }

  /**
   * Blocks until the directory is Quorate's, for as long as other members are missing.
   *
   * @throws StartException with the reason in one line
   * @throws CancellationException if {@code stop} completes first
   */
  public static void run(Settings settings, List<Check> ofFlags, CompletionStage<?> stop)
      throws StartException {
    try (TakeoverDir dir = new TakeoverDir(settings.dataDir(), settings.walDir())) {
      if (!dir.isCommitted()) {
        new Takeover(settings, stop).prepareAndCommit(dir, ofFlags);
      }
      List<Path> aside = dir.finish();
      LOG.atWarn()
          .addKeyValue("etcd-files", aside)
          .log("took over from etcd; its files are set aside, and are no longer used");
    } catch (CancellationException e) {
      throw e;
    } catch (IOException | RuntimeException e) {
      throw new DataDirException(
          "cannot take over etcd's data directory "
              + settings.dataDir()
              + ": "
              + Inspection.reason(e));
    }
  }

  private void prepareAndCommit(TakeoverDir dir, List<Check> ofFlags)
      throws IOException, StartException {
    try (Inspection inspection = new Inspection(settings, dir, ofFlags, false)) {
      inspection.checkSize(this::checkStop);
      inspection
          .warnings()
          .forEach(warning ->
              LOG.atWarn().addKeyValue("reason", warning).log("the takeover may need attention"));
      if (!inspection.obstacles().isEmpty()) {
        throw new IOException(String.join("; ", inspection.obstacles()));
      }
      EtcdMember etcd = inspection.etcd().orElseThrow();
      PreparedStore store = new PreparedStore(dir, etcd);
      try (TemporarySystem system = MembersClient.temporarySystem(settings.overrides());
          TakeoverPeers peers =
              new TakeoverPeers(system.get(), settings.peers().open(), store, stop)) {
        while (!step(store, peers, etcd.storeBytes())) {
          LockSupport.parkNanos(ASK_EVERY.toNanos());
        }
        dir.commit(owner(etcd.state()));
        if (etcd.state().members().size() > 1) {
          LockSupport.parkNanos(LINGER.toNanos());
        }
      } finally {
        store.discardIncomplete();
      }
    }
  }

  /** Leaves etcd room to start again, if something else has taken the predicted space. */
  private void checkSpace() {
    Volume volume = Volume.of(settings.dataDir().resolve(DataDirLayout.MEMBER));
    if (volume.spareBytes() < 0) {
      throw new IllegalStateException("the disk has filled up meanwhile: provide more space");
    }
  }

  /** Returns whether to commit. */
  private boolean step(PreparedStore store, TakeoverPeers peers, long etcdBytes)
      throws IOException {
    Map<Long, PeerStatus> statuses = peers.statuses();
    NextStep next = NextStep.of(store.status(), statuses);
    checkStop();
    switch (next) {
      case NextStep.Refuse refuse -> throw new IOException(refuse.reason());
      case NextStep.Convert convert ->
          store.convert(
              convert.term(),
              settings.compressesValues(),
              bytes -> progress("converting etcd's data", bytes, etcdBytes));
      case NextStep.Copy copy ->
          store.copy(
              copy.store(),
              offset -> {
                progress("copying the converted store", offset, copy.store().bytes());
                return peers.chunk(copy.from(), copy.store().incarnation(), offset);
              },
              bytes -> {
                checkStop();
                Progress.current().report("comparing the converted store", bytes, etcdBytes);
              });
      case NextStep.Wait wait ->
          await(
              wait.reason(),
              statuses.values().stream().allMatch(PeerStatus.Pending.class::isInstance));
      case NextStep.Commit _ -> {
        return true;
      }
    }
    return false;
  }

  private void progress(String message, long bytes, long total) {
    checkStop();
    if (bytes / SPACE_CHECK_BYTES != checkedStep) {
      checkedStep = bytes / SPACE_CHECK_BYTES;
      checkSpace();
    }
    Progress.current().report(message, bytes, total);
  }

  /**
   * @param areAllPresent then another member works, and is ended if it gets stuck
   */
  private void await(String reason, boolean areAllPresent) {
    if (areAllPresent) {
      Progress.current().advance();
    } else {
      Progress.current().await();
    }
    if (System.nanoTime() - loggedNanos >= LOG_EVERY.toNanos()) {
      loggedNanos = System.nanoTime();
      LOG.atWarn()
          .addKeyValue("reason", reason)
          .log("waiting to take over from etcd; the files of this member are unchanged");
    }
  }

  private void checkStop() {
    if (stop.toCompletableFuture().isDone()) {
      throw new CancellationException();
    }
  }

  private DataDir.Owner owner(EtcdState etcd) {
    return new DataDir.Owner(
        new MemberIdentity(etcd.clusterId(), etcd.memberId(), settings.name()),
        etcd.members().stream()
            .map(member ->
                new MemberIdentity.InitialMember(member.id(), member.name(), member.peerUrls()))
            .toList());
  }
}
