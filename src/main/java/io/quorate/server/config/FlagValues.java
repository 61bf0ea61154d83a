package io.quorate.server.config;

import io.quorate.base.BadValueException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The values that were set, as checked text by flag. Not thread-safe. */
public final class FlagValues {
  private final Map<String, String> set = new LinkedHashMap<>();
  private final Map<String, List<String>> lists = new LinkedHashMap<>();
  private final List<String> ignoredKeys = new ArrayList<>();

  /** Checks and sets {@code value}; it replaces an earlier one of the same flag. */
  void put(Flag flag, String value) throws BadValueException {
    if (flag.support() != Flag.Support.IGNORED) {
      flag.kind().check(value);
    }
    set.put(flag.name(), value);
    lists.remove(flag.name());
  }

  /** Sets a list, whose items may be empty or contain commas. */
  void put(Flag flag, List<String> items) throws BadValueException {
    put(flag, String.join(",", items));
    lists.put(flag.name(), List.copyOf(items));
  }

  void remove(String name) {
    set.remove(name);
  }

  /** The items of a list. As in etcd, a flag that is set to an empty text has one empty item. */
  List<String> list(String name) {
    return isSet(name) ? lists.getOrDefault(name, List.of(text(name).split(",", -1))) : List.of();
  }

  /**
   * Notes a TLS key of the configuration file that is not used, since it is outside its section.
   */
  void ignore(String key) {
    ignoredKeys.add(key);
  }

  List<String> ignoredKeys() {
    return List.copyOf(ignoredKeys);
  }

  /** Whether the flag was set, even if to its default or to an empty text. */
  public boolean isSet(String name) {
    return set.containsKey(name);
  }

  /** The values that were set, by the name of the flag with its dashes. */
  public Map<String, String> given() {
    Map<String, String> given = new LinkedHashMap<>();
    set.forEach((name, value) -> given.put("--" + name, value));
    return given;
  }

  /** The value, or the default. As in etcd, an empty list of URLs means the default. */
  public String text(String name) {
    Flag flag = FlagTable.get(name);
    String value = set.getOrDefault(name, flag.defaultValue());
    return value.isEmpty() && flag.kind() == Flag.Kind.URLS ? flag.defaultValue() : value;
  }

  /** The value as a number, or the default. */
  long number(String name) {
    try {
      return FlagTable.get(name).kind() == Flag.Kind.INT
          ? FlagSyntax.parseSigned(text(name))
          : FlagSyntax.parseUnsigned(text(name));
    } catch (BadValueException e) {
      throw unchecked(name, e);
    }
  }

  /** The value as a boolean, or the default. */
  public boolean isTrue(String name) {
    try {
      return FlagSyntax.parseBool(text(name));
    } catch (BadValueException e) {
      throw unchecked(name, e);
    }
  }

  /** The value as a duration, or the default. */
  Duration duration(String name) {
    try {
      return FlagSyntax.parseDuration(text(name));
    } catch (BadValueException e) {
      throw unchecked(name, e);
    }
  }

  /** The flags that were set to another value than their default, and have no effect. */
  List<String> withoutEffect() {
    return set.entrySet().stream()
        .filter(entry -> isWithoutEffect(FlagTable.get(entry.getKey()), entry.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  private static boolean isWithoutEffect(Flag flag, String value) {
    return flag.support() == Flag.Support.WITHOUT_EFFECT && !flag.isDefault(value);
  }

  private static IllegalStateException unchecked(String name, BadValueException cause) {
    return new IllegalStateException("flag " + name + " was not checked", cause);
  }
}
