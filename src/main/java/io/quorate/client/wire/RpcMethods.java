package io.quorate.client.wire;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.quorate.client.wire.RpcMethod.Idempotency;
import io.quorate.proto.etcd.AlarmRequest;
import io.quorate.proto.etcd.AlarmResponse;
import io.quorate.proto.etcd.AuthDisableRequest;
import io.quorate.proto.etcd.AuthDisableResponse;
import io.quorate.proto.etcd.AuthEnableRequest;
import io.quorate.proto.etcd.AuthEnableResponse;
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
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.CompactionResponse;
import io.quorate.proto.etcd.DefragmentRequest;
import io.quorate.proto.etcd.DefragmentResponse;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.DeleteRangeResponse;
import io.quorate.proto.etcd.DowngradeRequest;
import io.quorate.proto.etcd.DowngradeResponse;
import io.quorate.proto.etcd.HashKVRequest;
import io.quorate.proto.etcd.HashKVResponse;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseGrantResponse;
import io.quorate.proto.etcd.LeaseKeepAliveRequest;
import io.quorate.proto.etcd.LeaseKeepAliveResponse;
import io.quorate.proto.etcd.LeaseLeasesRequest;
import io.quorate.proto.etcd.LeaseLeasesResponse;
import io.quorate.proto.etcd.LeaseRevokeRequest;
import io.quorate.proto.etcd.LeaseRevokeResponse;
import io.quorate.proto.etcd.LeaseTimeToLiveRequest;
import io.quorate.proto.etcd.LeaseTimeToLiveResponse;
import io.quorate.proto.etcd.MemberAddRequest;
import io.quorate.proto.etcd.MemberAddResponse;
import io.quorate.proto.etcd.MemberListRequest;
import io.quorate.proto.etcd.MemberListResponse;
import io.quorate.proto.etcd.MemberPromoteRequest;
import io.quorate.proto.etcd.MemberPromoteResponse;
import io.quorate.proto.etcd.MemberRemoveRequest;
import io.quorate.proto.etcd.MemberRemoveResponse;
import io.quorate.proto.etcd.MemberUpdateRequest;
import io.quorate.proto.etcd.MemberUpdateResponse;
import io.quorate.proto.etcd.MoveLeaderRequest;
import io.quorate.proto.etcd.MoveLeaderResponse;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.PutResponse;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.RangeStreamResponse;
import io.quorate.proto.etcd.SnapshotRequest;
import io.quorate.proto.etcd.SnapshotResponse;
import io.quorate.proto.etcd.StatusRequest;
import io.quorate.proto.etcd.StatusResponse;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.TxnResponse;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.proto.health.HealthCheckRequest;
import io.quorate.proto.health.HealthCheckResponse;
import io.quorate.proto.own.ChildrenRequest;
import io.quorate.proto.own.ChildrenResponse;
import io.quorate.proto.own.DeletionsRequest;
import io.quorate.proto.own.DeletionsResponse;
import io.quorate.proto.own.EraseRequest;
import io.quorate.proto.own.GrantedTtlsRequest;
import io.quorate.proto.own.GrantedTtlsResponse;
import io.quorate.proto.own.HistoryRequest;
import io.quorate.proto.own.HistoryResponse;
import io.quorate.proto.own.PastRequest;
import io.quorate.proto.own.PastResponse;
import io.quorate.proto.own.ProofRequest;
import io.quorate.proto.own.ProofResponse;
import io.quorate.proto.own.PurgeRequest;
import io.quorate.proto.own.PurgeResponse;
import io.quorate.proto.own.RevisionAtRequest;
import io.quorate.proto.own.RevisionAtResponse;
import io.quorate.proto.own.SearchRequest;
import io.quorate.proto.own.SearchResponse;
import io.quorate.proto.own.TopRequest;
import io.quorate.proto.own.TopResponse;
import io.quorate.proto.own.UsageRequest;
import io.quorate.proto.own.UsageResponse;

