package io.quorate.server.ops.audit;

import io.quorate.base.EtcdError;
import io.quorate.base.EtcdError.Code;
import io.quorate.base.Heap;
import io.quorate.net.grpc.EncodedMessage;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.GrpcStatus;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.ObservedReply;
import io.quorate.net.grpc.ObservedStream;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.ResponseStream;
import io.quorate.net.grpc.StreamMethod;
import io.quorate.net.grpc.UnaryHandler;
import io.quorate.net.grpc.UnaryReply;
import io.quorate.platform.heap.HeapClaim;
import io.quorate.platform.heap.HeapUse;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.server.rpc.Rpc;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The interceptor of the audit log. It belongs outside admission control and the checks of access,
 * to see their refusals. There it sees each call of the gateways once, and none of the inner calls
 * of locks and elections.
 */
final class AuditedCalls implements MethodTable.Interceptor {

  /** What precedes the error in the reason of a refused watch. */
  private static final String REASON = "desc = ";

  private static final int REASON_BYTES_MAX = 256;

  /** The heap memory of an unanswered request besides its keys, rounded up. */
  private static final int UNANSWERED_BYTES = 256;

  private final AuditLog log;
  private final Function<RequestContext, String> users;
  private final long txnOpsMax;

  AuditedCalls(AuditLog log, Function<RequestContext, String> users, long txnOpsMax) {
    this.log = log;
    this.users = users;
    this.txnOpsMax = txnOpsMax;
  }

  @Override
  public UnaryHandler unary(String path, UnaryHandler next) {
    Subjects.Reader subjects = Subjects.reader(path, txnOpsMax);
    return (context, array, offset, length, reply) ->
        new Reply(begin(context, subjects.read(array, offset, length), length), reply)
            .serve(next, array, offset, length);
  }

  @Override
  public StreamMethod stream(String path, StreamMethod next) {
    Subjects.Reader subjects = Subjects.reader(path, txnOpsMax);
    return path.equals(Rpc.WATCH.path)
        ? (context, out) -> new Watches(context, out, subjects).serve(next, context)
        : (context, out) -> new Stream(context, out, subjects).serve(next, context);
  }

  /** Asks for the user now, since the call itself may end the validity of its token. */
  private AuditLog.Request begin(RequestContext context, Subject subject, int bytes) {
    return new AuditLog.Request(context, users.apply(context), subject, bytes, System.nanoTime());
  }

  private void end(
      AuditLog.Request request, GrpcStatus status, @Nullable FramedMessage response, long bytes) {
    // A write was applied if its response has begun, whatever became of the rest.
    Outcome outcome = response == null ? Outcome.of(status) : Outcome.OK;
    if (log.covers(request.subject(), outcome)) {
      // The call may have arrived before its login did.
      String user = request.user().isEmpty() ? users.apply(request.context()) : request.user();
      log.add(request, user, new AuditLog.Result(outcome, status, response, bytes));
    }
  }

  /**
   * The heap of the keys and names in a subject, of which the handler has its own copy. It is
   * counted without admission, which leaves less room for later calls.
   */
  private static long subjectBytes(AuditLog.Request request) {
    return Heap.sizeOf(request.subject().details().keptBytes(request.bytes()));
  }

  private final class Reply extends ObservedReply {
    private final HeapClaim claim;
    private volatile AuditLog.Request request;

    Reply(AuditLog.Request request, UnaryReply reply) {
      super(request.context(), reply);
      this.request = request;
      this.claim = request.context().holder().claim(HeapUse.AUDIT);
      claim.set(subjectBytes(request));
    }

    @Override
    public void releaseRequest() {
      // The claim of the request stays, and now covers the subject.
      claim.close();
    }

    @Override
    protected void ended(GrpcStatus status, @Nullable FramedMessage response, long responseBytes) {
      AuditLog.Request ended = request;
      // A queue may keep a cancelled call, which must not retain the subject.
      request = ended.about(Subject.READ, 0);
      claim.close();
      end(ended, status, response, responseBytes);
    }
  }

