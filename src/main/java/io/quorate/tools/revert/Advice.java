package io.quorate.tools.revert;

/** The ends of messages that name a flag of {@code ctl}, for which the console has a control. */
public enum Advice {
  NAMESPACE_FILTER("give --namespace.", "use the field Namespace."),
  SHOW_ROUTINE("(see --all).", "(select \"Show routine deletions\")."),
  EARLIER_END("give an earlier --until, or a prefix.", "enter an earlier Until, or a Prefix."),
  COPY_DELETION("copy a command from \"undo list --all\"", "choose one on the Undo page"),
  LIST_ROUTINE("see \"undo list --all\"", "select \"Show routine deletions\" on the Undo page"),
  LIST("see \"undo list\"", "see the Undo page"),
  CHECK_SCOPE("check the key, --prefix and the time", "check the prefix and the time"),
  EXACT("only with --exact", "only if you select the option to overwrite keys"),
  WHOLE_NAMESPACE("revert it with --namespace", "undo its deletion on the Undo page");

  private final String ofCommand;
  private final String ofConsole;

  Advice(String ofCommand, String ofConsole) {
    this.ofCommand = ofCommand;
    this.ofConsole = ofConsole;
  }

  /** Returns {@code message} as the console shows it. Only its end changes, never a user's key. */
  public static String forConsole(String message) {
    for (Advice each : values()) {
      if (message.endsWith(each.ofCommand)) {
        return message.substring(0, message.length() - each.ofCommand.length()) + each.ofConsole;
      }
    }
    return message;
  }

  /** Returns a message that ends with this advice. */
  String after(String beginning) {
    return beginning + " " + ofCommand;
  }
}
