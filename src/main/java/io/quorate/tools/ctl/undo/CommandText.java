package io.quorate.tools.ctl.undo;

import io.quorate.base.Bytes;
import io.quorate.base.GoText;
import io.quorate.base.RawText;
import io.quorate.platform.process.ShellWords;
import io.quorate.tools.ctl.flags.Flag;
import io.quorate.tools.ctl.flags.Flags;
import io.quorate.tools.ctl.session.GlobalFlags;
import io.quorate.tools.revert.DeletionId;
import io.quorate.tools.revert.Remainder;
import io.quorate.tools.revert.RevertWriter;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;

/** The commands that a revert proposes, ready for a shell and without secrets. */
record CommandText(Flags flags, List<String> arguments, List<String> scope) {
  private static final Set<String> SECRETS = Set.of("password", "auth-jwt-token");

  /** Commands for the key, prefix or namespace of this run of {@code revert}. */
  static CommandText of(Flags flags, List<String> arguments) {
    return new CommandText(
        flags,
        arguments,
        flags.isGiven("namespace")
            ? List.of("--namespace=" + flags.text("namespace"))
            : flags.isSet("prefix") ? List.of("--prefix") : List.of());
  }

  /** Commands for {@code prefix}, which may be empty. */
  static CommandText under(Flags flags, Bytes prefix) {
    return prefix.isEmpty()
        ? new CommandText(flags, List.of(), List.of())
        : new CommandText(flags, List.of(RawText.of(prefix.unsafeArray())), List.of("--prefix"));
  }

  /** Previews the reversal of a deletion. */
  String revert(DeletionId id) {
    return preview("--deletion=" + id);
  }

  /** Previews the return of one key to its earlier value. */
  static String revert(Flags flags, Remainder.Single key) {
    return new CommandText(flags, List.of(RawText.of(key.key().unsafeArray())), List.of())
        .preview("--rev=" + key.revision(), "--exact");
  }

  private String preview(String... options) {
    return line(List.of(options), flag -> !flag.name().equals("write-out"));
  }

  /** Writes what a preview at revision {@code previewed} has shown. */
  String apply(List<String> point, long previewed, OptionalLong expectation) {
    List<String> words = new ArrayList<>(point);
    words.addAll(flags.isSet("all") ? List.of("--all") : List.of());
    words.add("--unchanged-since=" + previewed);
    expectation.ifPresent(writes -> words.add("--expect-writes=" + writes));
    words.addAll(given(List.of(BackupFlags.TARGET)));
    words.addAll(given(BackupFlags.OTHERS));
    words.addAll(given(List.of(RevertCommand.SETTLE)));
    String skip = RevertCommand.SKIP_ENCRYPTION_CHECK.name();
    words.addAll(flags.isSet(skip) ? List.of("--" + skip) : List.of());
    words.addAll(flags.isSet("exact") ? List.of("--exact", "--yes") : List.of("--yes"));
    return line(words);
  }

  /** Previews the same revert from the backup that {@code point} chooses. */
  String fromBackup(List<String> point) {
    List<String> words = new ArrayList<>(given(List.of(BackupFlags.TARGET)));
    given(BackupFlags.OTHERS).stream()
        .filter(flag -> !flag.startsWith("--backup-name=") && !flag.startsWith("--cluster-id="))
        .forEach(words::add);
    words.addAll(point);
    words.addAll(flags.isSet("exact") ? List.of("--exact") : List.of());
    return line(words);
  }

  /** Previews the reversal of a revert. */
  String undo(RevertWriter.Span span) {
    return line(List.of("--rev=" + span.before(), "--unchanged-since=" + span.after(), "--exact"));
  }

  private String line(List<String> options) {
    return line(options, flag -> true);
  }

  private String line(List<String> options, Predicate<Flag> isPassedOn) {
    List<String> words = new ArrayList<>(List.of("quorate", "ctl"));
    words.addAll(given(GlobalFlags.ALL.stream().filter(isPassedOn).toList()));
    words.add("revert");
    boolean isLikeFlag = arguments.stream().anyMatch(key -> key.startsWith("-"));
    if (!isLikeFlag) {
      words.addAll(arguments);
    }
    words.addAll(scope);
    words.addAll(options);
    if (isLikeFlag) {
      words.add("--");
      words.addAll(arguments);
    }
    return String.join(" ", words.stream().map(CommandText::quote).toList());
  }

  /** Those on the command line: a flag beside its variable would be refused. */
  private List<String> given(List<Flag> wanted) {
    List<String> words = new ArrayList<>();
    for (Flag flag : wanted) {
      String name = flag.name();
      if (flags.isOnCommandLine(name) && !SECRETS.contains(name)) {
        String value = flags.text(name);
        words.add("--" + name + "=" + (name.equals("user") ? value.split(":", 2)[0] : value));
      }
    }
    return words;
  }

  private static String quote(String word) {
    return word.codePoints().allMatch(GoText::isPrintable)
        ? ShellWords.quote(word)
        : "$'" + HexFormat.of().withPrefix("\\x").formatHex(RawText.bytes(word)) + "'";
  }
}
