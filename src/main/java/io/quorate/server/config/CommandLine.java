package io.quorate.server.config;

import io.quorate.base.BadValueException;
import io.quorate.base.GoText;
import io.quorate.flags.Flag;
import io.quorate.flags.FlagValues;
import io.quorate.flags.FormerFlag;
import io.quorate.server.config.ConfigException.Kind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The command line, parsed as by Go's flag package: one dash or two, {@code --flag=value} or {@code
 * --flag value}, and booleans without a value. The last value of a flag counts. An argument that is
 * not a flag is an error.
 */
public final class CommandLine {
  private final List<String> args;
  private final List<ConfigException> problems = new ArrayList<>();
  private final FlagValues values = new FlagValues();
  private boolean help;
  private int at;

  private CommandLine(List<String> args) {
    this.args = args;
  }

  /** Parses {@code args}. The error messages and their order are those of etcd. */
  public static CommandLine parse(List<String> args) throws ConfigException {
    CommandLine line = read(args);
    if (!line.problems.isEmpty()) {
      throw line.problems.get(0);
    }
    return line;
  }

  /** Parses all that is valid in {@code args}, and collects the {@link #problems}. */
  static CommandLine read(List<String> args) {
    CommandLine line = new CommandLine(args);
    while (!line.help && line.at < args.size()) {
      try {
        line.parseOne(args.get(line.at++));
      } catch (ConfigException e) {
        line.problems.add(e);
      }
    }
    return line;
  }

  List<ConfigException> problems() {
    return List.copyOf(problems);
  }

  /** The values that were set. */
  public FlagValues values() {
    return values;
  }

  /** Whether {@code --help} precedes any problem; flags after it are not parsed. */
  public boolean isHelp() {
    return help;
  }

  boolean isVersion() {
    return problems.isEmpty() && values.isTrue(Flag.VERSION);
  }

  private void parseOne(String arg) throws ConfigException {
    if (!isFlag(arg)) {
      throw stray(arg);
    }
    if (arg.equals("--")) {
      if (at < args.size() && isFlag(args.get(at))) {
        throw stray(args.get(at));
      }
      return;
    }
    String body = arg.substring(arg.charAt(1) == '-' ? 2 : 1);
    if (body.startsWith("-") || body.startsWith("=")) {
      throw usage("bad flag syntax: " + arg);
    }
    int equals = body.indexOf('=');
    String name = equals < 0 ? body : body.substring(0, equals);
    String attached = equals < 0 ? null : body.substring(equals + 1);
    Flag flag = Flag.find(name);
    FormerFlag former = FormerFlag.find(name);
    if (flag != null) {
      set(name, flag.kind(), attached, value -> values.put(flag, value));
    } else if (former != null) {
      set(name, former.kind(), attached, value -> values.put(former, value));
    } else if (name.equals("help") || name.equals("h")) {
      help = problems.isEmpty();
    } else {
      // The value of an unknown flag is not a second problem.
      if (attached == null && at < args.size() && !isFlag(args.get(at))) {
        at++;
      }
      throw usage("flag provided but not defined: -" + name);
    }
  }

  private static boolean isFlag(String arg) {
    return arg.length() > 1 && arg.charAt(0) == '-';
  }

  private interface Setter {
    void set(String value) throws BadValueException;
  }

  private void set(String name, Flag.Kind kind, @Nullable String attached, Setter setter)
      throws ConfigException {
    boolean isBool = kind == Flag.Kind.BOOL;
    String value = attached;
    if (value == null) {
      value = isBool ? "true" : nextValue(name);
    }
    try {
      setter.set(value);
    } catch (BadValueException e) {
      String what = isBool ? "invalid boolean value " : "invalid value ";
      String where = isBool ? " for -" : " for flag -";
      throw usage(what + GoText.quote(value) + where + name + ": " + e.getMessage());
    }
  }

  /** A flag that lacks its value must not consume {@code --dry-run}, and so start a member. */
  private String nextValue(String name) throws ConfigException {
    if (at == args.size() || args.get(at).matches("--?" + Flag.DRY_RUN.key() + "(=.*)?")) {
      throw usage("flag needs an argument: -" + name);
    }
    return args.get(at++);
  }

  private static ConfigException stray(String arg) {
    return ConfigException.verify(GoText.quote(arg) + " is not a valid flag");
  }

  private static ConfigException usage(String message) {
    return new ConfigException(Kind.USAGE, message);
  }
}
