package io.quorate.net.http;

import io.quorate.platform.threads.ConnectionGuard;

/** A responder that changes the response, and has the memory and the guard of another one. */
public interface ForwardingResponder extends Responder {
  /** Where the changed response goes. */
  Responder out();

  @Override
  default StreamMemory memory() {
    return out().memory();
  }

  @Override
  default ConnectionGuard guard() {
    return out().guard();
  }

  @Override
  default PartialMessage partialMessage() {
    return out().partialMessage();
  }
}
