package io.quorate.simulator.recipes;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.chaos.grammar.Call;
import io.quorate.chaos.grammar.CallResult;
import io.quorate.client.ClientException;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.statemachine.Requester;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.node.lease.LeaseActor;
import io.quorate.proto.etcd.AuthenticateRequest;
import io.quorate.proto.etcd.AuthenticateResponse;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseRevokeRequest;
import io.quorate.proto.etcd.LeaseTimeToLiveRequest;
import io.quorate.proto.etcd.LeaseTimeToLiveResponse;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.server.api.kv.KvMessages;
import io.quorate.simulator.SimFault;
import io.quorate.simulator.SimRequest;
import io.quorate.simulator.check.SimModel;
import io.quorate.simulator.member.SimNode;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stands in for the unary gRPC services of the members, and for their logins. There is one user,
 * and a token is valid until the password changes.
 */
final class SimServices {
  private static final CallResult STOPPED = SimModel.refusal(EtcdError.STOPPED.exception());

  private final Scene scene;
  // All IDs have the same number of digits, so that none is part of another.
  private long lastLease = 0x7e_0000;
  private int passwords;

  SimServices(Scene scene) {
    this.scene = scene;
  }

  String password() {
    return "password-" + passwords;
  }

  void changePassword() {
    passwords++;
  }

  /** Why members refuse {@code token}, if they do. */
  Optional<EtcdError> refusalOf(@Nullable String token) {
    return password().equals(token)
        ? Optional.empty()
        : Optional.of(token == null ? EtcdError.USER_EMPTY : EtcdError.INVALID_AUTH_TOKEN);
  }

  /** Serves {@code request}; {@code reply} gets the result, unless the member ends first. */
  void serve(
      SimNode node, MessageLite request, @Nullable String token, Consumer<CallResult> reply) {
    node.call(
        _ ->
            CompletableFuture.completedFuture(request)
                .thenCompose(_ -> answer(node, request, token))
                .exceptionally(this::refusal),
        result -> reply.accept(Objects.requireNonNullElse(result, STOPPED)));
  }

  private CallResult refusal(Throwable wrapped) {
    Throwable failure = ClientException.unwrap(wrapped);
    if (failure instanceof EtcdException refused) {
      boolean isFull = refused.text().equals(EtcdError.NO_SPACE.text());
      scene.world.stats().countIf(isFull, SimFault.FULL_STORE);
      return SimModel.refusal(refused);
    }
    scene.check(false, "a member fails a call with %s", failure);
    return STOPPED;
  }

  private CompletionStage<CallResult> answer(
      SimNode node, MessageLite request, @Nullable String token) {
    Optional<EtcdError> refusal = refusalOf(token);
    if (refusal.isPresent() && !(request instanceof AuthenticateRequest)) {
      throw refusal.get().exception();
    }
    return switch (request) {
      case AuthenticateRequest login -> CompletableFuture.completedFuture(logIn(login));
      case RangeRequest range -> read(node, new Call(Call.Method.RANGE, range));
      case PutRequest put -> write(node, new Call(Call.Method.PUT, put));
      case DeleteRangeRequest delete -> write(node, new Call(Call.Method.DELETE_RANGE, delete));
      case TxnRequest txn when ((KvOp.Txn) KvMessages.decode(txn)).isReadOnly() ->
          read(node, new Call(Call.Method.TXN, txn));
      case TxnRequest txn -> write(node, new Call(Call.Method.TXN, txn));
      case LeaseGrantRequest grant ->
          propose(
              node,
              new Call(Call.Method.LEASE_GRANT, grant),
              SimRequest.Proposal.of(
                  new StateMachineCommand.LeaseGrant(++lastLease, grant.getTTL()), null));
      case LeaseRevokeRequest revoke -> {
        Call call = new Call(Call.Method.LEASE_REVOKE, revoke);
        var command = new StateMachineCommand.LeaseRevoke(revoke.getID());
        yield propose(node, call, new SimRequest.Proposal(command, call, null, Requester.MEMBER));
      }
      case LeaseTimeToLiveRequest ask -> timeToLive(node, ask);
      default -> throw new AssertionError("no service for " + request.getClass());
    };
  }

  private CallResult logIn(AuthenticateRequest login) {
    if (!login.getPassword().equals(password())) {
      scene.world.stats().count(SimFault.LATE_PASSWORD);
      throw EtcdError.AUTH_FAILED.exception();
    }
    return new CallResult.Response(AuthenticateResponse.newBuilder().setToken(password()).build());
  }

  private static CompletionStage<CallResult> read(SimNode node, Call call) {
    CompletionStage<?> confirmed =
        call.request() instanceof RangeRequest range && range.getSerializable()
            ? CompletableFuture.completedFuture(call)
            : node.node().requests().readIndex();
    return confirmed.thenApplyAsync(
        _ -> node.tryRead(view -> node.answer(view, call)).orElse(STOPPED),
        task -> node.process().later(0, task));
  }

  private static CompletionStage<CallResult> write(SimNode node, Call call) {
    return propose(node, call, SimRequest.Proposal.write(call, null));
  }

  private static CompletionStage<CallResult> propose(
      SimNode node, Call call, SimRequest.Proposal proposal) {
    return node.submit(proposal)
        .thenApply(response -> new CallResult.Response(SimModel.message(call, response)));
  }

  private static CompletionStage<CallResult> timeToLive(SimNode node, LeaseTimeToLiveRequest ask) {
    return LeaseActor.timeToLive(node.node().leases(), ask.getID(), ask.getKeys(), true)
        .thenApply(ttl -> {
          Message response =
              LeaseTimeToLiveResponse.newBuilder()
                  .setID(ttl.id())
                  .setTTL(ttl.remainingSeconds())
                  .setGrantedTTL(ttl.grantedSeconds())
                  .addAllKeys(
                      ttl.keys().stream().map(key -> ByteString.copyFrom(key.toArray())).toList())
                  .build();
          return new CallResult.Response(response);
        });
  }
}
