package io.quorate.storage.lmdb;

import com.kenai.jffi.MemoryIO;
import io.quorate.storage.sort.RowSorter;
import java.nio.ByteBuffer;
import java.util.Comparator;
import jnr.ffi.Pointer;
import org.lmdbjava.BufferProxy;
import org.lmdbjava.ByteBufferProxy;
import org.lmdbjava.DbiFlagSet;

/**
 * Chooses how LMDB's memory is exposed as buffers. The fast way points one buffer at each row in
 * turn. It needs {@code --add-opens} for {@code java.nio} and {@code sun.nio.ch}, with which our
 * own processes are started. A program that embeds a member may run without these flags: then JNI
 * makes a buffer for each row, which allocates more.
 */
final class BufferProxies {
  private static final MemoryIO MEMORY = MemoryIO.getInstance();

  private BufferProxies() {}

  /** The address of the first remaining byte of a direct buffer. */
  static long address(ByteBuffer buffer) {
    return MEMORY.getDirectBufferAddress(buffer) + buffer.position();
  }

  /** A buffer over memory that is not the JVM's. */
  static ByteBuffer at(long address, int bytes) {
    return MEMORY.newDirectByteBuffer(address, bytes);
  }

  /** The fastest proxy that the flags of this JVM allow. */
  static BufferProxy<ByteBuffer> proxy() {
    return isOpen("java.nio") && isOpen("sun.nio.ch")
        ? ByteBufferProxy.PROXY_OPTIMAL
        : new JniBufferProxy();
  }

  private static boolean isOpen(String javaPackage) {
    return Object.class.getModule().isOpen(javaPackage, ByteBufferProxy.class.getModule());
  }

  /** Makes a new buffer for each key and value that LMDB returns. Thread-safe. */
  static final class JniBufferProxy extends BufferProxy<ByteBuffer> {
    /** The buffer before LMDB has returned anything. */
    private static final ByteBuffer NOTHING = ByteBuffer.allocateDirect(0);

    @Override
    protected ByteBuffer allocate() {
      return NOTHING;
    }

    @Override
    protected void deallocate(ByteBuffer buffer) {
      // The memory belongs to LMDB.
    }

    @Override
    protected byte[] getBytes(ByteBuffer buffer) {
      byte[] bytes = new byte[buffer.remaining()];
      buffer.get(buffer.position(), bytes);
      return bytes;
    }

    @Override
    public Comparator<ByteBuffer> getComparator(DbiFlagSet flags) {
      return RowSorter.UNSIGNED;
    }

    @Override
    protected boolean containsPrefix(ByteBuffer buffer, ByteBuffer prefix) {
      int difference = buffer.mismatch(prefix);
      return difference < 0 || difference == prefix.remaining();
    }

    // The base class is not annotated; null means that no key follows all with the prefix.
    @SuppressWarnings("NullAway")
    @Override
    protected ByteBuffer prefixSuccessor(ByteBuffer prefix) {
      byte[] bytes = getBytes(prefix);
      for (int last = bytes.length - 1; last >= 0; last--) {
        if (++bytes[last] != 0) {
          return ByteBuffer.allocateDirect(last + 1).put(bytes, 0, last + 1).flip();
        }
      }
      return null;
    }

    @Override
    protected Pointer in(ByteBuffer buffer, Pointer struct) {
      return in(buffer, buffer.remaining(), struct);
    }

    // The base class is not annotated; null means that there is nothing to free.
    @SuppressWarnings("NullAway")
    @Override
    protected Pointer in(ByteBuffer buffer, int size, Pointer struct) {
      if (!buffer.isDirect()) {
        throw new IllegalArgumentException("LMDB needs a direct buffer");
      }
      long address = struct.address();
      MEMORY.putLong(address + STRUCT_FIELD_OFFSET_SIZE, size);
      MEMORY.putLong(address + STRUCT_FIELD_OFFSET_DATA, address(buffer));
      return null;
    }

    @Override
    protected ByteBuffer out(ByteBuffer buffer, Pointer struct) {
      long address = struct.address();
      int size = Math.toIntExact(MEMORY.getLong(address + STRUCT_FIELD_OFFSET_SIZE));
      return size == 0 ? NOTHING : at(MEMORY.getLong(address + STRUCT_FIELD_OFFSET_DATA), size);
    }
  }
}
