package io.quorate.server.bootstrap;

import io.quorate.base.GoText;
import io.quorate.node.config.StartException;
import io.quorate.node.datadir.DataDir;
import io.quorate.node.datadir.MemberIdentity;
import io.quorate.server.config.ServerConfig;

/**
 * Refuses the data directory of another member. A process with the wrong volume would vote under an
 * id that is not its own, at URLs where the others do not look for that id.
 *
 * <p>Either name or id may differ from the flags: names may change, and flags about the initial
 * cluster, which determine the id, are ignored after the first start. The id of a member that
 * joined does not follow from flags, so its name must stay the same.
 *
 * <p>Both may differ at the first start of a cluster of one, which is what a restore without flags
 * makes. But not if the flags expect other members: each of them would become a cluster of its own.
 * Both may also differ for a member that is forced to continue alone.
 */
final class OwnerCheck {
  private OwnerCheck() {}

  /** Checks {@code owner} of {@code dataDir}, and records the name that a sole member takes. */
  static void check(ServerConfig config, DataDir dataDir, DataDir.Owner owner)
      throws StartException {
    MemberIdentity stored = owner.identity();
    MemberIdentity fromFlags = config.identity();
    if (stored.memberId() == fromFlags.memberId() || stored.name().equals(fromFlags.name())) {
      return;
    }
    String refusal =
        "data directory %s belongs to member %s, not to %s"
            .formatted(dataDir.root(), shown(stored), shown(fromFlags));
    boolean isForced = StartMode.isForced(config, dataDir);
    if (!isForced && !(isSole(owner) && dataDir.isUnused())) {
      throw new StartException(refusal);
    }
    if (!isForced && config.bootstrap().expectsOthers()) {
      throw new StartException(
          refusal
              + "; it was restored as a single-member cluster: restore it with the --name,"
              + " --initial-cluster and --initial-advertise-peer-urls of this member");
    }
    dataDir.initialize(
        new DataDir.Owner(
            new MemberIdentity(stored.clusterId(), stored.memberId(), fromFlags.name()),
            owner.initialMembers()));
  }

  private static boolean isSole(DataDir.Owner owner) {
    return owner.initialMembers().size() == 1
        && owner.initialMembers().get(0).id() == owner.identity().memberId();
  }

  private static String shown(MemberIdentity identity) {
    return "%s (%s of cluster %s)"
        .formatted(
            GoText.quote(identity.name()),
            MemberIdentity.hex(identity.memberId()),
            MemberIdentity.hex(identity.clusterId()));
  }
}
