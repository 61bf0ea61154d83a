package io.quorate.tools.revert;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Client;
import io.quorate.client.Delete;
import io.quorate.client.Interval;
import io.quorate.client.Range;
import io.quorate.client.blocking.BlockingClient;
import io.quorate.embedded.Quorate;
import io.quorate.junit.QuorateTest;
import io.quorate.tools.ctl.CtlRun;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reverts of objects whose encryption differs from that of the live ones. */
@QuorateTest
@Tag("slow")
class EncryptionCheckTest {
  private static final String LOGIN = "/registry/secrets/shop/login";

  private final BlockingClient client;
  private final String endpoint;

  EncryptionCheckTest(Quorate quorate, Client client) {
    this.client = client.blocking();
    this.endpoint = quorate.endpoints().get(0).toString();
  }

  @BeforeEach
  void clear() {
    client.delete(Delete.of(Interval.all()));
  }

  /** With KMS v2, a message with the ciphertext and the ID of the key follows the prefix. */
  private static String value(String kind) {
    return switch (kind) {
      case "plain" -> "{}";
      case "kms1" -> "k8s:enc:kms:v1:vault:x";
      case "kms2a", "kms2b" -> "k8s:enc:kms:v2:vault:\n\1x\22\5" + kind;
      default -> "k8s:enc:aescbc:v1:" + kind + ":x";
    };
  }

  private void putAll(String prefix, String kinds) {
    List<String> each = kinds == null ? List.of() : List.of(kinds.split(" "));
    for (int i = 0; i < each.size(); i++) {
      client.put(prefix + i, value(each.get(i)));
    }
  }

  private long putAndDelete(String key, String kind) {
    long revision = client.put(key, value(kind)).revision();
    client.delete(Delete.of(key));
    return revision;
  }

  private CtlRun revert(long revision, String... more) {
    Stream<String> usual = Stream.of("revert", "--rev=" + revision, "--settle=0s");
    return CtlRun.of(endpoint, Stream.concat(usual, Stream.of(more)).toArray(String[]::new));
  }

  private boolean exists(String key) {
    return !client.range(Range.of(key)).kvs().isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "old,   new new, ,        ,      false",
    "old,   new old, ,        ,      true",
    "old,   new,     old,     ,      false",
    "old,   plain,   ,        ,      false",
    "plain, new,     plain,   plain, false",
    "plain, new plain, ,      ,      true",
    "kms1,  kms2a,   ,        ,      false",
    "kms2a, kms2b,   ,        ,      false",
    "kms2a, kms2a,   ,        ,      true",
    "old,   ,        ,        ,      true",
    "old,   ,        plain,   plain, true",
    "old,   ,        plain,   new,   false",
    "old,   ,        new,     new old, true",
    "plain, ,        new,     plain, true",
    "plain, ,        new,     new,   false"
  })
  void holdsBackAnObjectIfLiveOnesHaveOnlyOtherEncryptions(
      String deleted, String secrets, String configMaps, String tokens, boolean returns) {
    long revision = putAndDelete(LOGIN, deleted);
    putAll("/registry/secrets/web/s", secrets);
    putAll("/registry/configmaps/web/c", configMaps);
    putAll("/registry/example.com/tokens/t", tokens);
    CtlRun run = revert(revision, LOGIN, "--yes");
    assertThat(exists(LOGIN)).as(run.err()).isEqualTo(returns);
    assertThat(run.exit() == 0).isEqualTo(returns);
  }

  @Test
  void restoresTheRestOfANamespaceAndNamesTheOverride() {
    client.put("/registry/namespaces/shop", "{}");
    client.put("/registry/secrets/shop/api", value("new"));
    long revision = client.put(LOGIN, value("old")).revision();
    client.delete(Delete.of(Interval.prefix("/registry/secrets/")));
    putAll("/registry/secrets/web/s", "new");

    assertThat(revert(revision, "--namespace=shop").out())
        .contains("key retired    " + LOGIN, "(aescbc key \"old\")", "--skip-encryption-check");
    CtlRun run = revert(revision, "--namespace=shop", "--yes");
    assertThat(run.exit()).isNotZero();
    assertThat(run.err()).contains("--skip-encryption-check").doesNotContain("missing");
    assertThat(exists("/registry/secrets/shop/api")).isTrue();
    assertThat(exists(LOGIN)).isFalse();

    assertThat(revert(revision, "--namespace=shop", "--skip-encryption-check").out())
        .contains("--skip-encryption-check --yes");
    run = revert(revision, "--namespace=shop", "--skip-encryption-check", "--yes");
    assertThat(run.exit()).as(run.err()).isZero();
    assertThat(exists(LOGIN)).isTrue();
  }

  @Test
  void findsAnotherPrefixOfKubeApiserver() {
    String key = "/clusters/a/secrets/shop/login";
    long revision = putAndDelete(key, "old");
    client.put("/clusters/a/namespaces/kube-system", "{}");
    putAll("/clusters/a/secrets/web/s", "new");
    assertThat(revert(revision, key, "--yes").exit()).isNotZero();
    assertThat(exists(key)).isFalse();
  }
}
