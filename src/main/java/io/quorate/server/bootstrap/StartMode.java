package io.quorate.server.bootstrap;

import io.quorate.net.urls.EtcdUrl;
import io.quorate.node.config.StartException;
import io.quorate.node.datadir.DataDir;
import io.quorate.node.datadir.MemberIdentity;
import io.quorate.server.config.RegistrySettings;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.StatefulSetPods;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;

/**
 * How a member starts. Only for a {@link Restart} the data directory has an identity already. In
 * the other modes the {@link MemberStarter} asks the peers first, then calls {@link
 * DataDir#initialize}, and writes everything else afterwards. So if peers refuse the member, its
 * directory stays new.
 */
public sealed interface StartMode {

  /** The mode for {@code config} and the identity in its data directory. */
  static StartMode of(ServerConfig config, DataDir dataDir) throws StartException {
    MemberIdentity fromFlags = config.identity();
    Optional<DataDir.Owner> owner = dataDir.owner();
    if (owner.isPresent()) {
      MemberIdentity stored = owner.get().identity();
      OwnerCheck.check(config, dataDir, owner.get());
      MemberIdentity identity =
          new MemberIdentity(stored.clusterId(), stored.memberId(), fromFlags.name());
      return isForced(config, dataDir)
          ? new Restart(alone(config, identity), true)
          : new Restart(new DataDir.Owner(identity, owner.get().initialMembers()), false);
    }
    Optional<StatefulSetPods> pods = config.bootstrap().pods();
    if (pods.isPresent()) {
      return new StatefulSetPod(pods.get(), config.bootstrap().token());
    }
    if (config.bootstrap().registry().isPresent() && !config.bootstrap().existing()) {
      return new Founder(
          config.bootstrap().registry().get(), fromFlags, config.urls().advertisePeer());
    }
    return config.bootstrap().existing()
        ? new ExistingCluster(config.name(), config.bootstrap().initialCluster())
        : new NewCluster(new DataDir.Owner(fromFlags, config.initialMembers()));
  }

  /** Whether the flags or the data directory now ask the member to continue its cluster alone. */
  static boolean isForced(ServerConfig config, DataDir dataDir) {
    return config.bootstrap().forceNew() || dataDir.forcesNew();
  }

  private static DataDir.Owner alone(ServerConfig config, MemberIdentity identity) {
    return new DataDir.Owner(
        identity,
        List.of(
            new MemberIdentity.InitialMember(
                identity.memberId(),
                identity.name(),
                EtcdUrl.texts(config.urls().advertisePeer()))));
  }

  /** The identity of the member; empty if the cluster will assign it. */
  Optional<MemberIdentity> identity();

  /**
   * The data directory has an identity; flags about the initial cluster are ignored.
   *
   * @param owner the identity in the directory, with the name from the flags
   * @param forceNew whether the member continues its cluster alone; the owner then has no other
   *     initial member
   */
  record Restart(DataDir.Owner owner, boolean forceNew) implements StartMode {
    @Override
    public Optional<MemberIdentity> identity() {
      return Optional.of(owner.identity());
    }
  }

  /**
   * The member forms a new cluster, alone or with others that have the same flags.
   *
   * @param owner the identity to write to the data directory; its initial members include this one
   */
  record NewCluster(DataDir.Owner owner) implements StartMode {
    @Override
    public Optional<MemberIdentity> identity() {
      return Optional.of(owner.identity());
    }
  }

  /**
   * A pod of a StatefulSet, which has to find out whether a cluster exists; see {@code
   * PodBootstrap}.
   *
   * @param pods the pods of the StatefulSet
   * @param token the token that distinguishes clusters with equal URLs
   */
  record StatefulSetPod(StatefulSetPods pods, String token) implements StartMode {
    @Override
    public Optional<MemberIdentity> identity() {
      return Optional.empty();
    }
  }

  /**
   * The member forms a new cluster with others that it finds in a registry.
   *
   * @param registry where it finds them
   * @param self its identity in a cluster of its own, with the same member id
   * @param peerUrls its peer URLs
   */
  record Founder(RegistrySettings registry, MemberIdentity self, List<EtcdUrl> peerUrls)
      implements StartMode {
    @Override
    public Optional<MemberIdentity> identity() {
      return Optional.empty();
    }
  }

  /**
   * The member joins a running cluster, which assigned its id when it was added.
   *
   * @param name the name of this member, a key of {@code cluster}
   * @param cluster the peer URLs of all members by name, as the flags list them, without duplicates
   * @param lostId an id that is known to have started, even if it has never published itself
   */
  record ExistingCluster(String name, SortedMap<String, List<EtcdUrl>> cluster, OptionalLong lostId)
      implements StartMode {
    /** The first attempt of this process. */
    public ExistingCluster(String name, SortedMap<String, List<EtcdUrl>> cluster) {
      this(name, cluster, OptionalLong.empty());
    }

    /** Another attempt, after this process has given up the data of member {@code id}. */
    public ExistingCluster after(long id) {
      return new ExistingCluster(name, cluster, OptionalLong.of(id));
    }

    @Override
    public Optional<MemberIdentity> identity() {
      return Optional.empty();
    }
  }
}
