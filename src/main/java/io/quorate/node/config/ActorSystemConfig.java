package io.quorate.node.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.jar.JarFile;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.jspecify.annotations.Nullable;

/** The configuration of a member's actor system. Stateless. */
public final class ActorSystemConfig {
  /**
   * The settings of all libraries that a member uses, in one resource. Only the jar of the
   * distribution has it: a search for all resources of a name opens more than a hundred jars.
   */
  public static final String MERGED_REFERENCE = "member-reference.conf";

  private static final String REFERENCE = "reference.conf";

  /**
   * The libraries of the fleet. They are on the class path, but the actor system of a member must
   * not load their settings and serializers at its start.
   */
  private static final List<String> FLEET_LIBRARIES =
      List.of(
          "/pekko-remote_",
          "/pekko-cluster",
          "/pekko-distributed-data_",
          "/pekko-coordination_",
          "/pekko-discovery-kubernetes-api_",
          "/pekko-management");

  private static final ClassLoader LOADER =
      new WithoutFleetSettings(ActorSystemConfig.class.getClassLoader());

  private ActorSystemConfig() {}

  /** The setup of an actor system whose log is in {@code journalDir}. */
  public static ActorSystemSetup of(Path journalDir, Config overrides) {
    Config config =
        ConfigFactory.parseMap(Map.of("quorate.journal.dir", journalDir.toString()))
            .withFallback(overrides)
            .withFallback(ConfigFactory.parseResources(LOADER, "quorate-node.conf"))
            .withFallback(ConfigFactory.defaultReferenceUnresolved(LOADER))
            .resolve();
    // Pekko falls back to the settings of all libraries that the class loader shows.
    return ActorSystemSetup.create(BootstrapSetup.create(config).withClassloader(LOADER));
  }

  /** Whether the settings of the library at {@code path} do not concern a member. */
  public static boolean isOfFleet(String path) {
    return FLEET_LIBRARIES.stream().anyMatch(path::contains);
  }

  /** Loads the same classes as its parent, but hides the settings of the fleet's libraries. */
  private static final class WithoutFleetSettings extends ClassLoader {
    static {
      registerAsParallelCapable();
    }

    private final @Nullable URL merged;

    WithoutFleetSettings(ClassLoader parent) {
      super(parent);
      merged = parent.getResource(MERGED_REFERENCE);
    }

    @Override
    public Enumeration<URL> getResources(String name) throws IOException {
      if (merged != null) {
        return resourcesOfDistribution(name, merged);
      }
      Enumeration<URL> all = super.getResources(name);
      return name.equals(REFERENCE)
          ? Collections.enumeration(
              Collections.list(all).stream().filter(url -> !isOfFleet(url.getPath())).toList())
          : all;
    }

    private Enumeration<URL> resourcesOfDistribution(String name, URL reference)
        throws IOException {
      if (name.equals(REFERENCE)) {
        return Collections.enumeration(List.of(reference));
      }
      // Pekko compares the versions of its libraries, which the build has chosen.
      if (name.equals(JarFile.MANIFEST_NAME)) {
        return Collections.emptyEnumeration();
      }
      URL own = name.startsWith("quorate-") ? getResource(name) : null;
      return own == null ? super.getResources(name) : Collections.enumeration(List.of(own));
    }
  }
}
