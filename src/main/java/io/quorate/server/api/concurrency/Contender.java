package io.quorate.server.api.concurrency;

import com.google.protobuf.ByteString;
import io.quorate.base.EtcdError;
import io.quorate.base.Heap;
import io.quorate.net.grpc.pekko.Call;
import io.quorate.platform.heap.HeapClaim;
import io.quorate.platform.heap.HeapUse;
import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.threads.Failures;
import io.quorate.proto.etcd.Event;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.ResponseHeader;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.TxnResponse;
import io.quorate.proto.etcd.WatchCreateRequest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.slf4j.Logger;

/**
 * A client that waits for a lock or for leadership. It puts its key, and then waits for the
 * deletion of the youngest key that is older, until there is none. If the client gives up, its key
 * is deleted. Thread-safe.
 */
final class Contender {
  /** The heap memory of a call that waits, with its stages, rounded up. */
  private static final int STATE_BYTES = 3 << 10;

  /**
   * How often such a call holds its name: in the request, its key and the requests that it makes.
   */
  private static final int REQUEST_COPIES = 5;

  private static final Logger LOG = FieldLogger.of(Contender.class);

  /**
   * The place of a contender.
   *
   * @param key its key
   * @param lease the lease of the key
   * @param revision the revision at which the key was created
   * @param hasOtherValue whether the key existed with another value
   * @param isFirst whether no older key was there
   * @param header the header of the response to the put
   */
  record Place(
      ByteString key,
      long lease,
      long revision,
      boolean hasOtherValue,
      boolean isFirst,
      ResponseHeader header) {}

  private final ContenderCalls client;
  private final ByteString name;
  private final CompletableFuture<Place> turn = new CompletableFuture<>();
  private final ContenderWatch watch;

  private Contender(ContenderCalls client, ByteString name) {
    this.client = client;
    this.name = name;
    this.watch = new ContenderWatch(client, turn::completeExceptionally);
  }

  /**
   * Runs the {@code steps} of a contender, which gives up when {@code call} ends. They hold the
   * request until their inner calls have returned, which may be later.
   */
  static <T> CompletionStage<T> run(
      Call call,
      ContenderCalls client,
      ByteString name,
      Function<Contender, CompletionStage<T>> steps) {
    HeapClaim state = claim(call);
    Contender contender = new Contender(client, name);
    call.onDone(contender::cancel);
    return ContenderCalls.reported(
        CompletableFuture.completedFuture(contender)
            .thenCompose(steps)
            .whenComplete((response, failure) -> state.close()));
  }

  /** Claims the heap of a call that may wait for as long as its client likes. */
  static HeapClaim claim(Call call) {
    HeapClaim state = call.context().holder().claim(HeapUse.CONNECTIONS);
    state.reserve(STATE_BYTES + REQUEST_COPIES * Heap.sizeOf(call.requestBytes()));
    call.releaseRequest();
    return state;
  }

  /**
   * Puts the key of this contender, unless its lease has one.
   *
   * @param lease 0 for a new one
   */
  CompletionStage<Place> join(long lease, ByteString value) {
    return client
        .lease(lease)
        .thenCompose(id -> {
          ByteString key = ContenderCalls.key(name, id);
          return client
              .txn(
                  TxnRequest.newBuilder()
                      .addCompare(ContenderCalls.isCreated(key, 0))
                      .addSuccess(ContenderCalls.put(key, value, id))
                      .addSuccess(ContenderCalls.get(ContenderCalls.first(name).setKeysOnly(true)))
                      .addFailure(ContenderCalls.get(RangeRequest.newBuilder().setKey(key)))
                      .addFailure(ContenderCalls.get(ContenderCalls.first(name).setKeysOnly(true))))
              .thenApply(response -> place(key, id, value, response));
        });
  }

  private static Place place(ByteString key, long lease, ByteString value, TxnResponse response) {
    KeyValue own =
        response.getSucceeded()
            ? KeyValue.newBuilder().setCreateRevision(response.getHeader().getRevision()).build()
            : response.getResponses(0).getResponseRange().getKvs(0);
    KeyValue first = response.getResponses(1).getResponseRange().getKvs(0);
    return new Place(
        key,
        lease,
        own.getCreateRevision(),
        !response.getSucceeded() && !own.getValue().equals(value),
        first.getCreateRevision() == own.getCreateRevision(),
        response.getHeader());
  }

  /** Completes when the contender at {@code place} is first. If it fails, the key is deleted. */
  CompletionStage<Place> awaitTurn(Place place) {
    var _ =
        turn.whenComplete((first, failure) -> {
          // A client that was sent away may have taken the same place at another member.
          if (failure != null && !client.wasDisconnected().getAsBoolean()) {
            withdraw(place);
          }
        });
    if (place.isFirst()) {
      turn.complete(place);
    } else {
      awaitPredecessor(place);
    }
    return turn;
  }

  private void awaitPredecessor(Place place) {
    client
        .range(
            ContenderCalls.first(name)
                .setSortOrder(RangeRequest.SortOrder.DESCEND)
                .setMaxCreateRevision(place.revision() - 1)
                .setKeysOnly(true))
        .whenComplete((older, failure) -> {
          if (failure != null) {
            turn.completeExceptionally(failure);
          } else if (older.getKvsCount() == 0) {
            turn.complete(place);
          } else {
            awaitDeletion(place, older);
          }
        });
  }

  private void awaitDeletion(Place place, RangeResponse older) {
    watch.begin(
        WatchCreateRequest.newBuilder()
            .setKey(older.getKvs(0).getKey())
            .addFilters(WatchCreateRequest.FilterType.NOPUT),
        older.getHeader().getRevision(),
        response -> {
          if (response.getEventsList().stream()
              .anyMatch(event -> event.getType() == Event.EventType.DELETE)) {
            watch.end();
            awaitPredecessor(place);
          }
        });
  }

  /** The client has given up, or has its response. */
  private void cancel() {
    turn.completeExceptionally(EtcdError.CANCELED.exception());
    watch.close();
  }

  private void withdraw(Place place) {
    client
        .txn(
            TxnRequest.newBuilder()
                .addCompare(ContenderCalls.isCreated(place.key(), place.revision()))
                .addSuccess(ContenderCalls.delete(place.key())))
        .whenComplete((deleted, failure) -> {
          if (failure != null) {
            LOG.atDebug()
                .addKeyValue("lease", place.lease())
                .addKeyValue("error", Failures.unwrap(failure).getMessage())
                .log("the key of a client that gave up remains until its lease expires");
          }
        });
  }
}
