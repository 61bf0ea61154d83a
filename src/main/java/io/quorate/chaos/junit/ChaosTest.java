package io.quorate.chaos.junit;

import io.quorate.chaos.nemesis.Kind;
import io.quorate.junit.spring.ProvidesCluster;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs each test of a class while faults are injected into a cluster. Each test has its own cluster
 * of processes on this machine, which is healthy before the methods with {@code @BeforeEach} run.
 * Faults begin and end with the test method. Then the cluster recovers, and it is closed after the
 * methods with {@code @AfterEach}. All these methods can have a {@link Chaos} parameter.
 *
 * <p>A test fails regardless of its own result if a fault could not be ended, the cluster did not
 * recover, no fault took effect, one had no effect in three attempts, or the application made no
 * call, since then it proves nothing. The failure names the directory with the member logs.
 *
 * <p>If the test has a Spring context, the property {@code quorate.client.endpoints} names the
 * cluster there, and each test has its own context.
 *
 * <p>Nested classes inherit the faults, and may have their own annotation.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@ProvidesCluster
@ExtendWith(ChaosExtension.class)
public @interface ChaosTest {
  /** The number of members, 1 to 9. */
  int members() default 3;

  /**
   * The kinds of faults. They are injected one at a time, a few seconds apart, cycling through all
   * kinds. Kinds that are impossible on this machine are skipped and logged. If none is left, tests
   * fail. The default ones need neither root nor separate disks.
   */
  Kind[] faults() default {
    Kind.KILL,
    Kind.KILL_LEADER,
    Kind.PAUSE,
    Kind.PAUSE_LEADER,
    Kind.ONE_WAY,
    Kind.TWO_WAY,
    Kind.BRIDGE,
    Kind.DELAY,
    Kind.RESET,
    Kind.RESET_CLIENTS,
    Kind.TRANSFER,
    Kind.COMPACT,
    Kind.ISOLATE_CLIENTS,
    Kind.ISOLATE_INSTANCE
  };

  /**
   * The seed of the faults and the affected members. 0 stands for the configuration parameter or
   * system property {@value ChaosExtension#SEED}, or else a random seed. The log and each failure
   * contain it, so that the faults can be repeated.
   */
  long seed() default 0;

  /**
   * The command that starts a member, before the flags of etcd, such as the path of an etcd. By
   * default it is the configuration parameter or system property {@value ChaosExtension#PROGRAM},
   * split at spaces, or else this version of Quorate, with the JVM and the class path of the test.
   */
  String[] program() default {};
}