  /** A stream that gets one line, at its end and for its last request. */
  private final class Stream extends ObservedStream {
    private final Subjects.Reader subjects;
    private final AtomicLong responseBytes = new AtomicLong();
    private final HeapClaim claim;
    private volatile AuditLog.Request last;

    Stream(RequestContext context, ResponseStream out, Subjects.Reader subjects) {
      super(out);
      this.subjects = subjects;
      this.claim = context.holder().claim(HeapUse.CONNECTIONS);
      this.last = begin(context, Subject.READ, 0);
    }

    @Override
    protected void received(byte[] message) {
      last = last.about(subjects.read(message, 0, message.length), message.length);
      claim.set(subjectBytes(last));
    }

    @Override
    protected void sent(FramedMessage part) {
      responseBytes.addAndGet(part.length());
    }

    @Override
    protected void ended(GrpcStatus status) {
      AuditLog.Request ended = last;
      // The transport keeps the stream until its client has read the response.
      last = ended.about(Subject.READ, 0);
      claim.close();
      end(ended, status, null, responseBytes.get());
    }
  }

  /** A stream that gets a line for each watch, when that is created or refused. */
  private final class Watches extends ObservedStream {
    private final RequestContext context;
    private final Subjects.Reader subjects;
    private final HeapClaim claim;
    // The service answers in order.
    private final Queue<AuditLog.Request> unanswered = new ConcurrentLinkedQueue<>();

    Watches(RequestContext context, ResponseStream out, Subjects.Reader subjects) {
      super(out);
      this.context = context;
      this.claim = context.holder().claim(HeapUse.AUDIT);
      this.subjects = subjects;
    }

    @Override
    protected void received(byte[] message) {
      Subject subject = subjects.read(message, 0, message.length);
      if (!subject.equals(Subject.READ)) {
        claim.reserve(heapBytes(message.length));
        unanswered.add(begin(context, subject, message.length));
      }
    }

    @Override
    protected void sent(FramedMessage part) {
      if (unanswered.isEmpty() || field(part, WatchResponse.CREATED_FIELD_NUMBER).number() == 0) {
        return;
      }
      AuditLog.Request request = unanswered.poll();
      if (request == null) {
        return;
      }
      claim.release(heapBytes(request.bytes()));
      int bytes = part.length() - FramedMessage.PREFIX_BYTES;
      if (field(part, WatchResponse.CANCELED_FIELD_NUMBER).number() == 0) {
        end(request, new GrpcStatus(Code.OK, ""), part, bytes);
      } else {
        end(request, refusal(part), null, bytes);
      }
    }

    @Override
    protected void ended(GrpcStatus status) {
      claim.close();
      if (Outcome.of(status) != Outcome.REFUSED) {
        // A watch without an answer has shown nothing.
        return;
      }
      if (unanswered.isEmpty()) {
        end(begin(context, Subject.READ, 0), status, null, 0);
      }
      for (var request = unanswered.poll(); request != null; request = unanswered.poll()) {
        end(request, status, null, 0);
      }
    }
  }

  private static long heapBytes(int messageBytes) {
    return UNANSWERED_BYTES + Heap.sizeOf(messageBytes);
  }

  private static EncodedMessage field(FramedMessage response, int number) {
    return EncodedMessage.of(response).seek(number);
  }

  private static GrpcStatus refusal(FramedMessage response) {
    String reason =
        field(response, WatchResponse.CANCEL_REASON_FIELD_NUMBER).bytes(REASON_BYTES_MAX).utf8();
    int at = reason.indexOf(REASON);
    String text = at < 0 ? reason : reason.substring(at + REASON.length());
    return new GrpcStatus(
        EtcdError.ofText(text).map(EtcdError::code).orElse(Code.INVALID_ARGUMENT), text);
  }
}
