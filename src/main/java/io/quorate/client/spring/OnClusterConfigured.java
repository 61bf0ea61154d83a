package io.quorate.client.spring;

import java.util.List;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Matches if the properties name a cluster. {@code @ConditionalOnProperty} would miss a list in
 * YAML, and match an empty value.
 */
final class OnClusterConfigured extends SpringBootCondition {
  private static final String ENDPOINTS = QuorateClientProperties.PREFIX + ".endpoints";
  private static final String DOMAIN = QuorateClientProperties.PREFIX + ".discovery-domain";

  @Override
  public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata unused) {
    Binder binder = Binder.get(context.getEnvironment());
    if (!binder.bind(ENDPOINTS, Bindable.listOf(String.class)).orElse(List.of()).isEmpty()) {
      return ConditionOutcome.match(ENDPOINTS + " is set");
    }
    return binder.bind(DOMAIN, String.class).orElse("").isEmpty()
        ? ConditionOutcome.noMatch("neither " + ENDPOINTS + " nor " + DOMAIN + " is set")
        : ConditionOutcome.match(DOMAIN + " is set");
  }
}
