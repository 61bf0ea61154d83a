package io.quorate.examples;

import static io.quorate.testkit.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.base.WaitLimit;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Lease;
import io.quorate.client.codec.CodecException;
import io.quorate.client.fake.Http2FaultProxy;
import io.quorate.embedded.Quorate;
import io.quorate.junit.QuorateTest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Runs the examples of {@code docs/develop/java-client.md}; {@link OnceTest} has another. */
@QuorateTest
class ExamplesTest {
  private static Http2FaultProxy proxyFor(Quorate quorate) {
    return new Http2FaultProxy(quorate.endpoints().get(0).getPort());
  }

  private static Client behind(Http2FaultProxy proxy) {
    return Client.at(proxy.endpoint()).withoutMemberSync().callTimeout(WaitLimit.MAX).open();
  }

  @Test
  void greetingIsReadBack(Quorate quorate, Client client) {
    assertThat(Greeting.greet(quorate.endpoints().get(0).toString())).isEqualTo("hello");
    assertThat(get(Greeting.greetAsync(client.namespace("async/")))).isEqualTo("hello");
  }

  @Test
  void exportHasEveryKey(Client client) throws IOException {
    IntStream.range(100, 300).forEach(i -> get(client.put("orders/" + i, "v")));
    StringWriter out = new StringWriter();
    Export.orders(client, out);
    assertThat(out.toString().lines())
        .isEqualTo(IntStream.range(100, 300).mapToObj(i -> "orders/" + i + "=v").toList());
  }

  @Test
  void configMapFollowsTheStore(Quorate quorate, Client client) {
    // More keys than the first part of a list has.
    Map<String, String> expected = new HashMap<>();
    IntStream.range(0, 100).forEach(i -> expected.put("config/" + i, "1"));
    expected.forEach((key, value) -> get(client.put(key, value)));
    ConfigMap map = new ConfigMap();
    CompletableFuture<Throwable> failed = new CompletableFuture<>();
    try (Http2FaultProxy proxy = proxyFor(quorate);
        Client follower = behind(proxy)) {
      map.follow(follower, "config/", failed::complete);
      await().until(() -> map.values.equals(expected));

      get(client.put("config/0", "2"));
      get(client.delete("config/1"));
      expected.put("config/0", "2");
      expected.remove("config/1");
      await().until(() -> map.values.equals(expected));

      // The watch never sees this deletion, so only a new list can remove the key.
      proxy.setMode(Http2FaultProxy.Mode.REFUSE);
      proxy.cut();
      get(client.delete("config/2"));
      expected.remove("config/2");
      get(client.compact(get(client.put("other", "")).revision(), true));
      proxy.setMode(Http2FaultProxy.Mode.PASS);
      await().until(() -> map.values.equals(expected));
    }
    assertThat(get(failed)).isInstanceOf(ClientException.Closed.class);
  }

  @Test
  void onlyOneTenantIsRemoved(Client client) {
    get(client.put("tenants/1/a", ""));
    get(client.put("tenants/10/a", ""));
    assertThat(Tenants.remove(client, 1)).isEqualTo(1);
    assertThat(get(client.get("tenants/10/a"))).isPresent();
  }

  @Test
  void timeoutIsDoubledUnlessItHasChanged(Quorate quorate, Client client) {
    get(client.put("timeout", "PT1S"));
    assertThat(Timeouts.relax(client, "timeout")).isTrue();
    assertThat(get(client.get("timeout"))).map(KeyValue::valueText).hasValue("PT2S");
    try (Http2FaultProxy proxy = proxyFor(quorate);
        Client slow = behind(proxy)) {
      proxy.on(
          "PT4S",
          (connection, frame) -> {
            get(client.put("timeout", "soon"));
            connection.forward(frame);
          });
      assertThat(Timeouts.relax(slow, "timeout")).isFalse();
    }
    assertThatThrownBy(() -> Timeouts.relax(client, "timeout"))
        .isInstanceOf(CodecException.class)
        .hasMessageContaining("key timeout");
  }

  @Test
  void presenceEndsWithItsLease(Client client) {
    Lease lease = Presence.announce(client, "web", "10.0.0.7:80");
    assertThat(lease.isHeld()).isTrue();
    assertThat(get(client.get("services/web"))).isPresent();
    get(lease.revoke());
    assertThat(lease.isHeld()).isFalse();
    assertThat(get(client.get("services/web"))).isEmpty();
    assertThat(lease.lost().toCompletableFuture())
        .succeedsWithin(WaitLimit.MAX)
        .extracting(lost -> lost.message())
        .isEqualTo("this client revoked the lease");
  }

  @Test
  void refusedPresenceLeavesNoLease(Client client) {
    assertThatThrownBy(() -> Presence.announce(client, "web", "x".repeat(1_600_000)))
        .isInstanceOf(ClientException.Refused.class);
    await().until(() -> get(client.leases().list()).isEmpty());
  }

  @Test
  void backupIsComplete(Client client) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    get(client.put("kept", "v"));
    Backup.save(client, out);
    // Blocks of the store, and the digest of them.
    assertThat(out.size() % 512).isEqualTo(32);
  }

  @Test
  void accountHasItsRole(Client client) {
    get(Accounts.add(client, "reports", "secret"));
    assertThat(get(client.auth().rolesOf("reports"))).containsExactly("reports");
    assertThat(get(client.auth().permissions("reports")).get(0).keys())
        .isEqualTo(Interval.prefix("reports/"));
  }

  @Test
  void missingFilesAreNamed(Quorate quorate) {
    String endpoint = quorate.endpoints().get(0).getAuthority();
    Path missing = Path.of("no-such-file.pem");
    assertThatThrownBy(() -> Secured.open(endpoint, missing, missing, missing))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("no-such-file.pem");
  }
}
