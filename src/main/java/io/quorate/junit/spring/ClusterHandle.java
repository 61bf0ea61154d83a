package io.quorate.junit.spring;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * The way to the cluster of a running test class, for a framework that knows only the class and not
 * JUnit's context. Classes that share a cluster have the same handle. Thread-safe.
 */
public final class ClusterHandle {
  private static final ExtensionContext.Namespace NAMESPACE =
      ExtensionContext.Namespace.create(ClusterHandle.class);

  /** Has an entry only while the class runs. */
  private static final Map<Class<?>, ClusterHandle> RUNNING = new ConcurrentHashMap<>();

  private volatile Lender lender =
      borrower -> {
        throw new NoClusterException(
            "it is loaded before JUnit runs @QuorateTest or @ChaosTest; put that annotation"
                + " before conditions that load the context");
      };

  /** A cluster, the type by which it is injected, and its client URLs. */
  public record Loan(Class<?> type, Object cluster, List<?> endpoints) {}

  /** Lends the cluster of the class or method that runs now. */
  public interface Lender {
    /** Starts the cluster if necessary, and closes {@code borrower} before the cluster. */
    Loan lendTo(AutoCloseable borrower) throws NoClusterException;
  }

  /** No cluster belongs to the borrower at this time; the message says why. */
  public static final class NoClusterException extends Exception {
    private static final long serialVersionUID = 1;

    NoClusterException(String message) {
      super(message);
    }
  }

  /** The handle of a class, while that class runs. */
  public static Optional<ClusterHandle> of(Class<?> testClass) {
    return Optional.ofNullable(RUNNING.get(testClass));
  }

  /** Makes this the handle of {@code testClass}, until the result is closed. */
  private AutoCloseable register(Class<?> testClass) {
    RUNNING.put(testClass, this);
    return () -> RUNNING.remove(testClass, this);
  }

  Lender lender() {
    return lender;
  }

  /**
   * Makes {@code lender} serve the class of {@code context}, and all others with the same owner.
   */
  public static void offer(ExtensionContext context, ExtensionContext owner, Lender lender) {
    Class<?> testClass = context.getRequiredTestClass();
    ClusterHandle handle =
        (ClusterHandle)
            Contexts.getOrCreate(
                owner.getStore(NAMESPACE),
                owner.getRequiredTestClass().getName(),
                ClusterHandle::new);
    Contexts.getOrCreate(context.getStore(NAMESPACE), testClass, () -> handle.register(testClass));
    handle.lender = lender;
  }
}
