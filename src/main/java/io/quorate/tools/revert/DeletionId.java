package io.quorate.tools.revert;

import io.quorate.base.GoText;
import io.quorate.tools.inspect.BadPointException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names a {@link Deletion} by the revisions at which its first and its last request began. One
 * revision would not do: later turnover can show that the first key was routine, and split it off.
 */
public record DeletionId(long first, long last, boolean isRoutine) {
  private static final Pattern FORMAT = Pattern.compile("([0-9]{1,18})(?:-([0-9]{1,18}))?(r?)");

  /**
   * Reads the result of {@link #toString}.
   *
   * @throws BadPointException for anything else
   */
  public static DeletionId parse(String text) {
    Matcher parts = FORMAT.matcher(text);
    if (!parts.matches()) {
      throw unknown(GoText.quote(text));
    }
    long first = Long.parseLong(parts.group(1));
    return new DeletionId(
        first,
        parts.group(2) == null ? first : Long.parseLong(parts.group(2)),
        !parts.group(3).isEmpty());
  }

  static BadPointException unknown(String id) {
    return new BadPointException(
        Advice.COPY_DELETION.after("the history has no deletion " + id + " here;"));
  }

  @Override
  public String toString() {
    return first + (last == first ? "" : "-" + last) + (isRoutine ? "r" : "");
  }
}
