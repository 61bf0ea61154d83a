package io.quorate.core.mvcc.value;

import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.ZstdDecompressCtx;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Native contexts of zstd for reuse, since creating one takes longer than decompressing a pod. A
 * context keeps no state between frames, so results do not depend on it. Any thread.
 */
final class ZstdContexts<T> {
  private static final int LEVEL = 1;

  /** Each idle context holds up to about 1 MiB outside the heap. */
  private static final int IDLE_MAX = 8;

  static final ZstdContexts<ZstdCompressCtx> COMPRESSORS =
      new ZstdContexts<>(() -> new ZstdCompressCtx().setLevel(LEVEL), ZstdCompressCtx::close);

  static final ZstdContexts<ZstdDecompressCtx> DECOMPRESSORS =
      new ZstdContexts<>(ZstdDecompressCtx::new, ZstdDecompressCtx::close);

  private final Supplier<T> factory;
  private final Consumer<T> closer;
  private final Deque<T> idle = new ArrayDeque<>();

  private ZstdContexts(Supplier<T> factory, Consumer<T> closer) {
    this.factory = factory;
    this.closer = closer;
  }

  /** Runs {@code work} with a context that no other thread uses meanwhile. */
  int with(ToIntFunction<T> work) {
    T context = Objects.requireNonNullElseGet(poll(), factory);
    try {
      return work.applyAsInt(context);
    } finally {
      if (!offer(context)) {
        closer.accept(context);
      }
    }
  }

  private synchronized @Nullable T poll() {
    return idle.pollLast();
  }

  private synchronized boolean offer(T context) {
    return idle.size() < IDLE_MAX && idle.offerLast(context);
  }
}
