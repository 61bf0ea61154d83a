package io.quorate.client.pekko;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigValueType;
import io.quorate.client.Client;
import io.quorate.client.ClientBuilder;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;

/**
 * The client of an actor system, configured by {@code quorate.client}. It opens at its first use.
 * It closes when the system has terminated and the releases of its leases have completed or timed
 * out. Thread-safe.
 */
public final class SharedClient implements Extension {
  private static final AbstractExtensionId<SharedClient> ID =
      new AbstractExtensionId<>() {
        @Override
        public SharedClient createExtension(ExtendedActorSystem system) {
          SharedClient shared =
              new SharedClient(builder(system.settings().config().getConfig("quorate.client")));
          try {
            system.registerOnTermination((Runnable) shared::close);
          } catch (RuntimeException terminated) {
            shared.close();
            throw terminated;
          }
          return shared;
        }
      };

  private final Client client;
  private final Queue<Runnable> beforeClose = new ConcurrentLinkedQueue<>();
  private final Map<Object, CompletableFuture<?>> unfinished = new ConcurrentHashMap<>();

  private SharedClient(ClientBuilder builder) {
    this.client = builder.open();
  }

  /**
   * Returns the client of a classic or typed system. Do not close it.
   *
   * @throws ConfigException if a setting is missing or invalid
   * @throws IllegalArgumentException if an endpoint or the TLS files cannot be used
   */
  public static Client of(ClassicActorSystemProvider system) {
    return extension(system).client;
  }

  static SharedClient extension(ClassicActorSystemProvider system) {
    return ID.get(system.classicSystem());
  }

  /** Runs {@code task} when all actors have stopped. It may call {@link #closeAfter}. */
  void beforeClose(Runnable task) {
    beforeClose.add(task);
  }

  /** Keeps the client open until {@code work} is done, which must have a timeout. */
  void closeAfter(CompletableFuture<?> work) {
    Object id = new Object();
    unfinished.put(id, work);
    var _ = work.whenComplete((result, failure) -> unfinished.remove(id));
  }

  /** Blocks, so that the termination of the system, and then the JVM, waits for it. */
  private void close() {
    beforeClose.forEach(Runnable::run);
    CompletableFuture.allOf(unfinished.values().toArray(CompletableFuture[]::new))
        .exceptionally(failure -> null)
        .join();
    client.close();
  }

  private static ClientBuilder builder(Config config) {
    ClientBuilder builder =
        Client.at(endpoints(config)).callTimeout(config.getDuration("call-timeout"));
    if (!config.getBoolean("member-sync")) {
      builder = builder.withoutMemberSync();
    }
    builder = text(config, "token").map(builder::token).orElse(builder);
    requireWith(config, "user", "password");
    if (text(config, "user").isPresent()) {
      builder = builder.user(config.getString("user"), config.getString("password"));
    }
    builder =
        text(config, "tls.ca-certificate")
            .map(Path::of)
            .map(builder::caCertificate)
            .orElse(builder);
    builder = text(config, "tls.server-name").map(builder::serverName).orElse(builder);
    requireWith(config, "tls.certificate", "tls.key");
    requireWith(config, "tls.key", "tls.certificate");
    if (text(config, "tls.key").isPresent()) {
      builder =
          builder.clientCertificate(
              Path.of(config.getString("tls.certificate")), Path.of(config.getString("tls.key")));
    }
    return builder;
  }

  private static List<String> endpoints(Config config) {
    List<String> endpoints =
        config.getValue("endpoints").valueType() == ConfigValueType.STRING
            ? text(config, "endpoints").stream().toList()
            : config.getStringList("endpoints");
    if (endpoints.isEmpty()) {
      throw new ConfigException.Generic("quorate.client.endpoints must name at least one member");
    }
    return endpoints;
  }

  private static void requireWith(Config config, String required, String given) {
    if (text(config, given).isPresent() && text(config, required).isEmpty()) {
      throw new ConfigException.Generic(
          "quorate.client." + given + " requires quorate.client." + required);
    }
  }

  /** The setting at {@code path}, unless it is empty. */
  static Optional<String> text(Config config, String path) {
    return Optional.of(config.getString(path)).filter(text -> !text.isEmpty());
  }
}
