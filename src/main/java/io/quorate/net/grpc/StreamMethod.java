package io.quorate.net.grpc;

/** The handler of a method that streams its responses, and perhaps its requests. */
@FunctionalInterface
public interface StreamMethod {
  /**
   * Opens a stream. The connection's thread calls this, so it must not block. To refuse the call,
   * throw an {@link io.quorate.base.EtcdException} or close {@code out} with a status. The returned
   * handler gets the client's messages one at a time.
   */
  StreamHandler open(RequestContext context, ResponseStream out);
}
