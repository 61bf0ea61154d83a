package io.quorate.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class DialPolicyTest {
  private static List<String> order(List<String> addresses) {
    return DialPolicy.order(addresses, address -> address.startsWith("6"));
  }

  @Test
  void familiesTakeTurnsBeginningWithThatOfTheResolver() {
    assertThat(order(List.of("4a", "4b", "4c", "6a"))).containsExactly("4a", "6a", "4b", "4c");
    assertThat(order(List.of("6a", "4a", "4b", "4c", "6b")))
        .containsExactly("6a", "4a", "6b", "4b", "4c");
  }

  @Test
  void manyAddressesOfOneFamilyDoNotDisplaceTheOther() {
    List<String> many = new ArrayList<>(Collections.nCopies(100, "4"));
    many.add("6");
    assertThat(order(many)).hasSize(DialPolicy.ADDRESSES_MAX).contains("6");
  }
}
