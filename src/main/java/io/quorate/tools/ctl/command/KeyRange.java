package io.quorate.tools.ctl.command;

import com.google.protobuf.ByteString;
import io.quorate.base.Bytes;
import io.quorate.client.Interval;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.ctl.flags.Flags;
import io.quorate.tools.ctl.text.UserInput;
import java.util.List;

/**
 * The keys of a command: one, a range, all with a prefix, or all from a key on.
 *
 * @param key the first key
 * @param end the first key after the range; empty for one key, one zero byte for no end
 */
record KeyRange(ByteString key, ByteString end) {
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  /** Reads the arguments {@code <key> [range_end]} with {@code --prefix} and {@code --from-key}. */
  static KeyRange of(Flags flags, List<String> arguments) {
    boolean isPrefix = flags.isSet("prefix");
    boolean isFromKey = flags.isSet("from-key");
    if (isPrefix && isFromKey) {
      throw CommandException.badArguments(
          "`--prefix` and `--from-key` cannot be set at the same time, choose one");
    }
    ByteString key = UserInput.bytes(arguments.get(0));
    if (arguments.size() > 1) {
      if (isPrefix || isFromKey) {
        throw CommandException.badArguments(
            "too many arguments, only accept one argument when `--prefix` or `--from-key` is set");
      }
      return new KeyRange(key, UserInput.bytes(arguments.get(1)));
    }
    if (isPrefix) {
      return prefix(arguments.get(0));
    }
    return isFromKey
        ? new KeyRange(key.isEmpty() ? ZERO : key, ZERO)
        : new KeyRange(key, ByteString.EMPTY);
  }

  /** All keys with a prefix; all keys if it is empty. */
  static KeyRange prefix(String prefix) {
    Interval all = Interval.prefix(UserInput.key(prefix));
    return new KeyRange(bytes(all.key()), bytes(all.end()));
  }

  private static ByteString bytes(Bytes bytes) {
    return ByteString.copyFrom(bytes.unsafeArray());
  }
}
