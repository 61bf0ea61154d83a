package io.quorate.client.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.EtcdError;
import io.quorate.client.ClientException;
import io.quorate.client.recipe.core.Share;
import java.util.List;
import org.junit.jupiter.api.Test;

class TroubleTest {
  private static Throwable refusal(EtcdError error) {
    return new ClientException.Refused(error.code(), error.text());
  }

  @Test
  void retriesWhatTheClusterCanRecoverFrom() {
    assertThat(
            List.of(
                new ClientException.Unavailable("no member"),
                new ClientException.Ambiguous("no response"),
                new ClientException.Compacted(EtcdError.COMPACTED.code(), "another store", 0),
                Share.gone("deleted"),
                refusal(EtcdError.NO_SPACE),
                refusal(EtcdError.CORRUPT),
                new ClientException.Refused(
                    EtcdError.Code.RESOURCE_EXHAUSTED,
                    "etcdserver: too many leases: the heap holds 9"),
                refusal(EtcdError.LEASE_NOT_FOUND)))
        .allMatch(Patience.UNLESS_FINAL);
  }

  @Test
  void doesNotRetryMistakesOfTheProgram() {
    assertThat(
            List.of(
                new ClientException.Closed(),
                refusal(EtcdError.AUTH_FAILED),
                refusal(EtcdError.USER_EMPTY),
                refusal(EtcdError.PERMISSION_DENIED),
                refusal(EtcdError.LEASE_TTL_TOO_LARGE),
                new ClientException.Refused(
                    EtcdError.Code.RESOURCE_EXHAUSTED, "grpc: received message larger than max")))
        .noneMatch(Patience.UNLESS_FINAL);
  }
}
