package io.quorate.platform.files;

import io.quorate.platform.os.OperatingSystem;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Reads a large file past the page cache (O_DIRECT), on Linux and if its file system can do that.
 * The cache then keeps what others read, and the kernel need not free it again, for which every
 * fsync waits. Not thread-safe; blocks.
 */
public final class UncachedFile implements AutoCloseable {
  /** The size of a read, in bytes. */
  public static final int BLOCK_BYTES = 1 << 20;

  private final FileChannel channel;
  private final ByteBuffer block;

  private UncachedFile(FileChannel channel, int alignmentBytes) {
    this.channel = channel;
    this.block =
        ByteBuffer.allocateDirect(BLOCK_BYTES + alignmentBytes)
            .alignedSlice(alignmentBytes)
            .slice(0, BLOCK_BYTES);
  }

  /** Opens {@code path}, which is not empty. */
  public static UncachedFile open(Path path) throws IOException {
    // On Windows, the JDK never closes the second handle that it opens for direct I/O.
    if (OperatingSystem.LINUX.isCurrent()) {
      try {
        long alignmentBytes = Files.getFileStore(path).getBlockSize();
        if (alignmentBytes <= BLOCK_BYTES && Long.bitCount(alignmentBytes) == 1) {
          return openDirect(path, (int) alignmentBytes);
        }
      } catch (IOException | ReflectiveOperationException | UnsupportedOperationException e) {
        // The file system keeps files in memory, or a chroot does not list its mount.
      }
    }
    return new UncachedFile(FileChannel.open(path, StandardOpenOption.READ), 1);
  }

  private static UncachedFile openDirect(Path path, int alignmentBytes)
      throws IOException, ReflectiveOperationException {
    // By name, since javac has a warning for this class that cannot be suppressed.
    Object direct =
        Class.forName("com.sun.nio.file.ExtendedOpenOption").getField("DIRECT").get(null);
    FileChannel channel = FileChannel.open(path, StandardOpenOption.READ, (OpenOption) direct);
    try {
      UncachedFile file = new UncachedFile(channel, alignmentBytes);
      // Some file systems refuse only this.
      file.read(0);
      return file;
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  /**
   * Reads {@link #BLOCK_BYTES} from {@code at} on, a multiple of them, or up to the end of the
   * file. The next call overwrites the result.
   */
  public ByteBuffer read(long at) throws IOException {
    // Before the read, since the file may grow at any time. It may also lose an unused end.
    long expected = Math.min(BLOCK_BYTES, channel.size() - at);
    int read = channel.read(block.clear(), at);
    if (Math.max(0, read) < Math.min(expected, channel.size() - at)) {
      throw new EOFException("the file ends at " + (at + Math.max(0, read)));
    }
    return block.flip();
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
