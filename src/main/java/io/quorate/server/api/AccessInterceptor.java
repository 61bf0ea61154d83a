package io.quorate.server.api;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.core.statemachine.AccessCheck;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.StreamMethod;
import io.quorate.net.grpc.UnaryHandler;
import io.quorate.proto.etcd.AlarmRequest;
import io.quorate.server.api.common.Authenticator;
import io.quorate.server.rpc.Rpc;

/**
 * An interceptor that enforces {@link Rpc.Access}. A call that becomes an entry of the log is
 * checked again when that is applied.
 */
final class AccessInterceptor implements MethodTable.Interceptor {
  private final Authenticator authenticator;

  AccessInterceptor(Authenticator authenticator) {
    this.authenticator = authenticator;
  }

  @Override
  public UnaryHandler unary(String path, UnaryHandler next) {
    Rpc rpc = Rpc.of(path);
    return (context, array, offset, length, reply) -> {
      check(listsAlarms(rpc, array, offset, length) ? Rpc.Access.LOGIN : rpc.access, context);
      next.call(context, array, offset, length, reply);
    };
  }

  @Override
  public StreamMethod stream(String path, StreamMethod next) {
    Rpc.Access need = Rpc.of(path).access;
    return (context, out) -> {
      check(need, context);
      return next.open(context, out);
    };
  }

  static boolean listsAlarms(Rpc rpc, byte[] array, int offset, int length)
      throws InvalidProtocolBufferException {
    return rpc == Rpc.ALARM
        && AlarmRequest.parser().parseFrom(array, offset, length).getAction()
            == AlarmRequest.AlarmAction.GET;
  }

  private void check(Rpc.Access need, RequestContext context) {
    if (need == Rpc.Access.OPEN || need == Rpc.Access.HANDLER || !authenticator.isOn()) {
      return;
    }
    AccessCheck access = authenticator.access(context);
    if (need == Rpc.Access.LOGIN) {
      access.auth().checkLoggedIn(access.client());
    } else {
      access.auth().checkRoot(access.client());
    }
  }
}
