package io.quorate.tools.backup.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.tools.backup.s3.BucketStandIn.Call;
import io.quorate.tools.backup.s3.BucketStandIn.Request;
import io.quorate.tools.backup.s3.BucketStandIn.Response;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.core.SdkSystemSetting;

/** Every address of a metadata service that the SDK knows is that of the stand-in here. */
class AccessKeysTest {
  private static final String ROLE = "arn:aws:iam::1:role/backup";

  private final BucketStandIn bucket = new BucketStandIn();
  private final Map<SdkSystemSetting, String> properties =
      Map.of(
          SdkSystemSetting.AWS_EC2_METADATA_SERVICE_ENDPOINT,
          bucket.url(),
          SdkSystemSetting.AWS_EC2_METADATA_DISABLED,
          "false",
          SdkSystemSetting.AWS_CONTAINER_SERVICE_ENDPOINT,
          bucket.url(),
          SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_FULL_URI,
          bucket.url() + "/latest/container",
          SdkSystemSetting.AWS_USE_FIPS_ENDPOINT,
          "true",
          SdkSystemSetting.AWS_DEFAULTS_MODE,
          "auto");
  private final Path home;
  private final TestOptions options;

  AccessKeysTest(@TempDir Path home) throws IOException {
    this.home = home;
    this.options =
        new TestOptions(bucket.url(), home).with("AWS_EC2_METADATA_SERVICE_ENDPOINT", bucket.url());
    properties.forEach((setting, value) -> System.setProperty(setting.property(), value));
    Files.createDirectory(home.resolve(".aws"));
  }

  @AfterEach
  void stop() {
    properties.keySet().forEach(setting -> System.clearProperty(setting.property()));
    bucket.close();
    if (!options.mayAskMetadata) {
      assertThat(bucket.requests(Call.METADATA)).isEmpty();
    }
  }

  private static String key(String id) {
    return "aws_access_key_id = " + id + "\naws_secret_access_key = s\n";
  }

  private Path write(String file, String text) throws IOException {
    return Files.writeString(home.resolve(file), text);
  }

  private Request list(S3Target target) throws IOException {
    target.names();
    return bucket.last();
  }

  private String keyId() throws IOException {
    return list(options.open()).keyId();
  }

  @Test
  void fileWithSeveralProfilesGivesOneOfThem() throws Exception {
    String both = "[default]\n" + key("first") + "aws_session_token = t\n[prod]\n" + key("second");
    options.withKey().keyFile = Optional.of(write("key", both));
    assertThat(keyId()).isEqualTo("first");
    assertThat(bucket.last().header("X-Amz-Security-Token")).isEqualTo("t");
    options.with("AWS_PROFILE", "prod");
    assertThat(keyId()).isEqualTo("second");
    assertThat(bucket.last().header("X-Amz-Security-Token")).isNull();
    options.profile = "default";
    assertThat(keyId()).isEqualTo("first");
  }

