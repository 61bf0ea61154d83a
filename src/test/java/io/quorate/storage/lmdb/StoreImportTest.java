package io.quorate.storage.lmdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.base.Membership;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.core.mvcc.SystemTable;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.testkit.Folders;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreImportTest {
  private static final int ROUNDS = 20;

  @TempDir Path dir;

  private static RevisionRow row(long revision) {
    Bytes key = Bytes.utf8("k" + revision);
    return new RevisionRow(
        new MvccKeyValue(key, revision, revision, 1, Bytes.utf8("v"), 0), 0, null);
  }

  private static List<StoreImport.TableRow> state(long index) {
    StoreMeta meta = new StoreMeta(index, 2, index, -1, 0, Membership.of(Set.of(1L)));
    return List.of(new StoreImport.TableRow(MetaRows.STATE, meta.encode(false, false)));
  }

  private List<String> left() throws IOException {
    return Folders.names(dir).stream().filter(name -> name.contains("-")).toList();
  }

  @Test
  void replacesTheStoreInOneStep() throws IOException {
    try (LmdbStore store = new LmdbStore(dir, LmdbDisk.MAP_BYTES)) {
      StoreImport content = store.imports().begin();
      content.add(SystemTable.META, state(9));
      content.add(row(2));
      content.add(row(3));
      content.finish();
      assertThat(store.meta()).isNull();
      store.install(content);
      assertThat(store.meta().appliedIndex()).isEqualTo(9);
      assertThat(store.isJustInstalled()).isTrue();
      try (DiskView view = store.openView()) {
        assertThat(view.newest(Bytes.utf8("k3")).kv().value().bytes()).isEqualTo(Bytes.utf8("v"));
      }
      assertThat(left()).containsExactly("gen-2");
    }
  }

  @Test
  void takesNothingAfterItWasClosed() throws IOException {
    try (LmdbStore store = new LmdbStore(dir, LmdbDisk.MAP_BYTES)) {
      StoreImport content = store.imports().begin();
      content.close();
      assertThatThrownBy(() -> content.add(row(2))).hasMessage("the import was closed");
      assertThatThrownBy(() -> content.add(SystemTable.META, state(9)))
          .hasMessage("the import was closed");
      assertThatThrownBy(content::finish).hasMessage("the import was closed");
      content.close();
      assertThat(left()).containsExactly("gen-1");
    }
  }

  /** The stream of a snapshot may end while one of its chunks is being added. */
  @Test
  void mayBeClosedWhileAnotherThreadAdds() throws Exception {
    try (LmdbStore store = new LmdbStore(dir, LmdbDisk.MAP_BYTES)) {
      for (int round = 0; round < ROUNDS; round++) {
        StoreImport content = store.imports().begin();
        CountDownLatch adding = new CountDownLatch(1 + round);
        CompletableFuture<Void> adder =
            CompletableFuture.runAsync(() -> {
              for (long index = 2; ; index++) {
                content.add(SystemTable.META, state(index));
                adding.countDown();
              }
            });
        adding.await();
        content.close();
        assertThatThrownBy(adder::join)
            .isInstanceOf(CompletionException.class)
            .hasMessageContaining("the import was closed");
      }
      assertThat(left()).containsExactly("gen-1");
    }
  }
}
