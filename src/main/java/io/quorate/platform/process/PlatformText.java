package io.quorate.platform.process;

import io.quorate.base.RawText;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Tells which texts pass unchanged between the JVM and the operating system. The JVM converts
 * arguments, variables and paths with the encoding of the locale, and silently replaces what does
 * not fit, whereas etcd passes bytes. So only ASCII is safe in every locale, and UTF-8 in a locale
 * of UTF-8, which the launcher selects.
 */
public final class PlatformText {
  private static final char REPLACEMENT = '\ufffd';

  private PlatformText() {}

  /**
   * Why {@code text} would reach the operating system changed, or has come from it changed.
   *
   * @param what the subject of the message, which does not show the text: it may be a password
   * @return empty if it passes unchanged
   */
  public static Optional<String> refusal(String what, String text) {
    if (isAscii(text)) {
      return Optional.empty();
    }
    if (!charset().equals(StandardCharsets.UTF_8)) {
      return Optional.of(needsLocale(what));
    }
    boolean isUtf8 = RawText.isUtf8(text) && text.indexOf(REPLACEMENT) < 0;
    return isUtf8 ? Optional.empty() : Optional.of(what + " is not valid UTF-8");
  }

  /** The first refusal of the texts, which are listed by subject, or of the working directory. */
  public static Optional<String> refusal(Map<String, String> texts) {
    for (Map.Entry<String, String> text : texts.entrySet()) {
      Optional<String> refusal = refusal(text.getKey(), text.getValue());
      if (refusal.isPresent()) {
        return refusal;
      }
    }
    return refusalOfWorkingDir();
  }

  /** Why relative paths would lead to another directory; empty if they do not. */
  public static Optional<String> refusalOfWorkingDir() {
    String what = "the path of the working directory";
    String dir = System.getProperty("user.dir");
    // In this path the JVM marks what is not ASCII with a question mark.
    if (dir.contains("?") && isAscii(dir) && !Files.isDirectory(Path.of(dir))) {
      return Optional.of(needsLocale(what));
    }
    return refusal(what, dir);
  }

  /** The encoding of the locale. */
  static Charset charset() {
    String name = System.getProperty("sun.jnu.encoding", "UTF-8");
    return Charset.isSupported(name) ? Charset.forName(name) : StandardCharsets.US_ASCII;
  }

  static boolean isAscii(String text) {
    return StandardCharsets.US_ASCII.newEncoder().canEncode(text);
  }

  private static String needsLocale(String what) {
    return what
        + " is not ASCII, but the encoding of the locale is "
        + charset()
        + "; set LC_ALL to an installed UTF-8 locale, such as C.UTF-8";
  }
}
