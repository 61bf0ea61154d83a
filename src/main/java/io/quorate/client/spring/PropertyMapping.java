package io.quorate.client.spring;

import io.quorate.client.Client;
import io.quorate.client.ClientBuilder;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.core.env.Environment;

/** Turns properties into the configuration of a client. */
final class PropertyMapping {
  private PropertyMapping() {}

  /**
   * Applies all properties but the namespace, which belongs to an open client.
   *
   * @param bundles null if the application has none
   * @throws IllegalArgumentException if a value cannot be used, or contradicts another one
   */
  static ClientBuilder builder(QuorateClientProperties properties, @Nullable SslBundles bundles) {
    ClientBuilder builder = withCredentials(cluster(properties), properties);
    Duration call = properties.getCallTimeout();
    if (call != null) {
      builder = builder.callTimeout(call);
    }
    Duration attempt = properties.getAttemptTimeout();
    if (attempt != null) {
      builder = builder.attemptTimeout(attempt);
    }
    if (!properties.isMemberSync()) {
      builder = builder.withoutMemberSync();
    }
    QuorateClientProperties.Ssl ssl = properties.getSsl();
    if (!ssl.getBundle().isEmpty()) {
      builder = builder.sslContext(latestContext(ssl.getBundle(), bundles));
    }
    return ssl.getServerName().isEmpty() ? builder : builder.serverName(ssl.getServerName());
  }

  /**
   * Spring accepts unknown names from variables and system properties, where a misspelled {@code
   * ssl.bundle} would mean clear text.
   *
   * @throws IllegalArgumentException if a name asks for TLS, but no known one does
   */
  static void checkSslNames(QuorateClientProperties properties, Environment environment) {
    QuorateClientProperties.Ssl ssl = properties.getSsl();
    if (!ssl.getBundle().isEmpty() || !ssl.getServerName().isEmpty()) {
      return;
    }
    for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
      if (source instanceof IterableConfigurationPropertySource names) {
        for (ConfigurationPropertyName name : names) {
          if (name.toString().startsWith(QuorateClientProperties.PREFIX + ".ssl")
              && !Binder.get(environment)
                  .bind(name, Bindable.of(String.class))
                  .orElse("")
                  .isEmpty()) {
            throw new IllegalArgumentException(
                name + " is unknown; for TLS, set quorate.client.ssl.bundle");
          }
        }
      }
    }
  }

  private static ClientBuilder cluster(QuorateClientProperties properties) {
    if (properties.getDiscoveryDomain().isEmpty()) {
      return Client.at(properties.getEndpoints());
    }
    if (!properties.getEndpoints().isEmpty()) {
      throw new IllegalArgumentException(
          "set either quorate.client.endpoints or quorate.client.discovery-domain, not both");
    }
    return Client.discover(properties.getDiscoveryDomain());
  }

  private static ClientBuilder withCredentials(
      ClientBuilder builder, QuorateClientProperties properties) {
    if (properties.getUser().isEmpty()) {
      if (!properties.getPassword().isEmpty()) {
        throw new IllegalArgumentException("quorate.client.password needs quorate.client.user");
      }
      return properties.getToken().isEmpty() ? builder : builder.token(properties.getToken());
    }
    if (!properties.getToken().isEmpty()) {
      throw new IllegalArgumentException(
          "set either quorate.client.user or quorate.client.token, not both");
    }
    return builder.user(properties.getUser(), properties.getPassword());
  }

  /** The context of the bundle as Spring has last loaded it. A failed reload changes nothing. */
  private static Supplier<SSLContext> latestContext(String name, @Nullable SslBundles bundles) {
    if (bundles == null) {
      throw new IllegalArgumentException(
          "quorate.client.ssl.bundle is " + name + ", but the application has no SslBundles bean");
    }
    AtomicReference<SSLContext> latest = new AtomicReference<>();
    // In this order, so that no update is missed or overwritten.
    bundles.addBundleUpdateHandler(name, bundle -> latest.set(context(name, bundle)));
    latest.compareAndSet(null, context(name, bundles.getBundle(name)));
    return latest::get;
  }

  private static SSLContext context(String name, SslBundle bundle) {
    // An SSLContext does not carry them, and to ignore them would allow what they forbid.
    if (bundle.getOptions().isSpecified()) {
      throw new IllegalArgumentException(
          "the SSL bundle "
              + name
              + " sets ciphers or enabled protocols, which the client cannot apply; use a bundle"
              + " without options");
    }
    return bundle.createSslContext();
  }
}
