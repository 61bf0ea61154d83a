package io.quorate.client.recipe;

import io.quorate.client.Client;
import io.quorate.client.Compare;
import io.quorate.client.Delete;
import io.quorate.client.DeleteResult;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Put;
import io.quorate.client.Range;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.client.codec.Codec;
import io.quorate.client.codec.TypedValue;
import io.quorate.client.recipe.core.JobKeys;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** The calls on the dead letters of a queue, which are its dead and its malformed jobs. */
record DeadLetters<T>(Client client, JobKeys keys, Codec<T> codec) {
  private List<Interval> graves() {
    return List.of(keys.dead(), keys.malformed());
  }

  CompletionStage<List<DeadLetter<T>>> list(String afterId, int limit) {
    List<Range> reads =
        Stream.concat(graves().stream(), Stream.of(keys.reasons()))
            .map(all -> Interval.between(JobKeys.in(all, afterId + "\0"), all.end()))
            .map(rest -> Range.of(rest).limit(limit))
            .toList();
    return RecipeFuture.of(client.txn(Txn.when().then(reads)), found -> merge(found, limit));
  }

  private List<DeadLetter<T>> merge(TxnResult found, int limit) {
    Map<String, String> reasons = new HashMap<>();
    for (KeyValue kv : found.range(graves().size()).kvs()) {
      reasons.put(JobKeys.restOf(keys.reasons(), kv.key()), kv.valueText());
    }
    List<DeadLetter<T>> letters = new ArrayList<>();
    for (int i = 0; i < graves().size(); i++) {
      for (KeyValue kv : found.range(i).kvs()) {
        String id = JobKeys.restOf(graves().get(i), kv.key());
        letters.add(DeadLetter.of(id, new TypedValue<>(kv, codec), reasons.getOrDefault(id, "")));
      }
    }
    return letters.stream().sorted(Comparator.comparing(DeadLetter::id)).limit(limit).toList();
  }

  CompletionStage<Boolean> requeue(String id) {
    List<Range> reads = graves().stream().map(grave -> Range.of(JobKeys.in(grave, id))).toList();
    return RecipeFuture.of(
        client
            .txn(Txn.when().then(reads))
            .thenCompose(found ->
                found
                    .range(0)
                    .first()
                    .or(found.range(1)::first)
                    .map(letter -> revive(id, letter))
                    .orElseGet(() -> CompletableFuture.completedFuture(false))),
        isMoved -> isMoved);
  }

  private CompletionStage<Boolean> revive(String id, KeyValue letter) {
    Txn move =
        Txn.when(Compare.unchanged(letter.key(), letter.modRevision()))
            .then(Put.of(JobKeys.in(keys.jobs(), id), letter.value()))
            .then(Delete.of(letter.key()), Delete.of(JobKeys.in(keys.reasons(), id)));
    return client.txn(move).thenApply(TxnResult::succeeded);
  }

  CompletionStage<Boolean> discard(String id) {
    List<Delete> deletions =
        Stream.concat(graves().stream(), Stream.of(keys.reasons()))
            .map(all -> Delete.of(JobKeys.in(all, id)))
            .toList();
    return RecipeFuture.of(
        client.txn(Txn.when().then(deletions)),
        result -> result.results().stream().anyMatch(each -> ((DeleteResult) each).deleted() > 0));
  }
}
