package io.quorate.tools.inspect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.MessageLite;
import io.quorate.client.ClientException;
import io.quorate.client.wire.RpcMethod;
import io.quorate.proto.own.PastRequest;
import io.quorate.proto.own.PastResponse;
import io.quorate.proto.own.RevisionAtRequest;
import io.quorate.proto.own.RevisionAtResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Reads of the undo history while a member copies the rows of a large compaction. */
class BusyMemberTest {
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  /** A channel on which some reads of the undo history time out. */
  private static final class Channel implements Calls {
    int timeouts;
    boolean isDown;

    Channel(int timeouts) {
      this.timeouts = timeouts;
    }

    @Override
    @SuppressWarnings("unchecked")
    public <Q extends MessageLite, A extends MessageLite> A call(
        RpcMethod<Q, A> method, Q request) {
      boolean isPlain = request.equals(RevisionAtRequest.getDefaultInstance());
      if (isDown || (!isPlain && timeouts-- > 0)) {
        throw new ClientException.Unavailable("no response in time");
      }
      return (A)
          (request instanceof PastRequest
              ? PastResponse.getDefaultInstance()
              : RevisionAtResponse.newBuilder().setCompactRevision(5).build());
    }

    @Override
    public <Q extends MessageLite, A extends MessageLite> CompletableFuture<A> begin(
        RpcMethod<Q, A> method, Q request) {
      return CompletableFuture.completedFuture(request).thenApply(it -> call(method, it));
    }
  }

  private static Inspector through(Channel member, Duration busyMax) {
    return new Inspector(new Channel(Integer.MAX_VALUE)).among(() -> List.of(member), busyMax);
  }

  @Test
  void waitsOnTheChannelOfABusyMember() {
    assertThat(through(new Channel(5), PATIENCE).past(PastRequest.getDefaultInstance())).hasSize(1);
  }

  @Test
  void repeatsNothingBeyondAGivenTimeOut() {
    Inspector inspector = through(new Channel(2), Duration.ZERO);
    assertThatThrownBy(() -> inspector.past(PastRequest.getDefaultInstance()))
        .isInstanceOf(ClientException.Unavailable.class);
  }

  @Test
  void doesNotWaitForAMemberThatIsDown() {
    Channel member = new Channel(1);
    UndoMember calls = new UndoMember(member, PATIENCE);
    member.isDown = true;
    assertThat(calls.describe().join()).isEmpty();
  }
}
