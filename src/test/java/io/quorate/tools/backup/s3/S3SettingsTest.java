package io.quorate.tools.backup.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.services.s3.S3Client;

/** Only reads settings: nothing here can send a request. */
class S3SettingsTest {
  @TempDir Path home;

  @Test
  void endpointOfTheFlagComesBeforeThatOfTheServiceAndTheGeneralOne() throws Exception {
    TestOptions options = new TestOptions("", home);
    assertThat(options.settings().endpoint()).isEmpty();
    assertThat(options.settings().isPathStyle()).isFalse();
    options.with("AWS_ENDPOINT_URL", "http://all.test");
    assertThat(options.settings().endpoint()).contains(URI.create("http://all.test"));
    assertThat(options.settings().isPathStyle()).isTrue();
    options.with("AWS_ENDPOINT_URL_S3", "http://s3.test");
    assertThat(options.settings().endpoint()).contains(URI.create("http://s3.test"));
    options.endpoint = "https://flag.test/base/";
    assertThat(options.settings().endpoint()).contains(URI.create("https://flag.test/base"));
    assertThat(options.settings().stsEndpoint()).contains(URI.create("http://all.test"));
    options.endpoint = "flag.test:9000";
    assertThatThrownBy(options::settings).hasMessageContaining("is not the URL of a server");
  }

  @Test
  void regionInChinaHasItsOwnDomain() throws Exception {
    SdkHttpClient none =
        new SdkHttpClient() {
          @Override
          public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
            throw new AssertionError("no request is needed");
          }

          @Override
          public void close() {}
        };
    S3Settings settings = new TestOptions("", home).with("AWS_REGION", "cn-north-1").settings();
    try (S3Client client =
        new SdkClients(settings, none, SdkClients.PAUSES)
            .s3(AnonymousCredentialsProvider.create())) {
      assertThat(client.utilities().getUrl(of -> of.bucket("backups").key("a")).getHost())
          .isEqualTo("backups.s3.cn-north-1.amazonaws.com.cn");
    }
  }

  @Test
  void profileCountsUnlessTheKeyComesFromElsewhere() throws Exception {
    String config =
        """
        [default]
        region = eu-west-3
        ca_bundle = ca.pem
        endpoint_url = http://all.test
        services = own
        s3 =
          addressing_style = virtual
        [services own]
        s3 =
          endpoint_url = http://s3.test
        """;
    TestOptions options =
        new TestOptions("", home)
            .with("AWS_CONFIG_FILE", Files.writeString(home.resolve("config"), config));
    S3Settings settings = options.settings();
    assertThat(settings.region()).isEqualTo("eu-west-3");
    assertThat(settings.caFile()).contains(Path.of("ca.pem"));
    assertThat(settings.endpoint()).contains(URI.create("http://s3.test"));
    assertThat(settings.stsEndpoint()).contains(URI.create("http://all.test"));
    assertThat(settings.isPathStyle()).isFalse();
    assertThat(options.withKey().settings()).hasToString("bucket backups in us-east-1");
    assertThat(options.with("AWS_DEFAULT_REGION", "fr-par").settings().region())
        .isEqualTo("fr-par");
    assertThat(options.with("AWS_REGION", "auto").settings().region()).isEqualTo("auto");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          https://s3.a.test         | ''                  | true
          http://s3.a.test          | ''                  | false
          https://localhost         | ''                  | false
          https://[::1]:9000        | ''                  | false
          https://s3.a.test         | *                   | false
          https://s3.a.test         | 'b.test, A.test'    | false
          https://s3.a.test         | *.a.test            | false
          https://a.test            | .a.test             | true
          https://s3.ba.test        | a.test              | true
          https://s3.a.test         | a.test:443          | false
          https://s3.a.test:9000    | a.test:443          | true
          https://192.0.2.7         | 192.0.2.7           | false
          https://192.0.2.7         | '::/0,192.0.2.0/24' | false
          https://192.0.2.7         | '192.0.2.8/29,2.7'  | true
          https://192.0.2.7         | 192.0.2.7/99        | true
          https://[2001:db8::1]     | 2001:db8::/32       | false
          https://[2001:db8::1]:900 | [2001:db8:0::1]:900 | false
          """)
  void proxyFollowsTheRulesOfGo(URI url, String exempt, boolean isProxied) throws Exception {
    TestOptions options =
        new TestOptions("", home).with("https_proxy", "proxy.test:3128").with("NO_PROXY", exempt);
    assertThat(new Proxies(options.build()).of(url).isPresent()).isEqualTo(isProxied);
  }

  @Test
  void refusedProxyDoesNotShowItsPassword() {
    TestOptions options = new TestOptions("", home).with("HTTP_PROXY", "socks5://u:secret@a.test");
    assertThatThrownBy(() -> new Proxies(options.build()).of(URI.create("http://s3.test")))
        .hasMessage("HTTP_PROXY is not the URL of a proxy, such as http://proxy:3128");
  }
}
