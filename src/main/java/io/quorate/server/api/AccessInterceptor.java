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

  /** What a call needs of its client. */
  private enum Need {
    LOGIN,
    ROOT
  }

  private static final Map<String, Need> NEEDS =
      Map.ofEntries(
          Map.entry("/etcdserverpb.KV/Compact", Need.ROOT),
          Map.entry("/etcdserverpb.Lease/LeaseGrant", Need.LOGIN),
          Map.entry("/etcdserverpb.Lease/LeaseRevoke", Need.LOGIN),
          Map.entry("/etcdserverpb.Lease/LeaseTimeToLive", Need.LOGIN),
          Map.entry("/etcdserverpb.Cluster/MemberList", Need.LOGIN),
          Map.entry("/etcdserverpb.Cluster/MemberAdd", Need.ROOT),
          Map.entry("/etcdserverpb.Cluster/MemberRemove", Need.ROOT),
          Map.entry("/etcdserverpb.Cluster/MemberUpdate", Need.ROOT),
          Map.entry("/etcdserverpb.Cluster/MemberPromote", Need.ROOT),
          Map.entry("/etcdserverpb.Maintenance/Status", Need.LOGIN),
          Map.entry("/etcdserverpb.Maintenance/Defragment", Need.ROOT),
          Map.entry("/etcdserverpb.Maintenance/Hash", Need.ROOT),
          Map.entry("/etcdserverpb.Maintenance/HashKV", Need.ROOT),
          Map.entry("/etcdserverpb.Maintenance/Snapshot", Need.ROOT),
          Map.entry("/etcdserverpb.Maintenance/MoveLeader", Need.ROOT),
          Map.entry("/etcdserverpb.Maintenance/Downgrade", Need.ROOT),
          Map.entry("/" + Backup.name + "/Proof", Need.ROOT),
          Map.entry("/" + Inspect.name + "/RevisionAt", Need.LOGIN),
          Map.entry("/" + Inspect.name + "/Usage", Need.ROOT),
          Map.entry("/" + Inspect.name + "/Top", Need.ROOT));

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
    Need need = NEEDS.get(path);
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
    Need need = NEEDS.get(path);
    if (need == null) {
      return next;
    }
    return (context, out) -> {
      check(need, context);
      return next.open(context, out);
    };
  }

  /** Everybody who has logged in may see alarms. */
  private static Need alarmNeeds(byte[] array, int offset, int length)
      throws InvalidProtocolBufferException {
    AlarmRequest request = AlarmRequest.parseFrom(ByteBuffer.wrap(array, offset, length));
    return request.getAction() == AlarmRequest.AlarmAction.GET ? Need.LOGIN : Need.ROOT;
  }

  private void check(Need need, RequestContext context) {
    if (!authenticator.isOn()) {
      return;
    }
    AccessCheck access = authenticator.access(context);
    if (need == Need.ROOT) {
      access.auth().checkRoot(access.client());
    } else {
      access.auth().checkLoggedIn(access.client());
    }
  }
}
