package io.quorate.client.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.client.Client;
import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.fake.FakeStore;
import io.quorate.net.tls.TestAuthority;
import io.quorate.testkit.Stages;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

@Tag("slow")
class SslBundleTest {
  private final TestAuthority authority = new TestAuthority("authority");
  private final Path trusted;
  @AutoClose private final FakeGrpcMember member;
  private final ApplicationContextRunner runner;

  SslBundleTest(@TempDir Path dir) throws IOException {
    trusted = authority.writeTo(dir.resolve("ca.pem"));
    member =
        new FakeGrpcMember(new FakeStore(), authority.issue(dir.resolve("m"), "m", "etcd.example"));
    runner =
        new ApplicationContextRunner()
            .withConfiguration(
                AutoConfigurations.of(
                    QuorateClientAutoConfiguration.class, SslAutoConfiguration.class))
            .withPropertyValues(
                "spring.ssl.bundle.pem.etcd.truststore.certificate=" + trusted.toUri(),
                "quorate.client.endpoints=" + member.endpoint(),
                "quorate.client.call-timeout=1m",
                "quorate.client.ssl.bundle=etcd",
                "quorate.client.ssl.server-name=etcd.example");
  }

  private static void awaitRejection(Client client) {
    await().until(() -> client.connectionState().detail().contains("TLS handshake failed"));
  }

  @Test
  void connectsWithTheBundle() {
    runner.run(context -> Stages.get(context.getBean(Client.class).put("k", "v")));
  }

  @Test
  void verifiesTheServerName() {
    runner
        .withPropertyValues("quorate.client.ssl.server-name=")
        .run(context -> awaitRejection(context.getBean(Client.class)));
  }

  @Test
  void usesTheBundleThatSpringHasReloaded() throws IOException {
    new TestAuthority("former").writeTo(trusted);
    runner
        .withPropertyValues(
            "spring.ssl.bundle.pem.etcd.reload-on-update=true",
            "spring.ssl.bundle.watch.file.quiet-period=50ms")
        .run(context -> {
          Client client = context.getBean(Client.class);
          awaitRejection(client);
          authority.writeTo(trusted);
          Stages.get(client.put("k", "v"));
        });
  }

  @Test
  void refusesAnUnknownBundle() {
    runner
        .withPropertyValues("quorate.client.ssl.bundle=other")
        .run(context -> assertThat(context).getFailure().hasMessageContaining("'other'"));
  }

  @Test
  void refusesOptionsThatItCannotApply() {
    runner
        .withPropertyValues("spring.ssl.bundle.pem.etcd.options.enabled-protocols=TLSv1.3")
        .run(context -> assertThat(context).getFailure().hasMessageContaining("without options"));
  }
}
