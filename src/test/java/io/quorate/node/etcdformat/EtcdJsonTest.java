package io.quorate.node.etcdformat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class EtcdJsonTest {
  @Test
  void idHasAllSixtyFourBits() throws IOException {
    assertThat(EtcdJson.id(EtcdJson.parse("18446744073709551614"))).isEqualTo(-2);
    assertThat(EtcdJson.id(EtcdJson.parse("7"))).isEqualTo(7);
    assertThat(EtcdJson.id(EtcdJson.parse(""))).isZero();
  }

  @Test
  void malformedDocumentIsReportedInOneLine() {
    assertThatIOException()
        .isThrownBy(() -> EtcdJson.parse("{\"id\":"))
        .withMessageNotContaining("\n");
  }

  @Test
  void readsAV2StoreWithDeepDirectories() throws IOException {
    assertThat(EtcdJson.parse("[".repeat(1_000) + "]".repeat(1_000)).isArray()).isTrue();
  }
}
