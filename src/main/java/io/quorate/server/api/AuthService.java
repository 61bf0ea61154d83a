package io.quorate.server.api;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.core.auth.AuthChange;
import io.quorate.core.auth.AuthHeap;
import io.quorate.core.auth.AuthInfo;
import io.quorate.core.auth.Permission;
import io.quorate.core.auth.User;
import io.quorate.core.statemachine.AccessCheck;
import io.quorate.core.statemachine.CommandResponse;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.UnaryHandler;
import io.quorate.net.grpc.UnaryReply;
import io.quorate.node.MemberFacts;
import io.quorate.node.commands.AuthRequests;
import io.quorate.node.config.MemoryLimits;
import io.quorate.node.raft.RaftRequests;
import io.quorate.proto.etcd.AuthEnableResponse;
import io.quorate.proto.etcd.AuthRoleGetRequest;
import io.quorate.proto.etcd.AuthRoleGetResponse;
import io.quorate.proto.etcd.AuthRoleListResponse;
import io.quorate.proto.etcd.AuthStatusResponse;
import io.quorate.proto.etcd.AuthUserAddRequest;
import io.quorate.proto.etcd.AuthUserChangePasswordRequest;
import io.quorate.proto.etcd.AuthUserGetRequest;
import io.quorate.proto.etcd.AuthUserGetResponse;
import io.quorate.proto.etcd.AuthUserListResponse;
import io.quorate.proto.etcd.ResponseHeader;
import io.quorate.server.login.PasswordHasher;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The Auth service: users, roles and logins. Changes are proposed to Raft, with passwords as
 * hashes, and checked when they are applied. Reads are linearizable.
 */
final class AuthService {
  /** The full name of the service. */
  static final String NAME = "etcdserverpb.Auth";

  private final Authenticator authenticator;
  private final RaftRequests requests;
  private final MemberFacts facts;
  private final PasswordHasher passwords;
  private final LoginHandler login;
  private final StateQuota heap;

  AuthService(
      Authenticator authenticator,
      RaftRequests requests,
      MemberFacts facts,
      PasswordHasher passwords,
      LoginHandler login) {
    this.authenticator = authenticator;
    this.requests = requests;
    this.facts = facts;
    this.passwords = passwords;
    this.login = login;
    this.heap =
        HeapGuard.users(MemoryLimits.USERS_BYTES, authenticator::state, requests::readIndex);
  }

  /** Adds the methods of the service. */
  void addTo(MethodTable.Builder table) {
    table
        .unary(NAME, "Authenticate", login)
        .unary(NAME, "AuthStatus", read(request -> access -> status(access)))
        .unary(NAME, "UserList", read(request -> this::users))
        .unary(NAME, "RoleList", read(request -> this::roles))
        .unary(NAME, "UserGet", read(this::user))
        .unary(NAME, "RoleGet", read(this::role))
        .unary(NAME, "UserAdd", this::addUser)
        .unary(NAME, "UserChangePassword", this::changePassword);
    AuthRequests.CHANGES.forEach((method, parser) -> table.unary(NAME, method, change(parser)));
  }

  // ---- changes

  private UnaryHandler change(AuthRequests.Parser parser) {
    return (context, array, offset, length, reply) ->
        send(propose(context, parser.parse(ByteBuffer.wrap(array, offset, length))), reply);
  }

  private CompletionStage<CommandResponse> propose(RequestContext context, AuthChange change) {
    AuthInfo client = authenticator.client(context);
    return heap.withRoomFor(
        AuthHeap.addedBy(change),
        () -> requests.propose(client, new StateMachineCommand.ChangeAuth(change)));
  }

  /** All responses to changes have the same encoding: a header. */
  private void send(CompletionStage<CommandResponse> change, UnaryReply reply) {
    AsyncReply.send(
        change,
        reply,
        done ->
            FramedMessage.of(
                AuthEnableResponse.newBuilder().setHeader(header(done.revision())).build()));
  }

  private void addUser(
      RequestContext context, byte[] array, int offset, int length, UnaryReply reply)
      throws InvalidProtocolBufferException {
    AuthUserAddRequest request =
        AuthUserAddRequest.parseFrom(ByteBuffer.wrap(array, offset, length));
    String name = request.getName();
    if (request.getOptions().getNoPassword()) {
      send(propose(context, new AuthChange.UserAdd(name, User.Password.DISABLED)), reply);
      return;
    }
    send(
        hash(context, request.getPassword())
            .thenApply(hash -> new AuthChange.UserAdd(name, User.Password.ofHash(hash)))
            .thenCompose(change -> propose(context, change)),
        reply);
  }

