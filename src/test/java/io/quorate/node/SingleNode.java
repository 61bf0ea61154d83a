package io.quorate.node;

import io.quorate.core.statemachine.AutoCompaction;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.net.tls.TlsContext;
import io.quorate.node.config.Forcing;
import io.quorate.node.config.NodeSettings;
import io.quorate.platform.files.Volume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The settings of a node that is the only member of its cluster and listens on no peer port. */
public final class SingleNode {
  /** The id of the member and of its cluster. */
  public static final long ID = 1;

  private SingleNode() {}

  /** Without a quota or automatic compaction. Creates the directories in {@code dir}. */
  public static NodeSettings settings(Path dir) throws IOException {
    return settings(
        dir, new NodeSettings.Space(-1, any -> Volume.UNKNOWN, AutoCompaction.Policy.OFF));
  }

  /** With the given quota and compaction. Creates the directories in {@code dir}. */
  public static NodeSettings settings(Path dir, NodeSettings.Space space) throws IOException {
    ClusterMember self =
        new ClusterMember(ID, "m0", List.of("http://127.0.0.1:2380"), List.of(), false);
    return new NodeSettings(
        new NodeSettings.Cluster(ID, List.of(self), false, Forcing.NONE),
        self,
        Files.createDirectories(dir.resolve("journal")),
        Files.createDirectories(dir.resolve("store")),
        new NodeSettings.Timing(Duration.ofMillis(20), 10, Duration.ofMinutes(10)),
        space,
        new NodeSettings.Peers(List.of(), TlsContext.none()),
        new NodeSettings.Elections(true, true, 0),
        new NodeSettings.Membership(true, 1, false, false, false, urls -> false));
  }
}
