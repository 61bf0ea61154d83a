package io.quorate.tools.backup.s3;

import io.quorate.platform.files.TextFiles;
import io.quorate.tools.backup.BackupException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The file of {@code --s3-credentials-file}. It has the format of {@code ~/.aws/credentials}, but
 * needs no heading, and its only profile may have any name. The SDK's parser allows neither.
 */
final class KeyFile {
  private static final Pattern HEADING = Pattern.compile("\\s*\\[\\s*(?:profile\\s+)?(.*?)\\s*].*");

  /** As in the SDK, a value has no escapes, and a comment after it begins with a space. */
  private static final Pattern SETTING =
      Pattern.compile("(?is)\\s*(aws_\\w+)\\s*[=:\\s](.*?)(?:\\s[#;].*)?");

  private static final String DEFAULT = "default";

  private KeyFile() {}

  /**
   * Reads the properties of one profile: that of the flag, or else the only one, or else that of
   * {@code AWS_PROFILE}, or else the default one.
   */
  static Properties read(Path file, S3Options options) throws BackupException {
    Map<String, Properties> profiles;
    try {
      profiles = profiles(TextFiles.decode(Files.readAllBytes(file)));
    } catch (IOException e) {
      throw new BackupException("cannot read the access key in " + file, e);
    }
    String name =
        S3Options.given(options.keySource().profile())
            .or(() -> profiles.keySet().stream().filter(only -> profiles.size() == 1).findFirst())
            .or(() -> options.variable("AWS_PROFILE"))
            .orElse(DEFAULT);
    Properties profile = profiles.get(name);
    if (profile == null) {
      throw new BackupException(
          "%s has no profile %s; --s3-profile chooses among %s"
              .formatted(file, name, profiles.keySet()));
    }
    return profile;
  }

  private static Map<String, Properties> profiles(String text) {
    Map<String, Properties> profiles = new TreeMap<>();
    String name = DEFAULT;
    for (String line : text.lines().toList()) {
      Matcher heading = HEADING.matcher(line);
      Matcher setting = SETTING.matcher(line);
      if (heading.matches()) {
        name = heading.group(1);
      } else if (setting.matches()) {
        profiles
            .computeIfAbsent(name, first -> new Properties())
            .setProperty(setting.group(1).toLowerCase(Locale.ROOT), setting.group(2).strip());
      }
    }
    return profiles;
  }
}
