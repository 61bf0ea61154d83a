package io.quorate.tools.backup.s3;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * What the user has said about a bucket. An empty text is one that was not given.
 *
 * @param target the URL of the bucket, such as {@code s3://bucket/prefix}
 * @param endpoint the URL of the server
 * @param region the region that requests are signed for
 * @param addressing {@code path} or {@code virtual}: where a URL names the bucket
 * @param caFile the CAs to trust instead of those of Java
 * @param keySource where the access key is
 * @param environment the variables of the process
 */
public record S3Options(
    String target,
    String endpoint,
    String region,
    String addressing,
    String caFile,
    KeySource keySource,
    Map<String, String> environment) {

  /**
   * The flags that choose the access key.
   *
   * @param file a file with the key
   * @param profile the name of a profile, in {@code file} or else in the shared files of AWS
   * @param mayAskMetadata whether the metadata service of the instance or container may be asked
   */
  public record KeySource(Optional<Path> file, String profile, boolean mayAskMetadata) {}

  /** Whether {@code target} is the URL of a bucket. */
  public static boolean isBucket(String target) {
    return target.startsWith("s3://");
  }

  /** The value of a variable, unless it is unset or blank. */
  Optional<String> variable(String name) {
    return given(environment.getOrDefault(name, ""));
  }

  /** The text without surrounding space, unless it is blank. */
  static Optional<String> given(String text) {
    return text.isBlank() ? Optional.empty() : Optional.of(text.strip());
  }

  /** Hides the environment, which has secrets. */
  @Override
  public String toString() {
    return target;
  }
}
