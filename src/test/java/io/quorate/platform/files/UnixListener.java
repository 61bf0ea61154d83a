package io.quorate.platform.files;

import io.quorate.base.WaitLimit;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import jnr.ffi.LibraryLoader;
import jnr.ffi.Memory;
import jnr.ffi.Pointer;
import jnr.ffi.Runtime;
import jnr.ffi.annotations.In;

/** The Unix datagram socket on which a part of systemd listens. */
public final class UnixListener implements AutoCloseable {
  /** The calls of the C library; public since jnr-ffi implements it. */
  public interface CLibrary {
    int socket(int domain, int type, int protocol);

    int bind(int socket, @In byte[] address, int addressBytes);

    long recvmsg(int socket, Pointer header, int flags);

    int close(int file);
  }

  private static final int MESSAGE_BYTES_MAX = 4_096;
  private static final int CONTROL_BYTES = 24;

  private final CLibrary library = LibraryLoader.create(CLibrary.class).load("c");
  private final Runtime runtime = Runtime.getRuntime(library);
  private final int socket = library.socket(1, 2, 0);

  /** Listens at {@code path}; the address of an abstract socket begins with a zero. */
  public UnixListener(String path) {
    byte[] name = path.getBytes(StandardCharsets.UTF_8);
    ByteBuffer address = ByteBuffer.allocate(Short.BYTES + name.length);
    address.order(ByteOrder.nativeOrder()).putShort((short) 1).put(name);
    if (library.bind(socket, address.array(), address.capacity()) != 0) {
      throw new IllegalStateException("cannot listen at " + path);
    }
  }

  /** Waits for the next message, or for the content of a file that is passed instead of one. */
  public String receive() throws Exception {
    return CompletableFuture.supplyAsync(
            () -> {
              try {
                return receiveNow();
              } catch (IOException e) {
                throw new java.io.UncheckedIOException(e);
              }
            })
        .get(WaitLimit.SECONDS, TimeUnit.SECONDS);
  }

  private String receiveNow() throws IOException {
    Pointer message = Memory.allocateDirect(runtime, MESSAGE_BYTES_MAX, true);
    Pointer control = Memory.allocateDirect(runtime, CONTROL_BYTES, true);
    Pointer part = Memory.allocateDirect(runtime, 16, true);
    part.putPointer(0, message);
    part.putLong(8, MESSAGE_BYTES_MAX);
    Pointer header = Memory.allocateDirect(runtime, 56, true);
    header.putPointer(16, part);
    header.putLong(24, 1);
    header.putPointer(32, control);
    header.putLong(40, CONTROL_BYTES);
    byte[] bytes = new byte[(int) library.recvmsg(socket, header, 0)];
    if (header.getLong(40) == 0) {
      message.get(0, bytes, 0, bytes.length);
      return new String(bytes, StandardCharsets.UTF_8);
    }
    int file = control.getInt(16);
    String content = Files.readString(Path.of("/proc/self/fd/" + file));
    library.close(file);
    return content;
  }

  @Override
  public void close() {
    library.close(socket);
  }
}
