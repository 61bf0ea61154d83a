package io.quorate.server.config;

import io.quorate.base.GoText;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.YAMLException;

/**
 * When a log file is replaced by a new one, and which old ones are kept.
 *
 * @param bytesMax the size at which a file is replaced
 * @param ageMax the age at which an old file is deleted; 0 for never
 * @param backupsMax how many old files are kept; 0 for all
 * @param localTime whether the names of old files contain the local time instead of UTC
 * @param compress whether old files are compressed
 */
public record LogRotation(
    long bytesMax, Duration ageMax, int backupsMax, boolean localTime, boolean compress) {
  private static final Set<String> STREAMS = Set.of("default", "stdout", "stderr");
  private static final int MEGABYTES_DEFAULT = 100;

  /** Checks that {@code outputs} has one file, and parses the JSON object {@code json}. */
  static LogRotation parse(List<String> outputs, String json) throws ConfigException {
    long files = outputs.stream().filter(output -> !STREAMS.contains(output)).count();
    if (files > 1 || (files == 0 && outputs.size() == 1)) {
      throw ConfigException.verify(
          "--log-outputs requires a single file path when --log-rotate-config-json is defined");
    }
    return parse(json);
  }

  /** Parses the JSON object {@code json}. */
  static LogRotation parse(String json) throws ConfigException {
    Map<String, Object> values = new TreeMap<>();
    for (Map.Entry<?, ?> entry : object(json).entrySet()) {
      if (entry.getValue() != null) {
        values.put(String.valueOf(entry.getKey()).toLowerCase(Locale.ROOT), entry.getValue());
      }
    }
    int megabytes = value(values, "maxsize", 0);
    return new LogRotation(
        (long) (megabytes == 0 ? MEGABYTES_DEFAULT : megabytes) << 20,
        Duration.ofDays(value(values, "maxage", 0)),
        value(values, "maxbackups", 0),
        value(values, "localtime", false),
        value(values, "compress", false));
  }

  /** JSON is a part of YAML, but SnakeYAML takes no tabs. */
  private static Map<?, ?> object(String json) throws ConfigException {
    try {
      Object parsed =
          new Yaml(new SafeConstructor(new LoaderOptions())).load(json.replace('\t', ' '));
      if (parsed instanceof Map<?, ?> map) {
        return map;
      }
    } catch (YAMLException e) {
      // It is no object either.
    }
    throw ConfigException.verify(
        "improperly formatted log rotation config: expected an object, got " + GoText.quote(json));
  }

  private static <T> T value(Map<String, Object> values, String name, T preset)
      throws ConfigException {
    Object value = values.getOrDefault(name, preset);
    if (!preset.getClass().isInstance(value) || (value instanceof Integer i && i < 0)) {
      throw ConfigException.verify(
          "invalid log rotation config: "
              + name
              + " is "
              + value
              + ", expected "
              + (preset instanceof Boolean ? "true or false" : "an integer"));
    }
    @SuppressWarnings("unchecked") // it was checked above
    T checked = (T) value;
    return checked;
  }
}
