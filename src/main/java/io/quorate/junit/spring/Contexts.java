package io.quorate.junit.spring;

import io.quorate.junit.spring.ClusterHandle.NoClusterException;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.ReflectionSupport;

/** Queries of JUnit's contexts that both extensions need. */
public final class Contexts {
  private static final String SPRING_EXTENSION =
      "org.springframework.test.context.junit.jupiter.SpringExtension";

  private Contexts() {}

  /** JUnit refuses a parameter that two extensions support, such as {@code @Autowired Client}. */
  public static boolean isResolvedBySpring(ParameterContext parameter, ExtensionContext context) {
    return outwards(context)
        .flatMap(each ->
            AnnotationSupport.findRepeatableAnnotations(each.getElement(), ExtendWith.class)
                .stream())
        .flatMap(extensions -> Arrays.stream(extensions.value()))
        .filter(type -> type.getName().equals(SPRING_EXTENSION))
        .limit(1)
        .map(type -> (ParameterResolver) ReflectionSupport.newInstance(type))
        .anyMatch(spring -> spring.supportsParameter(parameter, context));
  }

  /** The value of {@code key}, created if the store has none. JUnit closes it with the store. */
  // The replacement exists only since Jupiter 6.
  @SuppressWarnings("deprecation")
  public static Object getOrCreate(Store store, Object key, Supplier<Object> maker) {
    return unwrap(Objects.requireNonNull(store.getOrComputeIfAbsent(key, _ -> wrap(maker.get()))));
  }

  /** The value that {@link #getOrCreate} has created for the key {@code type}. */
  public static <T> Optional<T> find(Store store, Class<T> type) {
    return Optional.ofNullable(store.get(type)).map(Contexts::unwrap).map(type::cast);
  }

  private static Object wrap(Object value) {
    return value instanceof AutoCloseable resource ? new StoredResource(resource) : value;
  }

  private static Object unwrap(Object stored) {
    return stored instanceof StoredResource resource ? resource.value() : stored;
  }

  /** {@code context} and all that enclose it. */
  public static Stream<ExtensionContext> outwards(ExtensionContext context) {
    return Stream.concat(
        Stream.of(context), context.getParent().stream().flatMap(Contexts::outwards));
  }

  /** Whether this is the context of a class, not of one of its methods. */
  public static boolean isOfClass(ExtensionContext context) {
    return context.getTestClass().isPresent() && context.getTestMethod().isEmpty();
  }

  /**
   * Refuses a Spring context that would outlive the cluster of one method.
   *
   * @param owner the class whose methods share the context
   * @param reason what gives each method its own cluster, for the message
   */
  public static void requireSoleMethod(
      ExtensionContext context, ExtensionContext owner, String reason) throws NoClusterException {
    if (context.getTestMethod().isEmpty()) {
      throw new NoClusterException(
          "it is loaded for the whole class, as with Lifecycle.PER_CLASS, but "
              + reason
              + " has a cluster only for each method");
    }
    if (runsInParallel(context, owner.getUniqueId())) {
      throw new NoClusterException(
          "methods that run in parallel share it, but "
              + reason
              + " has a cluster for each; add @Execution(SAME_THREAD)");
    }
  }

  /** Whether other methods of the annotated class may run at the same time. */
  private static boolean runsInParallel(ExtensionContext method, String owner) {
    return method
            .getConfigurationParameter(
                "junit.jupiter.execution.parallel.enabled", Boolean::parseBoolean)
            .orElse(false)
        && outwards(method)
            .takeWhile(each -> !each.getUniqueId().equals(owner))
            .anyMatch(each -> each.getExecutionMode() == ExecutionMode.CONCURRENT);
  }
}
