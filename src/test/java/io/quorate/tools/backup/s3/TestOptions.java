package io.quorate.tools.backup.s3;

import io.quorate.tools.backup.BackupException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import software.amazon.awssdk.retries.api.BackoffStrategy;

/**
 * The flags and variables of a user whose home is a folder of the test. {@code AWS_ENDPOINT_URL}
 * names a server of the test, for S3 and STS alike, so that no request goes to AWS.
 */
final class TestOptions {
  static final int PART_BYTES = 1024;

  final Map<String, String> environment = new TreeMap<>();
  String target = "s3://" + BucketStandIn.BUCKET + "/p";
  String endpoint = "";
  String region = "";
  String addressing = "";
  String caFile = "";
  Optional<Path> keyFile = Optional.empty();
  String profile = "";
  boolean mayAskMetadata;

  TestOptions(String server, Path home) {
    environment.put("HOME", home.toString());
    environment.put("AWS_ENDPOINT_URL", server);
  }

  TestOptions with(String variable, Object value) {
    environment.put(variable, value.toString());
    return this;
  }

  TestOptions withKey() {
    return with("AWS_ACCESS_KEY_ID", "variable").with("AWS_SECRET_ACCESS_KEY", "a/secret+key");
  }

  S3Options build() {
    S3Options.KeySource key = new S3Options.KeySource(keyFile, profile, mayAskMetadata);
    return new S3Options(target, endpoint, region, addressing, caFile, key, environment);
  }

  S3Settings settings() throws BackupException {
    return S3Settings.of(build(), SharedProfile.inUse(build()));
  }

  /** A target that retries without pauses, and uploads small parts. */
  S3Target open() throws BackupException {
    if (settings().endpoint().isEmpty() || settings().stsEndpoint().isEmpty()) {
      throw new AssertionError("requests would go to AWS");
    }
    return new S3Target(build(), BackoffStrategy.retryImmediately(), PART_BYTES);
  }
}
