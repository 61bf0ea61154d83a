package io.quorate.client.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.EtcdError;
import io.quorate.base.WaitLimit;
import io.quorate.client.Client;
import io.quorate.client.ClientBuilder;
import io.quorate.testkit.Product;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Stages;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;

/** Tests which rights the health indicator needs with Quorate and etcd. */
@Tag("java-client")
class HealthIndicatorIT {
  private static Health health(ClientBuilder builder) {
    try (Client client = builder.open()) {
      return new QuorateHealthIndicator(client, WaitLimit.MAX).health();
    }
  }

  @ParameterizedTest(name = "{0}")
  @EnumSource
  void needsALoginButNoRole(Product product, @TempDir Path folder) {
    try (ServerProcess server =
        ServerProcess.start(product.server(), folder, List.of("--bcrypt-cost=4"))) {
      ClientBuilder builder = Client.at(server.clientUrl()).callTimeout(WaitLimit.MAX);
      try (Client client = builder.open()) {
        Stages.get(client.auth().addUser("root", "secret"));
        Stages.get(client.auth().grantRole("root", "root"));
        Stages.get(client.auth().addUser("app", "right"));
        Stages.get(client.auth().enable());
      }
      assertThat(health(builder.user("app", "right")).getStatus()).isEqualTo(Status.UP);
      assertThat(health(builder.user("app", "wrong")).toString())
          .contains("DOWN", EtcdError.AUTH_FAILED.text());
      assertThat(health(builder).getStatus()).isEqualTo(Status.DOWN);
    }
  }
}
