package io.quorate.tools.ctl.command;

import io.quorate.tools.ctl.flags.Flag;
import io.quorate.tools.ctl.session.Command;
import io.quorate.tools.ctl.session.GlobalFlags;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Writes completion scripts for shells. They contain all commands and flags, so that completion
 * starts no JVM. They also serve a link to the program that is called {@code etcdctl}.
 */
final class Completion {
  /** The values of flags that take one of a few. */
  private static final Map<String, String> VALUES =
      new TreeMap<>(
          Map.of(
              "--write-out", "fields json protobuf simple table",
              "-w", "fields json protobuf simple table",
              "--consistency", "l s",
              "--order", "ASCEND DESCEND",
              "--sort-by", "CREATE KEY MODIFY VALUE VERSION",
              "--load", "s m l xl"));

  private static final String BASH =
      """
      # Completes the commands and flags of quorate ctl.
      _quorate_ctl() {
        local at path='' words=''
        [ "${COMP_WORDS[0]##*/}" != etcdctl ] || path=/ctl
        for ((at = 1; at < COMP_CWORD; at++)); do
          case "$path/${COMP_WORDS[at]}" in
            %s) path="$path/${COMP_WORDS[at]}" ;;
          esac
        done
        case "$path" in
          '') words=ctl ;;
      %s    esac
        case "${COMP_WORDS[COMP_CWORD - 1]}" in
      %s    esac
        COMPREPLY=($(compgen -W "$words" -- "${COMP_WORDS[COMP_CWORD]}"))
      }
      complete -o default -F _quorate_ctl quorate etcdctl
      """;

  private static final String ZSH =
      "autoload -U +X compinit bashcompinit\ncompinit\nbashcompinit\n";

  private static final String FISH =
      """
      # Completes the commands and flags of quorate ctl.
      function __quorate_ctl
          set -l words (commandline -opc)
          set -l path ''
          string match -qr 'etcdctl$' -- $words[1]; and set path /ctl
          for word in $words[2..]
              switch "$path/$word"
                  case %s
                      set path "$path/$word"
              end
          end
          switch "$words[-1]"
      %s    end
          switch "$path"
              case ''
                  printf '%%s\\n' ctl
      %s    end
      end
      complete -c quorate -a '(__quorate_ctl)'
      complete -c etcdctl -a '(__quorate_ctl)'
      """;

  private final Map<String, List<String>> words = new TreeMap<>();

  private Completion() {
    add("/ctl", Commands.root(), List.of());
  }

  private void add(String path, Command command, List<Flag> inherited) {
    List<Flag> flags = new ArrayList<>(inherited);
    flags.addAll(command.flags());
    List<String> all = new ArrayList<>(command.group().names());
    // The global flags fit everywhere, but would hide the few of the command itself.
    flags.stream()
        .filter(flag -> path.equals("/ctl") || !GlobalFlags.ALL.contains(flag))
        .forEach(flag -> all.add("--" + flag.name()));
    words.put(path, all);
    command.group().all().forEach(below -> add(path + "/" + below.name(), below, flags));
  }

  /** The script for bash, or with {@code isZsh} the same for zsh. */
  static String bash(boolean isZsh) {
    Completion all = new Completion();
    String script =
        BASH.formatted(
            String.join(" | ", all.words.keySet()),
            all.cases("    %s) words='%s' ;;\n"),
            values("    %s) words='%s' ;;\n"));
    return isZsh ? ZSH + script : script;
  }

  /** The script for fish. */
  static String fish() {
    Completion all = new Completion();
    String line = "        case %s\n            printf '%%s\\n' %s\n";
    return FISH.formatted(
        String.join(" ", all.words.keySet()),
        values(line + "            return\n"),
        all.cases(line));
  }

  private String cases(String format) {
    return words.entrySet().stream()
        .map(entry -> format.formatted(entry.getKey(), String.join(" ", entry.getValue())))
        .collect(Collectors.joining());
  }

  private static String values(String format) {
    return VALUES.entrySet().stream()
        .map(entry -> format.formatted(entry.getKey(), entry.getValue()))
        .collect(Collectors.joining());
  }
}
