package io.quorate.junit;

import io.quorate.embedded.Quorate;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The way to the cluster of a running test class, for a framework that knows only the class and not
 * JUnit's context. Classes that share a cluster have the same handle. Thread-safe.
 */
final class ClusterHandle {
  /** Has an entry only while the class runs. */
  private static final Map<Class<?>, ClusterHandle> RUNNING = new ConcurrentHashMap<>();

  private volatile Lender lender =
      borrower -> {
        throw new NoClusterException(
            "it is loaded before JUnit runs @QuorateTest; put that annotation before conditions"
                + " that load the context");
      };

  /** Lends the cluster of the class or method that runs now. */
  interface Lender {
    /** Starts the cluster if necessary, and closes {@code borrower} before the cluster. */
    Quorate lendTo(AutoCloseable borrower) throws NoClusterException;
  }

  /** No cluster belongs to the borrower at this time; the message says why. */
  static final class NoClusterException extends Exception {
    private static final long serialVersionUID = 1;

    NoClusterException(String message) {
      super(message);
    }
  }

  static Optional<ClusterHandle> of(Class<?> testClass) {
    return Optional.ofNullable(RUNNING.get(testClass));
  }

  /** Makes this the handle of {@code testClass}, until the result is closed. */
  AutoCloseable register(Class<?> testClass) {
    RUNNING.put(testClass, this);
    return () -> RUNNING.remove(testClass, this);
  }

  Lender lender() {
    return lender;
  }

  void setLender(Lender next) {
    lender = next;
  }
}
