package example;

import io.quorate.client.Change;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.KeyValue;
import io.quorate.client.Put;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.client.Watch;
import io.quorate.client.WatchSignal;
import io.quorate.client.recipe.Mutex;
import io.quorate.client.recipe.RecipeException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;
import reactor.adapter.JdkFlowAdapter;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

@RestController
class Tickets {
  private static final Duration TTL = Duration.ofSeconds(10);
  private static final Duration WAIT_MAX = Duration.ofSeconds(30);
  private static final Duration WORK_MAX = Duration.ofSeconds(15);

  private final Client client;

  Tickets(Client client) {
    this.client = client;
  }

  /** Issues the next number. WebFlux cancels the result if the caller disconnects. */
  @PostMapping("/tickets/{desk}")
  Mono<Long> issue(@PathVariable String desk) {
    Mutex mutex = Mutex.of(client, "locks/" + desk, TTL);
    return Mono.usingWhen(
        Mono.fromSupplier(() -> mutex.acquisition(WAIT_MAX)),
        lock ->
            Mono.fromCompletionStage(lock::start)
                .flatMap(held -> increment(desk, held).timeout(WORK_MAX)),
        lock -> Mono.fromCompletionStage(lock::release));
  }

  private Mono<Long> increment(String desk, Mutex.Held held) {
    return last(desk).flatMap(number -> store(desk, number + 1, held));
  }

  private Mono<Long> last(String desk) {
    return Mono.fromCompletionStage(() -> client.get("tickets/" + desk))
        .map(found -> found.map(kv -> Long.parseLong(kv.valueText())).orElse(0L));
  }

  private Mono<Long> store(String desk, long number, Mutex.Held held) {
    Txn guarded = Txn.when(held.guard()).then(Put.of("tickets/" + desk, Long.toString(number)));
    return Mono.fromCompletionStage(() -> client.txn(guarded))
        .filter(TxnResult::succeeded)
        .switchIfEmpty(Mono.error(() -> new ResponseStatusException(HttpStatus.CONFLICT)))
        .thenReturn(number);
  }

  /** The last number, and then each new one. */
  @GetMapping(path = "/tickets/{desk}", produces = "text/event-stream")
  Flux<String> follow(@PathVariable String desk) {
    return JdkFlowAdapter.flowPublisherToFlux(client.watch(Watch.of("tickets/" + desk).withList()))
        .concatMapIterable(Tickets::written)
        .map(KeyValue::valueText);
  }

  private static List<KeyValue> written(WatchSignal signal) {
    return signal instanceof WatchSignal.Listing listing
        ? listing.kvs()
        : signal.changes().stream().filter(change -> !change.isDelete()).map(Change::kv).toList();
  }

  @ExceptionHandler({ClientException.class, RecipeException.class, TimeoutException.class})
  ProblemDetail storeFailed(Exception e) {
    return ProblemDetail.forStatusAndDetail(HttpStatus.SERVICE_UNAVAILABLE, e.getMessage());
  }
}