  @Test
  void fileWithSeveralProfilesAndNoDefaultIsRefused() throws Exception {
    options.keyFile = Optional.of(write("key", "[a]\n" + key("a") + "[b]\n" + key("b")));
    assertThatThrownBy(this::keyId)
        .hasMessageEndingWith("has no profile default; --s3-profile chooses among [a, b]");
    assertThat(bucket.requests).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "aws_access_key_id=only\naws_secret_access_key=s",
        "AWS_ACCESS_KEY_ID=only # since May\nAWS_SECRET_ACCESS_KEY=s\t; rotated",
        "aws_access_key_id=only\naws_secret_access_key=s\naws_session_token = # none\n",
        "# a key\n[profile other one]\n  aws_access_key_id: only \r\n  aws_secret_access_key: s\n",
        "\uFEFFaws_access_key_id = only\naws_secret_access_key = s\naws_session_token =\n"
      })
  void fileWithOneKeyNeedsNoCertainHeading(String text) throws Exception {
    options.with("AWS_PROFILE", "unrelated").keyFile = Optional.of(write("key", text));
    assertThat(keyId()).isEqualTo("only");
    assertThat(bucket.last().header("X-Amz-Security-Token")).isNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"key", ".aws/credentials"})
  void keyThatRotatesIsReadAgain(String name) throws Exception {
    Path file = write(name, "[default]\n" + key("old"));
    options.keyFile = Optional.of(file).filter(own -> name.equals("key"));
    S3Target target = options.open();
    assertThat(list(target).keyId()).isEqualTo("old");
    write(name, "[default]\n" + key("new"));
    assertThat(list(target).keyId()).isEqualTo("new");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a\\tb\\u00\\", "a#b;c", "#a", "Pa$$w0rd${HOME}", "\"a b\"", "=a:b=="})
  void secretInAFileArrivesVerbatim(String secret) throws Exception {
    Path file = write("key", "aws_secret_access_key=" + secret + " # comment\n");
    assertThat(KeyFile.read(file, options.build())).containsEntry("aws_secret_access_key", secret);
  }

  @Test
  void emptyTokenIsNone() throws Exception {
    options.withKey().with("AWS_SESSION_TOKEN", "");
    assertThat(list(options.open()).header("X-Amz-Security-Token")).isNull();
    options.with("AWS_SESSION_TOKEN", "t");
    assertThat(list(options.open()).header("X-Amz-Security-Token")).isEqualTo("t");
  }

  @Test
  void flagComesBeforeVariablesAndThoseBeforeProfiles() throws Exception {
    write(".aws/credentials", "[default]\n" + key("first") + "[prod]\n" + key("second"));
    assertThat(keyId()).isEqualTo("first");
    options.with("AWS_PROFILE", "prod");
    assertThat(keyId()).isEqualTo("second");
    options.withKey();
    assertThat(keyId()).isEqualTo("variable");
    options.profile = "default";
    assertThat(keyId()).isEqualTo("first");
    options.profile = "none";
    assertThatThrownBy(this::keyId).hasMessageStartingWith("profile none is neither in ");
  }

  @Test
  void webIdentityIsRenewedWithTheNewestToken() throws Exception {
    options.with("AWS_WEB_IDENTITY_TOKEN_FILE", write("token", "one")).with("AWS_ROLE_ARN", ROLE);
    // Within the last minute of a key, the SDK gets another.
    bucket.once(Call.STS, request -> bucket.session(request, Instant.now().plusSeconds(50)));
    S3Target target = options.open();
    assertThat(list(target).keyId()).isEqualTo("session-1");
    write("token", "two");
    Awaitility.await().until(() -> list(target).keyId().equals("session-2"));
    assertThat(list(target).keyId()).isEqualTo("session-2");
    assertThat(bucket.requests(Call.STS))
        .extracting(request -> request.query().get("WebIdentityToken"))
        .containsExactly("one", "two");
  }

  @Test
  void failureOfTheWebIdentityNamesTheRoleAndIsNotMultiplied() throws Exception {
    options.with("AWS_WEB_IDENTITY_TOKEN_FILE", home.resolve("token"));
    assertThatThrownBy(this::keyId).hasMessage("AWS_WEB_IDENTITY_TOKEN_FILE needs AWS_ROLE_ARN");
    options.with("AWS_ROLE_ARN", ROLE);
    assertThatThrownBy(this::keyId).hasMessageEndingWith("token does not exist");
    write("token", "one");
    for (int i = 0; i < SdkClients.ATTEMPTS_MAX; i++) {
      bucket.answer(Call.STS, Response.of(503, ""));
    }
    assertThatThrownBy(this::keyId)
        .hasMessageContaining("the role " + ROLE + " returned no access key: HTTP status 503");
    assertThat(bucket.requests).hasSize(SdkClients.ATTEMPTS_MAX);
  }

  @Test
  void profileAssumesARoleOrRunsAProcess() throws Exception {
    Path printed =
        write("out", "{\"Version\": 1, \"AccessKeyId\": \"process\", \"SecretAccessKey\": \"s\"}");
    write(
        ".aws/config",
        """
        [default]
        role_arn = %1$s
        source_profile = helper
        [profile helper]
        credential_process = cat '%2$s'
        [profile pod]
        role_arn = %1$s
        web_identity_token_file = %3$s
        [profile cycle]
        role_arn = %1$s
        source_profile = cycle
        [profile sso]
        sso_account_id = 1
        """
            .formatted(ROLE, printed, write("token", "one")));
    assertThat(keyId()).isEqualTo("session-1");
    assertThat(bucket.requests(Call.STS).get(0).keyId()).isEqualTo("process");
    options.profile = "pod";
    assertThat(keyId()).isEqualTo("session-2");
    options.profile = "cycle";
    assertThatThrownBy(this::keyId).hasMessageEndingWith("profile cycle leads to no access key");
    options.profile = "sso";
    assertThatThrownBy(this::keyId).hasMessageStartingWith("profile sso uses SSO");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Ec2InstanceMetadata", "EcsContainer"})
  void noMetadataServiceIsAskedWithoutTheFlag(String source) throws Exception {
    options.with("AWS_CONTAINER_CREDENTIALS_FULL_URI", bucket.url() + "/latest/container");
    assertThatThrownBy(this::keyId).hasMessageStartingWith("a bucket needs an access key");
    write(".aws/config", "[default]\nrole_arn = " + ROLE + "\ncredential_source = " + source);
    assertThatThrownBy(this::keyId).hasMessageEndingWith("needs --s3-metadata-service");
    options.withKey();
    assertThat(keyId()).isEqualTo("variable");
    assertThat(bucket.requests).hasSize(1);
  }

  @Test
  void flagAsksTheMetadataServiceOnlyWithoutAnotherKey() throws Exception {
    options.mayAskMetadata = true;
    assertThat(keyId()).isEqualTo("instance");
    options.with("AWS_CONTAINER_CREDENTIALS_FULL_URI", bucket.url() + "/latest/container");
    assertThat(keyId()).isEqualTo("container");
    bucket.requests.clear();
    options.withKey();
    assertThat(keyId()).isEqualTo("variable");
    assertThat(bucket.requests).hasSize(1);
  }
}
