package io.quorate.server.api;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.StreamMethod;
import io.quorate.net.grpc.UnaryHandler;
import io.quorate.node.integrity.QuarantinedException;
import io.quorate.node.raft.MemberState;
import io.quorate.proto.etcd.AlarmRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.own.Inspect;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * An interceptor that refuses calls because of the state of this member. A learner serves almost
 * nothing, and a member that knows no leader refuses calls with the metadata entry {@code
 * hasleader: true}, both as in etcd (server/etcdserver/api/v3rpc/interceptor.go). A read replica
 * also serves what changes no replicated state, and logins. A quarantined member serves nothing but
 * health checks. Thread-safe.
 */
final class MemberStateInterceptor implements MethodTable.Interceptor {
  static final String STATUS = "/etcdserverpb.Maintenance/Status";
  static final String HEALTH = "/grpc.health.v1.Health/";
  static final String SNAPSHOT = "/etcdserverpb.Maintenance/Snapshot";
  private static final String RANGE = "/etcdserverpb.KV/Range";
  private static final String ALARM = "/etcdserverpb.Maintenance/Alarm";
  private static final String INSPECT = "/" + Inspect.name + "/";

  /** Beside health checks and {@link Inspect}. The KV service refuses a transaction that writes. */
  private static final Set<String> OF_REPLICAS =
      Set.of(
          RANGE,
          "/etcdserverpb.KV/RangeStream",
          "/etcdserverpb.KV/Txn",
          "/etcdserverpb.Watch/Watch",
          "/etcdserverpb.Lease/LeaseTimeToLive",
          "/etcdserverpb.Lease/LeaseLeases",
          "/etcdserverpb.Auth/Authenticate",
          "/etcdserverpb.Cluster/MemberList",
          "/etcdserverpb.Maintenance/Hash",
          "/etcdserverpb.Maintenance/HashKV",
          "/etcdserverpb.Maintenance/Defragment");

  private final MemberState state;
  private final BooleanSupplier quarantined;
  private final BooleanSupplier replica;

  /**
   * @param quarantined whether the store of the member is corrupt
   * @param replica whether the member is a read replica
   */
  MemberStateInterceptor(MemberState state, BooleanSupplier quarantined, BooleanSupplier replica) {
    this.replica = replica;
    this.state = state;
    this.quarantined = quarantined;
  }

  @Override
  public UnaryHandler unary(String path, UnaryHandler next) {
    return (context, array, offset, length, reply) -> {
      checkNotQuarantined(path);
      if (isRestricted(path)) {
        checkForLearner(path, array, offset, length);
      }
      if (!state.hasLeader() && RequireLeaderInterceptor.appliesTo(context)) {
        throw EtcdError.NO_LEADER.exception();
      }
      next.call(context, array, offset, length, reply);
    };
  }

  @Override
  public StreamMethod stream(String path, StreamMethod next) {
    return (context, out) -> {
      checkNotQuarantined(path);
      if (isRestricted(path) && !path.equals(SNAPSHOT)) {
        throw EtcdError.NOT_SUPPORTED_FOR_LEARNER.exception();
      }
      return next.open(context, out);
    };
  }

  /** Whether the rules for etcd's learners apply to the method. */
  private boolean isRestricted(String path) {
    return !(replica.getAsBoolean() && isOfReplicas(path)) && state.isLearner();
  }

  private static boolean isOfReplicas(String path) {
    return OF_REPLICAS.contains(path) || path.startsWith(HEALTH) || path.startsWith(INSPECT);
  }

  /** Refuses reads from a corrupt store, so that clients go to another member. */
  private void checkNotQuarantined(String path) {
    if (quarantined.getAsBoolean() && !path.startsWith(HEALTH)) {
      throw new EtcdException(EtcdError.Code.UNAVAILABLE, QuarantinedException.REFUSAL);
    }
  }

  private void checkForLearner(String path, byte[] array, int offset, int length)
      throws InvalidProtocolBufferException {
    boolean served =
        path.equals(STATUS)
            || path.equals(INSPECT + "Purge")
            || (path.equals(RANGE)
                && RangeRequest.parseFrom(ByteBuffer.wrap(array, offset, length)).getSerializable())
            || (path.equals(ALARM)
                && replica.getAsBoolean()
                && AlarmRequest.parseFrom(ByteBuffer.wrap(array, offset, length)).getAction()
                    == AlarmRequest.AlarmAction.GET);
    if (!served) {
      throw EtcdError.NOT_SUPPORTED_FOR_LEARNER.exception();
    }
  }
}
