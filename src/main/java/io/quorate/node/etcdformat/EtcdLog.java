package io.quorate.node.etcdformat;

import static io.quorate.node.commands.ProtoBytes.bytes;

import com.google.protobuf.ByteString;
import io.quorate.base.Bytes;
import io.quorate.proto.files.WalEntry;
import io.quorate.proto.files.WalMemberChange;
import io.quorate.proto.files.WalOwner;
import io.quorate.proto.files.WalSnapshot;
import io.quorate.proto.files.WalState;
import io.quorate.storage.lmdb.BadSnapshotException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The write-ahead log of a member of etcd. It may hold an index several times, since a leader
 * replaces what others did not commit. So a first pass finds out which entries are valid, and
 * {@link #replay} passes on only these, in bounded memory.
 */
final class EtcdLog implements AutoCloseable {
  /** The numbers in the name of a file are that of the file, and the index of its first entry. */
  private static final Pattern NAME = Pattern.compile("[0-9a-f]{16}-([0-9a-f]{16})\\.wal");

  private static final int NORMAL = 0;

  /**
   * An entry.
   *
   * @param normal whether it is a request, and not a change of members
   */
  record Entry(long term, long index, boolean normal, Bytes data) {
    static Entry decode(ByteString message) throws IOException {
      WalEntry entry = WalEntry.parseFrom(message);
      return new Entry(
          entry.getTerm(), entry.getIndex(), entry.getType() == NORMAL, bytes(entry.getData()));
    }
  }

  /**
   * What the entries after a snapshot do to the v2 store.
   *
   * @param memberChanges the membership changes, in order
   * @param writesV2Key whether an entry, applied or not, writes a key of the v2 API
   */
  record Suffix(List<WalMemberChange> memberChanges, boolean writesV2Key) {}

  /** Receives entries. */
  interface Sink {
    /** The next entry. */
    void take(Entry entry) throws IOException;
  }

  /**
   * Valid entries that follow each other in the files.
   *
   * @param firstIndex the index of the first one
   * @param firstOrdinal how many entries are before it in the files
   */
  private record Run(long firstIndex, long firstOrdinal) {}

  private final List<Path> files;
  private final FileChannel last;
  private final long applied;
  private final List<Run> runs = new ArrayList<>();
  private long member;
  private long cluster;
  private long term;
  private long lastTerm;
  private long lastIndex;
  private long committed;
  private long appliedTerm;
  private long unappliedBytes;
  private boolean membersChange;
  private boolean hasSnapshotOfStore;

  /** The first snapshot that the log names and the store does not contain. */
  private long missingSnapshot = Long.MAX_VALUE;

  private EtcdLog(List<Path> files, FileChannel last, long applied) {
    this.files = files;
    this.last = last;
    this.applied = applied;
  }

  /**
   * Opens the log in {@code dir}.
   *
   * @param applied the last entry that the store contains
   * @param isLive whether etcd may be running; otherwise the log is locked against its start
   * @throws BadSnapshotException if it is damaged, does not continue the store, or a process of
   *     etcd uses it
   */
  static EtcdLog open(Path dir, long applied, boolean isLive) throws IOException {
    List<Path> files = filesAfter(dir, applied);
    Path tail = files.get(files.size() - 1);
    FileChannel channel = FileChannel.open(tail, StandardOpenOption.READ);
    EtcdLog log = new EtcdLog(files, channel, applied);
    try {
      // etcd holds an exclusive lock of the same kind while it runs.
      if (!isLive && channel.tryLock(0, Long.MAX_VALUE, true) == null) {
        throw new BadSnapshotException("a running etcd uses " + dir);
      }
      log.scan();
      if (!isLive) {
        log.checkContinuesStore();
      }
      return log;
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  private static List<Path> filesAfter(Path dir, long applied) throws IOException {
    List<Path> files = new ArrayList<>();
    try (Stream<Path> all = Files.notExists(dir) ? Stream.empty() : Files.list(dir)) {
      for (Path file : all.sorted().toList()) {
        Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
        if (name.matches()) {
          if (Long.parseUnsignedLong(name.group(1), 16) <= applied) {
            files.clear();
          }
          files.add(file);
        }
      }
    }
    if (files.isEmpty()) {
      throw new BadSnapshotException(
          "there is no etcd WAL in " + dir + ": pass the --wal-dir that etcd ran with");
    }
    return files;
  }

  private void scan() throws IOException {
    long ordinal = 0;
    try (WalReader records = new WalReader(files, last)) {
      while (records.next()) {
        switch (records.type()) {
          case WalReader.METADATA -> {
            WalOwner owner = WalOwner.parseFrom(records.data());
            member = owner.getMember();
            cluster = owner.getCluster();
          }
          case WalReader.STATE -> {
            WalState state = WalState.parseFrom(records.data());
            term = state.getTerm();
            committed = state.getCommit();
          }
          case WalReader.ENTRY -> add(Entry.decode(records.data()), ordinal++);
          case WalReader.SNAPSHOT -> addSnapshot(WalSnapshot.parseFrom(records.data()));
          default -> {}
        }
      }
    }
  }

  private void addSnapshot(WalSnapshot snapshot) {
    long index = snapshot.getIndex();
    if (index == applied) {
      appliedTerm = snapshot.getTerm();
      hasSnapshotOfStore = true;
    }
    if (index > applied) {
      missingSnapshot = Math.min(missingSnapshot, index);
    }
  }

  /**
   * A member that ends while it installs the snapshot of a leader still has its former store, and
   * entries that the snapshot replaces. As in etcd, a snapshot counts once it is committed.
   */
  private void checkContinuesStore() throws BadSnapshotException {
    boolean hasGap = lastIndex > applied && runs.get(0).firstIndex() > applied + 1;
    if (hasGap || missingSnapshot <= committed || committed > Math.max(applied, lastIndex)) {
      throw new BadSnapshotException(
          "the etcd store ends at entry %d, and its log does not continue there: %s"
              .formatted(applied, "start and stop etcd once"));
    }
  }

  private void add(Entry entry, long ordinal) {
    // A gap follows the snapshot of a leader.
    if (runs.isEmpty() || entry.index() > lastIndex + 1) {
      runs.clear();
      runs.add(new Run(entry.index(), ordinal));
    } else if (entry.index() <= lastIndex) {
      runs.removeIf(run -> run.firstIndex() >= entry.index());
      runs.add(new Run(entry.index(), ordinal));
    }
    if (entry.index() <= applied) {
      appliedTerm = entry.index() == applied ? entry.term() : 0;
    }
    unappliedBytes += entry.index() > applied ? entry.data().size() : 0;
    lastIndex = entry.index();
    lastTerm = entry.term();
    membersChange |= !entry.normal() && entry.index() > applied;
  }

  /** The last entry, committed or not; 0 if there is none. */
  long lastIndex() {
    return lastIndex;
  }

  /** The term that the log has for the last entry of the store; 0 if it has none. */
  long appliedTerm() {
    return appliedTerm;
  }

  /** The size of the entries that the store does not contain. */
  long unappliedBytes() {
    return unappliedBytes;
  }

  /** The id of the member that wrote the log. */
  long member() {
    return member;
  }

  long cluster() {
    return cluster;
  }

  /** The latest term that the member has seen. */
  long term() {
    return term;
  }

  /** The term of the last entry. */
  long lastTerm() {
    return lastTerm;
  }

  /** Whether an entry that the store does not contain changes the membership. */
  boolean changesMembers() {
    return membersChange;
  }

  /** Whether a restore has created the log and the store, and etcd has not used them since. */
  boolean isRestored() {
    return term == 1 && hasSnapshotOfStore && lastIndex == applied;
  }

  /**
   * Reads the entries after a snapshot, up to {@code to}. Empty unless the log names that snapshot,
   * and has all these entries. Index 0 stands for the start of the cluster.
   */
  Optional<Suffix> after(long ofTerm, long index, long to) throws IOException {
    Path tail = files.get(files.size() - 1);
    // A running etcd may have added files.
    List<Path> older = filesAfter(tail.resolveSibling(""), index);
    older.removeIf(file -> file.compareTo(tail) >= 0);
    older.add(tail);
    TreeMap<Long, WalMemberChange> changes = new TreeMap<>();
    boolean isNamed = index == 0;
    boolean writesV2Key = false;
    long end = index;
    try (WalReader records = new WalReader(older, last)) {
      while (records.next()) {
        if (records.type() == WalReader.SNAPSHOT) {
          WalSnapshot named = WalSnapshot.parseFrom(records.data());
          isNamed |= named.getIndex() == index && named.getTerm() == ofTerm;
        } else if (records.type() == WalReader.ENTRY) {
          Entry entry = Entry.decode(records.data());
          if (entry.index() > end + 1) {
            return Optional.empty();
          }
          end = Math.max(index, entry.index());
          changes.tailMap(entry.index()).clear();
          if (entry.index() > index && entry.normal()) {
            writesV2Key |= LegacyRequest.writesKey(entry.data());
          } else if (entry.index() > index && entry.index() <= to) {
            changes.put(entry.index(), WalMemberChange.parseFrom(entry.data().unsafeArray()));
          }
        }
      }
    }
    return isNamed && end >= Math.min(to, lastIndex)
        ? Optional.of(new Suffix(List.copyOf(changes.values()), writesV2Key))
        : Optional.empty();
  }

  /** Passes the entries up to {@code to} that are not applied yet to {@code sink}. */
  void replay(long to, Sink sink) throws IOException {
    long ordinal = 0;
    long next = applied + 1;
    try (WalReader records = new WalReader(files, last)) {
      while (next <= to && records.next()) {
        if (records.type() == WalReader.ENTRY) {
          Entry entry = Entry.decode(records.data());
          if (entry.index() == next && isValid(entry.index(), ordinal)) {
            sink.take(entry);
            next++;
          }
          ordinal++;
        }
      }
    }
  }

  private boolean isValid(long index, long ordinal) {
    for (int i = runs.size() - 1; i >= 0; i--) {
      Run run = runs.get(i);
      if (run.firstIndex() <= index) {
        return ordinal == run.firstOrdinal() + index - run.firstIndex();
      }
    }
    return false;
  }

  @Override
  public void close() throws IOException {
    last.close();
  }
}
