package io.quorate.tools.backup.s3;

import io.quorate.platform.files.TextFiles;
import io.quorate.tools.backup.BackupException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import software.amazon.awssdk.profiles.ProfileFile;

/**
 * A profile of {@code ~/.aws/credentials} and {@code ~/.aws/config}, as they were when it was read.
 * One that does not exist has no properties.
 *
 * @param name its name
 * @param files the content of both files
 */
record SharedProfile(String name, ProfileFile files) {
  /** No profile at all. */
  static final SharedProfile NONE = new SharedProfile("default", ProfileFile.aggregator().build());

  /**
   * The profile that the options choose. There is none if the key comes from a file of its own or
   * from variables, so that a profile for another server never redirects that key.
   */
  static SharedProfile inUse(S3Options options) throws BackupException {
    if (options.keySource().file().isPresent()) {
      return NONE;
    }
    Optional<String> flag = S3Options.given(options.keySource().profile());
    if (flag.isEmpty() && AccessKeys.isInVariables(options)) {
      return NONE;
    }
    Optional<String> name = flag.or(() -> options.variable("AWS_PROFILE"));
    return name.isPresent()
        ? read(name.get(), options)
        : new SharedProfile(NONE.name(), files(options));
  }

  /** Reads a profile that must exist. */
  static SharedProfile read(String name, S3Options options) throws BackupException {
    ProfileFile files = files(options);
    if (files.profile(name).isEmpty()) {
      throw new BackupException(
          "profile %s is neither in %s nor in %s"
              .formatted(name, credentialsFile(options), configFile(options)));
    }
    return new SharedProfile(name, files);
  }

  /** The value of a property; {@code a.b} names one that is indented below {@code a}. */
  Optional<String> property(String key) {
    return files.profile(name).flatMap(own -> own.property(key)).flatMap(S3Options::given);
  }

  /** The value of a property in the section that {@code services} names. */
  Optional<String> serviceProperty(String key) {
    return property("services")
        .flatMap(section -> files.getSection("services", section))
        .flatMap(section -> section.property(key));
  }

  private static ProfileFile files(S3Options options) throws BackupException {
    return ProfileFile.aggregator()
        .addFile(parse(credentialsFile(options), ProfileFile.Type.CREDENTIALS))
        .addFile(parse(configFile(options), ProfileFile.Type.CONFIGURATION))
        .build();
  }

  private static ProfileFile parse(Path file, ProfileFile.Type type) throws BackupException {
    try {
      String text = Files.exists(file) ? TextFiles.decode(Files.readAllBytes(file)) : "";
      return ProfileFile.builder().type(type).content(text).build();
    } catch (IOException | IllegalArgumentException | IllegalStateException e) {
      throw new BackupException("cannot read the profiles in " + file + ": " + e, e);
    }
  }

  private static Path credentialsFile(S3Options options) {
    return file(options, "AWS_SHARED_CREDENTIALS_FILE", "credentials");
  }

  private static Path configFile(S3Options options) {
    return file(options, "AWS_CONFIG_FILE", "config");
  }

  private static Path file(S3Options options, String variable, String name) {
    String home = options.variable("HOME").orElse(System.getProperty("user.home"));
    String path = options.variable(variable).orElse("~/.aws/" + name);
    return path.startsWith("~/") ? Path.of(home, path.substring(2)) : Path.of(path);
  }

  /** Hides the files, which have secrets. */
  @Override
  public String toString() {
    return "profile " + name;
  }
}
