package io.quorate.platform.files;

import io.quorate.platform.os.CFunction;
import io.quorate.platform.os.OperatingSystem;
import io.quorate.platform.threads.Daemons;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Asks the kernel to read mapped pages in the background, with {@code posix_madvise}. No read waits
 * until that function is linked: another thread does so, and until then no advice is given. Any
 * thread.
 */
public final class Madvise {
  /** No machine has smaller pages, in bytes. */
  private static final int PAGE_BYTES_MIN = 4 << 10;

  private static final int POSIX_MADV_WILLNEED = 3;

  /** Linux cuts a call to the read-ahead of the device, of which this is the default. */
  private static final long CALL_BYTES_MAX = 128 << 10;

  private record Linked(CFunction advise, long pageBytes) {}

  private static final AtomicBoolean IS_WANTED = new AtomicBoolean();

  /** Stays null on a system without the function. */
  private static volatile @Nullable Linked linked;

  private Madvise() {}

  /** The size of a page of this machine, in bytes. The first call may take a tenth of a second. */
  public static long pageBytes() {
    return OperatingSystem.WINDOWS.isCurrent()
        ? PAGE_BYTES_MIN
        : (int) CFunction.named("getpagesize").call();
  }

  /** Whether the pages of this machine are known to have at least {@code bytes}. Never waits. */
  public static boolean hasPagesOf(int bytes) {
    if (bytes <= PAGE_BYTES_MIN) {
      return true;
    }
    Linked known = linked();
    return known != null && bytes <= known.pageBytes();
  }

  /**
   * Begins to read the pages of {@code bytes} bytes at {@code address}, unless they are in memory.
   * This is harmless at any address.
   *
   * @return whether the kernel has taken the advice for all of them
   */
  public static boolean willNeed(long address, long bytes) {
    Linked known = linked();
    if (known == null) {
      return false;
    }
    long end = address + bytes;
    boolean taken = true;
    for (long at = address & -known.pageBytes(); at < end; at += CALL_BYTES_MAX) {
      long length = Math.min(CALL_BYTES_MAX, end - at);
      taken &= (int) known.advise().call(at, length, POSIX_MADV_WILLNEED) == 0;
    }
    return taken;
  }

  private static @Nullable Linked linked() {
    Linked known = linked;
    if (known == null && !OperatingSystem.WINDOWS.isCurrent() && !IS_WANTED.getAndSet(true)) {
      Daemons.start("quorate-link", Madvise::link);
    }
    return known;
  }

  private static void link() {
    try {
      linked = new Linked(CFunction.named("posix_madvise"), pageBytes());
    } catch (LinkageError unavailable) {
      // Reads are correct without advice.
    }
  }
}
