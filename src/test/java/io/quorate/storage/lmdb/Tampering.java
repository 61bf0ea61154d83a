package io.quorate.storage.lmdb;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.core.statemachine.StoreMeta;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.BiConsumer;
import org.lmdbjava.Dbi;
import org.lmdbjava.Env;
import org.lmdbjava.Txn;

/** Corrupts single rows of a store, with and without their checksums. */
public final class Tampering {
  // Offsets within a node of LMDB's B+ tree: the size of the key and the flags precede the key,
  // little-endian.
  private static final int NODE_HEAD_BYTES = 8;
  private static final int KEY_SIZE_BEFORE = 2;
  private static final int FLAGS_BEFORE = 4;
  private static final int DUPLICATES = 4;

  private static final int MAGIC_AT = 16;

  private Tampering() {}

  /**
   * Replaces the value in the newest row of {@code key}, with a correct checksum.
   *
   * @param store the directory of a store that is not open and was never defragmented
   * @param inKeys whether to change the row in table {@code keys}, too, and not only in {@code
   *     revs}
   */
  public static void replace(Path store, String key, String value, boolean inKeys) {
    LmdbGeneration generation = new LmdbGeneration(store.resolve("gen-1"), LmdbDisk.MAP_BYTES);
    generation.retain();
    RevisionRow row;
    try (DiskView view = generation.view()) {
      row = view.newest(Bytes.utf8(key));
    }
    MvccKeyValue kv = row.kv();
    MvccKeyValue other =
        new MvccKeyValue(
            kv.key(),
            kv.createRevision(),
            kv.modRevision(),
            kv.version(),
            Bytes.utf8(value),
            kv.lease());
    RevisionRow changed = new RevisionRow(other, row.sub(), row.previous());
    RowCodec codec = new RowCodec();
    LmdbKeys keys = new LmdbKeys();
    try (Txn<ByteBuffer> txn = generation.env().txnWrite()) {
      ByteBuffer revision = keys.ofRevision(row.revision());
      generation.revs().put(txn, revision, codec.encode(revision, changed, true, true));
      if (inKeys) {
        ByteBuffer lmdbKey = keys.ofKey(kv.key());
        generation.keys().put(txn, lmdbKey, codec.encode(lmdbKey, changed, false, true));
      }
      txn.commit();
    }
    generation.release();
  }

  /** Removes a short {@code key} from table {@code keys}, in a store as for {@link #replace}. */
  public static void removeKey(Path store, String key) {
    change(store, (lmdb, txn) -> lmdb.keys().delete(txn, new LmdbKeys().ofKey(Bytes.utf8(key))));
  }

  /** Breaks the checksum of a short {@code key} in table {@code keys}. */
  public static void damageKey(Path store, String key) {
    change(store, (lmdb, txn) -> flip(lmdb.keys(), txn, new LmdbKeys().ofKey(Bytes.utf8(key))));
  }

  /** Breaks the checksum of a row in table {@code revs}. */
  public static void damageRevision(Path store, Revision revision) {
    change(store, (lmdb, txn) -> flip(lmdb.revs(), txn, new LmdbKeys().ofRevision(revision)));
  }

  static void flip(Dbi<ByteBuffer> table, Txn<ByteBuffer> txn, ByteBuffer key) {
    ByteBuffer found = table.get(txn, key);
    ByteBuffer row = ByteBuffer.allocateDirect(found.remaining()).put(found).flip();
    table.put(txn, key, row.put(row.limit() - 1, (byte) ~row.get(row.limit() - 1)));
  }

  static void change(Path store, BiConsumer<LmdbGeneration, Txn<ByteBuffer>> change) {
    LmdbGeneration generation = new LmdbGeneration(current(store), LmdbDisk.MAP_BYTES);
    try (Txn<ByteBuffer> txn = generation.env().txnWrite()) {
      change.accept(generation, txn);
      txn.commit();
    }
    generation.release();
  }

