package io.quorate.server.api;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.core.statemachine.AccessCheck;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.StreamMethod;
import io.quorate.net.grpc.UnaryHandler;
import io.quorate.proto.etcd.AlarmRequest;
import io.quorate.proto.own.Backup;
import io.quorate.proto.own.Inspect;
import io.quorate.server.api.common.Authenticator;
import java.nio.ByteBuffer;
import java.util.Map;

/**
 * An interceptor for calls that need more than rights on keys: a login, or the role root. The list
 * is etcd's. Rights on keys, and the changes of users, are checked where they are executed. A call
 * that becomes an entry of the log is checked again when that is applied.
 */
final class AccessInterceptor implements MethodTable.Interceptor {
  private static final String ALARM = "/etcdserverpb.Maintenance/Alarm";

  /** The authorization that a call requires. */
  private enum Requirement {
    LOGIN,
    ROOT
  }

  private static final Map<String, Requirement> NEEDS =
      Map.ofEntries(
          Map.entry("/etcdserverpb.KV/Compact", Requirement.ROOT),
          Map.entry("/etcdserverpb.Lease/LeaseGrant", Requirement.LOGIN),
          Map.entry("/etcdserverpb.Lease/LeaseRevoke", Requirement.LOGIN),
          Map.entry("/etcdserverpb.Lease/LeaseTimeToLive", Requirement.LOGIN),
          Map.entry("/etcdserverpb.Cluster/MemberList", Requirement.LOGIN),
          Map.entry("/etcdserverpb.Cluster/MemberAdd", Requirement.ROOT),
          Map.entry("/etcdserverpb.Cluster/MemberRemove", Requirement.ROOT),
          Map.entry("/etcdserverpb.Cluster/MemberUpdate", Requirement.ROOT),
          Map.entry("/etcdserverpb.Cluster/MemberPromote", Requirement.ROOT),
          Map.entry("/etcdserverpb.Maintenance/Status", Requirement.LOGIN),
          Map.entry("/etcdserverpb.Maintenance/Defragment", Requirement.ROOT),
          Map.entry("/etcdserverpb.Maintenance/Hash", Requirement.ROOT),
          Map.entry("/etcdserverpb.Maintenance/HashKV", Requirement.ROOT),
          Map.entry("/etcdserverpb.Maintenance/Snapshot", Requirement.ROOT),
          Map.entry("/etcdserverpb.Maintenance/MoveLeader", Requirement.ROOT),
          Map.entry("/etcdserverpb.Maintenance/Downgrade", Requirement.ROOT),
          Map.entry("/" + Backup.name + "/Proof", Requirement.ROOT),
          Map.entry("/" + Inspect.name + "/RevisionAt", Requirement.LOGIN),
          Map.entry("/" + Inspect.name + "/Purge", Requirement.ROOT),
          Map.entry("/" + Inspect.name + "/Usage", Requirement.ROOT),
          Map.entry("/" + Inspect.name + "/Top", Requirement.ROOT));

  private final Authenticator authenticator;

  AccessInterceptor(Authenticator authenticator) {
    this.authenticator = authenticator;
  }

  @Override
  public UnaryHandler unary(String path, UnaryHandler next) {
    if (path.equals(ALARM)) {
      return (context, array, offset, length, reply) -> {
        if (authenticator.isOn()) {
          check(alarmNeeds(array, offset, length), context);
        }
        next.call(context, array, offset, length, reply);
      };
    }
    Requirement need = NEEDS.get(path);
    if (need == null) {
      return next;
    }
    return (context, array, offset, length, reply) -> {
      check(need, context);
      next.call(context, array, offset, length, reply);
    };
  }

  @Override
  public StreamMethod stream(String path, StreamMethod next) {
    Requirement need = NEEDS.get(path);
    if (need == null) {
      return next;
    }
    return (context, out) -> {
      check(need, context);
      return next.open(context, out);
    };
  }

  /** Everybody who has logged in may see alarms. */
  private static Requirement alarmNeeds(byte[] array, int offset, int length)
      throws InvalidProtocolBufferException {
    AlarmRequest request = AlarmRequest.parseFrom(ByteBuffer.wrap(array, offset, length));
    return request.getAction() == AlarmRequest.AlarmAction.GET
        ? Requirement.LOGIN
        : Requirement.ROOT;
  }

  private void check(Requirement need, RequestContext context) {
    if (!authenticator.isOn()) {
      return;
    }
    AccessCheck access = authenticator.access(context);
    if (need == Requirement.ROOT) {
      access.auth().checkRoot(access.client());
    } else {
      access.auth().checkLoggedIn(access.client());
    }
  }
}
