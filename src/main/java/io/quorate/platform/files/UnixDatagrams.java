package io.quorate.platform.files;

import io.quorate.platform.os.OperatingSystem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import jnr.ffi.LibraryLoader;
import jnr.ffi.Memory;
import jnr.ffi.Pointer;
import jnr.ffi.Runtime;
import jnr.ffi.annotations.In;

/**
 * Sends datagrams to one Unix socket, such as those of systemd. The JDK has no Unix datagram
 * sockets, so this class calls the C library of Linux, and its exceptions have the texts of that. A
 * receiver that is slow blocks the sender. Not thread-safe.
 */
public final class UnixDatagrams implements AutoCloseable {
  /** The calls of the C library; public since jnr-ffi implements it. */
  public interface CLibrary {
    int socket(int domain, int type, int protocol);

    int connect(int socket, @In byte[] address, int addressBytes);

    /** Lengths are those of the type {@code size_t}. */
    long sendto(
        int socket, @In byte[] data, long bytes, int flags, @In byte[] address, int addressBytes);

    long sendmsg(int socket, Pointer header, int flags);

    int memfd_create(String name, int flags);

    long write(int file, @In byte[] data, long bytes);

    int fcntl(int file, int command, int argument);

    int close(int file);

    String strerror(int error);
  }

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

  private final CLibrary library = LibraryLoader.create(CLibrary.class).load("c");
  private final Runtime runtime = Runtime.getRuntime(library);
  private final byte[] address;
  private final int socket;

  private UnixDatagrams(byte[] address) throws IOException {
    this.address = address;
    this.socket = checked(library.socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0));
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
    checked(library.connect(socket, address, address.length));
  }

  /** Sends {@code message}, at most some 200 kB. */
  public void send(byte[] message) throws IOException {
    checked(trySend(message));
  }

  /**
   * Sends {@code message}, or if it is too long for a datagram, a sealed file in memory that
   * contains it, as the journal of systemd allows.
   */
  public void sendOrPassFile(byte[] message) throws IOException {
    if (trySend(message) < 0) {
      int error = runtime.getLastError();
      if (error != EMSGSIZE && error != ENOBUFS) {
        throw exception(error);
      }
      passFile(message);
    }
  }

  private long trySend(byte[] message) {
    return library.sendto(socket, message, message.length, MSG_NOSIGNAL, address, address.length);
  }

  private void passFile(byte[] content) throws IOException {
    int file = checked(library.memfd_create("datagram", MFD_CLOEXEC | MFD_ALLOW_SEALING));
    try {
      // One write of less than 2 GiB to memory is never partial.
      checked(library.write(file, content, content.length));
      checked(library.fcntl(file, F_ADD_SEALS, ALL_SEALS));
      Pointer control = Memory.allocateDirect(runtime, CONTROL_PADDED_BYTES, true);
      control.putLong(0, CONTROL_BYTES);
      control.putInt(CONTROL_LEVEL, SOL_SOCKET);
      control.putInt(CONTROL_TYPE, SCM_RIGHTS);
      control.putInt(CONTROL_FILE, file);
      Pointer name = Memory.allocateDirect(runtime, address.length, true);
      name.put(0, address, 0, address.length);
      Pointer header = Memory.allocateDirect(runtime, MSG_BYTES, true);
      header.putPointer(MSG_NAME, name);
      header.putInt(MSG_NAME_BYTES, address.length);
      header.putPointer(MSG_CONTROL, control);
      header.putLong(MSG_CONTROL_BYTES, CONTROL_PADDED_BYTES);
      checked(library.sendmsg(socket, header, MSG_NOSIGNAL));
    } finally {
      library.close(file);
    }
  }

  private int checked(long result) throws IOException {
    if (result < 0) {
      throw exception(runtime.getLastError());
    }
    return (int) result;
  }

  private IOException exception(int error) {
    return new IOException(library.strerror(error));
  }

  @Override
  public void close() {
    library.close(socket);
  }
}
