package io.quorate.node.lease;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdException;
import io.quorate.base.Heap;
import io.quorate.core.mvcc.StoreView;
import io.quorate.core.statemachine.AttachedKeys;
import io.quorate.node.store.KeyReads;
import io.quorate.node.store.StoreReader;
import io.quorate.platform.heap.HeapAccount;
import io.quorate.platform.heap.HeapClaim;
import io.quorate.platform.heap.HeapUse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Reads the keys that are attached to leases, beside the writes. Any thread; nothing blocks. */
public final class LeaseKeys implements LeasePort.Keys {
  /** The keys that are checked without a change of threads. */
  private static final int FEW_KEYS_MAX = 16;

  /** The heap that a listed key takes beyond its bytes, rounded up. */
  private static final int KEY_OVERHEAD_BYTES = 48;

  /** A listed key is copied into the message, and that into the response. */
  private static final int KEY_COPIES = 3;

  private final StoreReader store;
  private final Executor shortReads;
  private final Executor pool;
  private final HeapAccount heap;

  /** A reader that uses {@code pool} for leases with many keys; long ranges must not fill it. */
  public LeaseKeys(StoreReader store, KeyReads keyReads, Executor pool, HeapAccount heap) {
    this.store = store;
    this.shortReads = keyReads.of(this);
    this.pool = pool;
    this.heap = heap;
  }

  @Override
  public CompletionStage<List<Bytes>> list(long id) {
    HeapClaim claim = heap.newHolder().claim(HeapUse.RESPONSES);
    return CompletableFuture.supplyAsync(() -> store.read(view -> list(view, id, claim)), pool)
        .whenComplete((_, _) -> claim.close());
  }

  private static List<Bytes> list(StoreView view, long id, HeapClaim claim) {
    return AttachedKeys.visible(
        view,
        id,
        key -> {
          long bytes = KEY_COPIES * (KEY_OVERHEAD_BYTES + Heap.sizeOf(key));
          if (claim.bytes() + bytes > claim.bytesMax()) {
            throw EtcdException.responseTooLarge(claim.bytesMax() / KEY_COPIES, "omit the keys");
          }
          claim.reserve(bytes);
        });
  }

  @Override
  public CompletionStage<Boolean> checkIfFew(long id, Consumer<Bytes> check) {
    return CompletableFuture.supplyAsync(
        () -> Boolean.TRUE.equals(store.tryRead(view -> check(view, id, FEW_KEYS_MAX, check))),
        shortReads);
  }

  @Override
  public CompletionStage<Void> check(List<Long> ids, Consumer<Bytes> check) {
    return CompletableFuture.runAsync(
        () -> ids.forEach(id -> store.read(view -> check(view, id, Long.MAX_VALUE, check))), pool);
  }

  /** Returns false if there are more than {@code keysMax} keys. */
  private static boolean check(StoreView view, long id, long keysMax, Consumer<Bytes> check) {
    long[] keys = {0};
    AttachedKeys.forEach(
        view,
        id,
        key -> {
          check.accept(key);
          return ++keys[0] <= keysMax;
        });
    return keys[0] <= keysMax;
  }
}
