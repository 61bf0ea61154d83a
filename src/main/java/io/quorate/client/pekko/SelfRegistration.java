package io.quorate.client.pekko;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.quorate.client.ClientException;
import io.quorate.client.recipe.Registration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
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

  private record Registered(SharedClient shared, Registration registration) implements Extension {
    /** Ends within the client's call timeout. */
    CompletionStage<Done> close() {
      CompletableFuture<Done> closed =
          registration.closeAsync().thenApply(deleted -> Done.done()).toCompletableFuture();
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
    String key =
        system.settings().config().getString(QuorateServiceDiscovery.PATH + ".prefix")
            + SharedClient.text(config, "service-name").orElse(system.name())
            + "/"
            + UUID.randomUUID();
    String value = new Instance(host(system, config), ports(config)).text();
    Registration registration =
        Registration.start(SharedClient.of(system), key, value, config.getDuration("time-to-live"));
    registration
        .ended()
        .exceptionally(
            failure -> {
              system.log().error(ClientException.unwrap(failure), "cannot register {}", key);
              return null;
            });
    Registered registered = new Registered(SharedClient.extension(system), registration);
    CoordinatedShutdown.get(system)
        .addTask(CoordinatedShutdown.PhaseBeforeServiceUnbind(), "deregister", registered::close);
    // A system may terminate without a coordinated shutdown.
    registered.shared().beforeClose(registered::close);
    return registered;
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
