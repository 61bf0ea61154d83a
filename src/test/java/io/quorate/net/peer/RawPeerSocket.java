package io.quorate.net.peer;

import io.quorate.base.Bytes;
import io.quorate.base.WaitLimit;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;

/** Speaks the peer protocol over a plain socket. */
final class RawPeerSocket {
  private RawPeerSocket() {}

  static Socket open(TestPeer member) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), member.port());
    socket.setSoTimeout((int) WaitLimit.MAX.toMillis());
    return socket;
  }

  /** A connection that {@code member} has accepted. */
  static Socket open(TestPeer member, Preface preface) throws IOException {
    Socket socket = open(member);
    write(socket, preface.encode());
    Preface.readResponse(read(socket));
    return socket;
  }

  /** Reserves a port without listening on it. */
  static Socket closedPort() throws IOException {
    Socket socket = new Socket();
    socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    return socket;
  }

  static void write(Socket socket, Bytes payload) throws IOException {
    socket.getOutputStream().write(Frames.of(payload).toArrayUnsafe());
  }

  /** The next frame that is no keep-alive. */
  static Bytes read(Socket socket) throws IOException {
    DataInputStream in = new DataInputStream(socket.getInputStream());
    for (int length = in.readInt(); ; length = in.readInt()) {
      if (length > 0) {
        return Bytes.wrap(in.readNBytes(length));
      }
    }
  }

  /** Reads until the other side closes the connection; returns the number of bytes. */
  static int awaitEnd(Socket socket) throws IOException {
    try {
      return socket.getInputStream().readAllBytes().length;
    } catch (SocketException reset) {
      return 0;
    }
  }
}
