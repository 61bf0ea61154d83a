package io.quorate.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Ancestry;
import io.quorate.base.Ancestry.Fork;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.Membership;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.SystemTable;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.core.statemachine.ReplicatedLease;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.storage.lmdb.LmdbStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestoredStoreTest {
  private static final Bytes ID = Bytes.ofLong(7);

  @TempDir Path dir;

  @Test
  void leasesRestartWithTheirFullTtl() throws IOException {
    KvStore saved = new KvStore(KvStore.FIRST_REVISION, KvStore.NEVER_COMPACTED, 0);
    saved.putTable(
        SystemTable.LEASE, ID, new ByteWriter(8).putVarLong(330).putVarLong(20).toBytes());
    try (LmdbStore disk = new LmdbStore(dir, InitialStore.MAP_BYTES)) {
      disk.replaceMembership(
          saved.switchMemtable(), new StoreMeta(9, 2, 1, -1, 0, Membership.of(Set.of(1L))));
    }
    ClusterMember member = new ClusterMember(1, "m1", List.of("http://m1:2380"), List.of(), false);
    RestoredStore.bootstrap(
        dir,
        List.of(member),
        (revision, _) ->
            new Fork(1, 1, 2, revision, revision, Instant.EPOCH, Ancestry.Cause.RESTORE));
    try (LmdbStore disk = new LmdbStore(dir, InitialStore.MAP_BYTES);
        DiskView view = disk.openView()) {
      assertThat(ReplicatedLease.decode(7, view.get(SystemTable.LEASE, ID).orElseThrow()))
          .isEqualTo(new ReplicatedLease(7, 330, 0));
    }
  }
}
