package io.quorate.flags;

import io.quorate.base.BadValueException;
import io.quorate.base.GoDuration;
import io.quorate.base.GoNumbers;
import io.quorate.net.urls.EtcdUrl;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The values that were set, as checked text by flag. Not thread-safe. */
public final class FlagValues {
  private final Map<Flag, String> set = new LinkedHashMap<>();
  private final Map<Flag, List<String>> lists = new LinkedHashMap<>();
  private final Map<FormerFlag, String> former = new LinkedHashMap<>();
  private final List<String> ignoredKeys = new ArrayList<>();

  /** Checks and sets {@code value}; it replaces an earlier one of the same flag. */
  public void put(Flag flag, String value) throws BadValueException {
    if (flag.support() != Flag.Support.IGNORED) {
      flag.kind().check(value);
    }
    set.put(flag, value);
    lists.remove(flag);
  }

  /** Sets a list, whose items may be empty or contain commas. */
  public void put(Flag flag, List<String> items) throws BadValueException {
    put(flag, String.join(",", items));
    lists.put(flag, List.copyOf(items));
  }

  /** Checks and keeps the value of a former flag. This does not set its successor. */
  public void put(FormerFlag flag, String value) throws BadValueException {
    if (!(flag instanceof FormerFlag.Ignored)) {
      flag.kind().check(value);
    }
    former.put(flag, value);
  }

  /** The value of a former flag, if it was set. */
  public Optional<String> former(FormerFlag flag) {
    return Optional.ofNullable(former.get(flag));
  }

  public void remove(Flag flag) {
    set.remove(flag);
  }

  /** The items of a list. As in etcd, a flag that is set to an empty text has one empty item. */
  public List<String> list(Flag flag) {
    return isSet(flag) ? lists.getOrDefault(flag, List.of(text(flag).split(",", -1))) : List.of();
  }

  /**
   * Notes a TLS key of the configuration file that is not used, since it is outside its section.
   */
  public void ignore(String key) {
    ignoredKeys.add(key);
  }

  public List<String> ignoredKeys() {
    return List.copyOf(ignoredKeys);
  }

  /** Whether the flag was set, even if to its default or to an empty text. */
  public boolean isSet(Flag flag) {
    return set.containsKey(flag);
  }

  /** The values that were set, by the name of the flag with its dashes. */
  public Map<String, String> given() {
    Map<String, String> given = new LinkedHashMap<>();
    set.forEach((flag, value) -> given.put("--" + flag.key(), value));
    return given;
  }

  /** The value, or the default. As in etcd, an empty list of URLs means the default. */
  public String text(Flag flag) {
    String value = set.getOrDefault(flag, flag.defaultValue());
    return value.isEmpty() && flag.kind() == Flag.Kind.URLS ? flag.defaultValue() : value;
  }

  /** The value as a number, or the default. Users mean "no limit" by one above a long's range. */
  public long number(Flag flag) {
    if (flag.kind() == Flag.Kind.INT) {
      return GoNumbers.parse(text(flag), GoNumbers.BASE_BY_PREFIX);
    }
    long unsigned = GoNumbers.parseUnsigned(text(flag), GoNumbers.BASE_BY_PREFIX);
    return unsigned < 0 ? Long.MAX_VALUE : unsigned;
  }

  /** The value as a boolean, or the default. */
  public boolean isTrue(Flag flag) {
    return GoNumbers.parseBool(text(flag));
  }

  /** The value as a duration, or the default. */
  public Duration duration(Flag flag) {
    return GoDuration.parse(text(flag));
  }

  /** Like {@link #duration}, but a negative value means zero. */
  public Duration durationOrZero(Flag flag) {
    return duration(flag).isNegative() ? Duration.ZERO : duration(flag);
  }

  /** The value as URLs, or the default; may be empty. */
  public List<EtcdUrl> urls(Flag flag) {
    try {
      return text(flag).isEmpty() ? List.of() : EtcdUrl.parseList(text(flag));
    } catch (BadValueException e) {
      throw unchecked(flag, e);
    }
  }

  /** The feature gates that were set. */
  public Map<String, Boolean> gates() {
    try {
      return FeatureGates.parse(text(Flag.FEATURE_GATES));
    } catch (BadValueException e) {
      throw unchecked(Flag.FEATURE_GATES, e);
    }
  }

  /** The flags that were set to another value than their default, and have no effect. */
  public List<String> withoutEffect() {
    return set.keySet().stream()
        .filter(
            flag -> flag.support() == Flag.Support.WITHOUT_EFFECT && !flag.isDefault(text(flag)))
        .map(Flag::key)
        .toList();
  }

  private static IllegalStateException unchecked(Flag flag, BadValueException cause) {
    return new IllegalStateException("flag " + flag.key() + " was not checked", cause);
  }
}
