package io.quorate.net.grpc;

/** The handler of a method with one request and one response. */
@FunctionalInterface
public interface UnaryHandler {
  /**
   * Handles a call. The connection's thread calls this while the other calls of the connection
   * wait, or the default dispatcher for the first call of a connection. So it must not block, and
   * calls of different connections are concurrent. Answer through {@code reply}, before this method
   * returns or later from any thread.
   *
   * <p>The request is the {@code length} bytes of {@code array} from {@code offset}. The array
   * belongs to the transport: read it only until this method returns, and do not write to it. An
   * exception becomes the response: an {@link io.quorate.base.EtcdException} with its own status, a
   * protobuf parse error with the text of grpc-go, and any other one as INTERNAL.
   */
  void call(RequestContext context, byte[] array, int offset, int length, UnaryReply reply)
      throws Exception;
}
