package io.quorate.server.bootstrap;

import io.quorate.base.EtcdException;
import io.quorate.base.Incarnation;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.net.tls.TlsContext;
import io.quorate.node.config.StartException;
import io.quorate.node.datadir.DataDir;
import io.quorate.node.members.ClusterMembers;
import io.quorate.node.members.MembersClient;
import io.quorate.node.store.StoppedStore;
import io.quorate.platform.pekko.TemporarySystem;
import io.quorate.server.config.TlsFlags;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether the cluster of a member with a damaged log can do without it. Only then may the
 * member give up its data: if all did, they would form a new, empty cluster. Blocks.
 */
public final class SoundMajority {
  private static final Logger LOG = LoggerFactory.getLogger(SoundMajority.class);

  /** How long the other members have to start. */
  private static final Duration WAIT_MAX = Duration.ofSeconds(15);

  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

  private SoundMajority() {}

  /** Waits until a majority of the voters runs without the stopped member; false if none does. */
  public static boolean await(MemberStarter.Request stopped) throws StartException {
    DataDir.Owner owner = stopped.dataDir().owner().orElseThrow();
    TlsContext tls = TlsFlags.openPeers(stopped.config());
    ClusterMembers known = known(owner, stopped.dataDir());
    long deadline = System.nanoTime() + WAIT_MAX.toNanos();
    try (TemporarySystem system = MembersClient.temporarySystem(stopped.overrides())) {
      MembersClient peers = new MembersClient(system, tls, ClusterJoin.PEER_TIMEOUT);
      while (!exists(known, peers)) {
        if (System.nanoTime() - deadline >= 0 || stopped.stop().toCompletableFuture().isDone()) {
          return false;
        }
        LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
      }
    }
    return true;
  }

  /**
   * Whether the cluster has a leader that a majority confirms. That a member answers proves too
   * little: it may not have read its own log yet.
   *
   * @param known that cluster, with former or present members
   */
  public static boolean exists(ClusterMembers known, MembersClient peers) {
    List<String> urls =
        known.members().stream()
            .flatMap(member -> member.peerUrls().stream())
            .distinct()
            .filter(ClusterJoin::isListening)
            .toList();
    try {
      ClusterMembers confirmed = peers.confirm(urls);
      return confirmed.mayBe(known.id(), known.incarnation()) && confirmed.hasStartedMember();
    } catch (EtcdException noMajority) {
      return false;
    }
  }

  private static ClusterMembers known(DataDir.Owner owner, DataDir dataDir) {
    List<ClusterMember> members = new ArrayList<>();
    owner.initialMembers().forEach(member -> members.add(member.toMember()));
    long incarnation = Incarnation.UNKNOWN;
    try (StoppedStore store = StoppedStore.open(dataDir.store())) {
      members.addAll(store.members());
      incarnation = store.incarnation();
    } catch (IOException | RuntimeException e) {
      LOG.debug("cannot read the members from the store", e);
    }
    return new ClusterMembers(owner.identity().clusterId(), incarnation, members, List.of());
  }
}
