package io.quorate.tools.ctl.text;

import com.google.protobuf.ByteString;
import io.quorate.base.Bytes;
import io.quorate.base.RawText;
import io.quorate.platform.process.PlatformText;
import io.quorate.tools.cli.CommandException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Converts what was typed, a {@link RawText}, for its use. Keys and values take any bytes. Names,
 * passwords and paths cannot, and are refused instead of changed.
 */
public final class UserInput {
  private UserInput() {}

  /** A key or value for the Java client. */
  public static Bytes key(String typed) {
    return Bytes.wrap(RawText.bytes(typed));
  }

  /** A key or value for a request. */
  public static ByteString bytes(String typed) {
    return ByteString.copyFrom(RawText.bytes(typed));
  }

  /** The text that prints as these bytes. */
  public static String of(ByteString bytes) {
    return RawText.of(bytes.toByteArray());
  }

  /** A text for a string of the API, which must be UTF-8. */
  public static String text(String what, String typed) {
    if (!RawText.isUtf8(typed)) {
      throw CommandException.badArguments(what + " is not valid UTF-8");
    }
    return typed;
  }

  /** An argument or variable for another program. */
  public static String word(String what, String typed) {
    refuse(PlatformText.refusal(what, text(what, typed)));
    return typed;
  }

  /** The path of a file. */
  public static Path path(String what, String typed) {
    Path path = Path.of(word(what, typed));
    if (!typed.isEmpty() && !path.isAbsolute()) {
      refuse(PlatformText.refusalOfWorkingDir());
    }
    return path;
  }

  private static void refuse(Optional<String> refusal) {
    if (refusal.isPresent()) {
      throw CommandException.badArguments(refusal.get());
    }
  }
}
