package io.quorate.server.bootstrap;

import io.quorate.base.GoText;
import io.quorate.net.urls.EtcdUrl;
import io.quorate.node.config.StartException;
import io.quorate.node.datadir.DataDir;
import io.quorate.node.datadir.MemberIdentity;
import io.quorate.node.integrity.SuspectMark;
import io.quorate.node.store.StoredPeerUrls;
import io.quorate.platform.log.FieldLogger;
import io.quorate.server.config.ServerConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;

/**
 * Refuses the data directory of another member. A process with a copy of another member's volume
 * would vote under that member's id a second time.
 *
 * <p>A directory belongs to this process if the flags give its name, its id or one of its stored
 * peer URLs. So a member may be renamed or moved, and after {@code member update} both. The sole
 * member of a cluster may change everything. But not if the flags expect other members: each of
 * them would become a cluster of its own. That is also why the first start after a restore refuses
 * flags that found a cluster of more members than were restored.
 */
final class OwnerCheck {
  private static final Logger LOG = FieldLogger.of(OwnerCheck.class);

  private OwnerCheck() {}

  /** Checks {@code owner} of {@code dataDir}, and records its new name. Blocks. */
  static void check(ServerConfig config, DataDir dataDir, DataDir.Owner owner)
      throws StartException {
    MemberIdentity stored = owner.identity();
    MemberIdentity fromFlags = config.identity();
    if (stored.memberId() == fromFlags.memberId() || stored.name().equals(fromFlags.name())) {
      checkRestoredCluster(config, dataDir, owner);
      return;
    }
    if (!StartMode.isForced(config, dataDir)) {
      checkPeerUrls(config, dataDir, owner);
      checkRestoredCluster(config, dataDir, owner);
    }
    LOG.atInfo()
        .addKeyValue("old-name", stored.name())
        .addKeyValue("name", fromFlags.name())
        .log("the member has a new name");
    dataDir.initialize(
        new DataDir.Owner(
            new MemberIdentity(stored.clusterId(), stored.memberId(), fromFlags.name()),
            owner.initialMembers()));
  }

  /**
   * Flags that join an existing cluster say nothing of the restored one. kubeadm leaves them in the
   * manifest of each node but the first, with the members of the time when that node joined.
   */
  private static void checkRestoredCluster(
      ServerConfig config, DataDir dataDir, DataDir.Owner owner) throws StartException {
    int restored = owner.initialMembers().size();
    int named = config.bootstrap().initialCluster().size();
    if (named <= restored || !dataDir.isJustRestored() || StartMode.isForced(config, dataDir)) {
      return;
    }
    if (!config.bootstrap().existing()) {
      throw new StartException(
          ("data directory %s was restored as %s, but --initial-cluster names %d members, which"
                  + " would form separate clusters; restore each member with all of them in"
                  + " --initial-cluster, or start this one with the flags of its restore")
              .formatted(
                  dataDir.root(),
                  restored == 1 ? "a single-member cluster" : "a cluster of " + restored,
                  named));
    }
    LOG.atWarn()
        .addKeyValue("restored-members", restored)
        .addKeyValue("named-members", named)
        .log("the restored cluster lacks members of --initial-cluster");
  }

  private static void checkPeerUrls(ServerConfig config, DataDir dataDir, DataDir.Owner owner)
      throws StartException {
    MemberIdentity stored = owner.identity();
    Map<Long, List<String>> members = storedPeerUrls(config, dataDir, owner);
    List<String> own = members.getOrDefault(stored.memberId(), List.of());
    boolean isAlone = members.keySet().equals(Set.of(stored.memberId()));
    String refusal =
        "data directory %s belongs to member %s, not to %s; "
            .formatted(dataDir.root(), shown(stored), shown(config.identity()));
    if (isAlone && dataDir.isUnused() && config.bootstrap().expectsOthers()) {
      throw new StartException(
          refusal
              + "it was restored as a single-member cluster: restore it with the --name,"
              + " --initial-cluster and --initial-advertise-peer-urls of this member");
    }
    if (EtcdUrl.texts(config.urls().advertisePeer()).stream().anyMatch(own::contains)
        || (isAlone && !config.bootstrap().expectsOthers())) {
      return;
    }
    if (isAlone) {
      throw new StartException(
          refusal
              + "it holds a single-member cluster, but the flags name other members: to keep the"
              + " data, list only this member in --initial-cluster; to be one of them, move the"
              + " directory away");
    }
    throw new StartException(
        refusal
            + "if this is that member, start it with --name=%s, run \"member update\" with its new"
                .formatted(stored.name())
            + " peer URLs, and then rename it; otherwise correct --data-dir");
  }

  /** A damaged member is judged by its initial cluster, and finds the damage when it starts. */
  private static Map<Long, List<String>> storedPeerUrls(
      ServerConfig config, DataDir dataDir, DataDir.Owner owner) throws StartException {
    Map<Long, List<String>> members = new HashMap<>();
    try {
      Optional<Path> journal =
          dataDir.isUnused()
              ? Optional.empty()
              : Optional.of(dataDir.journal(config.storage().walDir()));
      if (SuspectMark.read(dataDir.store()).isEmpty()) {
        members.putAll(StoredPeerUrls.read(dataDir.store(), journal));
      }
    } catch (IOException | RuntimeException e) {
      LOG.atInfo().addKeyValue("error", e.getMessage()).log("cannot read the stored members");
    }
    if (members.isEmpty()) {
      owner.initialMembers().forEach(member -> members.put(member.id(), member.peerUrls()));
    }
    return members;
  }

  private static String shown(MemberIdentity identity) {
    return "%s (%s of cluster %s)"
        .formatted(
            GoText.quote(identity.name()),
            MemberIdentity.hex(identity.memberId()),
            MemberIdentity.hex(identity.clusterId()));
  }
}
