package io.quorate.tools.console;

import static io.quorate.testkit.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class AttendedScanTest {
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
  void interruptsTheScanOfAPageThatHasLeft() {
    OutputStream closed =
        new OutputStream() {
          @Override
          public void write(int each) throws IOException {
            get(begun);
            throw new IOException("Broken pipe");
          }
        };
    assertThatIOException().isThrownBy(() -> AttendedScan.run(this::endless, closed));
    assertThat(get(interrupted)).isTrue();
  }
}
