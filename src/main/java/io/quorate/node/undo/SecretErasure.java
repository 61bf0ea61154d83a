package io.quorate.node.undo;

import io.quorate.base.Bytes;
import io.quorate.base.Encryption;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.core.undo.Reencryptions;
import io.quorate.core.undo.Retired;
import io.quorate.core.undo.UndoView;
import io.quorate.storage.lmdb.LmdbStore;
import io.quorate.storage.undo.UndoDirectory;
import io.quorate.storage.values.ObjectKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/**
 * What a defragmentation erases from the undo history: every value that is not known to be no
 * secret, and the earlier forms of objects that were encrypted anew during a gap. Blocks.
 */
public final class SecretErasure {
  private SecretErasure() {}

  /**
   * Erases them beside the {@code store} in {@code storeDir}, which no member uses.
   *
   * @return how many values it has erased
   */
  public static long run(Path storeDir, long cluster, LmdbStore store) throws IOException {
    long compacted = store.meta() == null ? 0 : Objects.requireNonNull(store.meta()).compacted();
    UndoDirectory directory =
        new UndoDirectory(storeDir.resolve(UndoHistory.DIRECTORY), cluster, () -> {});
    directory.load(compacted);
    return run(directory, store, compacted);
  }

  static long run(UndoDirectory directory, LmdbStore store, long compacted) throws IOException {
    List<UndoView.Gap> gaps = new UndoView(directory.files(), compacted, List.of()).gapsAfter(0);
    long unseen = gaps.isEmpty() ? 0 : gaps.getLast().last();
    long erased =
        directory.erase(
            KeyRange.prefix(Bytes.EMPTY),
            entry -> mayBeSecret(entry) || (entry.until() <= unseen && isReencrypted(entry, store)),
            file -> directory.isCleared(file) && file.span().from().main() > unseen);
    directory.files().forEach(directory::markCleared);
    return erased;
  }

  /** Only ciphertext of kube-apiserver, and its objects other than Secrets, are known not to be. */
  static boolean mayBeSecret(Retired entry) {
    Bytes value = entry.value().get();
    if (value.isEmpty() || Encryption.of(value).isPresent()) {
      return false;
    }
    ObjectKind kind = ObjectKind.of(value);
    return !kind.isObject() || kind.isSecret();
  }

  private static boolean isReencrypted(Retired entry, LmdbStore store) {
    try (DiskView view = store.openView()) {
      RevisionRow now = view.newest(entry.key(), false);
      return now != null
          && now.kv().createRevision() == entry.kv().createRevision()
          && Reencryptions.encryptionAt(view, now.revision())
              .filter(current -> current.differsFromThatOf(entry.value().get()))
              .isPresent();
    }
  }
}
