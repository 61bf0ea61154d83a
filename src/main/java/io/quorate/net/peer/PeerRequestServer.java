package io.quorate.net.peer;

import io.quorate.base.Bytes;
import io.quorate.base.LogSanitizer;
import io.quorate.net.peer.PeerRequestCodec.Request;
import io.quorate.net.peer.PeerRequestCodec.Response;
import io.quorate.platform.threads.LinkageErrors;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/** Answers the requests of one connection, in the order in which the responses are ready. */
final class PeerRequestServer {
  private final Preface preface;
  private final LinkListener listener;
  private final SendQueue queue;
  private final AtomicInteger unanswered = new AtomicInteger();

  PeerRequestServer(Preface preface, LinkListener listener, SendQueue queue) {
    this.preface = preface;
    this.listener = listener;
    this.queue = queue;
  }

  /** Handles the next frame. */
  void onFrame(ByteString frame) {
    Request request = PeerRequestCodec.decodeRequest(frame);
    if (preface.isFromNonMember() && !listener.answersNonMembers(request.kind())) {
      refuse(request.id(), "non-members may not send requests of kind " + request.kind());
    } else if (unanswered.incrementAndGet() > LinkLimits.REQUESTS_MAX) {
      unanswered.decrementAndGet();
      refuse(request.id(), "too many requests in flight");
    } else {
      answer(request)
          .whenComplete((bytes, error) -> {
            LinkageErrors.notice(error);
            unanswered.decrementAndGet();
            reply(request.id(), bytes, error);
          });
    }
  }

  private CompletionStage<Bytes> answer(Request request) {
    try {
      return listener.onRequest(preface.sender(), request.kind(), request.content());
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private void reply(long id, @Nullable Bytes bytes, @Nullable Throwable error) {
    if (bytes == null) {
      refuse(id, PeerDialer.text(error));
    } else if (bytes.size() > LinkLimits.REQUEST_BYTES_MAX) {
      refuse(id, "response of " + bytes.size() + " bytes, at most " + LinkLimits.REQUEST_BYTES_MAX);
    } else if (!queue.offer(PeerRequestCodec.encode(new Response(id, true, bytes)))) {
      refuse(id, "too many bytes of responses are queued");
    }
  }

  private void refuse(long id, String text) {
    queue.offer(
        PeerRequestCodec.encode(new Response(id, false, Bytes.utf8(LogSanitizer.sanitize(text)))));
  }
}
