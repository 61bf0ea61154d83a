package io.quorate.server;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.quorate.node.config.StartException;
import io.quorate.platform.log.FieldLogger;
import java.lang.management.ManagementFactory;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;

/**
 * Refuses a garbage collector that corrupts data. G1 of Java 25.0.0 to 25.0.2 moves arrays that
 * native code has pinned (JDK-8377811), as Zstandard and zlib do. The launcher chooses another
 * collector there, but it does not start embedded members, and cannot tell every Java's version.
 */
final class CollectorCheck {
  private static final Logger LOG = FieldLogger.of(CollectorCheck.class);

  private static final Runtime.Version FIRST_SOUND = Runtime.Version.parse("25.0.3");

  private CollectorCheck() {}

  /** Checks this JVM. */
  static void check() throws StartException {
    check(Runtime.version(), CollectorCheck::usesG1);
  }

  /** Asks {@code usesG1} only on a faulty Java, since the management classes delay a start. */
  static void check(Runtime.Version java, BooleanSupplier usesG1) throws StartException {
    if (java.feature() > 25 || java.interim() > 0 || java.update() >= FIRST_SOUND.update()) {
      return;
    }
    if (usesG1.getAsBoolean()) {
      throw new StartException(
          "the garbage collector G1 of Java %s corrupts data; install Java %s or newer, or use"
                  .formatted(java, FIRST_SOUND)
              + " another collector, such as -XX:+UseSerialGC");
    }
    LOG.atWarn()
        .addKeyValue("java-version", java.toString())
        .log("running without the garbage collector G1, which is faulty in this Java");
  }

  /** Whether this JVM is HotSpot with G1. */
  static boolean usesG1() {
    HotSpotDiagnosticMXBean jvm =
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    return jvm != null && jvm.getVMOption("UseG1GC").getValue().equals("true");
  }
}
