package io.quorate.server.ops.tracing;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.quorate.base.EtcdException;
import io.quorate.core.raft.LogEntry;
import io.quorate.core.statemachine.CommandCodec;
import io.quorate.core.statemachine.CommandResponse;
import io.quorate.node.request.Completion;
import io.quorate.node.request.ProposalObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * Makes two spans of each write that is traced: {@code propose}, until it is applied and visible to
 * reads, and within it {@code sync}, while this member writes the entry to its log. Thread-safe.
 */
final class ProposalSpans implements ProposalObserver {
  private final Tracer tracer;
  // Both have at most one element for each pending proposal, of which there are few enough.
  private final ConcurrentMap<Long, Span> proposals = new ConcurrentHashMap<>();
  private final ConcurrentMap<Long, List<Span>> syncs = new ConcurrentHashMap<>();

  ProposalSpans(Tracer tracer) {
    this.tracer = tracer;
  }

  @Override
  public Completion<CommandResponse> proposed(long id, Completion<CommandResponse> outcome) {
    if (!Span.current().isRecording()) {
      return outcome;
    }
    Span span = tracer.spanBuilder("propose").startSpan();
    proposals.put(id, span);
    return new Completion<>() {
      @Override
      public void committed() {
        outcome.committed();
      }

      @Override
      public void done(CommandResponse result) {
        end();
        outcome.done(result);
      }

      @Override
      public void failed(EtcdException error) {
        span.setStatus(StatusCode.ERROR, error.text());
        end();
        outcome.failed(error);
      }

      private void end() {
        proposals.remove(id);
        span.end();
      }
    };
  }

  @Override
  public void writing(long ticket, List<LogEntry> entries) {
    if (proposals.isEmpty()) {
      return;
    }
    List<Span> begun = new ArrayList<>();
    for (LogEntry entry : entries) {
      Span proposal = entry.data().isEmpty() ? null : proposals.get(idOf(entry));
      if (proposal != null) {
        begun.add(
            tracer
                .spanBuilder("sync")
                .setParent(Context.root().with(proposal))
                .setAttribute("index", entry.index())
                .startSpan());
      }
    }
    if (!begun.isEmpty()) {
      syncs.put(ticket, begun);
    }
  }

  private static long idOf(LogEntry entry) {
    return entry.kind() == LogEntry.Kind.NORMAL ? CommandCodec.proposalId(entry.data()) : 0;
  }

  @Override
  public void synced(long ticket) {
    List<Span> ended = syncs.remove(ticket);
    if (ended != null) {
      ended.forEach(Span::end);
    }
  }
}
