package io.quorate.server.api;

import static org.awaitility.Awaitility.await;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.typesafe.config.ConfigFactory;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.quorate.base.WaitLimit;
import io.quorate.core.auth.User;
import io.quorate.net.grpc.CallMetrics;
import io.quorate.net.grpc.GrpcLimits;
import io.quorate.net.grpc.TestCall;
import io.quorate.net.grpc.TestServer;
import io.quorate.node.Node;
import io.quorate.node.SingleNode;
import io.quorate.node.config.Host;
import io.quorate.node.request.ProposalObserver;
import io.quorate.proto.etcd.AuthUserAddRequest;
import io.quorate.proto.etcd.AuthUserGrantRoleRequest;
import io.quorate.proto.etcd.AuthenticateRequest;
import io.quorate.proto.etcd.AuthenticateResponse;
import io.quorate.proto.own.TopResponse;
import io.quorate.server.api.common.Authenticator;
import io.quorate.server.login.TestLogins;
import io.quorate.server.login.TokenProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A complete member with users, whose clients make calls with tokens. */
public final class TestMember implements AutoCloseable {
  /** The token of a client that has not logged in. */
  public static final String NOBODY = "";

  /** The password of each user is its name, and this. */
  private static final String PASSWORD_END = "-password";

  private final Node node;
  private final List<User> usersAtStart;
  private final Authenticator clients;
  private final TestServer server;
  private final ManagedChannel channel;

  public TestMember(Path folder) throws IOException {
    TokenProvider tokens = TestLogins.tokens(Duration.ofMinutes(5));
    node =
        Node.start(
            Host.PROCESS,
            SingleNode.settings(folder),
            new Node.Listeners(ProposalObserver.NONE, tokens),
            ConfigFactory.defaultOverrides());
    usersAtStart = node.state().auth().users();
    clients = new Authenticator(node.state()::auth, tokens, false);
    server =
        new TestServer(
            EtcdServices.of(
                node,
                new EtcdServices.Logins(tokens, TestLogins.passwords(), false),
                new HealthService(),
                "3.7.5",
                128,
                1 << 20,
                GrpcLimits.defaults(),
                new CallMetrics(false),
                limit -> TopResponse.newBuilder().setWindowMillis(limit)));
    channel = server.channel();
    await().until(node.state()::isLeader);
  }

  public Node node() {
    return node;
  }

  /** The users that the member knew when it was started. */
  public List<User> usersAtStart() {
    return usersAtStart;
  }

  public Authenticator clients() {
    return clients;
  }

  /** Adds a user with a role, which must exist unless it is root. */
  public void addUser(String token, String name, String role) {
    call(
        token,
        "Auth/UserAdd",
        AuthUserAddRequest.newBuilder().setName(name).setPassword(name + PASSWORD_END).build());
    call(
        token,
        "Auth/UserGrantRole",
        AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(role).build());
  }

  /** Returns the token of a user. */
  public String login(String name) {
    AuthenticateRequest request =
        AuthenticateRequest.newBuilder().setName(name).setPassword(name + PASSWORD_END).build();
    try {
      return AuthenticateResponse.parseFrom(call(NOBODY, "Auth/Authenticate", request)).getToken();
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }

  /** Makes a call that must succeed. */
  public byte[] call(String token, String method, MessageLite request) {
    return start(token, method, request, MethodType.UNARY).only();
  }

  /** The text of the status of a call; empty if it succeeds. */
  public String refusal(String token, String method, MessageLite request) {
    Status status = start(token, method, request, MethodType.UNARY).status();
    return String.valueOf(status.isOk() ? "" : status.getDescription());
  }

  /** Begins a stream with one message. */
  public TestCall stream(String token, String method, MessageLite request) {
    return start(token, method, request, MethodType.BIDI_STREAMING);
  }

  /** Begins a stream without a message. */
  public TestCall open(String token, String method) {
    return call(channel, "etcdserverpb." + method, MethodType.BIDI_STREAMING, token);
  }

  /** The connection of the clients. */
  public ManagedChannel channel() {
    return channel;
  }

  private TestCall start(String token, String method, MessageLite request, MethodType type) {
    TestCall call = call(channel, "etcdserverpb." + method, type, token);
    call.read(2).send(request.toByteArray());
    return type == MethodType.UNARY ? call.end() : call;
  }

  /** Begins a call with a token. */
  public static TestCall call(ManagedChannel channel, String path, MethodType type, String token) {
    Metadata headers = new Metadata();
    if (!token.isEmpty()) {
      headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
    }
    return new TestCall(channel, path, type, CallOptions.DEFAULT, headers);
  }

  @Override
  public void close() {
    server.close();
    node.stop().toCompletableFuture().orTimeout(WaitLimit.SECONDS, TimeUnit.SECONDS).join();
  }
}
