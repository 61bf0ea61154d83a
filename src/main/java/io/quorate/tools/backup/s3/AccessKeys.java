package io.quorate.tools.backup.s3;

import io.quorate.tools.backup.BackupException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Function;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProcessCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.services.sts.auth.StsAssumeRoleCredentialsProvider;
import software.amazon.awssdk.services.sts.auth.StsWebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.services.sts.model.AssumeRoleRequest;

/**
 * Chooses the source of the access key. Files are read again for each request, and temporary keys
 * are renewed before they expire.
 *
 * <p>The SDK's own chain and its provider for profiles are not used: they ask metadata services,
 * and reach STS without our CAs and proxies.
 */
final class AccessKeys {
  /** The longest chain of {@code source_profile}, which may be a cycle. */
  private static final int SOURCE_PROFILES_MAX = 8;

  private static final String ID = "aws_access_key_id";
  private static final String SESSION_NAME = "quorate-backup";

  private interface Source {
    AwsCredentials get() throws BackupException;
  }

  private final S3Options options;
  private final SdkClients clients;

  AccessKeys(S3Options options, SdkClients clients) {
    this.options = options;
    this.clients = clients;
  }

  /** Whether variables give a key or a web identity. */
  static boolean isInVariables(S3Options options) {
    return options.variable("AWS_ACCESS_KEY_ID").isPresent()
        || options.variable("AWS_WEB_IDENTITY_TOKEN_FILE").isPresent();
  }

  /** The first source that is configured; a failure of it does not lead to the next one. */
  AwsCredentialsProvider provider(SharedProfile inUse) throws BackupException {
    Optional<Path> file = options.keySource().file();
    if (file.isPresent()) {
      return explained("the file " + file.get(), () -> ofFile(file.get()));
    }
    Optional<AwsCredentialsProvider> ofProfile = ofProfile(inUse, 0);
    if (ofProfile.isPresent()) {
      return ofProfile.get();
    }
    boolean isProfileChosen = !options.keySource().profile().isBlank();
    if (!isProfileChosen && isInVariables(options)) {
      return ofVariables();
    }
    if (options.keySource().mayAskMetadata()) {
      return ofMetadataService();
    }
    throw new BackupException(
        isProfileChosen
            ? inUse + " has no access key"
            : "a bucket needs an access key: provide it with --s3-credentials-file,"
                + " the variables AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, a"
                + " profile, a web identity, or --s3-metadata-service");
  }

  private AwsCredentials ofFile(Path file) throws BackupException {
    Properties profile = KeyFile.read(file, options);
    return key(file.toString(), name -> S3Options.given(profile.getProperty(name, "")));
  }

  private AwsCredentialsProvider ofVariables() throws BackupException {
    Optional<String> token = options.variable("AWS_WEB_IDENTITY_TOKEN_FILE");
    if (token.isEmpty() || options.variable("AWS_ACCESS_KEY_ID").isPresent()) {
      return StaticCredentialsProvider.create(
          key("the environment", name -> options.variable(name.toUpperCase(Locale.ROOT))));
    }
    String role =
        options
            .variable("AWS_ROLE_ARN")
            .orElseThrow(
                () -> new BackupException("AWS_WEB_IDENTITY_TOKEN_FILE needs AWS_ROLE_ARN"));
    return webIdentity(role, options.variable("AWS_ROLE_SESSION_NAME"), token.get());
  }

  private Optional<AwsCredentialsProvider> ofProfile(SharedProfile profile, int depth)
      throws BackupException {
    Optional<String> role = profile.property("role_arn");
    boolean hasKey = profile.property(ID).isPresent();
    // As in the AWS CLI, a source prefers its key, so that a profile can be its own source.
    if (role.isPresent() && !(hasKey && depth > 0)) {
      return Optional.of(ofRole(role.get(), profile, depth));
    }
    if (hasKey) {
      String name = profile.name();
      Source source = () -> key(profile.toString(), SharedProfile.read(name, options)::property);
      return Optional.of(explained(profile.toString(), source));
    }
    Optional<String> command = profile.property("credential_process");
    if (command.isPresent()) {
      AwsCredentialsProvider process =
          ProcessCredentialsProvider.builder().command(List.of("sh", "-c", command.get())).build();
      return Optional.of(explained("the process of " + profile, process::resolveCredentials));
    }
    if (profile.property("sso_account_id").isPresent()) {
      throw new BackupException(
          profile
              + " uses SSO: choose one with credential_process = aws configure export-credentials");
    }
    return Optional.empty();
  }

