package io.quorate.server.ops.audit;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.quorate.base.EtcdException;
import io.quorate.net.grpc.EncodedMessage;
import io.quorate.proto.etcd.AlarmRequest;
import io.quorate.proto.etcd.AuthRoleAddRequest;
import io.quorate.proto.etcd.AuthRoleDeleteRequest;
import io.quorate.proto.etcd.AuthRoleGetRequest;
import io.quorate.proto.etcd.AuthRoleGrantPermissionRequest;
import io.quorate.proto.etcd.AuthRoleRevokePermissionRequest;
import io.quorate.proto.etcd.AuthUserAddRequest;
import io.quorate.proto.etcd.AuthUserChangePasswordRequest;
import io.quorate.proto.etcd.AuthUserDeleteRequest;
import io.quorate.proto.etcd.AuthUserGetRequest;
import io.quorate.proto.etcd.AuthUserGrantRoleRequest;
import io.quorate.proto.etcd.AuthUserRevokeRoleRequest;
import io.quorate.proto.etcd.AuthenticateRequest;
import io.quorate.proto.etcd.CampaignRequest;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.DowngradeRequest;
import io.quorate.proto.etcd.LeaderRequest;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseGrantResponse;
import io.quorate.proto.etcd.LeaseKeepAliveRequest;
import io.quorate.proto.etcd.LeaseRevokeRequest;
import io.quorate.proto.etcd.LeaseTimeToLiveRequest;
import io.quorate.proto.etcd.LockRequest;
import io.quorate.proto.etcd.Member;
import io.quorate.proto.etcd.MemberAddRequest;
import io.quorate.proto.etcd.MemberAddResponse;
import io.quorate.proto.etcd.MemberPromoteRequest;
import io.quorate.proto.etcd.MemberRemoveRequest;
import io.quorate.proto.etcd.MemberUpdateRequest;
import io.quorate.proto.etcd.MoveLeaderRequest;
import io.quorate.proto.etcd.ProclaimRequest;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.ResignRequest;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.UnlockRequest;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.own.ChildrenRequest;
import io.quorate.proto.own.DeletionsRequest;
import io.quorate.proto.own.HistoryRequest;
import io.quorate.proto.own.PastRequest;
import io.quorate.proto.own.SearchRequest;
import io.quorate.proto.own.UsageRequest;
import io.quorate.server.api.kv.TxnSize;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What the audit log takes from the requests of each method. It takes only the fields that are
 * named here, and a method that is not named is always logged, like a change. Requests are decoded
 * by the parsers of the services, so that no odd encoding can show the log another key than the
 * store.
 */
final class Subjects {
  /** Finds the subject of an encoded request. */
  interface Reader {
    Subject read(byte[] array, int offset, int length);
  }

  private static final Reader READ = (array, offset, length) -> Subject.READ;
  private static final Reader CHANGE = (array, offset, length) -> Subject.CHANGE;

  private Subjects() {}

  /**
   * @param txnOpsMax how many operations one list of a transaction may have
   */
  static Reader reader(String path, long txnOpsMax) {
    int slash = path.lastIndexOf('/');
    String method = path.substring(slash + 1);
    return switch (path.substring(1, slash)) {
      case "etcdserverpb.KV" -> kv(method, txnOpsMax);
      case "etcdserverpb.Watch" -> parsed(WatchRequest.parser(), Subjects::watch);
      case "etcdserverpb.Lease" -> lease(method);
      case "etcdserverpb.Cluster" -> cluster(method);
      case "etcdserverpb.Maintenance" -> maintenance(method);
      case "etcdserverpb.Auth" -> method.startsWith("Role") ? role(method) : user(method);
      case "v3lockpb.Lock", "v3electionpb.Election" -> contender(method);
      case "quoratepb.Inspect" -> inspect(method);
      case "grpc.health.v1.Health" -> READ;
      default -> path.startsWith("/grpc.reflection.") ? READ : CHANGE;
    };
  }

  private static Reader kv(String method, long txnOpsMax) {
    return switch (method) {
      case "Range", "RangeStream" -> operation(RangeRequest.parser(), TxnSubject::range);
      case "Put" -> operation(PutRequest.parser(), Operation::put);
      case "DeleteRange" -> parsed(DeleteRangeRequest.parser(), Subjects::delete);
      case "Txn" -> (array, offset, length) -> txn(array, offset, length, txnOpsMax);
      case "Compact" ->
          change(
              CompactionRequest.parser(),
              (line, request) -> line.number("compact_revision", request.getRevision()));
      default -> CHANGE;
    };
  }

  private static Subject delete(DeleteRangeRequest request) {
    return new Subject(
        false,
        (line, response) -> line.add(Operation.delete(request, TxnSubject.deleted(response))));
  }

