package io.quorate.platform.files;

import io.quorate.platform.os.OperatingSystem;
import java.nio.charset.Charset;
import java.util.Optional;
import jnr.ffi.LibraryLoader;
import jnr.ffi.Pointer;
import org.jspecify.annotations.Nullable;

/** Java reports no error numbers, only their texts, which the C library translates. */
public final class ErrorTexts {
  /** Public, since JNR implements it. */
  public interface CLibrary {
    Pointer strerror(int error);
  }

  private static final int TEXT_BYTES_MAX = 1024;

  private static @Nullable CLibrary library;

  private ErrorTexts() {}

  /** The text of an error number in this process; empty on Windows, or without native access. */
  public static synchronized Optional<String> of(int error) {
    if (OperatingSystem.WINDOWS.isCurrent()) {
      return Optional.empty();
    }
    try {
      if (library == null) {
        library = LibraryLoader.create(CLibrary.class).failImmediately().load("c");
      }
      Charset charset = Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"));
      return Optional.of(library.strerror(error).getString(0, TEXT_BYTES_MAX, charset));
    } catch (LinkageError | IllegalArgumentException unavailable) {
      return Optional.empty();
    }
  }
}
