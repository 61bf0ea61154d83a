package io.quorate.net.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import io.quorate.base.EtcdException;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class LocalCallsTest {
  @Test
  void cancellingReleasesAHandlerOnceEvenIfThatHasClosedItsStream() {
    AtomicInteger cancelled = new AtomicInteger();
    StreamMethod closing =
        (context, out) ->
            new StreamHandler() {
              @Override
              public void onMessage(byte[] message) {
                out.close();
              }

              @Override
              public void onHalfClose() {}

              @Override
              public void onCancel() {
                cancelled.incrementAndGet();
              }
            };
    LocalCalls.Receiver ignoring =
        new LocalCalls.Receiver() {
          @Override
          public void onMessage(byte[] message) {}

          @Override
          public void onClosed(EtcdException status) {}
        };
    LocalCalls.Call call =
        new LocalCalls(MethodTable.builder().bidiStream("t.T", "Talk", closing).build())
            .open(
                RequestContext.of("", Map.of()), "/t.T/Talk", Empty.getDefaultInstance(), ignoring);
    call.cancel();
    call.cancel();
    assertThat(cancelled).hasValue(1);
  }
}
