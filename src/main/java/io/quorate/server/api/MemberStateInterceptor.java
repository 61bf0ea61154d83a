package io.quorate.server.api;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.StreamMethod;
import io.quorate.net.grpc.UnaryHandler;
import io.quorate.node.integrity.QuarantinedException;
import io.quorate.node.raft.MemberState;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.server.rpc.Rpc;
import java.util.function.BooleanSupplier;

/**
 * An interceptor that enforces {@link Rpc.ServedBy} on learners and quarantined members. As in
 * etcd, a member that knows no leader also refuses calls with the metadata entry {@code hasleader:
 * true}. Thread-safe.
 */
final class MemberStateInterceptor implements MethodTable.Interceptor {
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
    Rpc rpc = Rpc.of(path);
    return (context, array, offset, length, reply) -> {
      checkNotQuarantined(rpc);
      if (!isServed(rpc) && !isServedForRequest(rpc, array, offset, length)) {
        throw EtcdError.NOT_SUPPORTED_FOR_LEARNER.exception();
      }
      if (!state.hasLeader() && RequireLeaderInterceptor.appliesTo(context)) {
        throw EtcdError.NO_LEADER.exception();
      }
      next.call(context, array, offset, length, reply);
    };
  }

  @Override
  public StreamMethod stream(String path, StreamMethod next) {
    Rpc rpc = Rpc.of(path);
    return (context, out) -> {
      checkNotQuarantined(rpc);
      if (!isServed(rpc)) {
        throw EtcdError.NOT_SUPPORTED_FOR_LEARNER.exception();
      }
      return next.open(context, out);
    };
  }

  private boolean isServed(Rpc rpc) {
    return switch (rpc.servedBy) {
      case VOTER -> !state.isLearner();
      case REPLICA, UNREADY -> replica.getAsBoolean() || !state.isLearner();
      case LEARNER, SURVIVOR, ANY -> true;
    };
  }

  /** Refuses reads from a corrupt store, so that clients go to another member. */
  private void checkNotQuarantined(Rpc rpc) {
    if (quarantined.getAsBoolean() && !rpc.isServedInAnyState()) {
      throw new EtcdException(EtcdError.Code.UNAVAILABLE, QuarantinedException.REFUSAL);
    }
  }

  private boolean isServedForRequest(Rpc rpc, byte[] array, int offset, int length)
      throws InvalidProtocolBufferException {
    return rpc == Rpc.RANGE
        ? RangeRequest.parser().parseFrom(array, offset, length).getSerializable()
        : replica.getAsBoolean() && AccessInterceptor.listsAlarms(rpc, array, offset, length);
  }
}
