package io.quorate.tools.ctl.command;

import com.google.protobuf.ByteString;
import io.quorate.base.GoNumbers;
import io.quorate.base.GoText;
import io.quorate.proto.etcd.Compare;
import io.quorate.proto.etcd.Compare.CompareResult;
import io.quorate.proto.etcd.Compare.CompareTarget;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import java.nio.charset.StandardCharsets;

/** Parses a comparison of {@code txn}, such as {@code mod("key") > "0"}. */
final class Comparison {
  private final String line;
  private String left;

  private Comparison(String line, String left) {
    this.line = line;
    this.left = left;
  }

  static Compare parse(String line) {
    int bracket = line.indexOf('(');
    if (bracket < 0) {
      throw invalid("malformed comparison: " + line);
    }
    return new Comparison(line, line.substring(bracket + 1)).compare(line.substring(0, bracket));
  }

  private Compare compare(String target) {
    byte[] key = quoted();
    if (!left.startsWith(")")) {
      throw malformed();
    }
    left = left.substring(1).stripLeading();
    int end = 0;
    while (end < left.length() && !Character.isWhitespace(left.charAt(end))) {
      end++;
    }
    String operator = left.substring(0, end);
    left = left.substring(end).stripLeading();
    byte[] value = quoted();
    Compare.Builder compare =
        Compare.newBuilder().setKey(ByteString.copyFrom(key)).setResult(result(operator));
    String number = new String(value, StandardCharsets.UTF_8);
    return switch (target) {
      case "ver", "version" ->
          compare.setTarget(CompareTarget.VERSION).setVersion(number(number, 10)).build();
      case "c", "create" ->
          compare.setTarget(CompareTarget.CREATE).setCreateRevision(number(number, 10)).build();
      case "m", "mod" ->
          compare.setTarget(CompareTarget.MOD).setModRevision(number(number, 10)).build();
      case "val", "value" ->
          compare.setTarget(CompareTarget.VALUE).setValue(ByteString.copyFrom(value)).build();
      case "lease" -> compare.setTarget(CompareTarget.LEASE).setLease(number(number, 10)).build();
      default ->
          throw invalid("malformed comparison: " + line + " (unknown target " + target + ")");
    };
  }

  private byte[] quoted() {
    int end = GoText.endOfQuoted(left);
    if (end == 0) {
      throw malformed();
    }
    try {
      byte[] text = GoText.unquote(left.substring(0, end));
      left = left.substring(end);
      return text;
    } catch (IllegalArgumentException e) {
      throw malformed();
    }
  }

  private CompareResult result(String operator) {
    return switch (operator) {
      case "=" -> CompareResult.EQUAL;
      case "!=" -> CompareResult.NOT_EQUAL;
      case ">" -> CompareResult.GREATER;
      case "<" -> CompareResult.LESS;
      default ->
          throw invalid("malformed comparison: " + line + " (unknown operator " + operator + ")");
    };
  }

  private long number(String text, int base) {
    try {
      return GoNumbers.parse(text, base);
    } catch (NumberFormatException e) {
      throw invalid("invalid txn compare request: " + line);
    }
  }

  private CommandException malformed() {
    return invalid(
        "malformed comparison: " + line + "; expected target(\"key\") operator \"value\"");
  }

  private static CommandException invalid(String why) {
    return new CommandException(Exit.INVALID_INPUT, why);
  }
}
