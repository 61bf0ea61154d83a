package io.quorate.platform.process;

import io.quorate.base.RawText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The arguments and variables of this process as {@link RawText}, in any locale. The JVM has lost
 * bytes when it decoded them, so all but ASCII is read again from Linux's {@code /proc}. Elsewhere
 * what {@link PlatformText} does not vouch for is refused.
 */
public final class ProcessInput {
  private ProcessInput() {}

  /**
   * The arguments that {@code main} got as {@code decoded}.
   *
   * @throws IllegalArgumentException if their bytes are unknown
   */
  public static List<String> arguments(List<String> decoded) {
    if (PlatformText.isAscii(String.join("", decoded))) {
      return decoded;
    }
    List<byte[]> all = read("cmdline");
    List<String> arguments = new ArrayList<>();
    for (String argument : decoded) {
      // Those of the JVM come first. Some may have come from a file instead: java @file.
      int at = all.size() - decoded.size() + arguments.size();
      boolean isFound = at > 0 && new String(all.get(at), PlatformText.charset()).equals(argument);
      arguments.add(
          isFound
              ? RawText.of(all.get(at))
              : checked("argument " + (arguments.size() + 1), argument));
    }
    return arguments;
  }

  /**
   * The variables whose names begin with {@code prefix}.
   *
   * @throws IllegalArgumentException if their bytes are unknown
   */
  public static Map<String, String> variables(String prefix) {
    Map<String, String> variables = new TreeMap<>();
    for (Map.Entry<String, String> variable : System.getenv().entrySet()) {
      if (variable.getKey().startsWith(prefix)) {
        variables.put(variable.getKey(), value(variable.getKey(), variable.getValue()));
      }
    }
    return variables;
  }

  private static String value(String name, String decoded) {
    if (PlatformText.isAscii(decoded)) {
      return decoded;
    }
    return read("environ").stream()
        .map(RawText::of)
        .filter(entry -> entry.startsWith(name + "="))
        .map(entry -> entry.substring(name.length() + 1))
        .findFirst()
        .orElseGet(() -> checked(name, decoded));
  }

  private static String checked(String what, String decoded) {
    String refusal = PlatformText.refusal(what, decoded).orElse(null);
    if (refusal != null) {
      throw new IllegalArgumentException(refusal);
    }
    return decoded;
  }

  /** The entries of a file in which each ends with a zero byte; none if it cannot be read. */
  private static List<byte[]> read(String file) {
    try {
      String text = Files.readString(Path.of("/proc/self", file), StandardCharsets.ISO_8859_1);
      List<String> entries = List.of(text.split("\0", -1));
      return entries.subList(0, entries.size() - 1).stream()
          .map(entry -> entry.getBytes(StandardCharsets.ISO_8859_1))
          .toList();
    } catch (IOException e) {
      return List.of();
    }
  }
}