  /**
   * Sets the flag {@code F_DUPDATA} of a row, which our tables never use. LMDB crashes the process
   * when it reads the row.
   *
   * @param generation the directory of LMDB's file, which is not open
   * @return the number of copies of the row
   */
  public static int setDuplicatesFlag(Path generation, long main) throws IOException {
    Path file = generation.resolve("data.mdb");
    byte[] bytes = Files.readAllBytes(file);
    ByteBuffer key = new LmdbKeys().ofRevision(new Revision(main, 0));
    byte[] wanted = new byte[key.remaining()];
    key.get(wanted);
    int found = 0;
    for (int at = NODE_HEAD_BYTES; at + wanted.length <= bytes.length; at++) {
      if (bytes[at - KEY_SIZE_BEFORE] == wanted.length
          && Arrays.equals(bytes, at, at + wanted.length, wanted, 0, wanted.length)) {
        bytes[at - FLAGS_BEFORE] |= DUPLICATES;
        found++;
      }
    }
    Files.write(file, bytes);
    return found;
  }

  /** The size of the pages of a store that is not open. */
  public static int pageBytes(Path store) {
    LmdbGeneration generation = new LmdbGeneration(current(store), LmdbDisk.MAP_BYTES);
    generation.release();
    return generation.pageBytes();
  }

  private static Path current(Path store) {
    try {
      return GenerationDirs.current(store);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Damages the first page, so that the store cannot be opened. */
  public static void flipMagic(Path store) throws IOException {
    Path file = LmdbStore.file(store);
    byte[] bytes = Files.readAllBytes(file);
    bytes[MAGIC_AT] ^= 1;
    Files.write(file, bytes);
  }

  /** Whether the open store in the directory {@code store} has split a value. */
  public static boolean hasPieces(Path store) {
    LmdbGeneration lmdb =
        LmdbGeneration.OPEN.stream().filter(each -> each.dir().startsWith(store)).findAny().get();
    try (Txn<ByteBuffer> txn = lmdb.env().txnRead()) {
      return new ValuePieces(lmdb, new LmdbKeys(), (address, bytes) -> {}).exist(txn);
    }
  }

  /** Closes the store and its copies as the end of a process does. Nothing may use them again. */
  public static void abandon(Path store) {
    for (LmdbGeneration generation : LmdbGeneration.OPEN) {
      while (generation.dir().startsWith(store) && LmdbGeneration.OPEN.contains(generation)) {
        try {
          generation.release();
        } catch (Env.EnvInUseException readersAreOpen) {
          closeDespiteReaders(generation.env());
        }
      }
    }
  }

  /** A process that ends does not close its transactions, for which lmdbjava has no method. */
  private static void closeDespiteReaders(Env<?> env) {
    try {
      Field transactions = Env.class.getDeclaredField("txnCounter");
      Constructor<?> none = transactions.getType().getDeclaredConstructor();
      AccessibleObject.setAccessible(new AccessibleObject[] {transactions, none}, true);
      transactions.set(env, none.newInstance());
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("lmdbjava counts its transactions differently", e);
    }
    env.close();
  }

  /** The size of the replaced files of {@code store}, which are deleted but still open. */
  public static long replacedBytes(Path store) {
    return LmdbGeneration.OPEN.stream()
        .filter(generation -> generation.dir().startsWith(store))
        .filter(generation -> !Files.exists(generation.file()))
        .mapToLong(LmdbGeneration::fileBytes)
        .sum();
  }

  /** Changes the digest, as if an entry had had another effect than on the other members. */
  public static void changeDigest(Path store) throws IOException {
    try (LmdbStore disk = new LmdbStore(store, LmdbDisk.MAP_BYTES)) {
      StoreMeta meta = disk.meta();
      disk.writeCheckpoint(
          new KvStore(1, KvStore.NEVER_COMPACTED, 0).switchMemtable(),
          new StoreMeta(
              meta.appliedIndex(),
              meta.appliedTerm(),
              meta.revision(),
              meta.compacted(),
              meta.digest() + 1,
              meta.membership()));
    }
  }
}
