package io.quorate.chaos.junit;

import io.quorate.chaos.junit.spi.Harness;
import io.quorate.chaos.nemesis.Kind;
import io.quorate.junit.spring.ClusterHandle;
import io.quorate.junit.spring.ClusterHandle.NoClusterException;
import io.quorate.junit.spring.Contexts;
import io.quorate.platform.process.ShellWords;
import java.io.IOException;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.BeforeTestExecutionCallback;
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
import org.opentest4j.TestAbortedException;

/**
 * The JUnit extension behind {@link ChaosTest}. It supports parallel tests, but each has its own
 * cluster, so one machine can run only a few.
 */
public final class ChaosExtension
    implements ExecutionCondition,
        TestInstancePreConstructCallback,
        BeforeEachCallback,
        BeforeTestExecutionCallback,
        AfterTestExecutionCallback,
        AfterEachCallback,
        ParameterResolver {
  /** The configuration parameter or system property with the default seed. */
  public static final String SEED = "quorate.chaos.seed";

  /** The configuration parameter or system property with the default program. */
  public static final String PROGRAM = "quorate.chaos.program";

  private static final Namespace NAMESPACE = Namespace.create(ChaosExtension.class);

  private static final int SEEDS = 1_000_000;

  /** JUnit calls this constructor. */
  public ChaosExtension() {}

  /** Enables every test. This callback precedes those that may load a Spring context. */
  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    if (Contexts.isOfClass(context)) {
      offerCluster(context);
    }
    return ConditionEvaluationResult.enabled("a cluster needs no condition");
  }

  /** The constructor of an instance for each method gets the context of that method. */
  @Override
  public ExtensionContextScope getTestInstantiationExtensionContextScope(ExtensionContext root) {
    return ExtensionContextScope.TEST_METHOD;
  }

  @Override
  public void preConstructTestInstance(TestInstanceFactoryContext of, ExtensionContext context) {
    offerCluster(context);
  }

  private static void offerCluster(ExtensionContext context) {
    ClusterHandle.offer(context, owner(context), borrower -> lend(context, borrower));
  }

  /** The outermost annotated class, whose instance is also created for its nested classes. */
  private static ExtensionContext owner(ExtensionContext context) {
    return Contexts.outwards(context)
        .filter(each -> AnnotationSupport.isAnnotated(each.getElement(), ChaosTest.class))
        .reduce(context, (inner, outer) -> outer);
  }

  private static ClusterHandle.Loan lend(ExtensionContext context, AutoCloseable borrower)
      throws NoClusterException {
    Contexts.requireSoleMethod(context, owner(context), "@ChaosTest");
    ChaosCluster cluster = started(context);
    // JUnit closes the values of a store in reverse order.
    Contexts.getOrCreate(store(context), borrower, () -> borrower);
    return new ClusterHandle.Loan(Chaos.class, cluster, cluster.endpoints());
  }

  @Override
  public void beforeEach(ExtensionContext context) throws IOException, InterruptedException {
    context.publishReportEntry(Map.of(SEED, Long.toString(started(context).seed())));
  }

  /** Returns the cluster of a method, which the first call starts. */
  private static ChaosCluster started(ExtensionContext context) {
    return chaosCluster(context)
        .orElseGet(() -> {
          ChaosCluster cluster = new ChaosCluster(settings(context));
          // From now on JUnit closes it, even after a failure.
          Contexts.getOrCreate(store(context), ChaosCluster.class, () -> cluster);
          cluster.start();
          return cluster;
        });
  }

  @Override
  public void beforeTestExecution(ExtensionContext context) {
    started(context).begin();
  }

  @Override
  public void afterTestExecution(ExtensionContext context) throws InterruptedException {
    ChaosCluster cluster = started(context);
    Optional<Throwable> thrown = context.getExecutionException();
    Instant ended = Instant.now();
    try {
      cluster.rest();
    } finally {
      // Only now does the list have the fault that was in effect when the test failed.
      thrown
          .filter(each -> isFailure(each) && !(each instanceof ChaosException))
          .ifPresent(each -> each.addSuppressed(cluster.note(ended)));
    }
    if (thrown.isEmpty()) {
      cluster.checkConclusive();
    }
  }

  @Override
  public void afterEach(ExtensionContext context) throws IOException {
    context
        .getExecutionException()
        .filter(ChaosExtension::isFailure)
        .ifPresent(why -> chaosCluster(context).ifPresent(cluster -> cluster.keep(why.toString())));
  }

  private static boolean isFailure(Throwable thrown) {
    return !(thrown instanceof TestAbortedException);
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == Chaos.class
        && !Contexts.isResolvedBySpring(parameter, context);
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    if (context.getTestMethod().isEmpty()) {
      throw new ParameterResolutionException(
          "with a cluster for each method, no cluster exists yet for "
              + parameter.getDeclaringExecutable());
    }
    return started(context);
  }

  private static Store store(ExtensionContext context) {
    return context.getStore(NAMESPACE);
  }

  private static Optional<ChaosCluster> chaosCluster(ExtensionContext context) {
    return Contexts.find(store(context), ChaosCluster.class);
  }

  private static Harness.Settings settings(ExtensionContext context) {
    ChaosTest test = annotation(context);
    long seed = test.seed() == 0 ? seed(context) : test.seed();
    List<String> command =
        test.program().length > 0
            ? List.of(test.program())
            : context
                .getConfigurationParameter(PROGRAM)
                .map(ShellWords::split)
                .orElseGet(ClassPathProgram::command);
    Set<Kind> kinds = EnumSet.noneOf(Kind.class);
    kinds.addAll(List.of(test.faults()));
    return new Harness.Settings(context.getDisplayName(), command, test.members(), kinds, seed);
  }

  private static long seed(ExtensionContext context) {
    Optional<String> given = context.getConfigurationParameter(SEED);
    try {
      return given.isPresent()
          ? Long.parseLong(given.get().strip())
          : 1L + new Random().nextInt(SEEDS);
    } catch (NumberFormatException e) {
      throw new ChaosException(SEED + " must be a number, not " + given.orElse(""), e);
    }
  }

  /** Returns the annotation of the nearest enclosing class. */
  private static ChaosTest annotation(ExtensionContext context) {
    return AnnotationSupport.findAnnotation(
            context.getRequiredTestClass(), ChaosTest.class, context.getEnclosingTestClasses())
        .orElseThrow(() -> new ChaosException("the test class has no @ChaosTest", null));
  }
}
