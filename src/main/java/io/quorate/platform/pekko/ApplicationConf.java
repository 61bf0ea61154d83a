package io.quorate.platform.pekko;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigValue;
import io.quorate.platform.threads.Cores;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The configuration of a member's actor systems. In order of precedence: system properties, {@code
 * application.conf}, Quorate's resource for that system, and the {@code reference.conf} of the
 * libraries. Only a server process {@linkplain #load loads} the first two; in the JVM of another
 * program they belong to that program. Stateless.
 */
public final class ApplicationConf {
  /** The system property with the configuration directory, which the launcher sets. */
  private static final String DIRECTORY = "quorate.conf";

  private static final String READERS =
      "quorate.node.reader-dispatcher.thread-pool-executor.fixed-pool-size";

  private static final ClassLoader LOADER = ApplicationConf.class.getClassLoader();

  /** Settings that an operator must not change, with the reason. */
  private record Reserved(String reason, List<String> paths) {
    Reserved(String reason, String... paths) {
      this(reason, List.of(paths));
    }
  }

  /** The settings of the journal that affect only speed and patience. */
  private static final List<String> JOURNAL_TUNING =
      List.of(
          "segment-size",
          "first-segment-size",
          "index-step",
          "recovery-event-timeout",
          "circuit-breaker");

  private static final List<String> JOURNAL_SIZES =
      List.of("segment-size", "first-segment-size", "index-step");

  private static final String JOURNAL = "quorate.journal";

  private static final List<Reserved> RESERVED =
      List.of(
          new Reserved("only --unsafe-no-fsync turns off fsync", JOURNAL + ".sync"),
          new Reserved("use --data-dir or --wal-dir", JOURNAL + ".dir"),
          new Reserved(
              "the durability of the Raft log depends on it",
              JOURNAL,
              "quorate.log-plugin",
              "pekko.persistence"),
          new Reserved(
              "the actors of a member must get every message, and stop on a failure",
              "pekko.actor.provider",
              "pekko.actor.default-mailbox",
              "pekko.actor.mailbox",
              "pekko.actor.deployment",
              "pekko.actor.guardian-supervisor-strategy",
              "pekko.jvm-exit-on-fatal-error",
              "pekko.coordinated-shutdown"),
          new Reserved(
              "the flags and Raft decide who may join the fleet, and what it accepts",
              "pekko.remote",
              "pekko.cluster.roles",
              "pekko.cluster.seed-nodes",
              "pekko.cluster.downing-provider-class",
              "pekko.actor.allow-java-serialization",
              "pekko.actor.serializers",
              "pekko.actor.serialization-bindings"));

  private ApplicationConf() {}

  /** The file {@code name} of the configuration directory, if there is one. */
  public static Optional<Path> file(String name) {
    return Optional.ofNullable(System.getProperty(DIRECTORY))
        .map(directory -> Path.of(directory, name))
        // A dangling link or an unreadable directory is an error, not the absence of settings.
        .filter(file -> !Files.notExists(file, LinkOption.NOFOLLOW_LINKS));
  }

  /**
   * The operator's settings: system properties over {@code -Dconfig.file}, or else over the {@code
   * application.conf} of the configuration directory. Substitutions are not resolved yet. Blocks.
   *
   * @throws ConfigException if the file is unreadable or malformed, or a reserved setting is given
   */
  public static Config load() {
    ConfigFactory.invalidateCaches(); // System properties may have changed since the last read.
    ConfigParseOptions mustExist = ConfigParseOptions.defaults().setAllowMissing(false);
    Config file =
        ConfigFactory.parseApplicationReplacement(mustExist)
            .or(() ->
                file("application.conf").map(f -> ConfigFactory.parseFile(f.toFile(), mustExist)))
            .orElse(ConfigFactory.empty());
    Config settings = ConfigFactory.defaultOverrides().withFallback(file);
    refuseUnknown(file);
    refuseReserved(settings.resolve(ConfigResolveOptions.defaults().setAllowUnresolved(true)));
    if (!settings.isResolved() || settings.hasPath(JOURNAL)) {
      // Reports a bad value or substitution now, and not when an actor system or the log starts.
      Config journal = resolve(settings, "quorate-node.conf").getConfig(JOURNAL);
      JOURNAL_SIZES.forEach(journal::getBytes);
    }
    return settings;
  }

  /** The whole configuration of the actor system whose own defaults are in {@code resource}. */
  public static Config resolve(Config overrides, String resource) {
    return overrides
        .withFallback(ConfigFactory.parseResources(LOADER, resource))
        .withFallback(ConfigFactory.parseMap(Map.of(READERS, Cores.OF_PROCESS.readers())))
        .withFallback(libraryDefaults())
        .resolve();
  }

  /** The threads for range reads in {@code config}; the default if their pool has no fixed size. */
  public static int readers(Config config) {
    try {
      return config.getInt(READERS);
    } catch (ConfigException.Missing | ConfigException.WrongType otherPool) {
      return Cores.OF_PROCESS.readers();
    }
  }

  /** The {@code reference.conf} of all libraries. The first call parses and caches them. */
  public static Config libraryDefaults() {
    return ConfigFactory.defaultReferenceUnresolved(LOADER);
  }

  /** The message for the operator, which names the file and the line where they are known. */
  public static String describe(ConfigException invalid) {
    return "invalid configuration: " + invalid.getMessage();
  }

  /** Refuses misspelled settings in the sections whose defaults list all of them. */
  private static void refuseUnknown(Config file) {
    for (Map.Entry<String, ConfigValue> setting : file.entrySet()) {
      String path = setting.getKey();
      if ((path.startsWith(JOURNAL + ".") || path.startsWith("quorate.discovery."))
          && !resolve(ConfigFactory.empty(), "quorate-discovery.conf").hasPath(path)) {
        throw new ConfigException.Generic(
            setting.getValue().origin().description() + ": unknown setting " + path);
      }
    }
  }

  private static void refuseReserved(Config settings) {
    for (Reserved reserved : RESERVED) {
      for (String path : reserved.paths()) {
        firstSetting(settings, path)
            .ifPresent(name -> {
              throw new ConfigException.Generic(name + " cannot be set: " + reserved.reason());
            });
      }
    }
  }

  /** A setting at or below {@code path}, other than the tuning of the journal. */
  private static Optional<String> firstSetting(Config settings, String path) {
    try {
      if (!settings.hasPathOrNull(path)) {
        return Optional.empty();
      }
      return settings.getObject(path).keySet().stream()
          .filter(key -> !(path.equals(JOURNAL) && JOURNAL_TUNING.contains(key)))
          .sorted()
          .findFirst()
          .map(key -> path + "." + key);
    } catch (ConfigException.WrongType | ConfigException.Null | ConfigException.NotResolved value) {
      // It is a value, or a substitution that may become one.
      return Optional.of(path);
    }
  }
}
