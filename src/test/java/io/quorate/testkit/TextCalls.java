package io.quorate.testkit;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.quorate.base.WaitLimit;
import io.quorate.net.grpc.TestCall;
import io.quorate.proto.etcd.AuthenticateResponse;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Calls of one client by the names of {@link GrpcMethods}, with requests in text format.
 *
 * @param token empty if the client has not logged in
 */
public record TextCalls(ManagedChannel channel, String token, Duration deadline) {
  public TextCalls(ManagedChannel channel) {
    this(channel, "", WaitLimit.MAX);
  }

  /** The same client with another deadline. */
  public TextCalls within(Duration other) {
    return new TextCalls(channel, token, other);
  }

  /** The same client after a login. */
  public TextCalls as(String name, String password) throws Exception {
    byte[] response =
        start("Authenticate", "name: '" + name + "' password: '" + password + "'").only();
    String issued = AuthenticateResponse.parseFrom(response).getToken();
    return new TextCalls(channel, issued, deadline);
  }

  /** Begins a call of the method at {@code path}, and neither sends nor reads anything. */
  public TestCall open(String path) {
    Metadata headers = new Metadata();
    if (!token.isEmpty()) {
      headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
    }
    CallOptions options =
        CallOptions.DEFAULT.withDeadlineAfter(deadline.toNanos(), TimeUnit.NANOSECONDS);
    return new TestCall(channel, path.substring(1), MethodType.BIDI_STREAMING, options, headers);
  }

  /** Begins a call with one request, and reads all its responses. */
  public TestCall start(String method, String request) {
    return open(GrpcMethods.path(method))
        .read(Integer.MAX_VALUE)
        .send(encode(method, request))
        .end();
  }

  /** Makes a call, and returns the name of its status. */
  public String call(String method, String request) {
    return start(method, request).status().getCode().name();
  }

  public static byte[] encode(String method, String request) {
    return GrpcMethods.request(method, request).toByteArray();
  }
}
