package io.quorate.junit;

import static io.quorate.junit.spring.Contexts.getOrCreate;
import static io.quorate.junit.spring.Contexts.isOfClass;
import static io.quorate.junit.spring.Contexts.isResolvedBySpring;
import static io.quorate.junit.spring.Contexts.outwards;

import io.quorate.client.Client;
import io.quorate.embedded.Quorate;
import io.quorate.embedded.QuorateOptions;
import io.quorate.junit.spring.ClusterHandle;
import io.quorate.junit.spring.ClusterHandle.NoClusterException;
import io.quorate.junit.spring.Contexts;
import java.lang.reflect.AnnotatedElement;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * The extension behind {@link QuorateTest}. For options that the annotation does not have, register
 * it in a field:
 *
 * <pre>{@code
 * @RegisterExtension
 * static final QuorateExtension QUORATE =
 *     QuorateExtension.of(QuorateOptions.defaults().withMembers(3));
 * }</pre>
 *
 * A static field has one cluster for the class, an instance field a new one for each method. JUnit
 * closes the cluster after that class or method. Tests may run in parallel.
 */
public final class QuorateExtension
    implements ExecutionCondition,
        TestInstancePreConstructCallback,
        BeforeAllCallback,
        BeforeEachCallback,
        ParameterResolver {
  private static final Namespace NAMESPACE = Namespace.create(QuorateExtension.class);

  /** Null if the options are in an annotation. */
  private final @Nullable QuorateOptions options;

  private volatile @Nullable Quorate current;

  /** Called by JUnit for {@link QuorateTest}. */
  public QuorateExtension() {
    this.options = null;
  }

  private QuorateExtension(QuorateOptions options) {
    this.options = options;
  }

  /** Creates an extension for a field; its clusters are started with {@code options}. */
  public static QuorateExtension of(QuorateOptions options) {
    return new QuorateExtension(options);
  }

  /**
   * The cluster of an extension in a field.
   *
   * @throws IllegalStateException if no cluster is running, and for {@link QuorateTest}
   */
  public Quorate quorate() {
    Quorate now = current;
    if (now == null) {
      throw new IllegalStateException("no cluster is running");
    }
    return now;
  }

  /**
   * The scope of a cluster.
   *
   * @param context the class or method after which the cluster is closed
   * @param key a unique key, so that an enclosing class cannot share its cluster by accident
   * @param options the options of the cluster
   */
  private record ClusterScope(ExtensionContext context, Object key, QuorateOptions options) {
    Store store() {
      return context.getStore(NAMESPACE);
    }
  }

  /** The key of a parameter that was created from the cluster with key {@code of}. */
  private record DerivedKey(Object of, Class<?> type) {}

  /** A cluster in a store of JUnit, which closes it. */
  private record RunningCluster(Quorate quorate, Runnable onClose) implements AutoCloseable {
    @Override
    public void close() {
      onClose.run();
      quorate.close();
    }
  }

  /**
   * Enables every test. A condition is the only callback that precedes those of other extensions in
   * any order of the annotations, and one of these may load a Spring context.
   */
  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    if (isOfClass(context)) {
      offerCluster(context);
    }
    return ConditionEvaluationResult.enabled("a cluster needs no condition");
  }

  @Override
  public void preConstructTestInstance(TestInstanceFactoryContext of, ExtensionContext context) {
    offerCluster(context);
  }

  /** Points the {@link ClusterHandle} of the class at the cluster of {@code context}. */
  private void offerCluster(ExtensionContext context) {
    if (options == null) {
      ClusterHandle.offer(context, owner(context), borrower -> lend(context, borrower));
    }
  }

  private ClusterHandle.Loan lend(ExtensionContext context, AutoCloseable borrower)
      throws NoClusterException {
    if (scope(context) == QuorateTest.Scope.METHOD) {
      Contexts.requireSoleMethod(context, owner(context), "Scope.METHOD");
    }
    ClusterScope clusterScope = clusterScope(context);
    Quorate quorate = cluster(clusterScope);
    // JUnit closes the values of a store in reverse order.
    getOrCreate(clusterScope.store(), borrower, () -> borrower);
    return new ClusterHandle.Loan(Quorate.class, quorate, quorate.endpoints());
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    if (options != null || scope(context) == QuorateTest.Scope.CLASS) {
      cluster(clusterScope(context));
    }
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    cluster(clusterScope(context));
  }

  /** The constructor of an instance for each method gets the context of that method. */
  @Override
  public ExtensionContextScope getTestInstantiationExtensionContextScope(ExtensionContext root) {
    return ExtensionContextScope.TEST_METHOD;
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    return (type == Quorate.class || type == Client.class || type == ClientLink.class)
        && !isResolvedBySpring(parameter, context);
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    ClusterScope clusterScope = clusterScope(context);
    if (options == null
        && scope(context) == QuorateTest.Scope.METHOD
        && context.getTestMethod().isEmpty()) {
      throw new ParameterResolutionException(
          "with a cluster for each method, no cluster exists yet for " + describe(parameter));
    }
    Quorate quorate = cluster(clusterScope);
    if (type == ClientLink.class) {
      return getOrCreate(context.getStore(NAMESPACE), new Object(), () -> new ClientLink(quorate));
    }
    return type == Quorate.class
        ? quorate
        : getOrCreate(
            clusterScope.store(), new DerivedKey(clusterScope.key(), type), () -> client(quorate));
  }

  private static Client client(Quorate quorate) {
    return Client.at(quorate.endpoints().stream().map(String::valueOf).toList()).open();
  }

  private static String describe(ParameterContext parameter) {
    AnnotatedElement of = parameter.getDeclaringExecutable();
    return String.valueOf(of);
  }

  private Quorate cluster(ClusterScope clusterScope) {
    RunningCluster running =
        (RunningCluster)
            getOrCreate(
                clusterScope.store(),
                clusterScope.key(),
                () -> {
                  Quorate started = Quorate.start(clusterScope.options());
                  current = started;
                  return new RunningCluster(started, () -> current = null);
                });
    return running.quorate();
  }

  private ClusterScope clusterScope(ExtensionContext context) {
    if (options != null) {
      // The first caller is the class for a static field, and a method otherwise. Its store
      // contains those of all later callers.
      Object key = new DerivedKey(this, RunningCluster.class);
      return new ClusterScope(context, key, options);
    }
    Optional<ExtensionContext> annotated = annotated(context);
    boolean method =
        scope(context) == QuorateTest.Scope.METHOD && context.getTestMethod().isPresent();
    ExtensionContext owner = method ? context : owner(context);
    return new ClusterScope(
        owner,
        owner.getUniqueId(),
        annotated.map(QuorateExtension::options).orElseGet(QuorateOptions::defaults));
  }

  private static QuorateTest.Scope scope(ExtensionContext context) {
    return annotated(context)
        .flatMap(QuorateExtension::annotation)
        .map(QuorateTest::scope)
        .orElse(QuorateTest.Scope.CLASS);
  }

  private static QuorateOptions options(ExtensionContext annotated) {
    QuorateTest test = annotation(annotated).orElseThrow();
    return QuorateOptions.defaults()
        .withMembers(test.members())
        .withFlags(test.flags())
        .withStartTimeout(Duration.ofSeconds(test.startSeconds()));
  }

  /** The context of the nearest enclosing class with the annotation. */
  private static Optional<ExtensionContext> annotated(ExtensionContext context) {
    return outwards(context)
        .filter(each -> isOfClass(each) && annotation(each).isPresent())
        .findFirst();
  }

  /** The context of the annotated class, or of the outermost one if there is no annotation. */
  private static ExtensionContext owner(ExtensionContext context) {
    return annotated(context)
        .orElseGet(() ->
            outwards(context).filter(Contexts::isOfClass).reduce(context, (inner, outer) -> outer));
  }

  private static Optional<QuorateTest> annotation(ExtensionContext context) {
    return context
        .getTestClass()
        .flatMap(type -> AnnotationSupport.findAnnotation(type, QuorateTest.class));
  }
}
