package io.quorate.server.load;

import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.quorate.net.grpc.TestCall;
import io.quorate.proto.etcd.AuthenticateResponse;
import io.quorate.testkit.EtcdClient;
import io.quorate.testkit.GrpcMethods;
import io.quorate.testkit.TextCalls;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;

/** A connection to a member that retries what etcd's clients may retry, and nothing else. */
final class Caller implements AutoCloseable {
  private static final Pattern TEMPORARY =
      Pattern.compile(
          "etcdserver: (too many requests|request timed out|leader changed"
              + "|revision of auth store is old)");

  private final Member member;
  private TextCalls calls;
  private int retries;

  /** Connects to {@code member}; {@code token} is empty without a login. */
  Caller(Member member, String token) {
    this.member = member;
    calls = new TextCalls(EtcdClient.channel(member.process.endpoint()));
    useToken(token);
  }

  void useToken(String token) {
    calls = new TextCalls(calls.channel(), token, calls.deadline());
  }

  /** Waits for {@code condition}, which is first tested at once. */
  static void until(String what, Callable<Boolean> condition) {
    await(what).pollInSameThread().pollInterval(Duration.ofMillis(5)).until(condition);
  }

  /** Returns the response to a request in text format. */
  byte[] call(String method, String request) {
    return call(method, TextCalls.encode(method, request));
  }

  byte[] call(String method, byte[] request) {
    AtomicReference<TestCall> call = new AtomicReference<>();
    until(
        "a successful " + method,
        () -> {
          call.set(calls.open(GrpcMethods.path(method)).read(2).send(request).end());
          return succeeded(method, call.get().status());
        });
    return call.get().only();
  }

  /** Opens a stream that reads all responses. */
  TestCall open(String method) {
    return calls.within(Duration.ofDays(1)).open(GrpcMethods.path(method)).read(Integer.MAX_VALUE);
  }

  /** Logs in a user whose password is the name, and returns the token. */
  String authenticate(String user) throws Exception {
    byte[] response = call("Authenticate", "name: '%1$s' password: '%1$s'".formatted(user));
    return AuthenticateResponse.parseFrom(response).getToken();
  }

  /** Returns false after an error that may be retried, and throws after any other. */
  boolean succeeded(String method, Status status) {
    if (!status.isOk()
        && !TEMPORARY.matcher(String.valueOf(status.getDescription())).find()
        && !(status.getCode() == Status.Code.UNAVAILABLE && member.hasWithdrawn())) {
      throw new IllegalStateException(method + " has failed: " + status);
    }
    retries += status.isOk() ? 0 : 1;
    return status.isOk();
  }

  int retries() {
    return retries;
  }

  @Override
  public void close() {
    calls.channel().shutdownNow();
  }
}
