package io.quorate.tools.inspect;

import com.google.protobuf.MessageLite;
import io.quorate.client.ClientException;
import io.quorate.client.wire.RpcMethod;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.own.RevisionAtRequest;
import io.quorate.proto.own.RevisionAtResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The calls to the undo history of one member. While it copies the rows of a large compaction, a
 * member is busy: it responds to no such call, but to all others.
 *
 * @param busyMax how long a call that has timed out is repeated while the member is busy
 */
record UndoMember(Calls calls, Duration busyMax) implements Calls {
  /** How long a member may take to say how far its history reaches. */
  private static final Duration CHOICE_MAX = Duration.ofSeconds(3);

  /** Ends the repetition of a call that fails at once. */
  private static final int ATTEMPTS_MAX = 20;

  /**
   * The member's revisions, which have no reach if it is busy. Empty if it does not respond, or
   * keeps no undo history.
   */
  CompletableFuture<Optional<RevisionAtResponse>> describe() {
    return ask(true)
        .thenCombine(
            ask(false),
            (undo, plain) -> undo.isPresent() ? undo.filter(RevisionAtResponse::hasReach) : plain);
  }

  private CompletableFuture<Optional<RevisionAtResponse>> ask(boolean withUndo) {
    return calls
        .begin(RpcMethods.REVISION_AT, RevisionAtRequest.newBuilder().setWithUndo(withUndo).build())
        .handle((response, failure) -> Optional.ofNullable(response))
        .completeOnTimeout(Optional.empty(), CHOICE_MAX.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public <Q extends MessageLite, A extends MessageLite> A call(RpcMethod<Q, A> method, Q request) {
    long beginNanos = System.nanoTime();
    for (int attempt = 1; ; attempt++) {
      try {
        return calls.call(method, request);
      } catch (ClientException.Unavailable e) {
        boolean isLate = System.nanoTime() - beginNanos >= busyMax.toNanos();
        if (isLate || attempt == ATTEMPTS_MAX || ask(false).join().isEmpty()) {
          throw e;
        }
      }
    }
  }
}
