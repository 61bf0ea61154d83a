package io.quorate.server.bootstrap;

import io.quorate.node.datadir.DataDir;

/**
 * The result of the bootstrap of a pod without data: it is a member of a new cluster, or joins an
 * existing one.
 */
public sealed interface BootstrapResult
    permits BootstrapResult.NewClusterMember, ClusterJoin.JoinedMember {

  /**
   * A member of a new cluster.
   *
   * @param owner the identity to write to its data directory
   */
  record NewClusterMember(DataDir.Owner owner) implements BootstrapResult {}
}
