package io.quorate.platform.files;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.quorate.base.WaitLimit;
import io.quorate.platform.os.CFunction;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The Unix datagram socket on which a part of systemd listens. */
public final class UnixListener implements AutoCloseable {
  private static final int MESSAGE_BYTES_MAX = 4_096;
  private static final int CONTROL_BYTES = 24;

  private final int socket = (int) CFunction.named("socket").call(1, 2, 0);

  /** Listens at {@code path}; the address of an abstract socket begins with a zero. */
  public UnixListener(String path) {
    byte[] name = path.getBytes(StandardCharsets.UTF_8);
    ByteBuffer address = ByteBuffer.allocate(Short.BYTES + name.length);
    address.order(ByteOrder.nativeOrder()).putShort((short) 1).put(name);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment copy = arena.allocateFrom(JAVA_BYTE, address.array());
      CFunction.named("bind").checked(socket, copy.address(), copy.byteSize());
    } catch (IOException e) {
      throw new IllegalStateException("cannot listen at " + path, e);
    }
  }

  /** Waits for the next message, or for the content of a file that is passed instead of one. */
  public String receive() throws Exception {
    return CompletableFuture.supplyAsync(
            () -> {
              try (Arena arena = Arena.ofConfined()) {
                return receiveNow(arena);
              } catch (IOException e) {
                throw new java.io.UncheckedIOException(e);
              }
            })
        .get(WaitLimit.SECONDS, TimeUnit.SECONDS);
  }

  private String receiveNow(Arena arena) throws IOException {
    MemorySegment message = arena.allocate(MESSAGE_BYTES_MAX);
    MemorySegment control = arena.allocate(CONTROL_BYTES, Long.BYTES);
    MemorySegment part = arena.allocateFrom(JAVA_LONG, message.address(), MESSAGE_BYTES_MAX);
    MemorySegment header =
        arena.allocateFrom(JAVA_LONG, 0, 0, part.address(), 1, control.address(), CONTROL_BYTES, 0);
    int bytes = CFunction.named("recvmsg").checked(socket, header.address(), 0);
    if (header.get(JAVA_LONG, 40) == 0) {
      return new String(message.asSlice(0, bytes).toArray(JAVA_BYTE), StandardCharsets.UTF_8);
    }
    int file = control.get(JAVA_INT, 16);
    String content = Files.readString(Path.of("/proc/self/fd/" + file));
    CFunction.named("close").call(file);
    return content;
  }

  @Override
  public void close() {
    CFunction.named("close").call(socket);
  }
}
