package io.quorate.server.ops.http;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.KvOpResult;
import io.quorate.core.mvcc.RangeReader;
import io.quorate.core.statemachine.Alarm;
import io.quorate.node.Node;
import io.quorate.node.ReadAccess;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The state of a member for health checks. */
record NodeHealth(Node node) implements HealthSource {
  /** The empty key, which cannot exist, as in etcd. */
  private static final KvOp.Range NO_KEY = KvOp.Range.of(KeyRange.single(Bytes.EMPTY));

  @Override
  public List<Alarm> alarms() {
    return node.state().summary().alarms();
  }

  @Override
  public boolean hasLeader() {
    return node.state().hasLeader();
  }

  @Override
  public boolean isLearner() {
    return !node.readiness().isReadReplica() && node.state().isLearner();
  }

  @Override
  public boolean isQuarantined() {
    return node.readiness().isQuarantined();
  }

  @Override
  public boolean lacksSpace() {
    return node.readiness().lacksSpace();
  }

  @Override
  public CompletionStage<?> read(boolean serializable) {
    CompletionStage<?> confirmed =
        serializable
            ? CompletableFuture.completedFuture(true)
            : node.readAccess().requests().readIndex();
    return confirmed.thenCompose(done -> read());
  }

  private CompletionStage<KvOpResult.Range> read() {
    ReadAccess access = node.readAccess();
    access.metrics().rangeRead();
    KvOpResult.Range now = access.store().tryRead(view -> RangeReader.execute(view, NO_KEY));
    return now != null
        ? CompletableFuture.completedFuture(now)
        : CompletableFuture.supplyAsync(
            () -> access.store().read(view -> RangeReader.execute(view, NO_KEY)),
            access.readerPool());
  }
}
