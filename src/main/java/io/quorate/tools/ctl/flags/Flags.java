package io.quorate.tools.ctl.flags;

import io.quorate.base.Bytes;
import io.quorate.base.GoDuration;
import io.quorate.base.GoNumbers;
import io.quorate.base.GoText;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.ctl.text.UserInput;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The flags that a command takes, and their values. */
public final class Flags {
  private final Map<String, Flag> defined = new TreeMap<>();
  private final Map<String, String> given = new HashMap<>();
  private Set<String> parsed = Set.of();
  private int beforeDash = -1;

  /** Defines flags. */
  public Flags(Collection<Flag> flags) {
    add(flags);
  }

  /** Defines more flags. */
  public void add(Collection<Flag> flags) {
    flags.forEach(flag -> defined.putIfAbsent(flag.name(), flag));
  }

  /** The definitions, by name. */
  public Collection<Flag> defined() {
    return defined.values();
  }

  /** Whether {@code argument}, which begins with a dash, takes the next argument as its value. */
  public boolean takesNext(String argument) {
    if (argument.contains("=")) {
      return false;
    }
    if (argument.startsWith("--")) {
      Flag flag = defined.get(argument.substring(2));
      return flag == null || flag.kind() != Flag.Kind.SWITCH;
    }
    Flag flag = argument.length() == 2 ? byLetter(argument.charAt(1)) : null;
    return argument.length() == 2 && (flag == null || flag.kind() != Flag.Kind.SWITCH);
  }

  private @Nullable Flag byLetter(char letter) {
    for (Flag flag : defined.values()) {
      if (flag.letter().length() == 1 && flag.letter().charAt(0) == letter) {
        return flag;
      }
    }
    return null;
  }

  /**
   * Reads all flags, which may stand before, between and after other arguments, up to {@code --}.
   *
   * @return the other arguments
   * @throws CommandException with the text of {@code pflag}
   */
  public List<String> parse(List<String> arguments) {
    List<String> others = new ArrayList<>();
    for (int at = 0; at < arguments.size(); ) {
      String argument = arguments.get(at++);
      if (argument.equals("--")) {
        beforeDash = others.size();
        others.addAll(arguments.subList(at, arguments.size()));
        break;
      }
      if (argument.startsWith("--")) {
        at = parseLong(argument, arguments, at);
      } else if (argument.startsWith("-") && argument.length() > 1) {
        at = parseLetters(argument.substring(1), arguments, at);
      } else {
        others.add(argument);
      }
    }
    parsed = Set.copyOf(given.keySet());
    return others;
  }

  /** How many of the other arguments precede {@code --}; -1 without it. */
  public int argumentsBeforeDash() {
    return beforeDash;
  }

  private int parseLong(String argument, List<String> arguments, int next) {
    String name = argument.substring(2);
    if (name.startsWith("-") || name.startsWith("=")) {
      throw refused("bad flag syntax: " + argument);
    }
    int equals = name.indexOf('=');
    Flag flag = defined.get(equals < 0 ? name : name.substring(0, equals));
    if (flag == null) {
      throw refused("unknown flag: --" + (equals < 0 ? name : name.substring(0, equals)));
    }
    if (equals >= 0) {
      set(flag, name.substring(equals + 1));
    } else if (flag.kind() == Flag.Kind.SWITCH) {
      set(flag, "true");
    } else if (next < arguments.size()) {
      set(flag, arguments.get(next));
      return next + 1;
    } else {
      throw refused("flag needs an argument: --" + name);
    }
    return next;
  }

  /** Reads {@code -i}, {@code -wjson}, {@code -w=json}, {@code -w json}, or several letters. */
  private int parseLetters(String letters, List<String> arguments, int next) {
    for (int at = 0; at < letters.length(); at++) {
      Flag flag = byLetter(letters.charAt(at));
      String which = "'" + letters.charAt(at) + "' in -" + letters.substring(at);
      if (flag == null) {
        throw refused("unknown shorthand flag: " + which);
      }
      String rest = letters.substring(at + 1);
      if (rest.length() > 1 && rest.startsWith("=")) {
        set(flag, rest.substring(1));
        return next;
      }
      if (flag.kind() == Flag.Kind.SWITCH) {
        set(flag, "true");
      } else if (!rest.isEmpty()) {
        set(flag, rest);
        return next;
      } else if (next < arguments.size()) {
        set(flag, arguments.get(next));
        return next + 1;
      } else {
        throw refused("flag needs an argument: " + which);
      }
    }
    return next;
  }

  /** Sets a flag; throws a {@link CommandException} if the value is wrong. */
  void set(Flag flag, String value) {
    try {
      flag.check(value);
    } catch (NumberFormatException e) {
      throw refused(
          "invalid argument %s for \"%s\" flag: %s"
              .formatted(GoText.quote(value), flag.label(), e.getMessage()));
    }
    boolean isRepeated = flag.kind() == Flag.Kind.LIST && given.containsKey(flag.name());
    given.put(flag.name(), isRepeated ? given.get(flag.name()) + "," + value : value);
  }

  private static CommandException refused(String why) {
    return new CommandException(Exit.ERROR, why);
  }

  /** Whether the flag was given, or a variable for it. */
  public boolean isGiven(String name) {
    return given.containsKey(name);
  }

  /** Whether the flag was given, and not by a variable. */
  public boolean isOnCommandLine(String name) {
    return parsed.contains(name);
  }

  /** The value of a text, or of any other flag as it was given; refused unless it is UTF-8. */
  public String text(String name) {
    return UserInput.text("--" + name, typed(name));
  }

  /** Those of {@code wanted} that were given, each as {@code --name=value}. */
  public List<String> asArguments(List<Flag> wanted) {
    return wanted.stream()
        .map(Flag::name)
        .filter(this::isGiven)
        .map(name -> "--" + name + "=" + text(name))
        .toList();
  }

  /** The value of a text that is a key. */
  public Bytes bytes(String name) {
    return UserInput.key(typed(name));
  }

  /** The value of a text that is a path; refused if it would name another file. */
  public String file(String name) {
    return UserInput.path("--" + name, typed(name)).toString();
  }

  private String typed(String name) {
    String value = given.get(name);
    return value != null ? value : flag(name).initial();
  }

  /** The value of a truth value. */
  public boolean isSet(String name) {
    return GoNumbers.parseBool(text(name));
  }

  /** The value of a number. */
  public long number(String name) {
    return GoNumbers.parse(text(name), GoNumbers.BASE_BY_PREFIX);
  }

  /** The value of a duration. */
  public Duration duration(String name) {
    return GoDuration.parse(text(name));
  }

  /** The values of a list, without blanks around them. */
  public List<String> list(String name) {
    return Arrays.stream(text(name).split(",", -1)).map(String::strip).toList();
  }

  private Flag flag(String name) {
    Flag flag = defined.get(name);
    if (flag == null) {
      throw new IllegalArgumentException("no flag --" + name);
    }
    return flag;
  }
}
