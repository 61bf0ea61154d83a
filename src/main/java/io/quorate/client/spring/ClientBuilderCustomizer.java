package io.quorate.client.spring;

import io.quorate.client.ClientBuilder;

/**
 * A bean that changes the configuration of the auto-configured client. Customizers run in their
 * {@code @Order}, after the properties and listeners are applied.
 */
@FunctionalInterface
public interface ClientBuilderCustomizer {
  /** Returns the builder to go on with. A builder is immutable, so its methods return a copy. */
  ClientBuilder customize(ClientBuilder builder);
}
