package io.quorate.tools.utl.backup;

import io.quorate.base.Ancestry.Fork;
import io.quorate.tools.backup.BackupException;
import io.quorate.tools.backup.BackupFiles;
import io.quorate.tools.backup.BackupKey;
import io.quorate.tools.backup.BackupTarget;
import io.quorate.tools.backup.FolderTarget;
import io.quorate.tools.backup.PartContents;
import io.quorate.tools.backup.plan.Planner;
import io.quorate.tools.backup.s3.S3Options;
import io.quorate.tools.backup.s3.S3Target;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The flags that say where backups are, and how to read them. */
final class TargetFlags {
  @Option(
      names = "--target",
      paramLabel = "DIR|URL",
      // Not required for picocli, which would ask for it before each subcommand, too.
      defaultValue = "",
      description = {
        "directory for the backups of one cluster, or bucket such as",
        "s3://backups/quorate; it must exist"
      })
  private String target = "";

  @Option(
      names = "--encryption-key-file",
      paramLabel = "FILE",
      description = {
        "encrypt all backups with the Base64 key of 32 bytes in this file;",
        "openssl rand -base64 32 generates one"
      })
  private Optional<Path> keyFile = Optional.empty();

  @Option(
      names = "--s3-endpoint",
      paramLabel = "URL",
      description = {
        "URL of the S3 endpoint; default AWS_ENDPOINT_URL_S3,",
        "AWS_ENDPOINT_URL, that of the profile, or that of AWS"
      })
  private String endpoint = "";

  @Option(
      names = "--s3-region",
      paramLabel = "REGION",
      description = {
        "region of the bucket; default AWS_REGION, AWS_DEFAULT_REGION, the",
        "profile's, or us-east-1"
      })
  private String region = "";

  @Option(
      names = "--s3-addressing-style",
      paramLabel = "STYLE",
      description = {
        "path (server/bucket) or virtual (bucket.server); default auto, which",
        "is path with an endpoint, and virtual without"
      })
  private String addressing = "";

  @Option(
      names = "--s3-cacert",
      paramLabel = "FILE",
      description = "CAs of the server; default AWS_CA_BUNDLE, the profile's, or Java's")
  private String caFile = "";

  @Option(
      names = "--s3-credentials-file",
      paramLabel = "FILE",
      description = {
        "file with aws_access_key_id and aws_secret_access_key; default the",
        "variables AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, a web",
        "identity, or a profile of ~/.aws"
      })
  private Optional<Path> credentials = Optional.empty();

  @Option(
      names = "--s3-profile",
      paramLabel = "NAME",
      description = "profile in that file, or else in ~/.aws; default AWS_PROFILE")
  private String profile = "";

  @Option(
      names = "--s3-metadata-service",
      description = "as a last resort, get the key from the metadata service of EC2, ECS or EKS")
  private boolean mayAskMetadata;

  @Option(
      names = "--work-dir",
      paramLabel = "DIR",
      description =
          "directory for a temporary copy of the store, and for changes; default ${DEFAULT-VALUE}")
  private Path workDir = Path.of(System.getProperty("java.io.tmpdir"));

  /** Opens the target. */
  BackupTarget open() throws BackupException {
    if (target.isEmpty()) {
      throw new BackupException("--target is required: the directory or bucket of the backups");
    }
    if (!S3Options.isBucket(target)) {
      return new FolderTarget(Path.of(target));
    }
    S3Options.KeySource key = new S3Options.KeySource(credentials, profile, mayAskMetadata);
    return S3Target.open(
        new S3Options(target, endpoint, region, addressing, caFile, key, System.getenv()));
  }

  /** Opens the target for new backups. Only here does it help to create a missing directory. */
  BackupTarget openToWrite() throws BackupException {
    if (!S3Options.isBucket(target) && !Files.exists(Path.of(target))) {
      throw new BackupException(Path.of(target) + " does not exist; create it first");
    }
    return open();
  }

  /** The parts in an open target. */
  BackupFiles files(BackupTarget open) throws BackupException {
    return new BackupFiles(
        open, keyFile.isPresent() ? Optional.of(BackupKey.read(keyFile.get())) : Optional.empty());
  }

  /** A planner for {@code files}, which also knows the forks {@code known}. */
  Planner planner(BackupFiles files, List<Fork> known) throws IOException {
    return new Planner(
        files.catalog(files.listing(), known), new PartContents(files, workDir), Instant.now());
  }

  /** The target, if it is a file. */
  Optional<Path> file() {
    return Optional.of(Path.of(target)).filter(Files::isRegularFile);
  }

  Path workDir() {
    return workDir;
  }
}
