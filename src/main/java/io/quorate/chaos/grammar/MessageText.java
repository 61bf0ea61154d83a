package io.quorate.chaos.grammar;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import java.util.regex.Pattern;

/** Messages as one line, in which a run of equal bytes is counted: {@code k{500}}. */
final class MessageText {
  private static final Pattern RUN = Pattern.compile("([a-z])\\1{15,}+");

  private MessageText() {}

  static String of(Message message) {
    String text = TextFormat.printer().emittingSingleLine(true).printToString(message).strip();
    return RUN.matcher(text).replaceAll(run -> run.group(1) + "{" + run.group().length() + "}");
  }
}
