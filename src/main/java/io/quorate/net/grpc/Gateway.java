package io.quorate.net.grpc;

import io.quorate.net.http.HttpHandler;
import io.quorate.net.http.RequestHead;
import io.quorate.net.http.RequestReader;
import io.quorate.net.http.Responder;

/** Serves calls in another format than gRPC's, by translating them. Thread-safe. */
public interface Gateway {
  /** The methods that it calls. */
  MethodTable methods();

  /** Whether it serves a request. */
  boolean serves(RequestHead head);

  /**
   * Begins with a request, as {@link HttpHandler#handle} does.
   *
   * @param calls handles the same request as one of gRPC over HTTP/2, within the bounds of the port
   */
  RequestReader handle(RequestHead head, Responder out, HttpHandler calls);
}
