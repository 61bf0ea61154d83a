package io.quorate.client.pekko;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.quorate.client.ClientException;
import io.quorate.client.recipe.Registration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionId;
import org.apache.pekko.actor.ExtensionIdProvider;
import scala.jdk.javaapi.OptionConverters;

/**
 * Registers an actor system for {@link QuorateServiceDiscovery}, from its start until it begins to
 * shut down. Name this class in {@code pekko.extensions}; its settings are in {@code
 * pekko.discovery.quorate.registration}. The start does not wait for the store.
 */
public final class SelfRegistration implements ExtensionIdProvider {
  private static final String PATH = QuorateServiceDiscovery.PATH + ".registration";

  private static final AbstractExtensionId<Registered> ID =
      new AbstractExtensionId<>() {
        @Override
        public Registered createExtension(ExtendedActorSystem system) {
          return register(system);
        }
      };

  private record Registered(SharedClient shared, List<Registration> registrations)
      implements Extension {
    /** Ends within the client's call timeout. */
    CompletionStage<Done> close() {
      CompletableFuture<Done> closed =
          CompletableFuture.allOf(
                  registrations.stream()
                      .map(each -> each.closeAsync().toCompletableFuture())
                      .toArray(CompletableFuture<?>[]::new))
              .thenApply(deleted -> Done.done());
      shared.closeAfter(closed);
      return closed;
    }
  }

  /** Called by Pekko. */
  public SelfRegistration() {}

  @Override
  public ExtensionId<? extends Extension> lookup() {
    return ID;
  }

  private static Registered register(ExtendedActorSystem system) {
    Config config = system.settings().config().getConfig(PATH);
    String value = new Instance(host(system, config), ports(config)).text();
    List<Registration> registrations =
        names(system, config).stream().map(name -> start(system, config, name, value)).toList();
    Registered registered = new Registered(SharedClient.extension(system), registrations);
    CoordinatedShutdown.get(system)
        .addTask(CoordinatedShutdown.PhaseBeforeServiceUnbind(), "deregister", registered::close);
    // A system may terminate without a coordinated shutdown.
    registered.shared().beforeClose(registered::close);
    return registered;
  }

  /** Cluster Bootstrap looks a system up under a normalized name, and others under its own. */
  private static List<String> names(ExtendedActorSystem system, Config config) {
    String normalized = system.name().toLowerCase(Locale.ROOT).replace('_', '-');
    return SharedClient.text(config, "service-name")
        .map(List::of)
        .orElseGet(() -> Stream.of(system.name(), normalized).distinct().toList());
  }

  private static Registration start(
      ExtendedActorSystem system, Config config, String name, String value) {
    String prefix = system.settings().config().getString(QuorateServiceDiscovery.PATH + ".prefix");
    String key = prefix + name + "/" + UUID.randomUUID();
    Registration registration =
        Registration.start(SharedClient.of(system), key, value, config.getDuration("time-to-live"));
    registration
        .ended()
        .exceptionally(failure -> {
          system.log().error(ClientException.unwrap(failure), "cannot register {}", key);
          return null;
        });
    return registration;
  }

  private static String host(ExtendedActorSystem system, Config config) {
    Optional<String> remote = OptionConverters.toJava(system.provider().getDefaultAddress().host());
    return SharedClient.text(config, "host")
        .or(() -> remote)
        .orElseThrow(
            () -> new ConfigException.Generic(PATH + ".host is required without Pekko Remoting"));
  }

  private static List<Instance.Port> ports(Config config) {
    return config.getObject("ports").unwrapped().entrySet().stream()
        .filter(port -> port.getValue() != null)
        .map(port -> port.getKey() + "=" + port.getValue())
        .sorted()
        .map(Instance.Port::parse)
        .toList();
  }
}
