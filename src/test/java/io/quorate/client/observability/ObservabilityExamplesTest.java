package io.quorate.client.observability;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.EtcdError;
import io.quorate.client.Client;
import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.fake.FakeStore;
import io.quorate.client.wire.RpcMethods;
import io.quorate.testkit.Stages;
import org.junit.jupiter.api.Test;

/** Runs the examples of {@code docs/develop/observability.md}. */
class ObservabilityExamplesTest {
  @Test
  void countsFailures() {
    FailureCounter counter = new FailureCounter();
    try (FakeGrpcMember member = new FakeGrpcMember(new FakeStore())) {
      member.on(RpcMethods.PUT, call -> call.fail(EtcdError.PERMISSION_DENIED));
      try (Client client = Client.at(member.endpoint()).listener(counter).open()) {
        Stages.get(client.get("k"));
        Stages.failure(client.put("k", "v"));
      }
      assertThat(counter.failures.sum()).isEqualTo(1);
    }
  }
}
