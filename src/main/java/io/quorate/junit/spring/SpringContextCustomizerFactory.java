package io.quorate.junit.spring;

import io.quorate.junit.spring.ClusterHandle.NoClusterException;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.annotation.DirtiesContext.HierarchyMode;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.test.context.cache.DefaultCacheAwareContextLoaderDelegate;

/**
 * Puts the cluster of a test into its Spring context. Only Spring loads this class, through {@code
 * META-INF/spring.factories}.
 */
final class SpringContextCustomizerFactory implements ContextCustomizerFactory {
  @Override
  public @Nullable ContextCustomizer createContextCustomizer(
      Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
    return ClusterHandle.of(testClass)
        .map(Customizer::new)
        .orElseGet(() ->
            TestContextAnnotationUtils.hasAnnotation(testClass, ProvidesCluster.class)
                ? new Customizer(new ClusterHandle())
                : null);
  }

  /** It is part of the key in Spring's cache, so a context is never reused with another cluster. */
  private record Customizer(ClusterHandle handle) implements ContextCustomizer {
    @Override
    public void customizeContext(
        ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
      try {
        ClusterHandle.Loan loan = handle.lender().lendTo(() -> close(context, configuration));
        context.getBeanFactory().registerResolvableDependency(loan.type(), loan.cluster());
        setEndpoints(context, loan.endpoints());
      } catch (NoClusterException e) {
        // Not a failure, since the context may need no client. But it must not reach the cluster
        // that the application is configured for.
        setEndpoints(context, List.of());
        System.getLogger("io.quorate.junit")
            .log(
                Level.WARNING,
                "the Spring context of {0} gets no endpoints and no client: {1}",
                configuration.getTestClass().getName(),
                e.getMessage());
      }
    }

    /** Also clears the properties that contradict the endpoints of a test's cluster. */
    private static void setEndpoints(ConfigurableApplicationContext context, List<?> endpoints) {
      Map<String, Object> properties =
          Map.of(
              "quorate.client.endpoints",
              endpoints.stream().map(String::valueOf).collect(Collectors.joining(",")),
              "quorate.client.discovery-domain",
              "",
              "quorate.client.ssl.bundle",
              "",
              "quorate.client.ssl.server-name",
              "");
      context
          .getEnvironment()
          .getPropertySources()
          .addFirst(new MapPropertySource("quorateTest", properties));
    }

    private static void close(
        ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
      new DefaultCacheAwareContextLoaderDelegate()
          .closeContext(configuration, HierarchyMode.CURRENT_LEVEL);
      // In case the test has a cache of its own.
      context.close();
    }
  }
}
