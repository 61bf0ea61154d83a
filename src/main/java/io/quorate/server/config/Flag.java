package io.quorate.server.config;

import io.quorate.base.BadValueException;
import io.quorate.base.GoText;
import io.quorate.net.urls.EtcdUrl;
import java.util.Set;

/**
 * A flag of etcd 3.7.3, or of Quorate only.
 *
 * @param name the name without dashes
 * @param kind the type of its value
 * @param defaultValue the default as text; may be empty
 * @param support how Quorate supports it
 */
public record Flag(String name, Kind kind, String defaultValue, Support support) {

  /** The type of a value. */
  public enum Kind {
    STRING,
    BOOL,
    UINT,
    UINT32,
    INT,
    DURATION,
    URLS,
    /** URLs, or an asterisk for any. */
    ORIGINS,
    STATE,
    /** Names and booleans of {@link FeatureGates}. */
    GATES,
    /** Stages of the removal of etcd's old store. */
    STAGES,
    /** What to do without discovery: only to exit. */
    FALLBACK;

    private static final Set<String> STAGE_NAMES =
        Set.of("write-only", "write-only-skip-check", "write-only-drop-data", "gone");

    /** Refuses the values that etcd refuses, with the same message. */
    public void check(String value) throws BadValueException {
      switch (this) {
        case BOOL -> FlagSyntax.parseBool(value);
        case UINT -> FlagSyntax.parseUnsigned(value);
        case UINT32 -> FlagSyntax.parseUnsigned32(value);
        case INT -> FlagSyntax.parseSigned(value);
        case DURATION -> checkDuration(value);
        case URLS -> {
          if (!value.isEmpty()) {
            EtcdUrl.parseList(value);
          }
        }
        case ORIGINS -> {
          if (!value.equals("*")) {
            EtcdUrl.parseList(value);
          }
        }
        case STATE -> {
          if (!value.equals("new") && !value.equals("existing")) {
            throw new BadValueException("invalid value");
          }
        }
        case GATES -> FeatureGates.parse(value);
        case STAGES -> checkStages(value);
        case FALLBACK -> {
          if (!value.equals("exit")) {
            throw new BadValueException(
                value.equals("proxy") ? "v2 proxy is deprecated" : "invalid value");
          }
        }
        case STRING -> {}
      }
    }

    private static void checkStages(String value) throws BadValueException {
      for (String stage : value.split(",", -1)) {
        if (!STAGE_NAMES.contains(stage)) {
          throw new BadValueException("invalid value " + GoText.quote(stage));
        }
      }
    }

    private static void checkDuration(String value) throws BadValueException {
      try {
        FlagSyntax.parseDuration(value);
      } catch (BadValueException e) {
        throw new BadValueException("parse error");
      }
    }
  }

  /** How Quorate supports a flag. */
  public enum Support {
    /** The flag works as in etcd. */
    SUPPORTED,
    /** The flag works, and etcd does not have it. */
    QUORATE_ONLY,
    /** Every valid value is accepted, and none changes what the member does. */
    WITHOUT_EFFECT,
    /** etcd accepts and ignores the flag, and so does Quorate. */
    IGNORED
  }

  /** Whether the flag is a boolean, so that it needs no value. */
  boolean isBool() {
    return kind == Kind.BOOL;
  }

  /** The environment variable that sets the flag. */
  String variable() {
    return Environment.VARIABLES.name(name);
  }

  /**
   * Whether {@code value}, which must have passed {@link Kind#check}, means the same as the
   * default.
   */
  boolean isDefault(String value) {
    if (value.equals(defaultValue)) {
      return true;
    }
    try {
      return switch (kind) {
        case BOOL -> FlagSyntax.parseBool(value) == FlagSyntax.parseBool(defaultValue);
        case UINT, UINT32, INT ->
            FlagSyntax.parseSigned(value) == FlagSyntax.parseSigned(defaultValue);
        case DURATION ->
            FlagSyntax.parseDuration(value).equals(FlagSyntax.parseDuration(defaultValue));
        case STRING, URLS, ORIGINS, STATE, GATES, STAGES, FALLBACK -> false;
      };
    } catch (BadValueException e) {
      return false;
    }
  }
}
