package io.quorate.core.statemachine;

import io.quorate.base.Bytes;
import io.quorate.base.Check;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.SystemTable;

/** The versions of the cluster, as replicated state. Used by one thread. */
final class VersionTable {
  private static final Bytes KEY = Bytes.utf8("versions");

  private final KvStore store;
  private ClusterVersions versions = ClusterVersions.INITIAL;

  /** Reads the versions from {@code disk}; changes go to {@code store}. */
  VersionTable(DiskView disk, KvStore store) {
    this.store = store;
    disk.get(SystemTable.META, KEY)
        .ifPresent(value -> versions = supported(ClusterVersions.decode(value)));
  }

  /** Removes the versions of another cluster from {@code store}. */
  static void clear(KvStore store) {
    store.putTable(SystemTable.META, KEY, null);
  }

  ClusterVersions get() {
    return versions;
  }

  void change(ClusterVersions next) {
    versions = supported(next);
    store.putTable(SystemTable.META, KEY, next.encode());
  }

  /** Stops a member that is too old for its cluster. */
  private static ClusterVersions supported(ClusterVersions versions) {
    Check.that(
        versions.current().compareTo(ClusterVersion.SUPPORTED) <= 0,
        "invalid downgrade: the cluster version is %s, but this member supports %s",
        versions.current(),
        ClusterVersion.SUPPORTED);
    return versions;
  }
}
