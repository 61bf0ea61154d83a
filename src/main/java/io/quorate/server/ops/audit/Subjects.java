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
import io.quorate.proto.own.EraseRequest;
import io.quorate.proto.own.HistoryRequest;
import io.quorate.proto.own.PastRequest;
import io.quorate.proto.own.SearchRequest;
import io.quorate.proto.own.UsageRequest;
import io.quorate.server.api.kv.TxnSize;
import io.quorate.server.ops.audit.Subject.Details;
import io.quorate.server.rpc.Rpc;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What the audit log takes from the requests of each method. It takes only the fields that are
 * named here. Requests are decoded by the parsers of the services, so that no odd encoding can show
 * the log another key than the store.
 */
final class Subjects {
  /** Finds the subject of an encoded request. */
  interface Reader {
    Subject read(byte[] array, int offset, int length);
  }

  /** Decodes the fields of a request. */
  private interface Fields {
    Details read(ByteBuffer request) throws InvalidProtocolBufferException;
  }

  private Subjects() {}

  /**
   * @param txnOpsMax how many operations one list of a transaction may have
   */
  static Reader reader(String path, long txnOpsMax) {
    Rpc rpc = Rpc.of(path);
    Fields fields = ofKeys(rpc);
    return (array, offset, length) -> {
      ByteBuffer request = ByteBuffer.wrap(array, offset, length);
      try {
        return switch (rpc) {
          case TXN -> {
            TxnSize.check(array, offset, length, txnOpsMax);
            yield TxnSubject.of(TxnRequest.parseFrom(request));
          }
          case ALARM -> alarm(AlarmRequest.parseFrom(request));
          default -> new Subject(rpc.audit == Rpc.Audit.READ, fields.read(request));
        };
      } catch (InvalidProtocolBufferException | EtcdException refusedByTheService) {
        return Subject.CHANGE;
      }
    };
  }

  private static Fields ofKeys(Rpc rpc) {
    return switch (rpc) {
      case RANGE, RANGE_STREAM -> operation(RangeRequest.parser(), TxnSubject::range);
      case PUT -> operation(PutRequest.parser(), Operation::put);
      case DELETE_RANGE -> request -> delete(DeleteRangeRequest.parseFrom(request));
      case WATCH -> request -> watch(WatchRequest.parseFrom(request));
      case LOCK ->
          operation(LockRequest.parser(), r -> Operation.write("lock", r.getName(), r.getLease()));
      case UNLOCK ->
          operation(UnlockRequest.parser(), r -> Operation.write("unlock", r.getKey(), 0));
      case CAMPAIGN ->
          operation(
              CampaignRequest.parser(),
              r -> Operation.write("campaign", r.getName(), r.getLease()));
      case PROCLAIM ->
          operation(
              ProclaimRequest.parser(),
              r -> Operation.write("put", r.getLeader().getKey(), r.getLeader().getLease()));
      case RESIGN ->
          operation(
              ResignRequest.parser(), r -> Operation.write("resign", r.getLeader().getKey(), 0));
      case LEADER, OBSERVE -> read(LeaderRequest.parser(), "leader", LeaderRequest::getName);
      case CHILDREN -> read(ChildrenRequest.parser(), "children", ChildrenRequest::getPrefix);
      case SEARCH -> read(SearchRequest.parser(), "search", SearchRequest::getPrefix);
      case HISTORY -> read(HistoryRequest.parser(), "history", HistoryRequest::getKey);
      case PAST ->
          operation(
              PastRequest.parser(), r -> Operation.read("range", r.getKey(), r.getRangeEnd()));
      case DELETIONS -> read(DeletionsRequest.parser(), "deletions", DeletionsRequest::getKey);
      case ERASE ->
          operation(
              EraseRequest.parser(), r -> Operation.read("erase", r.getKey(), r.getRangeEnd()));
      case USAGE -> read(UsageRequest.parser(), "usage", UsageRequest::getPrefix);
      default -> ofCluster(rpc);
    };
  }

  private static Fields ofCluster(Rpc rpc) {
    return switch (rpc) {
      case COMPACT ->
          fields(
              CompactionRequest.parser(),
              (line, r) -> line.number("compact_revision", r.getRevision()));
      case LEASE_GRANT -> request -> grant(LeaseGrantRequest.parseFrom(request));
      case LEASE_REVOKE -> request -> id("lease", LeaseRevokeRequest.parseFrom(request).getID());
      case LEASE_KEEP_ALIVE ->
          request -> id("lease", LeaseKeepAliveRequest.parseFrom(request).getID());
      case LEASE_TTL -> request -> id("lease", LeaseTimeToLiveRequest.parseFrom(request).getID());
      case MEMBER_ADD -> request -> memberAdd(MemberAddRequest.parseFrom(request));
      case MEMBER_REMOVE -> request -> id("member", MemberRemoveRequest.parseFrom(request).getID());
      case MEMBER_PROMOTE ->
          request -> id("member", MemberPromoteRequest.parseFrom(request).getID());
      case MEMBER_UPDATE ->
          fields(
              MemberUpdateRequest.parser(),
              (line, r) ->
                  line.id("member", r.getID()).text("peer_urls", urls(r.getPeerURLsList())));
      case MOVE_LEADER ->
          request -> id("member", MoveLeaderRequest.parseFrom(request).getTargetID());
      case DOWNGRADE ->
          fields(
              DowngradeRequest.parser(),
              (line, r) ->
                  line.word("action", r.getAction().name()).text("version", r.getVersion()));
      default -> ofAuth(rpc);
    };
  }

