package io.quorate.client.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.EtcdError;
import io.quorate.base.EtcdError.Code;
import io.quorate.client.wire.RetryDecision.Action;
import io.quorate.client.wire.RpcMethod.Idempotency;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RetryDecisionTest {
  /** Errors that show that a processed request had no effect. */
  private static final Set<String> NOT_APPLIED =
      Set.of(
          EtcdError.REQUEST_TOO_MANY_REQUESTS.text(), EtcdError.NOT_SUPPORTED_FOR_LEARNER.text());

  /** The result of an attempt, and the action for a read and for a write. */
  private record Row(Code code, String text, Action read, Action write, boolean isSick) {
    Row(EtcdError error, Action read, Action write, boolean isSick) {
      this(error.code(), error.text(), read, write, isSick);
    }
  }

  private static final List<Row> TABLE =
      List.of(
          new Row(Code.UNAVAILABLE, "io exception", Action.RETRY, Action.AMBIGUOUS, true),
          new Row(Code.CANCELLED, "RST_STREAM", Action.RETRY, Action.AMBIGUOUS, true),
          new Row(Code.DEADLINE_EXCEEDED, "late", Action.RETRY, Action.AMBIGUOUS, true),
          new Row(Code.INTERNAL, "broken", Action.RETRY, Action.AMBIGUOUS, true),
          new Row(Code.OK, "the response has no message", Action.RETRY, Action.AMBIGUOUS, true),
          new Row(Code.UNKNOWN, "a proxy", Action.RETRY, Action.AMBIGUOUS, true),
          new Row(Code.UNIMPLEMENTED, "HTTP status code 404", Action.RETRY, Action.AMBIGUOUS, true),
          new Row(
              Code.PERMISSION_DENIED, "HTTP status code 403", Action.RETRY, Action.AMBIGUOUS, true),
          new Row(Code.UNIMPLEMENTED, "unknown method", Action.REFUSED, Action.REFUSED, false),
          new Row(
              Code.RESOURCE_EXHAUSTED,
              "grpc: received message larger than max",
              Action.REFUSED,
              Action.REFUSED,
              false),
          new Row(EtcdError.NO_LEADER, Action.RETRY, Action.AMBIGUOUS, true),
          new Row(EtcdError.TIMEOUT, Action.RETRY, Action.AMBIGUOUS, true),
          new Row(EtcdError.STOPPED, Action.RETRY, Action.AMBIGUOUS, true),
          new Row(EtcdError.LEADER_CHANGED, Action.RETRY, Action.AMBIGUOUS, false),
          new Row(EtcdError.TIMEOUT_LEADER_TRANSFER, Action.REFUSED, Action.AMBIGUOUS, false),
          new Row(EtcdError.REQUEST_TOO_MANY_REQUESTS, Action.RETRY, Action.RETRY, false),
          new Row(EtcdError.NOT_SUPPORTED_FOR_LEARNER, Action.RETRY, Action.RETRY, true),
          new Row(EtcdError.INVALID_AUTH_TOKEN, Action.AUTHENTICATE, Action.AUTHENTICATE, false),
          new Row(EtcdError.AUTH_OLD_REVISION, Action.AUTHENTICATE, Action.AUTHENTICATE, false),
          new Row(EtcdError.USER_EMPTY, Action.AUTHENTICATE, Action.AUTHENTICATE, false),
          new Row(EtcdError.PERMISSION_DENIED, Action.REFUSED, Action.REFUSED, false),
          new Row(EtcdError.COMPACTED, Action.REFUSED, Action.REFUSED, false),
          new Row(EtcdError.NO_SPACE, Action.REFUSED, Action.REFUSED, false));

  @Test
  void decidesSentAttemptsAsInTheTable() {
    for (Row row : TABLE) {
      for (Idempotency repeat : Idempotency.values()) {
        Action next = repeat == Idempotency.NOT_IDEMPOTENT ? row.write() : row.read();
        assertThat(RetryDecision.of(row.code(), row.text(), true, repeat))
            .as("%s of %s", row, repeat)
            .isEqualTo(new RetryDecision(next, row.isSick()));
      }
    }
  }

  @Test
  void unprocessedAttemptsAreAlwaysRetried() {
    for (Row row : TABLE) {
      for (Idempotency repeat : Idempotency.values()) {
        assertThat(RetryDecision.of(row.code(), row.text(), false, repeat))
            .isEqualTo(new RetryDecision(Action.RETRY, false));
      }
    }
  }

  @Test
  void sentWritesAreRetriedOnlyIfCertainlyNotApplied() {
    Random random = new Random(1);
    List<String> texts = new ArrayList<>(NOT_APPLIED);
    TABLE.forEach(row -> texts.add(row.text()));
    for (EtcdError error : EtcdError.values()) {
      texts.add(error.text());
    }
    for (int i = 0; i < 20_000; i++) {
      String one = texts.get(random.nextInt(texts.size()));
      String other = texts.get(random.nextInt(texts.size()));
      String text =
          switch (random.nextInt(4)) {
            case 0 -> one;
            case 1 -> "etcdserver: " + one;
            case 2 -> "a proxy was told: " + one + " by " + other;
            default -> one.substring(random.nextInt(one.length()));
          };
      Code code = Code.of(random.nextInt(17));
      if (RetryDecision.of(code, text, true, Idempotency.NOT_IDEMPOTENT).action() == Action.RETRY) {
        assertThat(NOT_APPLIED).as("%s %s", code, text).anyMatch(text::startsWith);
      }
    }
  }

  @Test
  void writesAreAmbiguousAfterHttpErrorOfProxy() {
    for (Code code : Code.values()) {
      assertThat(
              RetryDecision.of(code, "HTTP status code 403", true, Idempotency.NOT_IDEMPOTENT)
                  .action())
          .as("%s", code)
          .isEqualTo(Action.AMBIGUOUS);
    }
  }

  @Test
  void recognizesEveryErrorOfEtcd() {
    for (EtcdError error : EtcdError.values()) {
      assertThat(RetryDecision.isEtcdError(error.text())).as(error.text()).isTrue();
    }
    assertThat(RetryDecision.isEtcdError("a proxy: etcdserver: no leader")).isFalse();
  }
}
