package io.quorate.node.members;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PeerRequestTest {
  @Test
  void eachRequestHasItsOwnCode() {
    assertThat(PeerRequest.values()).extracting(PeerRequest::code).doesNotHaveDuplicates();
  }
}
