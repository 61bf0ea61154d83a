package io.quorate.storage.lmdb;

import static io.quorate.core.mvcc.KvOps.deleteOf;
import static io.quorate.core.mvcc.KvOps.putOf;

import io.quorate.base.Bytes;
import io.quorate.base.Membership;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.KvStoreHarness;
import io.quorate.core.mvcc.SystemTable;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.core.statemachine.StoreMeta;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/** Snapshot files of a member with some history. */
public final class SnapshotFixtures {
  /** The newest revision of the snapshot. */
  public static final long REVISION = 7;

  /** The number of keys at that revision. */
  public static final long KEYS = 3;

  /** A key that is too long for table {@code keys}. */
  public static final String LONG_KEY = "l".repeat(600);

  /** A lease of the snapshot. */
  public static final long LEASE = 7;

  /** The applied index of the member. */
  private static final long APPLIED = 4711;

  private static final long TERM = 12;

  private SnapshotFixtures() {}

  /** Writes a snapshot to {@code file}; {@code dir} is for its store. */
  public static Path save(Path dir, Path file) throws IOException {
    Files.createDirectories(dir);
    try (LmdbDisk disk = new LmdbDisk(dir)) {
      fill(disk);
      try (SnapshotPages pages = disk.store().openSnapshot()) {
        return withDigest(file, bytes(pages));
      }
    }
  }

  /** All that {@code pages} have left. */
  static byte[] bytes(SnapshotPages pages) throws IOException {
    byte[] all = new byte[Math.toIntExact(pages.remaining())];
    pages.read(all);
    return all;
  }

  private static void fill(LmdbDisk disk) {
    KvStoreHarness harness = new KvStoreHarness(disk);
    harness.write(putOf("a", "old"));
    harness.write(putOf("a", "new"));
    harness.write(putOf("b", "x".repeat(RowCodec.VALUE_INLINE_BYTES_MAX + 1)));
    harness.write(putOf(LONG_KEY, "long"));
    harness.write(putOf("gone", "soon"));
    harness.write(deleteOf("gone"));
    harness.flush();
    KvStore rest = new KvStore(REVISION, KvStore.NEVER_COMPACTED, 0);
    for (long id : new long[] {1, 2, 3}) {
      ClusterMember member =
          new ClusterMember(id, "old" + id, List.of("http://o:" + id), List.of("c"), false);
      rest.putTable(SystemTable.MEMBER, Bytes.ofLong(id), member.encode());
    }
    rest.putTable(SystemTable.MEMBER, Bytes.ofLong(4), Bytes.wrap(new byte[1]));
    rest.putTable(SystemTable.LEASE, Bytes.ofLong(LEASE), Bytes.wrap(new byte[] {60, 30}));
    rest.putTable(SystemTable.META, MetaRows.INSTALLED, Bytes.ofLong(APPLIED));
    disk.store()
        .writeCheckpoint(
            rest.switchMemtable(),
            new StoreMeta(
                APPLIED,
                TERM,
                REVISION,
                KvStore.NEVER_COMPACTED,
                99,
                Membership.of(Set.of(1L, 2L, 3L))));
  }

  /**
   * Alters the first byte of a value. Unused parts of pages may have copies of it, which are
   * altered as well.
   */
  public static byte[] withAlteredValue(byte[] store) {
    String all = new String(store, StandardCharsets.ISO_8859_1);
    return all.replace("xxxxxxxx", "yxxxxxxx").getBytes(StandardCharsets.ISO_8859_1);
  }

  /** Writes {@code store} to {@code file}, padded and with its digest. */
  public static Path withDigest(Path file, byte[] store) throws IOException {
    byte[] padded = Arrays.copyOf(store, (store.length + 511) / 512 * 512);
    try {
      byte[] digest = MessageDigest.getInstance("SHA-256").digest(padded);
      byte[] all = Arrays.copyOf(padded, padded.length + digest.length);
      System.arraycopy(digest, 0, all, padded.length, digest.length);
      return Files.write(file, all);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
