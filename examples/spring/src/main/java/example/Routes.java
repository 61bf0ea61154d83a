package example;

import static io.quorate.client.blocking.BlockingClient.await;

import io.quorate.client.ClientException;
import io.quorate.client.KeyValue;
import io.quorate.client.blocking.BlockingClient;
import io.quorate.client.recipe.Cache;
import io.quorate.client.recipe.LeaderLatch;
import io.quorate.client.recipe.RecipeException;
import java.time.Duration;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

@RestController
class Routes {
  private final BlockingClient client;
  private final Cache flags;
  private final LeaderLatch latch;

  Routes(BlockingClient client, Cache flags, LeaderLatch latch) {
    this.client = client;
    this.flags = flags;
    this.latch = latch;
  }

  /** A local read, which also works while the store is down. */
  @GetMapping(path = "/flags/{name}", produces = "text/plain")
  ResponseEntity<String> flag(@PathVariable String name) {
    return ResponseEntity.of(flags.get("flags/" + name).map(KeyValue::valueText));
  }

  /** Returns once this instance serves the new value. */
  @PutMapping("/flags/{name}")
  void setFlag(@PathVariable String name, @RequestBody String value) {
    long revision = client.put("flags/" + name, value).revision();
    await(flags.awaitRevision(revision, Duration.ofSeconds(10)));
  }

  /** Whether this instance leads. */
  @GetMapping("/leader")
  boolean isLeader() {
    return latch.isLeader();
  }

  @ExceptionHandler({ClientException.class, RecipeException.class})
  ProblemDetail storeFailed(RuntimeException e) {
    return ProblemDetail.forStatusAndDetail(HttpStatus.SERVICE_UNAVAILABLE, e.getMessage());
  }
}