  private static Subject txn(byte[] array, int offset, int length, long txnOpsMax) {
    try {
      TxnSize.check(array, offset, length, txnOpsMax);
      return TxnSubject.of(TxnRequest.parser().parseFrom(array, offset, length));
    } catch (InvalidProtocolBufferException | EtcdException refusedByTheService) {
      return Subject.CHANGE;
    }
  }

  /** {@link Subject#READ} itself, unless the request creates a watch. */
  private static Subject watch(WatchRequest request) {
    WatchCreateRequest watch = request.getCreateRequest();
    return request.hasCreateRequest()
        ? Subject.of(Operation.read("watch", watch.getKey(), watch.getRangeEnd()))
        : Subject.READ;
  }

  private static Reader lease(String method) {
    return switch (method) {
      case "LeaseGrant" -> parsed(LeaseGrantRequest.parser(), Subjects::grant);
      case "LeaseRevoke" ->
          change(LeaseRevokeRequest.parser(), (line, request) -> line.id("lease", request.getID()));
      case "LeaseKeepAlive" -> parsed(LeaseKeepAliveRequest.parser(), r -> ofLease(r.getID()));
      case "LeaseTimeToLive" -> parsed(LeaseTimeToLiveRequest.parser(), r -> ofLease(r.getID()));
      case "LeaseLeases" -> READ;
      default -> CHANGE;
    };
  }

  private static Subject ofLease(long id) {
    return new Subject(true, (line, response) -> line.id("lease", id));
  }

  private static Subject grant(LeaseGrantRequest request) {
    return new Subject(
        false,
        (line, response) ->
            line.id(
                    "lease",
                    response == null
                        ? request.getID()
                        : response.seek(LeaseGrantResponse.ID_FIELD_NUMBER).number())
                .number("ttl", request.getTTL()));
  }

  private static Reader cluster(String method) {
    return switch (method) {
      case "MemberAdd" -> parsed(MemberAddRequest.parser(), Subjects::memberAdd);
      case "MemberRemove" ->
          change(MemberRemoveRequest.parser(), (line, r) -> line.id("member", r.getID()));
      case "MemberPromote" ->
          change(MemberPromoteRequest.parser(), (line, r) -> line.id("member", r.getID()));
      case "MemberUpdate" ->
          change(
              MemberUpdateRequest.parser(),
              (line, r) ->
                  line.id("member", r.getID()).text("peer_urls", urls(r.getPeerURLsList())));
      case "MemberList" -> READ;
      default -> CHANGE;
    };
  }

  private static Subject memberAdd(MemberAddRequest request) {
    return new Subject(
        false,
        (line, response) ->
            line.id("member", addedMember(response))
                .text("peer_urls", urls(request.getPeerURLsList()))
                .flag("learner", request.getIsLearner()));
  }

  private static long addedMember(@Nullable EncodedMessage response) {
    return response == null
        ? 0
        : response
            .seek(MemberAddResponse.MEMBER_FIELD_NUMBER)
            .message()
            .seek(Member.ID_FIELD_NUMBER)
            .number();
  }

  /** A URL may have a password before its host. */
  private static String urls(List<String> urls) {
    return urls.stream()
        .map(url -> url.substring(url.lastIndexOf('@') + 1))
        .collect(Collectors.joining(","));
  }

  private static Reader maintenance(String method) {
    return switch (method) {
      case "Alarm" -> parsed(AlarmRequest.parser(), Subjects::alarm);
      case "MoveLeader" ->
          change(MoveLeaderRequest.parser(), (line, r) -> line.id("member", r.getTargetID()));
      case "Downgrade" ->
          change(
              DowngradeRequest.parser(),
              (line, r) ->
                  line.word("action", r.getAction().name()).text("version", r.getVersion()));
      case "Status" -> READ;
      default -> CHANGE;
    };
  }

  private static Subject alarm(AlarmRequest request) {
    return new Subject(
        request.getAction() == AlarmRequest.AlarmAction.GET,
        (line, response) ->
            line.word("action", request.getAction().name())
                .word("alarm", request.getAlarm().name())
                .id("member", request.getMemberID()));
  }

