package io.quorate.client.spring;

import io.quorate.client.Client;
import java.time.Duration;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/**
 * Adds the health indicator {@code quorate} for the application's only or primary {@link Client},
 * if it has Spring Boot's health module.
 */
@AutoConfiguration(after = QuorateClientAutoConfiguration.class)
@ConditionalOnClass(HealthIndicator.class)
@ConditionalOnSingleCandidate(Client.class)
@ConditionalOnEnabledHealthIndicator("quorate")
public final class QuorateHealthAutoConfiguration {
  /** Above the default attempt timeout, so that one silent member does not fail a check. */
  static final Duration TIMEOUT = Duration.ofSeconds(3);

  QuorateHealthAutoConfiguration() {}

  @Bean
  @ConditionalOnMissingBean(name = {"quorateHealthIndicator", "quorateHealthContributor"})
  QuorateHealthIndicator quorateHealthIndicator(Client client, Environment environment) {
    return new QuorateHealthIndicator(
        client,
        Binder.get(environment)
            .bind("management.health.quorate.timeout", Duration.class)
            .orElse(TIMEOUT));
  }
}
