package io.quorate.net.grpc.pekko;

import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.UnaryReply;

/** Calls for tests that invoke a part of a service directly. */
public final class TestCalls {
  private TestCalls() {}

  /** A unary call whose response in parts goes to {@code reply}. */
  public static Call unary(RequestContext context, UnaryReply reply) {
    return new UnaryCall(context, 0, reply);
  }
}
