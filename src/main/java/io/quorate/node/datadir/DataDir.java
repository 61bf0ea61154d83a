package io.quorate.node.datadir;

import io.quorate.base.ClusterFormat;
import io.quorate.node.config.Forcing;
import io.quorate.node.integrity.SuspectMark;
import io.quorate.platform.files.DurableFile;
import io.quorate.platform.files.FileErrors;
import io.quorate.platform.files.FileTrees;
import io.quorate.platform.files.Permissions;
import io.quorate.platform.files.ProcessLock;
import io.quorate.platform.files.Volume;
import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.log.Progress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * The directory of one member, locked against other processes from {@link #open} to {@link #close}.
 *
 * <pre>
 * DIR/                    mode 0700
 *   member/lock           held by the serving process; contains its pid and working directory
 *   member/identity       identity of the owner, and format version; see {@link IdentityFile}
 *   member/journal/       the Raft log, or a link to it; see {@link LogLocation}
 *   member/store/         the key-value store, in LMDB
 *   member/snap/, wal/    for scripts that were written for etcd; see {@link EtcdPaths}
 *   member/stamp          see {@link WalStamp}
 *   member/log-stamp      the same for a link to the log
 *   member/restored       left by a restore, until the member creates its log
 *   member/twin           see {@link RestoredTwin}
 *   member/force-new      makes the next start continue the cluster alone
 *   member/damaged/       identity, journal and store of before the member was replaced
 *   member/etcd/          the files of etcd; see {@link TakeoverDir}
 *   fixtures/             self-signed certificates and their keys
 * </pre>
 *
 * A directory with the data of etcd, or with data but no identity, is refused before anything is
 * written. Not thread-safe.
 */
public final class DataDir implements AutoCloseable {
  private static final Logger LOG = FieldLogger.of(DataDir.class);
  static final String LOCK = "lock";
  static final String JOURNAL = "journal";
  static final String STORE = "store";
  private static final String DAMAGED = "damaged";
  private static final String UNUSED = "unused";
  static final String RESTORED = "restored";
  private static final String FORCE_NEW = "force-new";
  private static final String AFTER_REPAIR = "repair\n";
  private static final int LOCK_LINES = 2;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final int POLLS_PER_LINE = 100;
  private static final long START_BYTES_MIN = 2L << 20;
  private static final int LOCK_BYTES_MAX = 8 * 1024;

  /** The remedy for a directory that has lost a part. */
  static final String START_ANEW =
      "move the data directory away, and replace the member; restore a sole member from its"
          + " member/snap/db, which may lack the last writes, with \"quorate utl snapshot restore"
          + " --skip-hash-check\"";

  /** Part of the name of every stack frame in LMDB. */
  private static final String LMDB = "lmdb";

  /** Entries that file systems create in the root of a new volume. */
  static final Set<String> VOLUME_ROOT = Set.of("lost+found");

  /** Expected entries of the data directory. */
  private static final Set<String> KNOWN_ENTRIES =
      Set.of(DataDirLayout.MEMBER, DataDirLayout.FIXTURES);

  private final Path root;
  private final ProcessLock lock;
  private final EtcdPaths etcdPaths;

  /**
   * The owner of a data directory.
   *
   * @param identity the member
   * @param initialMembers the initial cluster, if the member was part of it: the log begins with
   *     these members, and later starts ignore the flags. For a member that joined, the peers that
   *     it got from the cluster, without itself; possibly empty
   */
  public record Owner(MemberIdentity identity, List<MemberIdentity.InitialMember> initialMembers) {
    /** Copies the list. */
    public Owner {
      initialMembers = List.copyOf(initialMembers);
    }
  }

  private DataDir(Path root, ProcessLock lock) {
    this.root = root;
    this.lock = lock;
    this.etcdPaths = new EtcdPaths(root.resolve(DataDirLayout.MEMBER));
  }

  /**
   * Locks {@code root}, after creating it if necessary. Refuses a directory that is in use or
   * belongs to another program.
   */
  public static DataDir open(Path root) throws DataDirException {
    try {
      refuseForeign(root);
      create(root);
      create(root.resolve(DataDirLayout.MEMBER));
      return lock(root);
    } catch (AccessDeniedException e) {
      throw new DataDirException(
          "cannot write to data directory "
              + root
              + ": permission denied for "
              + e.getFile()
              + "; check its owner");
    } catch (IOException e) {
      throw new DataDirException(
          "cannot write to data directory " + root + ": " + FileErrors.reason(e));
    }
  }

  /** The owner; empty for a new directory. */
  public Optional<Owner> owner() throws DataDirException {
    return IdentityFile.read(member().resolve(DataDirLayout.IDENTITY));
  }

  /** Writes {@code owner} to the directory, and syncs it. */
  public void initialize(Owner owner) throws DataDirException {
    try {
      ClusterFormat format = IdentityFile.format(member().resolve(DataDirLayout.IDENTITY));
      if (!DataDirLayout.isInitialized(root)) {
        etcdPaths.forget();
      }
      IdentityFile.write(member(), owner, format);
      etcdPaths.refresh();
    } catch (IOException e) {
      throw new DataDirException(
          "cannot write to data directory " + root + ": " + FileErrors.reason(e));
    }
  }

  /**
   * Makes sure that the directory has at least {@code format}, durably, so that earlier releases
   * refuse it. It has an owner. Any thread.
   *
   * @return the format of the directory
   * @throws UncheckedIOException if that cannot be written
   */
  public synchronized ClusterFormat raiseFormat(ClusterFormat format) {
    Path file = member().resolve(DataDirLayout.IDENTITY);
    try {
      if (IdentityFile.format(file).compareTo(format) < 0) {
        IdentityFile.write(member(), owner().orElseThrow(), format);
      }
      return IdentityFile.format(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (DataDirException e) {
      throw new UncheckedIOException(new IOException(e.getMessage(), e));
    }
  }

  /**
   * Makes {@code member/snap/db} a link to {@code file}. Any thread.
   *
   * @param file the file of the store; empty while that has no state
   */
  public void linkStore(Optional<Path> file) {
    etcdPaths.update(file);
  }

  /**
   * Deletes what a takeover has set aside, which has every value that etcd had. Any thread.
   *
   * @throws UncheckedIOException if that fails
   */
  public void deleteEtcdFiles() {
    try {
      Path journal = member().resolve(JOURNAL);
      Path besideLog = Files.exists(journal) ? journal.toRealPath() : journal;
      for (Path sibling : List.of(journal, besideLog)) {
        Path aside = sibling.resolveSibling(TakeoverDir.ASIDE);
        if (Files.isDirectory(aside) && list(aside).stream().allMatch(TakeoverDir::isOfEtcd)) {
          LOG.atInfo().addKeyValue("path", aside).log("deleting the files of etcd");
          FileTrees.delete(aside);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete the files of etcd: " + FileErrors.reason(e), e);
    }
  }

  /** Whether the next start continues the cluster alone. */
  public boolean forcesNew() {
    return Files.exists(member().resolve(FORCE_NEW));
  }

  /** Which tool has asked for {@link #forcesNew}, if any. */
  public Forcing forcing() throws IOException {
    if (!forcesNew()) {
      return Forcing.NONE;
    }
    String reason = Files.readString(member().resolve(FORCE_NEW), StandardCharsets.ISO_8859_1);
    return reason.equals(AFTER_REPAIR) ? Forcing.REPAIR : Forcing.COMMAND;
  }

  /** Makes the next start continue the cluster alone, durably; returns the file that says so. */
  public Path requestForceNew() throws IOException {
    Path file = member().resolve(FORCE_NEW);
    DurableFile.replace(file, new byte[0]);
    return file;
  }

  /** The same for a sole member whose log is about to be cut. */
  public void requestForkAfterRepair() throws IOException {
    DurableFile.replace(member().resolve(FORCE_NEW), AFTER_REPAIR.getBytes(StandardCharsets.UTF_8));
  }

  /** Ends {@link #forcesNew}, durably. Any thread. */
  public void clearForceNew() throws IOException {
    if (forcesNew()) {
      DurableFile.remove(member().resolve(FORCE_NEW));
    }
  }

  /** Whether the member has never had a log, as after a restore. */
  public boolean isUnused() throws DataDirException {
    Path journal = member().resolve(JOURNAL);
    try {
      return !Files.exists(journal, LinkOption.NOFOLLOW_LINKS) || list(journal).isEmpty();
    } catch (IOException e) {
      throw new DataDirException("cannot read " + journal + ": " + FileErrors.reason(e));
    }
  }

  /** Whether a restore has written the directory, and no member has started on it since. */
  public boolean isJustRestored() throws DataDirException {
    return Files.exists(member().resolve(RESTORED)) && isUnused();
  }

  /** The data directory. */
  public Path root() {
    return root;
  }

  /**
   * The directory of the log; created if necessary.
   *
   * @param walDir where it is if not in this directory: etcd's {@code --wal-dir}
   */
  public Path journal(Optional<Path> walDir) throws IOException, DataDirException {
    return new LogLocation(member().resolve(JOURNAL)).open(walDir);
  }

  /** Like {@link #journal}, for a member that is about to write its log. */
  public Path claimJournal(Optional<Path> walDir) throws IOException, DataDirException {
    return new LogLocation(member().resolve(JOURNAL)).claim(walDir);
  }

  /**
   * Checks the first start after a restore, before it creates the log. All restored stores begin
   * with the same entry, so a log that another one has left would seem to continue this store.
   */
  public void checkRestore() throws IOException, DataDirException {
    Path restored = member().resolve(RESTORED);
    if (!Files.exists(restored)) {
      return;
    }
    if (!isUnused()) {
      throw new DataDirException(
          ("data directory %s was restored over the log of another member: remove member/journal;"
                  + " or member/restored, if an earlier release has run since the restore")
              .formatted(root));
    }
    DurableFile.remove(restored);
  }

  /** Whether there is a directory of the log. */
  public boolean hasJournal() {
    return Files.isDirectory(member().resolve(JOURNAL));
  }

  /** The directory of the store; created if necessary. */
  public Path store() throws IOException {
    return created(STORE);
  }

  /**
   * Moves identity, log and store to {@code damaged}, so that the member can start anew and an
   * operator can examine the old data. Deletes what was there before. Keeps the lock.
   */
  public void setAside() throws DataDirException {
    setAside(member().resolve(DAMAGED));
  }

  /**
   * Like {@link #setAside} for a member that never had an entry in its log. It has not replaced
   * what was set aside before, so that stays.
   */
  public void setAsideUnused() throws DataDirException {
    setAside(member().resolve(DAMAGED).resolve(UNUSED));
  }

  private void setAside(Path aside) throws DataDirException {
    try {
      deleteEarlier(aside);
      Files.createDirectories(aside);
      // Without an identity, this directory would be taken for that of etcd.
      etcdPaths.remove(aside);
      clearForceNew();
      // Without the identity first, a crash would leave a member that has forgotten its votes.
      moveTo(aside, DataDirLayout.IDENTITY);
      moveData(aside);
    } catch (IOException e) {
      throw new DataDirException(
          "cannot write to data directory " + root + ": " + FileErrors.reason(e));
    }
  }

  /** Makes room at {@code aside} for the data of this repair. */
  static void deleteEarlier(Path aside) throws IOException {
    if (Files.exists(aside)) {
      LOG.atInfo()
          .addKeyValue("path", aside)
          .log("deleting the data that an earlier repair set aside");
      FileTrees.delete(aside);
    }
  }

  private void moveData(Path aside) throws IOException {
    new LogLocation(member().resolve(JOURNAL)).setAside(aside.resolve(JOURNAL));
    moveTo(aside, STORE);
  }

  /** Where a process that crashed has moved the identity, but not yet the store. */
  private static Optional<Path> unfinishedAside(Path member) {
    boolean orphaned =
        Files.exists(member.resolve(STORE))
            && !Files.exists(member.resolve(DataDirLayout.IDENTITY));
    return Stream.of(member.resolve(DAMAGED).resolve(UNUSED), member.resolve(DAMAGED))
        .filter(aside -> orphaned && Files.exists(aside.resolve(DataDirLayout.IDENTITY)))
        .filter(aside -> !Files.exists(aside.resolve(STORE)))
        .findFirst();
  }

  private void moveTo(Path aside, String name) throws IOException {
    Path from = member().resolve(name);
    if (Files.exists(from)) {
      Files.move(from, aside.resolve(name));
    }
  }

  private Path member() {
    return root.resolve(DataDirLayout.MEMBER);
  }

  private Path created(String name) throws IOException {
    Path dir = member().resolve(name);
    create(dir);
    return dir;
  }

  /** Releases the lock. */
  @Override
  public void close() {
    if (DataDirLayout.isInitialized(root)) {
      etcdPaths.refresh();
    }
    try {
      lock.close();
    } catch (IOException e) {
      LOG.atWarn().addKeyValue("data-dir", root).setCause(e).log("failed to unlock");
    }
  }

  private static void refuseForeign(Path root) throws IOException, DataDirException {
    if (!Files.exists(root)) {
      if (Files.isSymbolicLink(root)) {
        throw new DataDirException(
            "data directory %s links to %s, which does not exist: replace the link with its target"
                .formatted(root, Files.readSymbolicLink(root)));
      }
      return;
    }
    List<String> names = list(root);
    if (names.contains(DataDirLayout.MEMBER)) {
      refuseForeignMember(root);
    }
    warnOfStrays(root, names);
  }

  private static void refuseForeignMember(Path root) throws IOException, DataDirException {
    Path member = root.resolve(DataDirLayout.MEMBER);
    List<String> names = list(member);
    if (names.contains(DataDirLayout.IDENTITY)) {
      IdentityFile.read(member.resolve(DataDirLayout.IDENTITY));
      return;
    }
    if (new TakeoverDir(root, Optional.empty()).isCommitted()) {
      throw new DataDirException(
          "the takeover of " + root + " was interrupted: run \"quorate serve\" to finish it");
    }
    if (unfinishedAside(member).isPresent()) {
      return;
    }
    for (String name : List.of(JOURNAL, STORE)) {
      if (names.contains(name)) {
        throw new DataDirException(
            "data directory %s has member/%s, but no member/identity; %s"
                .formatted(root, name, START_ANEW));
      }
    }
    refuseEtcd(root);
  }

  /** Refuses {@code root}, which has no identity, if it is a data directory of etcd. */
  public static void refuseEtcd(Path root) throws DataDirException {
    List<Path> files;
    try {
      files = new EtcdPaths(root.resolve(DataDirLayout.MEMBER)).files();
    } catch (IOException e) {
      throw new DataDirException(
          "cannot read data directory " + root + ": " + FileErrors.reason(e));
    }
    if (!files.isEmpty()) {
      throw new DataDirException(
          "data directory %s belongs to etcd: it contains %s; convert it with \"%s\""
              .formatted(root, root.relativize(files.get(0)), "quorate utl import"));
    }
  }

  private static void warnOfStrays(Path root, List<String> names) {
    for (String name : names) {
      if (!KNOWN_ENTRIES.contains(name) && !VOLUME_ROOT.contains(name)) {
        LOG.atWarn()
            .addKeyValue("filename", name)
            .addKeyValue("data-dir", root)
            .log("found invalid file under data directory");
      }
    }
  }

  static List<String> list(Path dir) throws IOException {
    try (Stream<Path> entries = Files.list(dir)) {
      return entries.map(path -> String.valueOf(path.getFileName())).sorted().toList();
    }
  }

  static void create(Path dir) throws IOException {
    if (!Files.isDirectory(dir)) {
      Files.createDirectories(dir, Permissions.privateDirectory(dir));
      return;
    }
    if (Permissions.isShared(dir)) {
      LOG.atWarn()
          .addKeyValue("data-dir", dir)
          .log("directory is accessible to other users; mode 0700 is recommended");
    }
  }

  private static DataDir lock(Path root) throws IOException, DataDirException {
    Path path = root.resolve(DataDirLayout.MEMBER).resolve(LOCK);
    Optional<ProcessLock> held = ProcessLock.tryLock(path);
    if (held.isEmpty()) {
      throw inUse(root, holder(path));
    }
    ProcessLock lock = held.get();
    try {
      FileChannel file = lock.channel();
      checkLastCrash(path, lines(file));
      String mine = ProcessHandle.current().pid() + "\n" + Path.of("").toAbsolutePath() + "\n";
      // In place, which needs no space on a full disk.
      file.truncate(file.write(ByteBuffer.wrap(mine.getBytes(StandardCharsets.UTF_8)), 0));
      // The last process may have ended between creating an entry, such as the identity, and its
      // sync.
      DurableFile.syncName(path);
      DurableFile.syncName(root.resolve(DataDirLayout.MEMBER));
      DataDir locked = new DataDir(root, lock);
      if (DataDirLayout.isInitialized(root)) {
        locked.etcdPaths.open();
      }
      Optional<Path> aside = unfinishedAside(locked.member());
      if (aside.isPresent()) {
        locked.moveData(aside.get());
      }
      return locked;
    } catch (IOException | DataDirException e) {
      lock.close();
      throw e;
    }
  }

  /**
   * Blocks while another process holds {@code root}, or while nothing at all can be written there.
   *
   * @return false if {@code isStopped} ends that
   */
  public static boolean awaitUsable(Path root, BooleanSupplier isStopped) {
    Path path = root.resolve(DataDirLayout.MEMBER).resolve(LOCK);
    try {
      for (int polls = 0; ; polls++) {
        boolean isFull =
            Volume.of(root).freeBytes() < START_BYTES_MIN && Volume.copiesOnWrite(root);
        if (!isFull && !isHeldElsewhere(path)) {
          return true;
        }
        if (isStopped.getAsBoolean()) {
          return false;
        }
        if (polls % POLLS_PER_LINE == 0 && isFull) {
          LOG.atError()
              .addKeyValue("data-dir", root)
              .log("no space left on device; waiting for room");
        } else if (polls % POLLS_PER_LINE == 0) {
          LOG.atWarn()
              .addKeyValue("reason", inUse(root, holder(path)).getMessage())
              .log("waiting for the lock of the data directory");
        }
        Progress.current().await();
        LockSupport.parkNanos(POLL_INTERVAL.toNanos());
      }
    } catch (IOException e) {
      // Opening the directory reports it.
      return true;
    }
  }

  private static boolean isHeldElsewhere(Path lock) throws IOException {
    if (!Files.exists(lock) || ProcessLock.isHeldHere(lock)) {
      return false;
    }
    try (ProcessLock taken = ProcessLock.tryLock(lock).orElse(null)) {
      return taken == null;
    }
  }

  /** The id of the process that holds a lock. */
  private static String holder(Path lock) throws IOException {
    if (ProcessLock.isHeldHere(lock)) {
      return Long.toString(ProcessHandle.current().pid());
    }
    try (FileChannel file = FileChannel.open(lock, StandardOpenOption.READ)) {
      List<String> lines = lines(file);
      return lines.isEmpty() ? "?" : lines.get(0);
    }
  }

  private static DataDirException inUse(Path root, String process) {
    return new DataDirException("data directory " + root + " is in use by process " + process);
  }

  private static List<String> lines(FileChannel channel) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(LOCK_BYTES_MAX);
    while (bytes.hasRemaining() && channel.read(bytes, bytes.position()) > 0) {
      // Read to the end.
    }
    return new String(bytes.array(), 0, bytes.position(), StandardCharsets.UTF_8).lines().toList();
  }

  /** Marks the store as suspect if the last process that held the lock crashed in LMDB. */
  private static void checkLastCrash(Path lock, List<String> last) throws IOException {
    if (last.size() == LOCK_LINES) {
      Instant since = Files.getLastModifiedTime(lock).toInstant();
      Optional<CrashReport> report = CrashReport.of(last.get(0), last.get(1), since);
      if (report.isPresent() && report.get().isWithin(LMDB)) {
        SuspectMark.write(
            lock.resolveSibling(STORE),
            "the last process crashed in LMDB, see " + report.get().file());
      }
    }
  }
}
