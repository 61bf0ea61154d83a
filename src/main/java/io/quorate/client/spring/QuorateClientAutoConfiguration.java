package io.quorate.client.spring;

import io.micrometer.core.instrument.MeterRegistry;
import io.opentelemetry.api.OpenTelemetry;
import io.quorate.client.CallListener;
import io.quorate.client.Client;
import io.quorate.client.ClientBuilder;
import io.quorate.client.blocking.BlockingClient;
import io.quorate.client.micrometer.ClientMetrics;
import io.quorate.client.opentelemetry.ClientTracing;
import io.quorate.client.recipe.Session;
import io.quorate.client.recipe.WorkQueue;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/**
 * Creates a {@link Client}, its {@link BlockingClient} and a {@link Session} if {@code
 * quorate.client.endpoints} or {@code quorate.client.discovery-domain} is set and the application
 * has no client of its own. The client connects in the background, and is closed with the context.
 */
@AutoConfiguration
@Conditional(OnClusterConfigured.class)
@ConditionalOnMissingBean(Client.class)
@EnableConfigurationProperties(QuorateClientProperties.class)
public final class QuorateClientAutoConfiguration {
  QuorateClientAutoConfiguration() {}

  @Bean
  Client quorateClient(
      QuorateClientProperties properties,
      Environment environment,
      ObjectProvider<SslBundles> bundles,
      ObjectProvider<CallListener> listeners,
      ObjectProvider<ClientBuilderCustomizer> customizers) {
    PropertyMapping.checkSslNames(properties, environment);
    ClientBuilder builder = PropertyMapping.builder(properties, bundles.getIfAvailable());
    for (CallListener listener : listeners.orderedStream().toList()) {
      builder = builder.listener(listener);
    }
    for (ClientBuilderCustomizer customizer : customizers.orderedStream().toList()) {
      builder = customizer.customize(builder);
    }
    Client client = builder.open();
    String namespace = properties.getNamespace();
    return namespace.isEmpty() ? client : client.namespace(namespace);
  }

  @Bean
  @ConditionalOnMissingBean
  BlockingClient quorateBlockingClient(Client quorateClient) {
    return quorateClient.blocking();
  }

  /** Spring closes it before the client on which it depends, so its keys are deleted at once. */
  @Bean
  @ConditionalOnMissingBean
  Session quorateSession(Client quorateClient, QuorateClientProperties properties) {
    return Session.of(quorateClient, properties.getSessionTtl());
  }

  /**
   * Looks for the registry when the listener is created. A condition on that bean would depend on
   * the order of auto-configurations, and so on their names.
   */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterRegistry.class)
  static final class Metrics {
    @Bean
    @ConditionalOnMissingBean
    @Nullable ClientMetrics quorateClientMetrics(ObjectProvider<MeterRegistry> registries) {
      MeterRegistry registry = registries.getIfUnique();
      return registry == null ? null : new ClientMetrics(registry);
    }

    @Bean
    SmartInitializingSingleton quorateGauges(
        ObjectProvider<ClientMetrics> metrics,
        Client quorateClient,
        ObjectProvider<WorkQueue<?>> queues) {
      return () ->
          metrics.forEach(each -> {
            each.monitor(quorateClient);
            queues.forEach(each::monitorQueue);
          });
    }
  }

  /** As {@link Metrics}. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(OpenTelemetry.class)
  static final class Tracing {
    @Bean
    @ConditionalOnMissingBean
    @Nullable ClientTracing quorateClientTracing(
        ObjectProvider<OpenTelemetry> instances, QuorateClientProperties properties) {
      OpenTelemetry openTelemetry = instances.getIfUnique();
      String domain = properties.getDiscoveryDomain();
      String cluster = domain.isEmpty() ? String.join(",", properties.getEndpoints()) : domain;
      return openTelemetry == null ? null : new ClientTracing(openTelemetry, cluster);
    }
  }
}
