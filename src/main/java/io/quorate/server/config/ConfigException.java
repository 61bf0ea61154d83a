package io.quorate.server.config;

import io.quorate.node.config.StartException;

/**
 * The flags, variables or configuration file are invalid. The kind determines how the message is
 * printed, and the exit code.
 */
public final class ConfigException extends StartException {
  private static final long serialVersionUID = 1;

  /** The kind of the error. */
  public enum Kind {
    /** A malformed command line: prints the message and a usage hint. */
    USAGE(2),
    /** Prints the message alone. */
    PLAIN(2),
    /** Well-formed but contradictory values: logs the message at level warn. */
    VERIFY(1),
    /** A value that etcd refuses only while it starts: logs the message at level fatal. */
    START(1);

    private final int exitCode;

    Kind(int exitCode) {
      this.exitCode = exitCode;
    }

    /** The exit code of etcd for the same error. */
    public int exitCode() {
      return exitCode;
    }
  }

  private final Kind kind;

  /** An error of {@code kind} with a one-line {@code message}. */
  public ConfigException(Kind kind, String message) {
    super(message);
    this.kind = kind;
  }

  /** The kind of the error. */
  public Kind kind() {
    return kind;
  }

  public static ConfigException verify(String message) {
    return new ConfigException(Kind.VERIFY, message);
  }

  public static ConfigException start(String message) {
    return new ConfigException(Kind.START, message);
  }
}
