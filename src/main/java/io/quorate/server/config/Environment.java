package io.quorate.server.config;

import io.quorate.base.BadValueException;
import io.quorate.base.GoText;
import io.quorate.flags.Flag;
import io.quorate.flags.FlagValues;
import io.quorate.flags.FormerFlag;
import io.quorate.platform.process.FlagVariables;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** The {@code ETCD_*} environment variables, each of which sets a flag. */
final class Environment {
  private static final FlagVariables VARIABLES = new FlagVariables("ETCD_");
  private static final String ARCHITECTURE = "ETCD_UNSUPPORTED_ARCH";

  private Environment() {}

  /**
   * Adds the variables in {@code env} to {@code values}. As in etcd, a variable for a flag that the
   * command line also sets is an error, and an unknown variable only causes a warning.
   */
  static void apply(Map<String, String> env, FlagValues values, Findings findings) {
    Set<String> used = new HashSet<>(Set.of(ARCHITECTURE));
    for (Flag flag : Flag.values()) {
      String variable = VARIABLES.name(flag.key());
      String value = env.getOrDefault(variable, "");
      if (value.isEmpty() || flag == Flag.VERSION) {
        continue;
      }
      used.add(variable);
      try {
        set(flag, value, values);
        findings.notices().add(used(flag.key(), value));
      } catch (ConfigException e) {
        findings.problems().add(e);
      }
    }
    for (FormerFlag flag : FormerFlag.ALL) {
      String variable = VARIABLES.name(flag.key());
      String value = env.getOrDefault(variable, "");
      if (!value.isEmpty()) {
        used.add(variable);
        findings.notices().add(setFormer(flag, value, values));
      }
    }
    for (String unknown : VARIABLES.unknown(env, used).toList()) {
      String[] parts = unknown.split("=", 2);
      findings.notices().add(new FlagNotice(FlagNotice.Kind.UNKNOWN_VARIABLE, parts[0], parts[1]));
    }
  }

  private static FlagNotice used(String key, String value) {
    return new FlagNotice(
        FlagNotice.Kind.USED_VARIABLE, VARIABLES.name(key), Secrets.hide(key, value));
  }

  /** Refuses nothing, for the reason that {@link FormerSettings} gives. */
  private static FlagNotice setFormer(FormerFlag flag, String value, FlagValues values) {
    String variable = VARIABLES.name(flag.key());
    if (values.former(flag).isPresent()) {
      return FlagNotice.ignored(variable, "--" + flag.key() + " is also set");
    }
    try {
      values.put(flag, value);
      return used(flag.key(), value);
    } catch (BadValueException e) {
      return FlagNotice.ignored(variable, "invalid value " + GoText.quote(value));
    }
  }

  private static void set(Flag flag, String value, FlagValues values) throws ConfigException {
    if (values.isSet(flag)) {
      throw ConfigException.start(
          "conflicting environment variable "
              + GoText.quote(VARIABLES.name(flag.key()))
              + " is shadowed by corresponding command-line flag (either unset environment"
              + " variable or disable flag)");
    }
    try {
      values.put(flag, value);
    } catch (BadValueException e) {
      throw ConfigException.verify(
          "invalid value "
              + GoText.quote(value)
              + " for "
              + VARIABLES.name(flag.key())
              + ": "
              + e.getMessage());
    }
  }
}
