package io.quorate.junit;

import io.quorate.junit.spring.ProvidesCluster;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Gives a test class an in-memory cluster in the test JVM. Tests, constructors and lifecycle
 * methods get it as a parameter of type {@link io.quorate.embedded.Quorate}.
 *
 * <p>Nested classes share the cluster of the enclosing class, unless they have the annotation
 * themselves. {@link #scope} says whether methods share a cluster, even if they run in parallel. If
 * the cluster does not start, the class or method fails with the reason.
 *
 * <p>If the test has a Spring context, the property {@code quorate.client.endpoints} names the
 * cluster there, and the context is closed before the cluster.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@ProvidesCluster
@ExtendWith(QuorateExtension.class)
public @interface QuorateTest {
  /** The number of members, 1 or 3. */
  int members() default 1;

  /** Additional flags of {@code quorate serve}, such as {@code --max-request-bytes=1000}. */
  String[] flags() default {};

  /** The scope of a cluster. */
  Scope scope() default Scope.CLASS;

  /** How long a start may take, in seconds, greater than 0. */
  int startSeconds() default 30;

  /** The scope of a cluster. */
  enum Scope {
    /** The methods of a class share one cluster. */
    CLASS,

    /**
     * Each method and each repetition of it has a new cluster. It is not available in
     * {@code @BeforeAll}, {@code @AfterAll} and the constructor of an instance for the class.
     */
    METHOD
  }
}
