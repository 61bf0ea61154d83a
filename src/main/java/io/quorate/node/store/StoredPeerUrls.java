package io.quorate.node.store;

import io.quorate.core.raft.ConfChange;
import io.quorate.core.raft.LogEntry;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.core.statemachine.MemberChange;
import io.quorate.storage.journal.StoppedLog;
import io.quorate.storage.lmdb.LmdbStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The peer URLs of all members, as the files of a stopped member have them. It applies nothing,
 * since only the member knows the settings for that. So a change in the log counts even if the
 * state machine will refuse it. Blocks.
 */
public final class StoredPeerUrls {
  /** How much of the log is read at once, in bytes. */
  private static final long READ_BYTES = 4L << 20;

  private StoredPeerUrls() {}

  /**
   * The URLs by member id; none if there is no store.
   *
   * @param journal empty if the member has never had a log
   * @throws IOException if the store or the log cannot be read
   */
  public static Map<Long, List<String>> read(Path storeDir, Optional<Path> journal)
      throws IOException {
    Map<Long, List<String>> urls = new HashMap<>();
    if (!LmdbStore.exists(storeDir)) {
      return urls;
    }
    try (StoppedStore store = StoppedStore.open(storeDir)) {
      store.members().forEach(member -> urls.put(member.id(), member.peerUrls()));
      if (journal.isPresent()) {
        try (StoppedLog log = StoppedLog.open(journal.get())) {
          follow(log, store.appliedIndex() + 1, urls);
        }
      }
    }
    return urls;
  }

  /** Includes entries that may not be committed: the commit index on disk lags. */
  private static void follow(StoppedLog log, long from, Map<Long, List<String>> urls)
      throws IOException {
    for (long next = from; next <= log.lastIndex(); ) {
      for (LogEntry entry : log.read(next, log.lastIndex(), READ_BYTES)) {
        next = entry.index() + 1;
        if (entry.kind() == LogEntry.Kind.CONF_CHANGE) {
          ConfChange change = ConfChange.decode(entry.data());
          if (!change.context().isEmpty()) {
            MemberChange.decode(change.context()).steps().forEach(step -> perform(step, urls));
          }
        }
      }
    }
  }

  private static void perform(MemberChange.Step step, Map<Long, List<String>> urls) {
    ClusterMember member = step.member();
    switch (step.kind()) {
      case ADD, UPDATE -> urls.put(member.id(), member.peerUrls());
      case REMOVE -> urls.remove(member.id());
      case KEEP_ONLY -> {
        urls.keySet().removeIf(id -> id != member.id());
        urls.putIfAbsent(member.id(), member.peerUrls());
      }
      case PROMOTE -> {}
    }
  }
}
