package io.quorate.platform.files;

import com.kenai.jffi.CallContext;
import com.kenai.jffi.Invoker;
import com.kenai.jffi.Library;
import com.kenai.jffi.PageManager;
import com.kenai.jffi.Type;

/**
 * Asks the kernel to read mapped pages in the background, with {@code posix_madvise}. It calls jffi
 * itself, since jnr-ffi would generate code during the first such read. The native library of jffi
 * must be loaded. Any thread.
 */
public final class Madvise {
  private static final int POSIX_MADV_WILLNEED = 3;

  /** Linux cuts a call to the read-ahead of the device, of which this is the default. */
  private static final long CALL_BYTES_MAX = 128 << 10;

  /** The size of a page of this machine, in bytes. */
  public static final long PAGE_BYTES = PageManager.getInstance().pageSize();

  /** Zero on a system without this function. */
  private static final long FUNCTION = Library.getDefault().getSymbolAddress("posix_madvise");

  private static final CallContext SIGNATURE =
      new CallContext(Type.SINT, Type.POINTER, Type.ULONG, Type.SINT);

  private Madvise() {}

  /**
   * Begins to read the pages of {@code bytes} bytes at {@code address}, unless they are in memory.
   * This is harmless at any address.
   *
   * @return whether the kernel has taken the advice for all of them
   */
  public static boolean willNeed(long address, long bytes) {
    if (FUNCTION == 0) {
      return false;
    }
    long end = address + bytes;
    boolean taken = true;
    for (long at = address & -PAGE_BYTES; at < end; at += CALL_BYTES_MAX) {
      long length = Math.min(CALL_BYTES_MAX, end - at);
      long error =
          Invoker.getInstance().invokeN3(SIGNATURE, FUNCTION, at, length, POSIX_MADV_WILLNEED);
      taken &= (int) error == 0;
    }
    return taken;
  }
}
