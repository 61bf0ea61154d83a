package io.quorate.storage.journal;

import io.quorate.platform.files.DiskSpace;
import io.quorate.platform.log.Progress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.jspecify.annotations.Nullable;

/**
 * The open journals of an actor system. The log reader, checkpoints, compaction and recovery use
 * them directly, without the messages of Pekko Persistence. Thread-safe.
 */
public final class JournalRegistry implements Extension {
  /** The configuration path of the journal plugin. */
  public static final String PLUGIN = "quorate.journal";

  private static final Id ID = new Id();

  private final ExtendedActorSystem system;
  private final ConcurrentMap<Path, SegmentedLog> logs = new ConcurrentHashMap<>();
  private final ConcurrentMap<String, Recovering> recovering = new ConcurrentHashMap<>();
  private volatile SegmentedLog.WriteObserver writeObserver = (bytes, writeNanos, syncNanos) -> {};
  private volatile @Nullable DiskSpace space;
  private volatile Progress progress = new Progress();
  private volatile Opener opener = SegmentedLog::open;

  /** Opens a log; the simulator has a device of its own. */
  interface Opener {
    SegmentedLog open(JournalSettings settings, JournalDisk disk) throws IOException;
  }

  /**
   * What a replay needs to know of the actor that recovers a Raft log.
   *
   * @param appliedIndex the replay may skip entries up to it, see {@link LogRecovery#LogRecovery}
   * @param throttle limits the events that wait in its mailbox
   */
  public record Recovering(long appliedIndex, ReplayThrottle throttle) {}

  private static final class Id extends AbstractExtensionId<JournalRegistry> {
    @Override
    public JournalRegistry createExtension(ExtendedActorSystem system) {
      return new JournalRegistry(system);
    }
  }

  private JournalRegistry(ExtendedActorSystem system) {
    this.system = system;
  }

  /** The registry of {@code system}. */
  public static JournalRegistry get(ActorSystem system) {
    return ID.get(system);
  }

  /**
   * The journal of the Raft log.
   *
   * @throws IllegalStateException before its recovery has begun, or if it could not be opened
   */
  public SegmentedLog log() {
    SegmentedLog log =
        logs.get(keyOf(Path.of(system.settings().config().getString(PLUGIN + ".dir"))));
    if (log == null) {
      throw new IllegalStateException("the journal is not open");
    }
    return log;
  }

  /** A reader of the entries in {@link #log}. */
  public LogReader reader() {
    return new LogReader(log());
  }

  /** Reports each write to {@code observer}, for logs that are opened from now on. */
  public void observeWrites(SegmentedLog.WriteObserver observer) {
    writeObserver = observer;
  }

  /** Lets the writes of logs that are opened from now on wait for room in {@code account}. */
  public void useSpace(DiskSpace account) {
    space = account;
  }

  /** Counts the recovery of logs in {@code start}. */
  public void reportTo(Progress start) {
    progress = start;
  }

  Progress progress() {
    return progress;
  }

  void openWith(Opener other) {
    opener = other;
  }

  /** The next replay of {@code persistenceId} is for {@code actor}. */
  public void beginRecovery(String persistenceId, Recovering actor) {
    recovering.put(persistenceId, actor);
  }

  /** Removes {@code actor}, and disables its throttle. */
  public void endRecovery(String persistenceId, Recovering actor) {
    recovering.remove(persistenceId, actor);
    actor.throttle().disable();
  }

  @Nullable Recovering recovering(String persistenceId) {
    return recovering.get(persistenceId);
  }

  SegmentedLog open(JournalSettings settings, JournalDisk disk) throws IOException {
    SegmentedLog log = progress.call(() -> opener.open(settings, disk));
    log.observeWrites(
        (bytes, writeNanos, syncNanos) -> writeObserver.written(bytes, writeNanos, syncNanos));
    DiskSpace account = space;
    if (account != null) {
      log.useSpace(account);
    }
    logs.put(keyOf(settings.directory()), log);
    return log;
  }

  void close(SegmentedLog log) throws IOException {
    logs.remove(keyOf(log.settings().directory()), log);
    log.close();
  }

  private static Path keyOf(Path directory) {
    return directory.toAbsolutePath().normalize();
  }
}
