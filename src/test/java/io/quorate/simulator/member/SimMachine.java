package io.quorate.simulator.member;

import com.typesafe.config.ConfigFactory;
import io.quorate.core.raft.RaftCore;
import io.quorate.node.Availability;
import io.quorate.node.Node;
import io.quorate.node.config.NodeLimits;
import io.quorate.node.config.NodeSettings;
import io.quorate.simulator.World;
import io.quorate.storage.lmdb.Tampering;
import java.io.IOException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The machine of a member: a disk, and one process at a time. */
public class SimMachine {
  public final long id;

  /** The bytes of snapshots that its processes have received. */
  public long snapshotBytes;

  /** How many snapshots its processes have begun to receive. */
  public int snapshots;

  /** How long it takes to accept a chunk of a snapshot, in nanoseconds. */
  public long chunkNanos;

  /** Whether its pool for long reads runs no task. */
  public boolean areReadersHung;

  /** The requests that its processes have received by URL, each on a connection of its own. */
  public long urlRequests;

  /** How many requests it has sent to a URL, each on a connection of its own. */
  public int urlRequestsSent;

  final World world;
  SimDisk disk;
  SimProcess process;
  String peerUrl;

  public SimMachine(long id, World world) {
    this.id = id;
    this.world = world;
    disk = new SimDisk(world);
    peerUrl = SimPeers.url(id);
  }

  public SimProcess process() {
    return process;
  }

  public SimDisk disk() {
    return disk;
  }

  /** Starts a process whose wall clock is {@code unixMillis}. */
  public Node launch(NodeSettings settings, NodeLimits limits, LongSupplier unixMillis)
      throws IOException {
    peerUrl = settings.self().peerUrls().get(0);
    process = new SimProcess(this, limits, unixMillis);
    return startNode(settings, Node.Listeners.NONE);
  }

  /** Starts a member in the current process, with the periodic check that each server adds. */
  final Node startNode(NodeSettings settings, Node.Listeners listeners) throws IOException {
    Node node = Node.start(process, settings, listeners, ConfigFactory.empty());
    node.threads().scheduleRepeatedly(Availability.INTERVAL, node.availability()::check);
    return node;
  }

  /** Ends the process, and asks the member nothing, which may have failed to start. */
  public void kill() {
    if (process.isUp()) {
      process.end();
      disk.journal.ended(world.random().chance(500));
      Tampering.abandon(disk.store);
    }
  }

  /** Replaces the disk by an empty one, while the process is down. */
  public void wipe() {
    replaceDisk(new SimDisk(world));
  }

  /** Replaces the disk, while the process is down. */
  public void replaceDisk(SimDisk other) {
    disk.close();
    disk = other;
  }

  /** The Raft core of the process, if the machine observes it. */
  @Nullable RaftCore core() {
    return null;
  }

  /** Called after each task of the process. */
  void afterTask() {}
}
