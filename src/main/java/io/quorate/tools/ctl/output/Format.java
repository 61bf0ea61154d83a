package io.quorate.tools.ctl.output;

import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import java.util.Locale;

/** The output formats of {@code --write-out}. */
public enum Format {
  SIMPLE,
  FIELDS,
  JSON,
  PROTOBUF,
  TABLE;

  /**
   * Finds a format by its name.
   *
   * @throws CommandException if there is none
   */
  public static Format named(String name) {
    for (Format format : values()) {
      if (format.label().equals(name)) {
        return format;
      }
    }
    throw new CommandException(Exit.BAD_FEATURE, "unsupported output format");
  }

  /**
   * For a command that prints aligned columns or JSON: whether it is JSON.
   *
   * @throws CommandException if it is neither
   */
  public boolean isJsonInsteadOfColumns() {
    return switch (this) {
      case JSON -> true;
      case SIMPLE, TABLE -> false;
      case FIELDS, PROTOBUF -> throw unsupported();
    };
  }

  private String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** A command that has no output in this format. */
  CommandException unsupported() {
    return new CommandException(Exit.BAD_FEATURE, label() + " not supported as output format");
  }
}
