package io.quorate.server.api;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.base.EtcdException;
import io.quorate.core.lease.RenewReply;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.ResponseStream;
import io.quorate.net.grpc.StreamHandler;
import io.quorate.node.MemberFacts;
import io.quorate.node.lease.LeaseActor;
import io.quorate.node.request.EtcdExceptions;
import io.quorate.proto.etcd.LeaseKeepAliveRequest;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * The handler of a LeaseKeepAlive stream. As in etcd, it renews one lease at a time, so that the
 * responses have the order of the requests. It implements {@link RenewReply} itself, which saves an
 * object for each renewal on this hot path.
 */
final class LeaseKeepAliveHandler implements StreamHandler, RenewReply {
  /** How many requests may wait before the handler pauses reading. */
  private static final int WAITING_MAX = 256;

  private final ResponseStream out;
  private final ActorRef<LeaseActor.Command> actor;
  private final MemberFacts facts;
  private final LongFunction<@Nullable CompletionStage<Void>> permission;

  // Guarded by this.
  private final ArrayDeque<Long> waiting = new ArrayDeque<>();
  private boolean busy;
  private boolean paused;
  private boolean halfClosed;

  // Of the current renewal.
  private long id;
  private long revision;

  /**
   * @param permission whether a lease may be renewed: null if it may, or what fails if it may not
   */
  LeaseKeepAliveHandler(
      ResponseStream out,
      ActorRef<LeaseActor.Command> actor,
      MemberFacts facts,
      LongFunction<@Nullable CompletionStage<Void>> permission) {
    this.out = out;
    this.actor = actor;
    this.facts = facts;
    this.permission = permission;
  }

  @Override
  public void onMessage(byte[] message) throws InvalidProtocolBufferException {
    long next = LeaseKeepAliveRequest.parseFrom(message).getID();
    synchronized (this) {
      if (busy) {
        waiting.add(next);
        if (waiting.size() >= WAITING_MAX && !paused) {
          paused = true;
          out.pauseRequests();
        }
        return;
      }
      busy = true;
    }
    renew(next);
  }

  @Override
  public void onHalfClose() {
    boolean done;
    synchronized (this) {
      halfClosed = true;
      done = !busy;
    }
    if (done) {
      out.close();
    }
  }

  @Override
  public void onCancel() {
    synchronized (this) {
      waiting.clear();
    }
  }

  private void renew(long next) {
    CompletionStage<Void> permitted;
    try {
      permitted = permission.apply(next);
    } catch (EtcdException refusal) {
      failed(refusal);
      return;
    }
    if (permitted == null) {
      renewPermitted(next);
      return;
    }
    permitted.whenComplete(
        (done, failure) -> {
          if (failure == null) {
            renewPermitted(next);
          } else {
            failed(EtcdExceptions.of(failure));
          }
        });
  }

  private void renewPermitted(long next) {
    id = next;
    // Read before the renewal: if a later revision ends the lease, the response must not claim that
    // the lease was renewed at that revision.
    revision = facts.revision();
    actor.tell(new LeaseActor.Renew(next, true, this));
  }

  @Override
  public void renewed(long ttlSeconds) {
    send(response(ttlSeconds));
  }

  @Override
  public void failed(EtcdException error) {
    out.close(error.code(), error.text());
  }

  private void send(FramedMessage message) {
    if (out.isClosed()) {
      return;
    }
    if (!out.offer(message)) {
      out.onWritable(() -> send(message));
      return;
    }
    Long next;
    boolean done;
    synchronized (this) {
      next = waiting.poll();
      busy = next != null;
      done = !busy && halfClosed;
      boolean resume = paused && waiting.size() < WAITING_MAX / 2;
      if (resume) {
        // Under the lock, so that it cannot undo the pause of a later message.
        paused = false;
        out.resumeRequests();
      }
    }
    if (done) {
      out.close();
    } else if (next != null) {
      renew(next);
    }
  }

  private FramedMessage response(long ttlSeconds) {
    long term = facts.term();
    int headerSize = ResponseHeaderCodec.size(facts, revision, term);
    int size =
        headerSize + ResponseHeaderCodec.size(2, id) + ResponseHeaderCodec.size(3, ttlSeconds);
    byte[] array = new byte[FramedMessage.PREFIX_BYTES + size];
    CodedOutputStream stream =
        CodedOutputStream.newInstance(array, FramedMessage.PREFIX_BYTES, size);
    try {
      ResponseHeaderCodec.write(stream, facts, revision, term);
      ResponseHeaderCodec.write(stream, 2, id);
      ResponseHeaderCodec.write(stream, 3, ttlSeconds);
      stream.checkNoSpaceLeft();
    } catch (IOException e) {
      throw new IllegalStateException("response does not fit its computed size", e);
    }
    return FramedMessage.ofEncoded(array, array.length);
  }
}
