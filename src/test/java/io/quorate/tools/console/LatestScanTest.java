package io.quorate.tools.console;

import static io.quorate.testkit.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tools.console.Failure.Code;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class LatestScanTest {
  private final CompletableFuture<Boolean> begun = new CompletableFuture<>();
  private final CompletableFuture<Boolean> interrupted = new CompletableFuture<>();

  private Json endless() {
    begun.complete(true);
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException e) {
      interrupted.complete(true);
    }
    return new Json();
  }

  @Test
  void endsThePreviousScanAndReleasesItsCaller() {
    try (Workers workers = new Workers("scan", 3)) {
      LatestScan scans = new LatestScan(workers);
      var first = CompletableFuture.supplyAsync(() -> scans.run(this::endless), workers);
      get(begun);
      assertThat(scans.run(() -> new Json().flag("done", true))).hasToString("{\"done\":true}");
      assertThat(get(interrupted)).isTrue();
      Code code = get(first.handle((json, e) -> Failure.of(e).code()));
      assertThat(code).isEqualTo(Code.FAILED);
    }
  }
}
