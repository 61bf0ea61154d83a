package io.quorate.tools.ctl.command;

import com.google.protobuf.ByteString;
import io.quorate.proto.etcd.Permission;
import io.quorate.tools.ctl.output.Output;
import io.quorate.tools.ctl.text.UserInput;
import java.util.List;

/** Prints the permissions of a role for people: first what it may read, then what it may write. */
final class PermissionText {
  private static final ByteString NO_END = ByteString.copyFrom(new byte[1]);

  private PermissionText() {}

  static void print(String role, List<Permission> permissions, Output to) {
    to.line("Role " + role);
    boolean isRoot = role.equals("root") && permissions.isEmpty();
    to.line("KV Read:");
    if (isRoot) {
      to.line("\t[, <open ended>");
    }
    print(permissions, Permission.Type.WRITE, to);
    to.line("KV Write:");
    if (isRoot) {
      to.line("\t[, <open ended>");
    }
    print(permissions, Permission.Type.READ, to);
  }

  /** Prints all permissions but those of one type. */
  private static void print(List<Permission> permissions, Permission.Type left, Output to) {
    for (Permission permission : permissions) {
      if (permission.getPermType() != left) {
        String key = UserInput.of(permission.getKey());
        ByteString end = permission.getRangeEnd();
        boolean isPrefix = !key.isEmpty() && KeyRange.prefix(key).end().equals(end);
        String text = end.isEmpty() ? key : range(key, end);
        to.line("\t" + text + (isPrefix ? " (prefix " + key + ")" : ""));
      }
    }
  }

  /** A range such as {@code [a, b)}. */
  static String range(String key, ByteString end) {
    return "[" + key + ", " + (end.equals(NO_END) ? "<open ended>" : UserInput.of(end) + ")");
  }
}
