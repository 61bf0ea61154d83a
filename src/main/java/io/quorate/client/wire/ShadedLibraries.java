package io.quorate.client.wire;

import io.netty.channel.Channel;
import java.lang.reflect.Field;
import java.security.PrivilegedExceptionAction;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the copies of Netty and protobuf-java in the client's artifact from doing what the JVM
 * would warn about: using {@code sun.misc.Unsafe} or native code without a flag that allows it.
 * Outside that artifact the libraries are the application's or the member's, and are left alone.
 */
final class ShadedLibraries {
  private ShadedLibraries() {}

  /**
   * How protobuf-java obtains {@code sun.misc.Unsafe}. It has no property to do without, so the
   * build puts this class in the place of its own.
   */
  public static final class ProtobufUnsafe implements PrivilegedExceptionAction<@Nullable Object> {
    @Override
    public @Nullable Object run() throws ReflectiveOperationException {
      if (!allowsUnsafe()) {
        return null;
      }
      Field instance = Class.forName("sun.misc.Unsafe").getDeclaredField("theUnsafe");
      instance.setAccessible(true);
      return instance.get(null);
    }
  }

  /** Must run before Netty is first used, since Netty reads its properties once. */
  static void configureNetty() {
    if (!Channel.class.getName().startsWith("io.quorate.")) {
      return;
    }
    // The build relocates the names of these properties with the classes that read them.
    if (!allowsUnsafe()) {
      setDefault("io.netty.noUnsafe", "true");
    }
    if (!Channel.class.getModule().isNativeAccessEnabled()) {
      setDefault("io.netty.transport.noNative", "true");
    }
    // Netty names channels after a network card, and warns on a machine that has none.
    setDefault("io.netty.machineId", "00:00:00:00:00:01");
    // Sampling buffers for leaks takes about a tenth of a call's time. Unshaded, it stays on.
    setDefault("io.netty.leakDetection.level", "disabled");
  }

  private static void setDefault(String property, String value) {
    if (System.getProperty(property) == null) {
      System.setProperty(property, value);
    }
  }

  /**
   * The JVM reports {@code --sun-misc-unsafe-memory-access} in a property. A modular application
   * has the class only if it requires its module.
   */
  private static boolean allowsUnsafe() {
    String mode = System.getProperty("sun.misc.unsafe.memory.access", "warn");
    return mode.equals("allow") && ModuleLayer.boot().findModule("jdk.unsupported").isPresent();
  }
}
