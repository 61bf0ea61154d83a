package io.quorate.server.bootstrap;

import io.quorate.node.config.StartException;
import io.quorate.node.datadir.DataDir;
import io.quorate.node.datadir.MemberIdentity;
import io.quorate.node.integrity.QuarantineExit;
import java.io.IOException;

/** Prepares the data directory of a member that starts with {@code --force-new-cluster}. Blocks. */
public final class ForcedStart {
  private ForcedStart() {}

  /**
   * Gives the member a store of its own, and then the identity {@code alone}: from now on, no other
   * member could repair it. The order matters, since a store is built again from the log with the
   * initial members, which the new identity no longer has.
   */
  public static void prepare(MemberStarter.Request request, DataDir.Owner alone)
      throws StartException {
    DataDir dir = request.dataDir();
    try {
      QuarantineExit.force(
          dir.store(),
          dir.journal(request.config().storage().walDir()),
          dir.owner().orElseThrow().initialMembers().stream()
              .map(MemberIdentity.InitialMember::toMember)
              .toList());
    } catch (IOException | RuntimeException e) {
      throw new StartException("cannot open the data directory: " + e.getMessage(), e);
    }
    dir.initialize(alone);
  }
}
