package io.quorate.server.api.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.EtcdError;
import io.quorate.platform.metrics.BudgetMetrics;
import org.junit.jupiter.api.Test;

class ResponseBudgetTest {
  private final ResponseBudget budget = new ResponseBudget(100);

  @Test
  void refusesToReserveMoreThanIsLeft() {
    ResponseBudget.Reservation first = budget.reservation();
    ResponseBudget.Reservation second = budget.reservation();
    first.reserve(60);
    assertThatThrownBy(() -> second.reserve(41))
        .hasMessage(EtcdError.REQUEST_TOO_MANY_REQUESTS.text());
    second.reserve(40);
    assertThat(budget.reservedBytes()).isEqualTo(100);
    assertThatThrownBy(budget::checkNotExhausted)
        .hasMessage(EtcdError.REQUEST_TOO_MANY_REQUESTS.text());
    first.close();
    budget.checkNotExhausted();
    assertThat(budget.reservedBytes()).isEqualTo(40);
    assertThat(budget.usage()).isEqualTo(new BudgetMetrics.Usage(100, 40, 2));
  }

  @Test
  void saysWhatToChangeIfNoRetryCanHelp() {
    ResponseBudget.Reservation alone = budget.reservation();
    alone.reserve(60);
    assertThatThrownBy(() -> alone.reserve(41))
        .hasMessageContainingAll("set a limit", "QUORATE_HEAP");
  }

  @Test
  void releasesOnceAndReservesNothingAfterwards() {
    ResponseBudget.Reservation share = budget.reservation();
    share.reserve(30);
    share.release(10);
    assertThat(budget.reservedBytes()).isEqualTo(20);
    share.close();
    share.close();
    assertThatThrownBy(() -> share.reserve(1)).hasMessage(EtcdError.CANCELED.text());
    share.release(5);
    assertThat(budget.reservedBytes()).isZero();
  }
}