  private void changePassword(
      RequestContext context, byte[] array, int offset, int length, UnaryReply reply)
      throws InvalidProtocolBufferException {
    AuthUserChangePasswordRequest request =
        AuthUserChangePasswordRequest.parseFrom(ByteBuffer.wrap(array, offset, length));
    String name = request.getName();
    if (request.getPassword().isEmpty()) {
      Bytes hash = AuthRequests.hash(request.getHashedPassword());
      send(propose(context, new AuthChange.UserChangePassword(name, hash)), reply);
      return;
    }
    send(
        hash(context, request.getPassword())
            .thenApply(hash -> new AuthChange.UserChangePassword(name, hash))
            .thenCompose(change -> propose(context, change)),
        reply);
  }

  /** Hashes a password, which is expensive, only for those who may set it. */
  private CompletionStage<Bytes> hash(RequestContext context, String password) {
    return requests
        .readIndex()
        .thenCompose(
            confirmed -> {
              AccessCheck access = authenticator.access(context);
              access.auth().checkRoot(access.client());
              return passwords.hash(password);
            });
  }

  // ---- reads

  private interface Query {
    Function<AccessCheck, Message> parse(ByteBuffer request) throws InvalidProtocolBufferException;
  }

  private UnaryHandler read(Query query) {
    return (context, array, offset, length, reply) -> {
      Function<AccessCheck, Message> answer = query.parse(ByteBuffer.wrap(array, offset, length));
      AsyncReply.send(
          requests.readIndex(),
          reply,
          confirmed -> FramedMessage.of(answer.apply(authenticator.access(context))));
    };
  }

  private Message status(AccessCheck access) {
    return AuthStatusResponse.newBuilder()
        .setHeader(header(facts.revision()))
        .setEnabled(access.auth().isEnabled())
        .setAuthRevision(access.auth().revision())
        .build();
  }

  private Message users(AccessCheck access) {
    access.auth().checkRoot(access.client());
    AuthUserListResponse.Builder response =
        AuthUserListResponse.newBuilder().setHeader(header(facts.revision()));
    access.auth().users().forEach(user -> response.addUsers(user.name()));
    return response.build();
  }

  private Message roles(AccessCheck access) {
    access.auth().checkRoot(access.client());
    AuthRoleListResponse.Builder response =
        AuthRoleListResponse.newBuilder().setHeader(header(facts.revision()));
    access.auth().roles().forEach(role -> response.addRoles(role.name()));
    return response.build();
  }

  /** Users may see their own roles. */
  private Function<AccessCheck, Message> user(ByteBuffer request)
      throws InvalidProtocolBufferException {
    String name = AuthUserGetRequest.parseFrom(request).getName();
    return access -> {
      AuthInfo client = access.client();
      if (client == null || !client.username().equals(name)) {
        access.auth().checkRoot(client);
      }
      User user = access.auth().user(name).orElseThrow(EtcdError.USER_NOT_FOUND::exception);
      return AuthUserGetResponse.newBuilder()
          .setHeader(header(facts.revision()))
          .addAllRoles(user.roles())
          .build();
    };
  }

  /** Users may see the permissions of their roles. */
  private Function<AccessCheck, Message> role(ByteBuffer request)
      throws InvalidProtocolBufferException {
    String name = AuthRoleGetRequest.parseFrom(request).getRole();
    return access -> {
      if (!access.hasRole(name)) {
        access.auth().checkRoot(access.client());
      }
      AuthRoleGetResponse.Builder response =
          AuthRoleGetResponse.newBuilder().setHeader(header(facts.revision()));
      access.auth().permissionsOf(name).forEach(each -> response.addPerm(message(each)));
      return response.build();
    };
  }

  private static io.quorate.proto.etcd.Permission message(Permission permission) {
    return io.quorate.proto.etcd.Permission.newBuilder()
        .setPermTypeValue(permission.type().code())
        .setKey(string(permission.key()))
        .setRangeEnd(string(permission.rangeEnd()))
        .build();
  }

  private static ByteString string(Bytes bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes.unsafeArray());
  }

  private ResponseHeader header(long revision) {
    return ResponseHeaderCodec.message(facts, revision);
  }
}
