package io.quorate.client.pekko;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.quorate.client.Client;
import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.fake.FakeStore;
import io.quorate.embedded.Quorate;
import io.quorate.embedded.QuorateOptions;
import io.quorate.net.tls.TestAuthority;
import io.quorate.net.tls.TlsContext;
import io.quorate.testkit.Stages;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.pekko.actor.ActorSystem;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The client that {@code quorate.client} configures. */
class SharedClientTest {
  @AutoClose private final Systems systems = new Systems();

  @TempDir Path dir;

  private static String setting(String name, Object value) {
    return "quorate.client." + name + " = \"" + value + "\"";
  }

  @Test
  void usesTheSettingsOfTls() throws IOException {
    TestAuthority authority = new TestAuthority("authority");
    TlsContext.KeyFiles own = authority.issue(dir.resolve("own"), "own");
    TlsContext.KeyFiles served = authority.issue(dir.resolve("m"), "m", "store.example");
    try (FakeGrpcMember member = new FakeGrpcMember(new FakeStore(), served);
        systems) {
      String endpoint = "https://" + member.endpoint();
      ActorSystem system =
          systems.start(
              endpoint,
              setting("endpoints", endpoint),
              setting("tls.ca-certificate", authority.writeTo(dir.resolve("ca.pem"))),
              setting("tls.server-name", "store.example"),
              setting("tls.certificate", own.certificate()),
              setting("tls.key", own.key()));
      assertThat(Stages.get(SharedClient.of(system).put("k", "v")).revision()).isPositive();
      assertThat(SharedClient.of(system)).isSameAs(SharedClient.of(system));
      ActorSystem keyless =
          systems.start(
              endpoint,
              setting("tls.certificate", own.certificate()),
              setting("tls.key", dir.resolve("missing.pem")));
      assertThatThrownBy(() -> SharedClient.of(keyless)).hasMessageContaining("missing.pem");
    }
  }

  @Test
  void logsIn() {
    try (Quorate quorate = Quorate.start(QuorateOptions.defaults().withFlags("--bcrypt-cost=4"));
        Client admin = Client.at(quorate.member().endpoint().toString()).open();
        systems) {
      Stages.get(admin.auth().addUser("root", "secret"));
      Stages.get(admin.auth().grantRole("root", "root"));
      Stages.get(admin.auth().enable());
      ActorSystem system =
          systems.start(
              quorate.member().endpoint().toString(),
              setting("user", "root"),
              setting("password", "secret"));
      assertThat(Stages.get(SharedClient.of(system).put("k", "v")).revision()).isPositive();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "endpoints, '', endpoints must name at least one member",
    "password, secret, password requires quorate.client.user",
    "tls.key, key.pem, tls.key requires quorate.client.tls.certificate",
    "tls.certificate, own.pem, tls.certificate requires quorate.client.tls.key"
  })
  void refusesIncompleteSettings(String name, String value, String message) throws IOException {
    try (FakeGrpcMember member = new FakeGrpcMember(new FakeStore())) {
      ActorSystem system = systems.start(member.endpoint(), setting(name, value));
      assertThatThrownBy(() -> SharedClient.of(system)).hasMessage("quorate.client." + message);
    }
  }

  @Test
  void defaultsNeedNoOtherFileAndHaveAllSettingsOfTheManual() {
    Config defaults =
        ConfigFactory.parseResources("io/quorate/client/pekko/reference.conf").resolve();
    assertThat(ConfigFactory.parseString(Manual.settings("quorate.client")).root()).isNotEmpty();
    assertThat(ConfigFactory.parseString(Manual.settings("quorate.client")).entrySet())
        .allMatch(setting -> defaults.hasPath(setting.getKey()));
  }
}
