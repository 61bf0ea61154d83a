package io.quorate.chaos.workload;

import io.quorate.base.Bytes;
import io.quorate.chaos.history.Comparison;
import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.KeyState;
import io.quorate.chaos.history.Reply;
import io.quorate.chaos.history.Request;
import io.quorate.chaos.history.Step;
import io.quorate.client.Change;
import io.quorate.client.Compare;
import io.quorate.client.Delete;
import io.quorate.client.DeleteResult;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Op;
import io.quorate.client.OpResult;
import io.quorate.client.Put;
import io.quorate.client.Range;
import io.quorate.client.RangeResult;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import java.util.List;
import java.util.Optional;

/** Maps requests of the history to operations of the client, and results back. */
final class OperationMapper {
  private OperationMapper() {}

  /**
   * Returns the operation for a request. A single step without comparisons needs no transaction.
   */
  static Op op(Request request) {
    boolean isSingle =
        request.compares().isEmpty()
            && request.failure().isEmpty()
            && request.success().size() == 1;
    if (isSingle) {
      return op(request.success().get(0), request.serializable());
    }
    return new Txn(
        request.compares().stream().map(OperationMapper::compare).toList(),
        request.success().stream().map(step -> op(step, request.serializable())).toList(),
        request.failure().stream().map(step -> op(step, request.serializable())).toList());
  }

  private static Op op(Step step, boolean serializable) {
    return switch (step) {
      case Step.Write write -> Put.of(write.key(), write.value()).withLease(write.lease());
      case Step.Delete delete -> Delete.of(delete.key());
      case Step.Read read -> read(Range.of(read.key()), serializable);
      case Step.Range range -> read(Range.prefix(range.prefix()), serializable);
      case Step.Generated call -> throw new IllegalArgumentException("no operation for " + call);
    };
  }

  private static Range read(Range range, boolean serializable) {
    return serializable ? range.serializable() : range;
  }

  private static Compare compare(Comparison compare) {
    if (compare.field() == Comparison.Field.VALUE) {
      return Compare.value(compare.key(), compare.expected());
    }
    Compare.Field field =
        switch (compare.field()) {
          case VERSION -> Compare.Field.VERSION;
          case CREATE -> Compare.Field.CREATE_REVISION;
          default -> Compare.Field.MOD_REVISION;
        };
    return Compare.number(
        Bytes.utf8(compare.key()), field, Compare.Is.EQUAL, Long.parseLong(compare.expected()));
  }

  static Reply reply(OpResult result) {
    return result instanceof TxnResult txn
        ? new Reply(
            txn.revision(),
            txn.succeeded(),
            txn.results().stream().map(OperationMapper::result).toList())
        : new Reply(result.revision(), true, List.of(result(result)));
  }

  private static Reply.Result result(OpResult result) {
    if (result instanceof RangeResult range) {
      return new Reply.Result(
          range.kvs().stream().map(OperationMapper::row).toList(), range.count());
    }
    long count = result instanceof DeleteResult delete ? delete.deleted() : 0;
    return new Reply.Result(List.of(), count);
  }

  static KeyState row(KeyValue kv) {
    return new KeyState(
        kv.keyText(),
        kv.valueText(),
        kv.createRevision(),
        kv.modRevision(),
        kv.version(),
        kv.lease());
  }

  static Fact.Event event(Change change) {
    return new Fact.Event(
        row(change.kv()), change.isDelete(), change.previous().map(OperationMapper::row));
  }

  static Interval keys(String prefix) {
    return Interval.prefix(prefix);
  }

  /** Returns the first row of the first result, for requests that read one key. */
  static Optional<KeyState> first(Reply reply) {
    return reply.results().get(0).rows().stream().findFirst();
  }
}
