package io.quorate.server.api;

import static io.quorate.node.commands.ProtoBytes.string;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.core.auth.AuthChange;
import io.quorate.core.auth.AuthHeap;
import io.quorate.core.auth.AuthInfo;
import io.quorate.core.auth.Permission;
import io.quorate.core.auth.User;
import io.quorate.core.statemachine.AccessCheck;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.net.grpc.pekko.Call;
import io.quorate.net.grpc.pekko.GrpcService;
import io.quorate.node.MemberFacts;
import io.quorate.node.Node;
import io.quorate.node.commands.AuthRequests;
import io.quorate.node.raft.RaftRequests;
import io.quorate.proto.etcd.Auth;
import io.quorate.proto.etcd.AuthDisableRequest;
import io.quorate.proto.etcd.AuthDisableResponse;
import io.quorate.proto.etcd.AuthEnableRequest;
import io.quorate.proto.etcd.AuthEnableResponse;
import io.quorate.proto.etcd.AuthHandlerFactory;
import io.quorate.proto.etcd.AuthRoleAddRequest;
import io.quorate.proto.etcd.AuthRoleAddResponse;
import io.quorate.proto.etcd.AuthRoleDeleteRequest;
import io.quorate.proto.etcd.AuthRoleDeleteResponse;
import io.quorate.proto.etcd.AuthRoleGetRequest;
import io.quorate.proto.etcd.AuthRoleGetResponse;
import io.quorate.proto.etcd.AuthRoleGrantPermissionRequest;
import io.quorate.proto.etcd.AuthRoleGrantPermissionResponse;
import io.quorate.proto.etcd.AuthRoleListRequest;
import io.quorate.proto.etcd.AuthRoleListResponse;
import io.quorate.proto.etcd.AuthRoleRevokePermissionRequest;
import io.quorate.proto.etcd.AuthRoleRevokePermissionResponse;
import io.quorate.proto.etcd.AuthStatusRequest;
import io.quorate.proto.etcd.AuthStatusResponse;
import io.quorate.proto.etcd.AuthUserAddRequest;
import io.quorate.proto.etcd.AuthUserAddResponse;
import io.quorate.proto.etcd.AuthUserChangePasswordRequest;
import io.quorate.proto.etcd.AuthUserChangePasswordResponse;
import io.quorate.proto.etcd.AuthUserDeleteRequest;
import io.quorate.proto.etcd.AuthUserDeleteResponse;
import io.quorate.proto.etcd.AuthUserGetRequest;
import io.quorate.proto.etcd.AuthUserGetResponse;
import io.quorate.proto.etcd.AuthUserGrantRoleRequest;
import io.quorate.proto.etcd.AuthUserGrantRoleResponse;
import io.quorate.proto.etcd.AuthUserListRequest;
import io.quorate.proto.etcd.AuthUserListResponse;
import io.quorate.proto.etcd.AuthUserRevokeRoleRequest;
import io.quorate.proto.etcd.AuthUserRevokeRoleResponse;
import io.quorate.proto.etcd.AuthenticateRequest;
import io.quorate.proto.etcd.AuthenticateResponse;
import io.quorate.proto.etcd.ResponseHeader;
import io.quorate.server.api.common.Authenticator;
import io.quorate.server.api.common.CallQueue;
import io.quorate.server.api.common.HeapGuard;
import io.quorate.server.api.common.ResponseHeaderCodec;
import io.quorate.server.api.common.StateQuota;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The Auth service: users, roles and logins. Changes are proposed to Raft, with passwords as
 * hashes, and checked when they are applied. Reads are linearizable.
 */
