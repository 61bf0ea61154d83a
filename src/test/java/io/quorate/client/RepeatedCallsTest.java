package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** No call that builds a request or a client silently discards an earlier one. */
class RepeatedCallsTest {
  private final Put put = Put.of("running/7", "job");
  private final Delete delete = Delete.of("queue/7");

  @Test
  void operationsOfATransactionAreAppended() {
    Txn txn = Txn.when().then(put).otherwise(delete).then(List.of(delete)).otherwise(put);
    assertThat(txn.then()).containsExactly(put, delete);
    assertThat(txn.otherwise()).containsExactly(delete, put);
  }

  @Test
  void allBoundsOfARangeApply() {
    Range range =
        Range.prefix("a").within(new Range.Bounds(2, 9, 0, 5)).within(new Range.Bounds(1, 7, 3, 0));
    assertThat(range.bounds()).isEqualTo(new Range.Bounds(2, 7, 3, 5));
  }

  @Test
  void aPutKeepsItsLeaseForTheMemberToRefuse() {
    assertThat(put.withLease(7).keepingLease()).isEqualTo(put.keepingLease().withLease(7));
  }

  @Test
  void aWatchRefusesTwoBeginningsAndTwoFilters() {
    Watch watch = Watch.of("a");
    assertThatIllegalArgumentException().isThrownBy(() -> watch.at(5).withList());
    assertThatIllegalArgumentException().isThrownBy(() -> watch.withList().at(5));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> watch.without(Watch.Filter.PUTS).without(Watch.Filter.DELETES))
        .withMessage("cannot use both without(PUTS) and without(DELETES); remove one of them");
    assertThat(watch.at(5).at(6)).isEqualTo(watch.at(6));
  }

  @Test
  void aClientRefusesASecondSetOfCas() {
    ClientBuilder builder = Client.at("localhost:2379").caCertificate(Path.of("old.pem"));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> builder.caCertificate(Path.of("new.pem")))
        .withMessage("cannot use caCertificate twice; pass all CAs at once");
  }
}