  private static Reader user(String method) {
    return switch (method) {
      case "Authenticate" -> named(AuthenticateRequest.parser(), AuthenticateRequest::getName);
      case "UserAdd" -> named(AuthUserAddRequest.parser(), AuthUserAddRequest::getName);
      case "UserGet" -> named(AuthUserGetRequest.parser(), AuthUserGetRequest::getName);
      case "UserDelete" -> named(AuthUserDeleteRequest.parser(), AuthUserDeleteRequest::getName);
      case "UserChangePassword" ->
          named(AuthUserChangePasswordRequest.parser(), AuthUserChangePasswordRequest::getName);
      case "UserGrantRole" ->
          change(
              AuthUserGrantRoleRequest.parser(),
              (line, r) -> line.text("name", r.getUser()).text("role", r.getRole()));
      case "UserRevokeRole" ->
          change(
              AuthUserRevokeRoleRequest.parser(),
              (line, r) -> line.text("name", r.getName()).text("role", r.getRole()));
      case "AuthStatus" -> READ;
      default -> CHANGE;
    };
  }

  private static <T> Reader named(Parser<T> parser, Function<T, String> name) {
    return parsed(
        parser, name.andThen(user -> new Subject(false, (line, any) -> line.text("name", user))));
  }

  private static Reader role(String method) {
    return switch (method) {
      case "RoleAdd" ->
          change(AuthRoleAddRequest.parser(), (line, r) -> line.text("role", r.getName()));
      case "RoleGet" ->
          change(AuthRoleGetRequest.parser(), (line, r) -> line.text("role", r.getRole()));
      case "RoleDelete" ->
          change(AuthRoleDeleteRequest.parser(), (line, r) -> line.text("role", r.getRole()));
      case "RoleGrantPermission" ->
          change(
              AuthRoleGrantPermissionRequest.parser(),
              (line, r) ->
                  line.text("role", r.getName())
                      .word("permission", r.getPerm().getPermType().name())
                      .text("key", r.getPerm().getKey())
                      .text("range_end", r.getPerm().getRangeEnd()));
      case "RoleRevokePermission" ->
          change(
              AuthRoleRevokePermissionRequest.parser(),
              (line, r) ->
                  line.text("role", r.getRole())
                      .text("key", r.getKey())
                      .text("range_end", r.getRangeEnd()));
      default -> CHANGE;
    };
  }

  private static Reader contender(String method) {
    return switch (method) {
      case "Lock" ->
          operation(LockRequest.parser(), r -> Operation.write("lock", r.getName(), r.getLease()));
      case "Unlock" ->
          operation(UnlockRequest.parser(), r -> Operation.write("unlock", r.getKey(), 0));
      case "Campaign" ->
          operation(
              CampaignRequest.parser(),
              r -> Operation.write("campaign", r.getName(), r.getLease()));
      case "Proclaim" ->
          operation(
              ProclaimRequest.parser(),
              r -> Operation.write("put", r.getLeader().getKey(), r.getLeader().getLease()));
      case "Resign" ->
          operation(
              ResignRequest.parser(), r -> Operation.write("resign", r.getLeader().getKey(), 0));
      case "Leader", "Observe" -> read(LeaderRequest.parser(), "leader", LeaderRequest::getName);
      default -> CHANGE;
    };
  }

  private static Reader inspect(String method) {
    return switch (method) {
      case "Children" -> read(ChildrenRequest.parser(), "children", ChildrenRequest::getPrefix);
      case "Search" -> read(SearchRequest.parser(), "search", SearchRequest::getPrefix);
      case "History" -> read(HistoryRequest.parser(), "history", HistoryRequest::getKey);
      case "Past" ->
          operation(
              PastRequest.parser(),
              r ->
                  TxnSubject.range(
                      RangeRequest.newBuilder()
                          .setKey(r.getKey())
                          .setRangeEnd(r.getRangeEnd())
                          .setRevision(r.getRevision())
                          .build()));
      case "Deletions" -> read(DeletionsRequest.parser(), "deletions", DeletionsRequest::getKey);
      case "Usage" -> read(UsageRequest.parser(), "usage", UsageRequest::getPrefix);
      case "RevisionAt", "Top" -> READ;
      default -> CHANGE;
    };
  }

  private static <T> Reader read(Parser<T> parser, String name, Function<T, ByteString> key) {
    return operation(parser, request -> Operation.read(name, key.apply(request), ByteString.EMPTY));
  }

  private static <T> Reader operation(Parser<T> parser, Function<T, Operation> operation) {
    return parsed(parser, request -> Subject.of(operation.apply(request)));
  }

  private static <T> Reader change(Parser<T> parser, BiConsumer<AuditLine, T> fields) {
    return parsed(
        parser, request -> new Subject(false, (line, response) -> fields.accept(line, request)));
  }

  private static <T> Reader parsed(Parser<T> parser, Function<T, Subject> subject) {
    return (array, offset, length) -> {
      try {
        return subject.apply(parser.parseFrom(array, offset, length));
      } catch (InvalidProtocolBufferException refusedByTheService) {
        return Subject.CHANGE;
      }
    };
  }
}
