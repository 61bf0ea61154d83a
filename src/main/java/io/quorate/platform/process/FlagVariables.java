package io.quorate.platform.process;

import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The environment variables that stand for flags, as in etcd and its tools.
 *
 * @param prefix how their names begin, such as {@code ETCD_}
 */
public record FlagVariables(String prefix) {
  /** The variable of a flag: {@code ETCD_DATA_DIR} for {@code data-dir}. */
  public String name(String flag) {
    return prefix + flag.replace('-', '_').toUpperCase(Locale.ROOT);
  }

  /** The variables with the prefix that are not {@code known}, as {@code name=value}, by name. */
  public Stream<String> unknown(Map<String, String> variables, Set<String> known) {
    return variables.keySet().stream()
        .filter(name -> name.startsWith(prefix) && !known.contains(name))
        .sorted()
        .map(name -> name + "=" + variables.get(name));
  }
}
