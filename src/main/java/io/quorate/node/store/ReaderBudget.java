package io.quorate.node.store;

import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.platform.files.DiskSpace;
import io.quorate.storage.lmdb.LmdbStore;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps long readers from filling the disk. While a reader is open, the store cannot reuse the
 * pages that writes free, so its file grows. The budget bounds the unused pages of the file,
 * whoever has caused them, and so covers all readers and all their attempts together. Beyond it, a
 * reader continues only while the writes fit into the pages that were free when it began. A reader
 * of a replaced store keeps that whole file on the disk, which counts against the same budget. Any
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
  private long replacements;

  /** The budget of {@code store}, whose free pages {@code space} counts from now on. */
  public ReaderBudget(LmdbStore store, DiskSpace space) {
    this.store = store;
    this.space = space;
    space.countFreePages(() -> store.pages().freeBytes());
  }

  /** The deleted file of a store, which the readers that were open at the time share. */
  private record ReplacedFile(long number, long bytes) {}

  /** The share of one reader. */
  public final class Claim implements AutoCloseable {
    private final Runnable end;
    private final LmdbStore.Pages begin = store.pages();
    private long writtenBytes;
    private @Nullable ReplacedFile held;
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

    private void revoke() {
      isRevoked = true;
      close();
      end.run();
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

  /** Charges the file of {@code bytes} that another one has just replaced to its readers. */
  void replaced(long bytes) {
    ReplacedFile file = new ReplacedFile(++replacements, bytes);
    claims.stream().filter(claim -> claim.held == null).forEach(claim -> claim.held = file);
    beforeWrite(() -> 0);
  }

  /** Ends the readers for which the next write, of about {@code bytes}, leaves no room. */
  void beforeWrite(LongSupplier bytes) {
    if (claims.isEmpty()) {
      return;
    }
    long next = bytes.getAsLong();
    LmdbStore.Pages now = store.pages();
    List<ReplacedFile> files =
        claims.stream().flatMap(claim -> Stream.ofNullable(claim.held)).distinct().toList();
    long heldBytes = files.stream().mapToLong(ReplacedFile::bytes).sum();
    long room = space.readerBytesMax(store.copyBytes(), heldBytes) - now.freeBytes() - next;
    // The oldest first. Unlike pages, these files return their space.
    for (ReplacedFile file : files) {
      if (heldBytes > room) {
        heldBytes -= file.bytes();
        claims.stream().filter(claim -> file.equals(claim.held)).forEach(Claim::revoke);
      }
    }
    boolean isUsed = room < 0;
    for (Claim claim : claims) {
      claim.writtenBytes += next;
      if (isUsed && claim.growsTheFile(now)) {
        claim.revoke();
      }
    }
  }
}
