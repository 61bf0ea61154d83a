package io.quorate.server.config;

import io.quorate.flags.Flag;
import io.quorate.flags.FormerFlag;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Keeps passwords out of the log. Stateless. */
public final class Secrets {
  private static final String HIDDEN = "***";

  /** Flags whose values are passwords, or may contain one. */
  private static final Set<String> FLAGS =
      Set.of(
          Flag.DISCOVERY_USER.key(),
          Flag.DISCOVERY_PASSWORD.key(),
          FormerFlag.DISCOVERY_PROXY.key());

  private Secrets() {}

  /** The arguments of a command line without passwords. */
  public static List<String> hide(List<String> args) {
    List<String> shown = new ArrayList<>();
    boolean valueFollows = false;
    for (String arg : args) {
      int equals = arg.indexOf('=');
      String flag = (equals < 0 ? arg : arg.substring(0, equals)).replaceFirst("^--?", "");
      boolean secret = arg.startsWith("-") && FLAGS.contains(flag);
      if (valueFollows) {
        shown.add(HIDDEN);
      } else {
        shown.add(secret && equals >= 0 ? arg.substring(0, equals + 1) + HIDDEN : arg);
      }
      valueFollows = !valueFollows && secret && equals < 0;
    }
    return shown;
  }

  /** The {@code value} of {@code flag}, if the log may show it. */
  static String hide(String flag, String value) {
    return FLAGS.contains(flag) ? HIDDEN : value;
  }
}
