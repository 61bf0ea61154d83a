package io.quorate.node.store;

import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.platform.files.DiskSpace;
import io.quorate.storage.lmdb.LmdbStore;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;

/**
 * Keeps long readers from filling the disk. While a reader is open, the store cannot reuse the
 * pages that writes free, so its file grows. The budget bounds the unused pages of the file,
 * whoever has caused them, and so covers all readers and all their attempts together. Beyond it, a
 * reader continues only while the writes fit into the pages that were free when it began. Any
 * thread.
 */
public final class ReaderBudget {
  /** Why a reader was ended. */
  public static final String USED =
      "the writes during this read would fill the disk; read faster, write less, or add disk space";

  /** The writes are an estimate, so they may take only this part of the free pages. */
  private static final double REUSED_SHARE = 0.75;

  private final LmdbStore store;
  private final DiskSpace space;
  private final List<Claim> claims = new CopyOnWriteArrayList<>();

  /** The budget of {@code store}, whose free pages {@code space} counts from now on. */
  public ReaderBudget(LmdbStore store, DiskSpace space) {
    this.store = store;
    this.space = space;
    space.countFreePages(() -> store.pages().freeBytes());
  }

  /** The share of one reader. */
  public final class Claim implements AutoCloseable {
    private final Runnable end;
    private final LmdbStore.Pages begin = store.pages();
    private long writtenBytes;
    private volatile boolean isRevoked;

    private Claim(Runnable end) {
      this.end = end;
    }

    /** Whether the reader must end. */
    public boolean isRevoked() {
      return isRevoked;
    }

    /** Throws if it must. */
    public void check() {
      if (isRevoked) {
        throw new EtcdException(EtcdError.Code.RESOURCE_EXHAUSTED, "etcdserver: " + USED);
      }
    }

    private boolean growsTheFile(LmdbStore.Pages now) {
      return now.fileBytes() > begin.fileBytes() || writtenBytes > begin.freeBytes() * REUSED_SHARE;
    }

    @Override
    public void close() {
      claims.remove(this);
    }
  }

  /**
   * Registers a reader that has just opened its view. The caller closes the claim.
   *
   * @param end closes that view, on the thread that writes the store
   */
  public Claim open(Runnable end) {
    Claim claim = new Claim(end);
    claims.add(claim);
    return claim;
  }

  /** Ends the readers for which the next write, of about {@code bytes}, leaves no room. */
  void beforeWrite(LongSupplier bytes) {
    if (claims.isEmpty()) {
      return;
    }
    long next = bytes.getAsLong();
    LmdbStore.Pages now = store.pages();
    boolean isUsed = now.freeBytes() + next > space.freePageBytesMax(store.copyBytes());
    for (Claim claim : claims) {
      claim.writtenBytes += next;
      if (isUsed && claim.growsTheFile(now)) {
        claim.isRevoked = true;
        claim.close();
        claim.end.run();
      }
    }
  }
}