  private AwsCredentialsProvider ofRole(String role, SharedProfile profile, int depth)
      throws BackupException {
    Optional<String> session = profile.property("role_session_name");
    Optional<String> token = profile.property("web_identity_token_file");
    if (token.isPresent()) {
      return webIdentity(role, session, token.get());
    }
    AssumeRoleRequest.Builder request =
        AssumeRoleRequest.builder().roleArn(role).roleSessionName(session.orElse(SESSION_NAME));
    profile.property("external_id").ifPresent(request::externalId);
    AwsCredentialsProvider assumed =
        StsAssumeRoleCredentialsProvider.builder()
            .stsClient(clients.sts(sourceOf(profile, depth)))
            .refreshRequest(request.build())
            .build();
    return explained("the role " + role, assumed::resolveCredentials);
  }

  /** The key with which a profile assumes its role. */
  private AwsCredentialsProvider sourceOf(SharedProfile profile, int depth) throws BackupException {
    Optional<String> name = profile.property("source_profile");
    if (name.isPresent()) {
      if (depth == SOURCE_PROFILES_MAX) {
        throw new BackupException("the source_profile of " + profile + " leads to no access key");
      }
      SharedProfile source = SharedProfile.read(name.get(), options);
      return ofProfile(source, depth + 1)
          .orElseThrow(() -> new BackupException(source + " has no access key"));
    }
    return switch (profile.property("credential_source").orElse("")) {
      case "Environment" -> ofVariables();
      case "Ec2InstanceMetadata", "EcsContainer" -> ofMetadataService();
      default ->
          throw new BackupException(
              profile + " has a role_arn, but no valid source_profile or credential_source");
    };
  }

  private AwsCredentialsProvider webIdentity(String role, Optional<String> session, String token) {
    AwsCredentialsProvider assumed =
        StsWebIdentityTokenFileCredentialsProvider.builder()
            .stsClient(clients.sts(AnonymousCredentialsProvider.create()))
            .roleArn(role)
            .roleSessionName(session.orElse(SESSION_NAME))
            .webIdentityTokenFile(Path.of(token))
            .build();
    return explained("the role " + role, assumed::resolveCredentials);
  }

  /** The only way to a metadata service. */
  private AwsCredentialsProvider ofMetadataService() throws BackupException {
    if (!options.keySource().mayAskMetadata()) {
      throw new BackupException(
          "the profile takes its key from a metadata service, which needs --s3-metadata-service");
    }
    if (options.variable("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI").isPresent()
        || options.variable("AWS_CONTAINER_CREDENTIALS_FULL_URI").isPresent()) {
      AwsCredentialsProvider container = ContainerCredentialsProvider.builder().build();
      return explained("the container's metadata service", container::resolveCredentials);
    }
    InstanceProfileCredentialsProvider.Builder instance =
        InstanceProfileCredentialsProvider.builder().profileFile(SharedProfile.NONE.files());
    options.variable("AWS_EC2_METADATA_SERVICE_ENDPOINT").ifPresent(instance::endpoint);
    return explained("the instance's metadata service", instance.build()::resolveCredentials);
  }

  private static AwsCredentials key(String where, Function<String, Optional<String>> values)
      throws BackupException {
    Optional<String> id = values.apply(ID);
    Optional<String> secret = values.apply("aws_secret_access_key");
    if (id.isEmpty() || secret.isEmpty()) {
      throw new BackupException(
          where + " has no " + (id.isEmpty() ? "access key id" : "secret access key"));
    }
    Optional<String> token = values.apply("aws_session_token");
    return token.isPresent()
        ? AwsSessionCredentials.create(id.get(), secret.get(), token.get())
        : AwsBasicCredentials.create(id.get(), secret.get());
  }

  /** A provider whose failures name the source, and end the request that needs the key. */
  private static AwsCredentialsProvider explained(String name, Source source) {
    return () -> {
      try {
        return source.get();
      } catch (BackupException e) {
        throw new UncheckedIOException(e);
      } catch (RuntimeException e) {
        throw new UncheckedIOException(
            new BackupException(name + " returned no access key: " + Failures.reason(e), e));
      }
    };
  }
}
