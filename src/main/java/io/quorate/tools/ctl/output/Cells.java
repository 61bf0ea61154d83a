package io.quorate.tools.ctl.output;

import com.google.protobuf.ByteString;
import io.quorate.base.Bytes;
import io.quorate.base.GoDuration;
import io.quorate.base.HumanBytes;
import io.quorate.tools.inspect.TimeText;
import io.quorate.tools.values.Values;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;

/**
 * The texts in {@link Columns}. None of them has a character that a terminal would interpret.
 *
 * @param isHex whether all bytes of keys and values are escaped
 */
public record Cells(boolean isHex) {
  /** What is absent or unknown. */
  public static final String NONE = "-";

  /** A key, a prefix or a value. */
  public String bytes(ByteString bytes) {
    return isHex ? HexFormat.of().withPrefix("\\x").formatHex(bytes.toByteArray()) : name(bytes);
  }

  /** A name that a client or a member has chosen. */
  public static String name(ByteString name) {
    return Values.line(Bytes.wrap(name.toByteArray()));
  }

  /** A size; negative if it is unknown. */
  public static String size(long bytes) {
    return bytes < 0 ? NONE : HumanBytes.of(bytes);
  }

  /** The id of a lease, as {@code lease} takes it. */
  public static String lease(long id) {
    return id == 0 ? NONE : Long.toHexString(id);
  }

  /** The time of a revision; 0 if it is not known. */
  public static String time(long unixSeconds) {
    return unixSeconds == 0 ? "unknown" : TimeText.of(unixSeconds);
  }

  /** A duration. */
  public static String millis(long millis) {
    return GoDuration.format(TimeUnit.MILLISECONDS.toNanos(millis));
  }
}
