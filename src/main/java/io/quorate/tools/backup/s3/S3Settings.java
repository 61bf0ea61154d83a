package io.quorate.tools.backup.s3;

import io.quorate.tools.backup.BackupException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where a bucket is. Each setting comes from its flag, or else from the variable of the AWS tools,
 * or else from the profile in use.
 *
 * @param bucket the name of the bucket
 * @param prefix what the names of all objects begin with; empty, or with a slash at its end
 * @param region the region that requests are signed for
 * @param endpoint the URL of the server, without the bucket; none for AWS
 * @param stsEndpoint the URL of the server that issues keys for roles; none for AWS
 * @param isPathStyle whether the path of a URL names the bucket, and not its host
 * @param caFile the CAs to trust instead of those of Java
 */
record S3Settings(
    String bucket,
    String prefix,
    String region,
    Optional<URI> endpoint,
    Optional<URI> stsEndpoint,
    boolean isPathStyle,
    Optional<Path> caFile) {
  private static final Pattern TARGET = Pattern.compile("s3://([A-Za-z0-9][\\w.-]+)(?:/(.*))?");

  static S3Settings of(S3Options options, SharedProfile profile) throws BackupException {
    Matcher parts = TARGET.matcher(options.target());
    if (!parts.matches()) {
      throw new BackupException(
          options.target() + " is not a bucket, such as s3://backups/quorate");
    }
    String path = parts.group(2) == null ? "" : parts.group(2).replaceAll("/+$", "");
    Optional<URI> endpoint =
        url(S3Options.given(options.endpoint()).or(() -> endpoint("s3", options, profile)));
    String addressing =
        S3Options.given(options.addressing())
            .or(() -> profile.property("s3.addressing_style"))
            .orElse("auto");
    return new S3Settings(
        parts.group(1),
        path.isEmpty() ? "" : path + "/",
        S3Options.given(options.region())
            .or(() -> options.variable("AWS_REGION"))
            .or(() -> options.variable("AWS_DEFAULT_REGION"))
            .or(() -> profile.property("region"))
            .orElse("us-east-1"),
        endpoint,
        url(endpoint("sts", options, profile)),
        isPathStyle(addressing, endpoint),
        S3Options.given(options.caFile())
            .or(() -> options.variable("AWS_CA_BUNDLE"))
            .or(() -> profile.property("ca_bundle"))
            .map(Path::of));
  }

  private static Optional<String> endpoint(
      String service, S3Options options, SharedProfile profile) {
    return options
        .variable("AWS_ENDPOINT_URL_" + service.toUpperCase(Locale.ROOT))
        .or(() -> options.variable("AWS_ENDPOINT_URL"))
        .or(() -> profile.serviceProperty(service + ".endpoint_url"))
        .or(() -> profile.property("endpoint_url"));
  }

  private static boolean isPathStyle(String addressing, Optional<URI> endpoint)
      throws BackupException {
    return switch (addressing) {
      case "path" -> true;
      case "virtual" -> false;
      // Private servers seldom have a DNS name for each bucket.
      case "auto" -> endpoint.isPresent();
      default ->
          throw new BackupException(
              "the addressing style is " + addressing + ", but must be path, virtual or auto");
    };
  }

  private static Optional<URI> url(Optional<String> text) throws BackupException {
    if (text.isEmpty()) {
      return Optional.empty();
    }
    try {
      URI url = URI.create(text.get().replaceAll("/+$", ""));
      if (url.getHost() != null && String.valueOf(url.getScheme()).matches("https?")) {
        return Optional.of(url);
      }
    } catch (IllegalArgumentException e) {
      // It gets the same message as the URL of another protocol.
    }
    throw new BackupException(
        text.get() + " is not the URL of a server, such as https://s3.example.org");
  }

  @Override
  public String toString() {
    return "bucket " + bucket + endpoint.map(url -> " at " + url).orElse(" in " + region);
  }
}