/** The methods of the API that the client calls. */
public final class RpcMethods {
  public static final RpcMethod<RangeRequest, RangeResponse> RANGE =
      read("KV/Range", RangeResponse.parser());
  public static final RpcMethod<PutRequest, PutResponse> PUT =
      write("KV/Put", PutResponse.parser());
  public static final RpcMethod<DeleteRangeRequest, DeleteRangeResponse> DELETE =
      write("KV/DeleteRange", DeleteRangeResponse.parser());
  public static final RpcMethod<TxnRequest, TxnResponse> TXN =
      write("KV/Txn", TxnResponse.parser());
  public static final RpcMethod<CompactionRequest, CompactionResponse> COMPACT =
      write("KV/Compact", CompactionResponse.parser());
  public static final RpcMethod<LeaseGrantRequest, LeaseGrantResponse> LEASE_GRANT =
      write("Lease/LeaseGrant", LeaseGrantResponse.parser());
  public static final RpcMethod<LeaseRevokeRequest, LeaseRevokeResponse> LEASE_REVOKE =
      write("Lease/LeaseRevoke", LeaseRevokeResponse.parser());
  public static final RpcMethod<LeaseTimeToLiveRequest, LeaseTimeToLiveResponse>
      LEASE_TIME_TO_LIVE = read("Lease/LeaseTimeToLive", LeaseTimeToLiveResponse.parser());
  public static final RpcMethod<LeaseLeasesRequest, LeaseLeasesResponse> LEASE_LEASES =
      read("Lease/LeaseLeases", LeaseLeasesResponse.parser());
  public static final RpcMethod<MemberListRequest, MemberListResponse> MEMBER_LIST =
      read("Cluster/MemberList", MemberListResponse.parser());
  public static final RpcMethod<MemberAddRequest, MemberAddResponse> MEMBER_ADD =
      write("Cluster/MemberAdd", MemberAddResponse.parser());
  public static final RpcMethod<MemberRemoveRequest, MemberRemoveResponse> MEMBER_REMOVE =
      write("Cluster/MemberRemove", MemberRemoveResponse.parser());
  public static final RpcMethod<MemberUpdateRequest, MemberUpdateResponse> MEMBER_UPDATE =
      write("Cluster/MemberUpdate", MemberUpdateResponse.parser());
  public static final RpcMethod<MemberPromoteRequest, MemberPromoteResponse> MEMBER_PROMOTE =
      write("Cluster/MemberPromote", MemberPromoteResponse.parser());
  public static final RpcMethod<StatusRequest, StatusResponse> STATUS =
      RpcMethods.<StatusRequest, StatusResponse>read("Maintenance/Status", StatusResponse.parser())
          .with(Idempotency.ANY_ENDPOINT);
  public static final RpcMethod<HashKVRequest, HashKVResponse> HASH_KV =
      RpcMethods.<HashKVRequest, HashKVResponse>read("Maintenance/HashKV", HashKVResponse.parser())
          .with(Idempotency.SERIALIZABLE);
  public static final RpcMethod<AlarmRequest, AlarmResponse> ALARM =
      write("Maintenance/Alarm", AlarmResponse.parser());
  public static final RpcMethod<DefragmentRequest, DefragmentResponse> DEFRAGMENT =
      write("Maintenance/Defragment", DefragmentResponse.parser());
  public static final RpcMethod<MoveLeaderRequest, MoveLeaderResponse> MOVE_LEADER =
      write("Maintenance/MoveLeader", MoveLeaderResponse.parser());
  public static final RpcMethod<DowngradeRequest, DowngradeResponse> DOWNGRADE =
      write("Maintenance/Downgrade", DowngradeResponse.parser());
  public static final RpcMethod<AuthenticateRequest, AuthenticateResponse> AUTHENTICATE =
      RpcMethods.<AuthenticateRequest, AuthenticateResponse>read(
              "Auth/Authenticate", AuthenticateResponse.parser())
          .with(Idempotency.LOGIN);
  public static final RpcMethod<AuthEnableRequest, AuthEnableResponse> AUTH_ENABLE =
      write("Auth/AuthEnable", AuthEnableResponse.parser());
  public static final RpcMethod<AuthDisableRequest, AuthDisableResponse> AUTH_DISABLE =
      write("Auth/AuthDisable", AuthDisableResponse.parser());
  public static final RpcMethod<AuthStatusRequest, AuthStatusResponse> AUTH_STATUS =
      read("Auth/AuthStatus", AuthStatusResponse.parser());
  public static final RpcMethod<AuthUserAddRequest, AuthUserAddResponse> USER_ADD =
      write("Auth/UserAdd", AuthUserAddResponse.parser());
  public static final RpcMethod<AuthUserGetRequest, AuthUserGetResponse> USER_GET =
      read("Auth/UserGet", AuthUserGetResponse.parser());
  public static final RpcMethod<AuthUserListRequest, AuthUserListResponse> USER_LIST =
      read("Auth/UserList", AuthUserListResponse.parser());
  public static final RpcMethod<AuthUserDeleteRequest, AuthUserDeleteResponse> USER_DELETE =
      write("Auth/UserDelete", AuthUserDeleteResponse.parser());
  public static final RpcMethod<AuthUserChangePasswordRequest, AuthUserChangePasswordResponse>
      USER_CHANGE_PASSWORD =
          write("Auth/UserChangePassword", AuthUserChangePasswordResponse.parser());
  public static final RpcMethod<AuthUserGrantRoleRequest, AuthUserGrantRoleResponse>
      USER_GRANT_ROLE = write("Auth/UserGrantRole", AuthUserGrantRoleResponse.parser());
  public static final RpcMethod<AuthUserRevokeRoleRequest, AuthUserRevokeRoleResponse>
      USER_REVOKE_ROLE = write("Auth/UserRevokeRole", AuthUserRevokeRoleResponse.parser());
  public static final RpcMethod<AuthRoleAddRequest, AuthRoleAddResponse> ROLE_ADD =
      write("Auth/RoleAdd", AuthRoleAddResponse.parser());
  public static final RpcMethod<AuthRoleGetRequest, AuthRoleGetResponse> ROLE_GET =
      read("Auth/RoleGet", AuthRoleGetResponse.parser());
  public static final RpcMethod<AuthRoleListRequest, AuthRoleListResponse> ROLE_LIST =
      read("Auth/RoleList", AuthRoleListResponse.parser());
  public static final RpcMethod<AuthRoleDeleteRequest, AuthRoleDeleteResponse> ROLE_DELETE =
      write("Auth/RoleDelete", AuthRoleDeleteResponse.parser());
  public static final RpcMethod<AuthRoleGrantPermissionRequest, AuthRoleGrantPermissionResponse>
      ROLE_GRANT_PERMISSION =
          write("Auth/RoleGrantPermission", AuthRoleGrantPermissionResponse.parser());
  public static final RpcMethod<AuthRoleRevokePermissionRequest, AuthRoleRevokePermissionResponse>
      ROLE_REVOKE_PERMISSION =
          write("Auth/RoleRevokePermission", AuthRoleRevokePermissionResponse.parser());

