package io.quorate.tools.inspect;

import com.google.protobuf.MessageLite;
import io.quorate.client.wire.GrpcChannel;
import io.quorate.client.wire.RpcMethod;
import io.quorate.proto.own.Deletion;
import io.quorate.proto.own.DeletionsResponse;
import io.quorate.proto.own.HistoryResponse;
import io.quorate.proto.own.KeyChange;
import io.quorate.proto.own.RevisionAtRequest;
import io.quorate.proto.own.RevisionAtResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Replaces the times that a member reports for its revisions. */
public final class VirtualTimes {
  private final NavigableMap<Long, Long> seconds = new TreeMap<>(Map.of(0L, 1_000_000L));

  /** Lets {@code time} pass after {@code revision}. */
  public void pass(long revision, Duration time) {
    seconds.put(revision + 1, seconds.lastEntry().getValue() + time.toSeconds());
  }

  /** An inspector with undo that sees these times. */
  public Inspector inspector(GrpcChannel channel) {
    Calls calls =
        new Calls() {
          @Override
          @SuppressWarnings("unchecked")
          public <Q extends MessageLite, A extends MessageLite> A call(
              RpcMethod<Q, A> method, Q request) {
            return (A) redate(request, Calls.on(channel).call(method, request));
          }
        };
    return new Inspector(calls).withUndo(List::of);
  }

  private long of(long revision) {
    return seconds.floorEntry(revision).getValue();
  }

  private void redate(KeyChange.Builder change) {
    change.setUnixSeconds(of(change.getKv().getModRevision()));
  }

  private MessageLite redate(MessageLite request, MessageLite response) {
    MessageLite.Builder copy = response.toBuilder();
    if (copy instanceof HistoryResponse.Builder history) {
      history.getChangesBuilderList().forEach(this::redate);
    } else if (copy instanceof DeletionsResponse.Builder page) {
      for (Deletion.Builder deletion : page.getDeletionsBuilderList()) {
        deletion.setUnixSeconds(of(deletion.getRevision()));
        if (deletion.hasLast()) {
          redate(deletion.getLastBuilder());
        }
      }
    } else if (copy instanceof RevisionAtResponse.Builder found
        && request instanceof RevisionAtRequest asked) {
      found.setRevision(
          seconds.keySet().stream()
              .filter(first -> of(first) > asked.getUnixSeconds())
              .findFirst()
              .map(first -> Math.max(0, first - 1))
              .orElse(found.getHeader().getRevision()));
    }
    return copy.build();
  }
}
