package io.quorate.platform.files;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.quorate.platform.os.CFunction;
import io.quorate.platform.os.OperatingSystem;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * Sends datagrams to one Unix socket, such as those of systemd. The JDK has no Unix datagram
 * sockets, so this class calls the C library of Linux, and its exceptions have the texts of that. A
 * receiver that is slow blocks the sender. Not thread-safe.
 */
public final class UnixDatagrams implements AutoCloseable {
  private static final int AF_UNIX = 1;
  private static final int SOCK_DGRAM = 2;
  private static final int SOCK_CLOEXEC = 0x80000;
  private static final int MSG_NOSIGNAL = 0x4000;
  private static final int SOL_SOCKET = 1;
  private static final int SCM_RIGHTS = 1;
  private static final int EMSGSIZE = 90;
  private static final int ENOBUFS = 105;
  private static final int MFD_CLOEXEC = 1;
  private static final int MFD_ALLOW_SEALING = 2;
  private static final int F_ADD_SEALS = 1033;

  /** No more seals, and no change of the size or of the content. */
  private static final int ALL_SEALS = 15;

  // Offsets in the 64-bit layouts of struct msghdr and struct cmsghdr.
  private static final int MSG_NAME = 0;
  private static final int MSG_NAME_BYTES = 8;
  private static final int MSG_CONTROL = 32;
  private static final int MSG_CONTROL_BYTES = 40;
  private static final int MSG_BYTES = 56;
  private static final int CONTROL_LEVEL = 8;
  private static final int CONTROL_TYPE = 12;
  private static final int CONTROL_FILE = 16;
  private static final int CONTROL_BYTES = 20;
  private static final int CONTROL_PADDED_BYTES = 24;

  /** The size of a path in a socket address, with its final zero. */
  private static final int PATH_BYTES_MAX = 108;

  private final CFunction sendto = CFunction.named("sendto");
  private final byte[] address;
  private final int socket;

  private UnixDatagrams(byte[] address) throws IOException {
    this.address = address;
    this.socket = CFunction.named("socket").checked(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  }

  /**
   * A sender to the socket at {@code path}, which need not exist yet. A leading {@code @} stands
   * for the zero of an abstract socket, which is no file.
   *
   * @throws IOException when there are no such paths
   */
  public static UnixDatagrams to(String path) throws IOException {
    OperatingSystem.CURRENT.requireLinux("systemd");
    byte[] name = path.getBytes(StandardCharsets.UTF_8);
    if (name.length == 0 || name.length >= PATH_BYTES_MAX || (name[0] != '/' && name[0] != '@')) {
      throw new IOException("not a Unix socket path");
    }
    ByteBuffer address = ByteBuffer.allocate(Short.BYTES + name.length);
    address.order(ByteOrder.nativeOrder()).putShort((short) AF_UNIX).put(name);
    if (name[0] == '@') {
      address.put(Short.BYTES, (byte) 0);
    }
    return new UnixDatagrams(address.array());
  }

  /** Checks that somebody listens at the path. */
  public void checkListener() throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      CFunction.named("connect").checked(socket, copy(arena, address), address.length);
    }
  }

  /** Sends {@code message}, at most some 200 kB. */
  public void send(byte[] message) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      long data = copy(arena, message);
      sendto.checked(
          socket, data, message.length, MSG_NOSIGNAL, copy(arena, address), address.length);
    }
  }

  /**
   * Sends {@code message}, or if it is too long for a datagram, a sealed file in memory that
   * contains it, as the journal of systemd allows.
   */
  public void sendOrPassFile(byte[] message) throws IOException {
    try {
      send(message);
    } catch (CFunction.Failure e) {
      if (e.errno() != EMSGSIZE && e.errno() != ENOBUFS) {
        throw e;
      }
      try (Arena arena = Arena.ofConfined()) {
        passFile(arena, message);
      }
    }
  }

  private void passFile(Arena arena, byte[] content) throws IOException {
    long name = arena.allocateFrom("datagram").address();
    int file = CFunction.named("memfd_create").checked(name, MFD_CLOEXEC | MFD_ALLOW_SEALING);
    try {
      // One write of less than 2 GiB to memory is never partial.
      CFunction.named("write").checked(file, copy(arena, content), content.length);
      CFunction.named("fcntl").checked(file, F_ADD_SEALS, ALL_SEALS);
      MemorySegment control = arena.allocate(CONTROL_PADDED_BYTES, Long.BYTES);
      control.set(JAVA_LONG, 0, CONTROL_BYTES);
      control.set(JAVA_INT, CONTROL_LEVEL, SOL_SOCKET);
      control.set(JAVA_INT, CONTROL_TYPE, SCM_RIGHTS);
      control.set(JAVA_INT, CONTROL_FILE, file);
      MemorySegment header = arena.allocate(MSG_BYTES, Long.BYTES);
      header.set(JAVA_LONG, MSG_NAME, copy(arena, address));
      header.set(JAVA_INT, MSG_NAME_BYTES, address.length);
      header.set(JAVA_LONG, MSG_CONTROL, control.address());
      header.set(JAVA_LONG, MSG_CONTROL_BYTES, CONTROL_PADDED_BYTES);
      CFunction.named("sendmsg").checked(socket, header.address(), MSG_NOSIGNAL);
    } finally {
      CFunction.named("close").call(file);
    }
  }

  /** The address of a copy of {@code bytes}. */
  private static long copy(Arena arena, byte[] bytes) {
    return arena.allocateFrom(JAVA_BYTE, bytes).address();
  }

  @Override
  public void close() {
    CFunction.named("close").call(socket);
  }
}
