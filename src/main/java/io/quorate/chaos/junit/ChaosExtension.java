package io.quorate.chaos.junit;

import io.quorate.chaos.nemesis.Kind;
import io.quorate.platform.process.MemberProgram;
import java.io.IOException;
import java.nio.file.Files;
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
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;
import org.opentest4j.TestAbortedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The JUnit extension behind {@link ChaosTest}. It supports parallel tests, but each has its own
 * cluster, so one machine can run only a few.
 */
public final class ChaosExtension
    implements BeforeEachCallback,
        BeforeTestExecutionCallback,
        AfterTestExecutionCallback,
        AfterEachCallback,
        ParameterResolver {
  /** The configuration parameter or system property with the default seed. */
  public static final String SEED = "quorate.chaos.seed";

  /** The configuration parameter or system property with the default program. */
  public static final String PROGRAM = "quorate.chaos.program";

  private static final Namespace NAMESPACE = Namespace.create(ChaosExtension.class);
  private static final Logger LOG = LoggerFactory.getLogger(ChaosExtension.class);
  private static final int SEEDS = 1_000_000;

  /** JUnit calls this constructor. */
  public ChaosExtension() {}

  @Override
  public void beforeEach(ExtensionContext context) throws IOException, InterruptedException {
    ChaosPlan plan = plan(context);
    LOG.info("{} with seed {}", context.getDisplayName(), plan.seed());
    context.publishReportEntry(Map.of(SEED, Long.toString(plan.seed())));
    ChaosCluster cluster =
        ChaosCluster.create(plan, Files.createTempDirectory("quorate-chaos-"), ChaosExtension::log);
    // From now on JUnit closes it, even after a failure.
    store(context).put(ChaosCluster.class, cluster);
    cluster.start();
  }

  private static void log(String line) {
    LOG.info("{}", line);
  }

  @Override
  public void beforeTestExecution(ExtensionContext context) {
    chaosCluster(context).orElseThrow().begin();
  }

  @Override
  public void afterTestExecution(ExtensionContext context) throws InterruptedException {
    ChaosCluster cluster = chaosCluster(context).orElseThrow();
    Optional<Throwable> thrown = context.getExecutionException();
    // The message of a ChaosException already contains the same.
    thrown
        .filter(ChaosExtension::isFailure)
        .filter(each -> !(each instanceof ChaosException))
        .ifPresent(each -> each.addSuppressed(cluster.note()));
    cluster.rest();
    if (thrown.isEmpty()) {
      cluster.checkFaults();
    }
  }

  @Override
  public void afterEach(ExtensionContext context) throws IOException {
    Optional<ChaosCluster> cluster = chaosCluster(context);
    if (cluster.isPresent()) {
      if (context.getExecutionException().filter(ChaosExtension::isFailure).isPresent()) {
        cluster.get().keep();
      }
      cluster.get().close();
    }
  }

  private static boolean isFailure(Throwable thrown) {
    return !(thrown instanceof TestAbortedException);
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == Chaos.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return chaosCluster(context)
        .orElseThrow(
            () ->
                new ParameterResolutionException(
                    "with a cluster for each method, no cluster exists yet for "
                        + parameter.getDeclaringExecutable()));
  }

  private static Store store(ExtensionContext context) {
    return context.getStore(NAMESPACE);
  }

  private static Optional<ChaosCluster> chaosCluster(ExtensionContext context) {
    return Optional.ofNullable(store(context).get(ChaosCluster.class, ChaosCluster.class));
  }

  private static ChaosPlan plan(ExtensionContext context) throws IOException {
    ChaosTest test = annotation(context);
    long seed = test.seed() == 0 ? seed(context) : test.seed();
    List<String> command =
        test.program().length > 0
            ? List.of(test.program())
            : context
                .getConfigurationParameter(PROGRAM)
                .map(words -> List.of(words.strip().split(" +")))
                .orElseGet(ClassPathProgram::command);
    Set<Kind> kinds = EnumSet.noneOf(Kind.class);
    kinds.addAll(List.of(test.faults()));
    return ChaosPlan.of(
        MemberProgram.of(command), test.members(), kinds, seed, ChaosExtension::log);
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