record AuthService(
    MemberFacts facts,
    RaftRequests requests,
    Authenticator authenticator,
    Login login,
    StateQuota heap,
    CallQueue changes,
    Call call)
    implements Auth {

  /** The service of {@code node}. */
  static GrpcService<Auth> of(Node node, Authenticator authenticator, Login login) {
    StateQuota heap =
        HeapGuard.users(
            node.heap(),
            node.clusterHeap()::usersBytesMax,
            node.clusterHeap()::usersBytes,
            node.requests()::readIndex);
    // Each change copies all users or roles, on the thread that applies entries.
    CallQueue changes = new CallQueue(node.threads());
    return new GrpcService<>(
        Auth.description,
        AuthHandlerFactory::partial,
        call -> new AuthService(node, node.requests(), authenticator, login, heap, changes, call));
  }

  @Override
  public CompletionStage<AuthenticateResponse> authenticate(AuthenticateRequest request) {
    return login
        .token(request, call.context())
        .thenApply(
            token -> AuthenticateResponse.newBuilder().setHeader(header()).setToken(token).build());
  }

  // ---- changes

  @Override
  public CompletionStage<AuthEnableResponse> authEnable(AuthEnableRequest request) {
    return propose(new AuthChange.Enable())
        .thenApply(header -> AuthEnableResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public CompletionStage<AuthDisableResponse> authDisable(AuthDisableRequest request) {
    return propose(new AuthChange.Disable())
        .thenApply(header -> AuthDisableResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public CompletionStage<AuthUserDeleteResponse> userDelete(AuthUserDeleteRequest request) {
    return propose(AuthRequests.change(request))
        .thenApply(header -> AuthUserDeleteResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public CompletionStage<AuthUserGrantRoleResponse> userGrantRole(
      AuthUserGrantRoleRequest request) {
    return propose(AuthRequests.change(request))
        .thenApply(header -> AuthUserGrantRoleResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public CompletionStage<AuthUserRevokeRoleResponse> userRevokeRole(
      AuthUserRevokeRoleRequest request) {
    return propose(AuthRequests.change(request))
        .thenApply(header -> AuthUserRevokeRoleResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public CompletionStage<AuthRoleAddResponse> roleAdd(AuthRoleAddRequest request) {
    return propose(AuthRequests.change(request))
        .thenApply(header -> AuthRoleAddResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public CompletionStage<AuthRoleDeleteResponse> roleDelete(AuthRoleDeleteRequest request) {
    return propose(AuthRequests.change(request))
        .thenApply(header -> AuthRoleDeleteResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public CompletionStage<AuthRoleGrantPermissionResponse> roleGrantPermission(
      AuthRoleGrantPermissionRequest request) {
    return propose(AuthRequests.change(request))
        .thenApply(
            header -> AuthRoleGrantPermissionResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public CompletionStage<AuthRoleRevokePermissionResponse> roleRevokePermission(
      AuthRoleRevokePermissionRequest request) {
    return propose(AuthRequests.change(request))
        .thenApply(
            header -> AuthRoleRevokePermissionResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public CompletionStage<AuthUserAddResponse> userAdd(AuthUserAddRequest request) {
    CompletionStage<User.Password> password =
        request.getOptions().getNoPassword()
            ? CompletableFuture.completedFuture(User.Password.DISABLED)
            : hash(request.getPassword()).thenApply(User.Password::ofHash);
    return password
        .thenCompose(known -> propose(new AuthChange.UserAdd(request.getName(), known)))
        .thenApply(header -> AuthUserAddResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public CompletionStage<AuthUserChangePasswordResponse> userChangePassword(
      AuthUserChangePasswordRequest request) {
    CompletionStage<Bytes> hash =
        request.getPassword().isEmpty()
            ? CompletableFuture.completedFuture(AuthRequests.hash(request.getHashedPassword()))
            : hash(request.getPassword());
    return hash.thenCompose(
            known -> propose(new AuthChange.UserChangePassword(request.getName(), known)))
        .thenApply(header -> AuthUserChangePasswordResponse.newBuilder().setHeader(header).build());
  }

  /** Completes with the header of the response once the change is applied. */
  private CompletionStage<ResponseHeader> propose(AuthChange change) {
    AuthInfo client = authenticator.client(call.context());
    StateMachineCommand command = new StateMachineCommand.ChangeAuth(change);
    long added = AuthHeap.addedBy(change);
    return changes
        .take(call, () -> heap.withRoomFor(added, () -> requests.propose(client, command)))
        .thenApply(done -> ResponseHeaderCodec.message(facts, done.revision()));
  }

  /** Hashes a password, which is expensive, only for those who may set it. */
  private CompletionStage<Bytes> hash(String password) {
    return currentAccess()
        .thenCompose(access -> {
          access.auth().checkRoot(access.client());
          return login.passwords().hash(password);
        });
  }

  // ---- reads

  /** The users and the client, as of a linearizable read. */
  private CompletionStage<AccessCheck> currentAccess() {
    return requests.readIndex().thenApply(confirmed -> authenticator.access(call.context()));
  }

  @Override
  public CompletionStage<AuthStatusResponse> authStatus(AuthStatusRequest request) {
    return currentAccess()
        .thenApply(access ->
            AuthStatusResponse.newBuilder()
                .setHeader(header())
                .setEnabled(access.auth().isEnabled())
                .setAuthRevision(access.auth().revision())
                .build());
  }

  @Override
  public CompletionStage<AuthUserListResponse> userList(AuthUserListRequest request) {
    return currentAccess().thenApply(this::users);
  }

  private AuthUserListResponse users(AccessCheck access) {
    access.auth().checkRoot(access.client());
    AuthUserListResponse.Builder response = AuthUserListResponse.newBuilder().setHeader(header());
    access.auth().users().forEach(user -> response.addUsers(user.name()));
    return response.build();
  }

  @Override
  public CompletionStage<AuthRoleListResponse> roleList(AuthRoleListRequest request) {
    return currentAccess().thenApply(this::roles);
  }

  private AuthRoleListResponse roles(AccessCheck access) {
    access.auth().checkRoot(access.client());
    AuthRoleListResponse.Builder response = AuthRoleListResponse.newBuilder().setHeader(header());
    access.auth().roles().forEach(role -> response.addRoles(role.name()));
    return response.build();
  }

  @Override
  public CompletionStage<AuthUserGetResponse> userGet(AuthUserGetRequest request) {
    return currentAccess().thenApply(access -> user(access, request.getName()));
  }

  /** Users may see their own roles. */
  private AuthUserGetResponse user(AccessCheck access, String name) {
    AuthInfo client = access.client();
    if (client == null || !client.username().equals(name)) {
      access.auth().checkRoot(client);
    }
    User user = access.auth().user(name).orElseThrow(EtcdError.USER_NOT_FOUND::exception);
    return AuthUserGetResponse.newBuilder().setHeader(header()).addAllRoles(user.roles()).build();
  }

  @Override
  public CompletionStage<AuthRoleGetResponse> roleGet(AuthRoleGetRequest request) {
    return currentAccess().thenApply(access -> role(access, request.getRole()));
  }

  /** Users may see the permissions of their roles. */
  private AuthRoleGetResponse role(AccessCheck access, String name) {
    if (!access.hasRole(name)) {
      access.auth().checkRoot(access.client());
    }
    AuthRoleGetResponse.Builder response = AuthRoleGetResponse.newBuilder().setHeader(header());
    access.auth().permissionsOf(name).forEach(each -> response.addPerm(message(each)));
    return response.build();
  }

  private static io.quorate.proto.etcd.Permission message(Permission permission) {
    return io.quorate.proto.etcd.Permission.newBuilder()
        .setPermTypeValue(permission.type().code())
        .setKey(string(permission.key()))
        .setRangeEnd(string(permission.rangeEnd()))
        .build();
  }

  private ResponseHeader header() {
    return ResponseHeaderCodec.message(facts, facts.revision());
  }
}
