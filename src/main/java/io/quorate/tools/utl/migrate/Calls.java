package io.quorate.tools.utl.migrate;

import io.quorate.client.ClientException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Waits for calls of the client. A failed one throws its {@link ClientException}. */
final class Calls {
  /** The most calls of {@link #each} that are in flight. */
  private static final int CALLS_MAX = 64;

  private Calls() {}

  /** The result of a call. */
  static <T> T result(CompletionStage<T> call) {
    try {
      return call.toCompletableFuture().join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof ClientException known) {
        throw known;
      }
      throw e;
    }
  }

  /** The results of one call for each of {@code keys}. */
  static <K extends Comparable<K>, V> SortedMap<K, V> each(
      Collection<K> keys, Function<K, CompletionStage<V>> call) {
    SortedMap<K, V> results = new TreeMap<>();
    Map<K, CompletionStage<V>> running = new LinkedHashMap<>();
    for (K key : keys) {
      if (running.size() == CALLS_MAX) {
        Map.Entry<K, CompletionStage<V>> oldest = running.entrySet().iterator().next();
        results.put(oldest.getKey(), result(oldest.getValue()));
        running.remove(oldest.getKey());
      }
      running.put(key, call.apply(key));
    }
    running.forEach((key, pending) -> results.put(key, result(pending)));
    return results;
  }
}
