package io.quorate.chaos.availability;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.base.Redirects;
import io.quorate.client.wire.RpcMethods;
import org.junit.jupiter.api.Test;

class CallLogTest {
  private static final long SECOND = 1_000_000_000L;

  private final CallLog log = new CallLog();

  @Test
  void slowAndUnansweredCallsAreBad() {
    log.begin(true, 0);
    log.begin(true, SECOND).accept(2 * SECOND);
    log.begin(true, 2 * SECOND).accept(3 * SECOND + 1);
    log.begin(false, 3 * SECOND);
    log.begin(false, 4 * SECOND).accept(4 * SECOND);
    assertThat(log.badShare(SECOND, 4 * SECOND)).isEqualTo(0.5);
    assertThat(log.lastBad(SECOND, 9 * SECOND)).isEqualTo(3 * SECOND);
    assertThat(log.lastBad(4 * SECOND, 9 * SECOND)).isEqualTo(4 * SECOND);
  }

  @Test
  void readsDoNotHideASilenceOfWrites() {
    for (long time = 0; time <= 20 * SECOND; time += SECOND) {
      log.begin(false, time).accept(time);
    }
    log.begin(true, 0).accept(7 * SECOND);
    log.begin(true, SECOND).accept(2 * SECOND);
    assertThat(log.silence(0, 9 * SECOND)).hasSeconds(5);
    assertThat(log.silence(0, 20 * SECOND)).hasSeconds(13);
  }

  @Test
  void aWriteIsRetriedOnlyIfNoMemberHasSeenIt() {
    EtcdException unseen = new EtcdException(EtcdError.Code.UNAVAILABLE, Redirects.FOR_GO_CLIENT);
    assertThat(PlainClient.isRetried(RpcMethods.PUT, unseen)).isTrue();
    assertThat(PlainClient.isRetried(RpcMethods.PUT, EtcdError.TIMEOUT.exception())).isFalse();
    assertThat(PlainClient.isRetried(RpcMethods.RANGE, EtcdError.TIMEOUT.exception())).isTrue();
    assertThat(
            PlainClient.isRetried(
                RpcMethods.RANGE, EtcdError.REQUEST_TOO_MANY_REQUESTS.exception()))
        .isFalse();
  }
}
