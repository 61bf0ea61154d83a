package io.quorate.platform.os;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.Charset;
import java.util.Arrays;

/**
 * A function of the C library, with up to six arguments that are integers or addresses.
 *
 * <p>Linking takes tens of milliseconds for each signature. So all functions share one signature of
 * six words, which is linked when this class is first used. Each supported platform lets a function
 * ignore the words that it does not need, and the upper half of one that is an {@code int}.
 * Thread-safe.
 */
public final class CFunction {
  /** A function has returned -1. The message is the text of its error number. */
  public static final class Failure extends IOException {
    private static final long serialVersionUID = 1;

    private final int errno;

    /** The failure with the error number {@code errno}. */
    public Failure(int errno) {
      super(errorText(errno));
      this.errno = errno;
    }

    /** Its error number. */
    public int errno() {
      return errno;
    }
  }

  private static final int ARGUMENTS_MAX = 6;
  private static final int TEXT_BYTES_MAX = 1024;
  private static final MemoryLayout STATE = Linker.Option.captureStateLayout();
  private static final long ERRNO_AT =
      STATE.byteOffset(MemoryLayout.PathElement.groupElement("errno"));

  /** Takes the error numbers that nobody reads. */
  private static final MemorySegment UNREAD_STATE = Arena.global().allocate(STATE);

  @SuppressWarnings("restricted")
  private static final MethodHandle DOWNCALL =
      Linker.nativeLinker()
          .downcallHandle(
              FunctionDescriptor.of(
                  JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
              Linker.Option.captureCallState("errno"));

  private final MemorySegment address;

  private CFunction(MemorySegment address) {
    this.address = address;
  }

  /**
   * The function called {@code name}.
   *
   * @throws LinkageError if this system has none, or the JVM denies native access
   */
  public static CFunction named(String name) {
    return new CFunction(
        Linker.nativeLinker()
            .defaultLookup()
            .find(name)
            .orElseThrow(() -> new UnsatisfiedLinkError("the C library has no " + name)));
  }

  /** The text of an error number, in the language of this process. */
  @SuppressWarnings("restricted")
  public static String errorText(int errno) {
    MemorySegment text = MemorySegment.ofAddress(named("strerror").call(errno));
    Charset charset =
        Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"), Charset.defaultCharset());
    // MemorySegment.getString takes only the standard charsets.
    int bytes = (int) named("strnlen").call(text.address(), TEXT_BYTES_MAX);
    return new String(text.reinterpret(bytes).toArray(JAVA_BYTE), charset);
  }

  /** Its address, for a function that takes another one. */
  public long address() {
    return address.address();
  }

  /** Calls it. The result of a function that returns an {@code int} must be cast to that. */
  public long call(long... arguments) {
    return invoke(UNREAD_STATE, arguments);
  }

  /**
   * Calls a function whose result fits an {@code int}, and which sets {@code errno}.
   *
   * @throws Failure if it returns -1
   */
  public int checked(long... arguments) throws Failure {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment state = arena.allocate(STATE);
      int result = (int) invoke(state, arguments);
      if (result == -1) {
        throw new Failure(state.get(JAVA_INT, ERRNO_AT));
      }
      return result;
    }
  }

  private long invoke(MemorySegment state, long[] arguments) {
    if (arguments.length > ARGUMENTS_MAX) {
      throw new IllegalArgumentException("more than " + ARGUMENTS_MAX + " arguments");
    }
    long[] words = Arrays.copyOf(arguments, ARGUMENTS_MAX);
    try {
      return (long)
          DOWNCALL.invokeExact(
              address, state, words[0], words[1], words[2], words[3], words[4], words[5]);
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable e) {
      throw new IllegalStateException("C has no checked exceptions", e);
    }
  }
}
