package io.quorate.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.quorate.base.ClusterFormat;
import io.quorate.node.config.Host;
import io.quorate.node.config.NodeSettings;
import io.quorate.node.lease.LeaseActor;
import io.quorate.node.lease.LeasePort;
import io.quorate.node.members.NodeCluster;
import io.quorate.node.raft.LogSettlement;
import io.quorate.node.raft.MemberState;
import io.quorate.node.raft.RaftRequests;
import io.quorate.node.request.ProposalObserver;
import io.quorate.node.space.SpaceQuota;
import io.quorate.node.space.UsageScanner;
import io.quorate.node.store.StoreReader;
import io.quorate.node.threads.FairExecutor;
import io.quorate.node.threads.MemberThreads;
import io.quorate.node.undo.UndoHistory;
import io.quorate.node.watch.WatchActor;
import io.quorate.platform.heap.HeapAccount;
import io.quorate.platform.heap.HeapHolder;
import io.quorate.platform.metrics.MetricsSource;
import io.quorate.platform.pekko.ApplicationConf;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * A member: its store, its actors and its connections to other members. Any thread; only {@link
 * #start} blocks.
 */
public final class Node implements MemberFacts {
  /**
   * The listeners of a member, which are called from the first entry on.
   *
   * @param proposals observes this member's proposals
   * @param logins observes the logins at all members
   * @param format raises the stored format to at least the given one, and returns it; blocks
   * @param storeFile see {@link io.quorate.storage.lmdb.LmdbStore#observeFile}
   * @param defragmented deletes other files that have compacted values; may block
   */
  public record Listeners(
      ProposalObserver proposals,
      LoginListener logins,
      UnaryOperator<ClusterFormat> format,
      Consumer<Optional<Path>> storeFile,
      Runnable defragmented) {
    /** Listeners that do nothing. */
    public static final Listeners NONE = new Listeners(ProposalObserver.NONE, LoginListener.NONE);

    /** Listeners of a member without a data directory, which only tests have. */
    public Listeners(ProposalObserver proposals, LoginListener logins) {
      this(proposals, logins, format -> format, file -> {}, () -> {});
    }
  }

  /** How long a stop waits for its checkpoint, which a large entry or a snapshot may delay. */
  private static final Duration LAST_CHECKPOINT_MAX = Duration.ofSeconds(2);

  final NodeAssembly parts;
  private final FairExecutor clientReads;
  private final Availability availability;

  private Node(NodeAssembly parts) {
    this.parts = parts;
    // Twice the threads of the pool, so that none waits for the next task to arrive.
    int readsMax = 2 * ApplicationConf.readers(parts.threads.system().settings().config());
    this.clientReads = new FairExecutor(parts.threads.readerPool(), readsMax);
    this.availability =
        new Availability(
            parts.settings,
            parts.state,
            parts.requests,
            parts.cluster,
            parts.handler::isDisabled,
            parts.threads.clock());
  }

  /**
   * Opens the data and starts the member; it is not ready then. Blocks while the store is opened.
   *
   * @throws IOException when the data cannot be opened
   */
  public static Node start(Host host, NodeSettings settings, Listeners listeners, Config overrides)
      throws IOException {
    Config own =
        ConfigFactory.parseMap(Map.of("quorate.journal.dir", settings.journalDir().toString()));
    Node node = new Node(new NodeAssembly(host, settings, listeners, own.withFallback(overrides)));
    try {
      node.parts.start();
    } catch (IOException e) {
      node.stop().toCompletableFuture().join();
      throw e;
    }
    return node;
  }

  /** Starts a member in this process, without listeners. */
  public static Node start(NodeSettings settings, Config overrides) throws IOException {
    return start(Host.PROCESS, settings, Listeners.NONE, overrides);
  }

  /** Completes with the cause when the member cannot continue; the process should end. */
  public CompletionStage<Throwable> failed() {
    return parts.state.failed();
  }

  /** What the member knows of itself. */
  public MemberState state() {
    return parts.state;
  }

  /** Proposals and linearizable reads. */
  public RaftRequests requests() {
    return parts.requests;
  }

  /** Other members, and changes of the membership. */
  public NodeCluster cluster() {
    return parts.cluster;
  }

  /** Checkpoints, defragmentation, hashes and copies of the store. */
  public StoreMaintenance maintenance() {
    return parts.maintenance;
  }

  /** The history beyond compaction. */
  public UndoHistory undo() {
    return parts.undo;
  }

  /** Adds up the space that keys take. */
  public UsageScanner usage() {
    return parts.usage;
  }

  /** The metrics of Raft, state machine and disk. */
  public NodeMetrics metrics() {
    return parts.metrics;
  }

  /** The account of this member's heap. */
  public HeapAccount heap() {
    return parts.heap;
  }

  /** The limits that follow from the smallest heap of the cluster. */
  public ClusterHeap clusterHeap() {
    return parts.clusterHeap;
  }

  /** The metrics of all parts of the member. */
  public List<MetricsSource> metricsSources() {
    return List.of(
        parts.metrics,
        parts.heap,
        parts.cluster.peerMetrics(),
        parts.corruption,
        parts.undo::writeTo,
        parts.quota,
        new SettingsMetrics(parts.settings, parts.diskSpace));
  }

  /** A number that grows with each write to the cluster, and with each read at this member. */
  public long requestCount() {
    return parts.requestCount();
  }

  /** The threads and timers of the member's actor system. */
  public MemberThreads threads() {
    return parts.threads;
  }

  /** Reads of the newest applied state. */
  public StoreReader store() {
    return parts.reader;
  }

  /** What reads of the API need. */
  public ReadAccess readAccess() {
    return new ReadAccess(
        parts.requests,
        parts.reader,
        parts.holds,
        parts.threads.readerPool(),
        parts.keyReads.of(this),
        parts.metrics,
        () -> {});
  }

  /** The same for the reads of {@code client}, which take turns with those of others. */
  public ReadAccess readAccess(HeapHolder client) {
    return new ReadAccess(
        parts.requests,
        parts.reader,
        parts.holds,
        clientReads.of(client),
        parts.keyReads.of(client),
        parts.metrics,
        () -> {});
  }

  /** The actor that owns the watches. */
  public ActorRef<WatchActor.Command> watches() {
    return parts.actors.watches();
  }

  /** The actor that owns the times of leases. */
  public ActorRef<LeaseActor.Command> leases() {
    return parts.actors.leases();
  }

  /** What leases need of this member. */
  public LeasePort leasePort() {
    return parts.leasePort;
  }

  @Override
  public long clusterId() {
    return parts.state.clusterId();
  }

  @Override
  public long memberId() {
    return parts.state.memberId();
  }

  @Override
  public long term() {
    return parts.state.status().term();
  }

  @Override
  public long revision() {
    return parts.reader.revision();
  }

  @Override
  public boolean hasLeader() {
    return parts.state.hasLeader();
  }

  /** Whether clients should use this member. */
  public Readiness readiness() {
    return parts.readiness;
  }

  /** Whether other members would serve clients better. The owner of the node runs its checks. */
  public Availability availability() {
    return availability;
  }

  /** The priority of this member as a leader. */
  public long leaderPriority() {
    return parts.settings.elections().leaderPriority();
  }

  /** The space quota in bytes, negative for none. */
  public long quotaBytes() {
    return parts.settings.space().quotaBytes();
  }

  /** Whether the voters with disk space are no majority, as of a moment ago. */
  public boolean majorityLacksSpace() {
    return parts.alarmCluster.refusesWrites();
  }

  /** Completes when the entries that the log has now are applied, or have been replaced. */
  public CompletionStage<?> whenSettled() {
    return new LogSettlement(requests(), parts.state, threads()).whenSettled();
  }

  /** Decides which writes fit into the space quota. */
  public SpaceQuota quota() {
    return parts.quota;
  }

  /**
   * Transfers leadership, writes a checkpoint and stops; completes when the store is closed. The
   * data on disk is complete at any time: the checkpoint only spares the next start a replay.
   */
  public CompletionStage<Void> stop() {
    return parts
        .cluster
        .close()
        .thenCompose(closed -> lastCheckpoint())
        .thenCompose(done -> kill());
  }

  private CompletionStage<?> lastCheckpoint() {
    if (parts.diskSpace.isWriteWaiting()) {
      return CompletableFuture.completedFuture(false);
    }
    CompletableFuture<?> ended =
        CompletableFuture.anyOf(
            parts.maintenance.checkpoint().toCompletableFuture(), failed().toCompletableFuture());
    return parts
        .threads
        .withTimeout(ended, LAST_CHECKPOINT_MAX)
        .handle((done, late) -> late == null);
  }

  /** Stops without a leadership transfer: other members see the same as when the process ends. */
  public CompletionStage<Void> kill() {
    parts.inFlight.proposals().stop();
    parts.usage.stop();
    parts.undo.stop();
    parts.diskSpace.stopWaiting();
    ActorSystem<?> system = parts.threads.system();
    return parts
        .cluster
        .unbind()
        .thenCompose(unbound -> {
          system.terminate();
          return system.getWhenTerminated();
        })
        .thenRun(() -> {
          parts.inFlight.reads().stop();
          parts.disk.close();
        });
  }
}