  public static final RpcMethod<RangeRequest, RangeStreamResponse> RANGE_STREAM =
      read("KV/RangeStream", RangeStreamResponse.parser());
  public static final RpcMethod<WatchRequest, WatchResponse> WATCH =
      RpcMethods.<WatchRequest, WatchResponse>read("Watch/Watch", WatchResponse.parser())
          .requiringLeader();
  public static final RpcMethod<LeaseKeepAliveRequest, LeaseKeepAliveResponse> LEASE_KEEP_ALIVE =
      read("Lease/LeaseKeepAlive", LeaseKeepAliveResponse.parser());
  public static final RpcMethod<SnapshotRequest, SnapshotResponse> SNAPSHOT =
      RpcMethods.<SnapshotRequest, SnapshotResponse>read(
              "Maintenance/Snapshot", SnapshotResponse.parser())
          .with(Idempotency.ANY_ENDPOINT)
          .withMetadata("quorate-snapshot-format", "etcd");
  public static final RpcMethod<SnapshotRequest, SnapshotResponse> NATIVE_SNAPSHOT =
      SNAPSHOT.withMetadata("quorate-snapshot-format", "native");
  public static final RpcMethod<ProofRequest, ProofResponse> PROOF =
      RpcMethod.of("quoratepb.Backup/Proof", Idempotency.IDEMPOTENT, ProofResponse.parser());
  public static final RpcMethod<GrantedTtlsRequest, GrantedTtlsResponse> GRANTED_TTLS =
      RpcMethod.of(
          "quoratepb.Backup/GrantedTtls", Idempotency.IDEMPOTENT, GrantedTtlsResponse.parser());
  public static final RpcMethod<ChildrenRequest, ChildrenResponse> CHILDREN =
      RpcMethod.of("quoratepb.Inspect/Children", Idempotency.IDEMPOTENT, ChildrenResponse.parser());
  public static final RpcMethod<SearchRequest, SearchResponse> SEARCH =
      RpcMethod.of("quoratepb.Inspect/Search", Idempotency.IDEMPOTENT, SearchResponse.parser());
  public static final RpcMethod<HistoryRequest, HistoryResponse> HISTORY =
      RpcMethod.of("quoratepb.Inspect/History", Idempotency.IDEMPOTENT, HistoryResponse.parser());
  public static final RpcMethod<PastRequest, PastResponse> PAST =
      RpcMethod.of("quoratepb.Inspect/Past", Idempotency.IDEMPOTENT, PastResponse.parser());
  public static final RpcMethod<DeletionsRequest, DeletionsResponse> DELETIONS =
      RpcMethod.of(
          "quoratepb.Inspect/Deletions", Idempotency.IDEMPOTENT, DeletionsResponse.parser());
  public static final RpcMethod<PurgeRequest, PurgeResponse> PURGE =
      RpcMethod.of("quoratepb.Inspect/Purge", Idempotency.IDEMPOTENT, PurgeResponse.parser());