  private static Fields ofAuth(Rpc rpc) {
    return switch (rpc) {
      case AUTHENTICATE -> request -> user(AuthenticateRequest.parseFrom(request).getName());
      case USER_ADD -> request -> user(AuthUserAddRequest.parseFrom(request).getName());
      case USER_GET -> request -> user(AuthUserGetRequest.parseFrom(request).getName());
      case USER_DELETE -> request -> user(AuthUserDeleteRequest.parseFrom(request).getName());
      case USER_PASSWORD ->
          request -> user(AuthUserChangePasswordRequest.parseFrom(request).getName());
      case USER_GRANT_ROLE ->
          fields(
              AuthUserGrantRoleRequest.parser(),
              (line, r) -> line.text("name", r.getUser()).text("role", r.getRole()));
      case USER_REVOKE_ROLE ->
          fields(
              AuthUserRevokeRoleRequest.parser(),
              (line, r) -> line.text("name", r.getName()).text("role", r.getRole()));
      case ROLE_ADD -> request -> role(AuthRoleAddRequest.parseFrom(request).getName());
      case ROLE_GET -> request -> role(AuthRoleGetRequest.parseFrom(request).getRole());
      case ROLE_DELETE -> request -> role(AuthRoleDeleteRequest.parseFrom(request).getRole());
      case ROLE_GRANT ->
          fields(
              AuthRoleGrantPermissionRequest.parser(),
              (line, r) ->
                  line.text("role", r.getName())
                      .word("permission", r.getPerm().getPermType().name())
                      .text("key", r.getPerm().getKey())
                      .text("range_end", r.getPerm().getRangeEnd()));
      case ROLE_REVOKE ->
          fields(
              AuthRoleRevokePermissionRequest.parser(),
              (line, r) ->
                  line.text("role", r.getRole())
                      .text("key", r.getKey())
                      .text("range_end", r.getRangeEnd()));
      default -> request -> Details.NONE;
    };
  }

  private static Details delete(DeleteRangeRequest request) {
    return (line, response) -> line.add(Operation.delete(request, TxnSubject.deleted(response)));
  }

  private static Details watch(WatchRequest request) {
    WatchCreateRequest watch = request.getCreateRequest();
    return request.hasCreateRequest()
        ? Details.of(Operation.read("watch", watch.getKey(), watch.getRangeEnd()))
        : Details.NONE;
  }

  private static Details grant(LeaseGrantRequest request) {
    return (line, response) ->
        line.id(
                "lease",
                response == null
                    ? request.getID()
                    : response.seek(LeaseGrantResponse.ID_FIELD_NUMBER).number())
            .number("ttl", request.getTTL());
  }

  private static Details memberAdd(MemberAddRequest request) {
    return (line, response) ->
        line.id("member", addedMember(response))
            .text("peer_urls", urls(request.getPeerURLsList()))
            .flag("learner", request.getIsLearner());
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

  private static Subject alarm(AlarmRequest request) {
    return new Subject(
        request.getAction() == AlarmRequest.AlarmAction.GET,
        (line, response) ->
            line.word("action", request.getAction().name())
                .word("alarm", request.getAlarm().name())
                .id("member", request.getMemberID()));
  }

  private static Details id(String field, long id) {
    return Details.keeping(0, (line, response) -> line.id(field, id));
  }

  private static Details user(String name) {
    return (line, response) -> line.text("name", name);
  }

  private static Details role(String name) {
    return (line, response) -> line.text("role", name);
  }

  private static <T> Fields read(Parser<T> parser, String name, Function<T, ByteString> key) {
    return operation(parser, request -> Operation.read(name, key.apply(request), ByteString.EMPTY));
  }

  private static <T> Fields operation(Parser<T> parser, Function<T, Operation> operation) {
    return request -> Details.of(operation.apply(parser.parseFrom(request)));
  }

  private static <T> Fields fields(Parser<T> parser, BiConsumer<AuditLine, T> fields) {
    return encoded -> {
      T request = parser.parseFrom(encoded);
      return (line, response) -> fields.accept(line, request);
    };
  }
}
