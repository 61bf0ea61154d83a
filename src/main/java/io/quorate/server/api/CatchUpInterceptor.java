package io.quorate.server.api;

import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.base.Heap;
import io.quorate.net.grpc.CallStages.Stage;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.ResponseStream;
import io.quorate.net.grpc.StreamHandler;
import io.quorate.net.grpc.StreamMethod;
import io.quorate.net.grpc.UnaryHandler;
import io.quorate.node.raft.MemberState;
import io.quorate.node.raft.RaftRequests;
import io.quorate.node.request.Completion;
import io.quorate.node.request.ReadConfirmed;
import io.quorate.platform.heap.HeapClaim;
import io.quorate.platform.heap.HeapUse;
import io.quorate.server.api.common.Authenticator;
import io.quorate.server.login.CertificateLogin;
import io.quorate.server.rpc.Rpc;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * An interceptor that holds a call until this member knows the users well enough to judge it. Such
 * a call waits for a linearizable read, and fails if that does. There are two reasons to wait:
 *
 * <ul>
 *   <li>The member has not caught up since it started. It may have no users yet, or those of long
 *       ago. Only the health service answers. A lone survivor, which cannot catch up, also shows
 *       its status and saves its snapshot, to the clients that its own users allow. If it knows no
 *       authentication, it may have missed its start, so the snapshot needs a client certificate.
 *   <li>The token is from a login that this member has not applied yet. A client often sends its
 *       first calls to another member than its login.
 * </ul>
 */
final class CatchUpInterceptor implements MethodTable.Interceptor {
  /** The heap memory of a waiting message besides its bytes, rounded up. */
  private static final int MESSAGE_BYTES = 32;

  private static final String OFFLINE_REMEDY =
      "; without a client certificate, stop the member and run \"quorate utl export\"";

  private final Authenticator authenticator;
  private final RaftRequests requests;
  private final MemberState state;

  CatchUpInterceptor(Authenticator authenticator, RaftRequests requests, MemberState state) {
    this.authenticator = authenticator;
    this.requests = requests;
    this.state = state;
  }

  private boolean mustWait(Rpc rpc, RequestContext context) {
    return state.hasCaughtUp()
        ? authenticator.isAhead(context, state.summary().appliedIndex())
        : !isServedEarly(rpc, context);
  }

  private boolean isServedEarly(Rpc rpc, RequestContext context) {
    return rpc.servedBy == Rpc.ServedBy.SURVIVOR
        ? state.isLoneSurvivor() && (rpc != Rpc.SNAPSHOT || maySave(context))
        : rpc.isServedInAnyState();
  }

  /** A member that has applied nothing saves no snapshot, which could be taken for a backup. */
  private boolean maySave(RequestContext context) {
    SSLSession tls = context.peer().tls();
    return state.summary().appliedIndex() > 0
        && !state.isBlank()
        && (authenticator.isOn() || (tls != null && CertificateLogin.of(tls, 0) != null));
  }

  @Override
  public UnaryHandler unary(String path, UnaryHandler next) {
    Rpc rpc = Rpc.of(path);
    return (context, array, offset, length, reply) -> {
      if (!mustWait(rpc, context)) {
        next.call(context, array, offset, length, reply);
        return;
      }
      byte[] request = Arrays.copyOfRange(array, offset, offset + length);
      context.stages().enter(Stage.READ_INDEX);
      whenApplied(
          rpc,
          context,
          () -> {
            context.stages().enter(Stage.PROCESSING);
            try {
              next.call(context, request, 0, length, reply);
            } catch (Exception e) {
              reply.fail(e);
            }
          },
          reply::fail);
    };
  }

  @Override
  public StreamMethod stream(String path, StreamMethod next) {
    Rpc rpc = Rpc.of(path);
    return (context, out) -> {
      if (!mustWait(rpc, context)) {
        return next.open(context, out);
      }
      out.pauseRequests();
      WaitingStream waiting = new WaitingStream(out, context.claim(HeapUse.REQUESTS));
      whenApplied(
          rpc,
          context,
          () -> waiting.open(next, context),
          refusal -> {
            out.close(refusal);
            waiting.onCancel();
            waiting.claim.close();
          });
      return waiting;
    };
  }

  /** Runs {@code then} once every write is applied here that was answered until now. */
  private void whenApplied(
      Rpc rpc, RequestContext context, Runnable then, Consumer<EtcdException> otherwise) {
    requests.readIndex(
        new Completion<ReadConfirmed>() {
          @Override
          public void done(ReadConfirmed confirmed) {
            then.run();
          }

          @Override
          public void failed(EtcdException error) {
            if (state.hasCaughtUp() || !error.text().equals(EtcdError.TIMEOUT.text())) {
              otherwise.accept(error);
            } else if (isServedEarly(rpc, context)) {
              then.run();
            } else {
              boolean hasCopy = rpc == Rpc.SNAPSHOT && state.isLoneSurvivor() && !state.isBlank();
              // A client repeats an unavailable call, and would show the remedy minutes later.
              otherwise.accept(
                  hasCopy
                      ? new EtcdException(
                          EtcdError.Code.FAILED_PRECONDITION,
                          MemberState.NOT_CAUGHT_UP + OFFLINE_REMEDY)
                      : new EtcdException(EtcdError.Code.UNAVAILABLE, MemberState.NOT_CAUGHT_UP));
            }
          }
        }.guardedBy(context.guard()));
  }

  /**
   * Keeps the first messages of a stream. There are few of them, since reading is paused. The lock
   * keeps the promise of {@link StreamHandler} that calls come one at a time.
   */
  private static final class WaitingStream implements StreamHandler {
    private final ResponseStream out;
    private final List<byte[]> messages = new ArrayList<>();
    private final HeapClaim claim;
    private boolean halfClosed;
    private boolean cancelled;
    private @Nullable StreamHandler handler;

    WaitingStream(ResponseStream out, HeapClaim claim) {
      this.claim = claim;
      this.out = out;
    }

    synchronized void open(StreamMethod method, RequestContext context) {
      claim.close();
      if (cancelled) {
        return;
      }
      try {
        StreamHandler opened = method.open(context, out);
        handler = opened;
        for (byte[] message : messages) {
          if (!out.isClosed()) {
            opened.onMessage(message);
          }
        }
        if (halfClosed && !out.isClosed()) {
          opened.onHalfClose();
        }
        out.resumeRequests();
      } catch (Exception e) {
        out.close(context.failed(e, false));
        onCancel();
      }
      forget();
    }

    private void forget() {
      claim.set(0);
      messages.clear();
    }

    @Override
    public synchronized void onMessage(byte[] message) throws Exception {
      if (handler == null) {
        claim.reserve(MESSAGE_BYTES + Heap.sizeOf(message.length));
        messages.add(message);
      } else {
        handler.onMessage(message);
      }
    }

    @Override
    public synchronized void onHalfClose() {
      halfClosed = true;
      if (handler != null) {
        handler.onHalfClose();
      }
    }

    @Override
    public synchronized void onCancel() {
      cancelled = true;
      forget();
      if (handler != null) {
        handler.onCancel();
      }
    }
  }
}