  public static final RpcMethod<EraseRequest, PurgeResponse> ERASE =
      RpcMethod.of("quoratepb.Inspect/Erase", Idempotency.IDEMPOTENT, PurgeResponse.parser());
  public static final RpcMethod<RevisionAtRequest, RevisionAtResponse> REVISION_AT =
      RpcMethod.of(
          "quoratepb.Inspect/RevisionAt", Idempotency.IDEMPOTENT, RevisionAtResponse.parser());
  public static final RpcMethod<UsageRequest, UsageResponse> USAGE =
      RpcMethod.of("quoratepb.Inspect/Usage", Idempotency.SERIALIZABLE, UsageResponse.parser());
  public static final RpcMethod<TopRequest, TopResponse> TOP =
      RpcMethod.of("quoratepb.Inspect/Top", Idempotency.SERIALIZABLE, TopResponse.parser());
  public static final RpcMethod<HealthCheckRequest, HealthCheckResponse> HEALTH =
      RpcMethod.of(
          "grpc.health.v1.Health/Watch", Idempotency.IDEMPOTENT, HealthCheckResponse.parser());

  static final RpcMethod<HealthCheckRequest, HealthCheckResponse> HEALTH_CHECK =
      RpcMethod.of(
          "grpc.health.v1.Health/Check", Idempotency.IDEMPOTENT, HealthCheckResponse.parser());

  private RpcMethods() {}

  private static <Q extends MessageLite, A extends MessageLite> RpcMethod<Q, A> read(
      String name, Parser<A> responseParser) {
    return RpcMethod.of("etcdserverpb." + name, Idempotency.IDEMPOTENT, responseParser);
  }

  private static <Q extends MessageLite, A extends MessageLite> RpcMethod<Q, A> write(
      String name, Parser<A> responseParser) {
    return RpcMethod.of("etcdserverpb." + name, Idempotency.NOT_IDEMPOTENT, responseParser);
  }
}
