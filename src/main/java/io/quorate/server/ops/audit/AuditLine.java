package io.quorate.server.ops.audit;

import com.google.protobuf.ByteString;
import io.quorate.base.GoText;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoField;
import java.util.ArrayList;
import java.util.List;

/** One line of the audit log, a JSON object. Not thread-safe. */
final class AuditLine {
  /** Longer keys and names are cut, and end in {@link #CUT}. */
  static final int TEXT_BYTES_MAX = 1024;

  /** From this length on, further operations are only counted. */
  static final int CHARS_MAX = 64 * 1024;

  /** Nothing else is escaped to a backslash and a full stop. */
  private static final String CUT = "\\\\...";

  private static final int CHARS_USUAL = 384;
  private static final int MILLION = 1_000_000;

  /**
   * @param text the time up to its fraction
   */
  private record Second(long epochSecond, String text) {}

  private static volatile Second lastSecond = new Second(Long.MIN_VALUE, "");

  private final StringBuilder json = new StringBuilder(CHARS_USUAL);
  private final List<Operation> operations = new ArrayList<>(2);

  /** A line whose time is {@code now}, in the form of the member's log. */
  AuditLine(Instant now) {
    json.append("{\"ts\":\"").append(secondOf(now));
    // The leading 1 keeps the zeros, and then becomes the point.
    int point = json.length();
    json.append(MILLION + now.get(ChronoField.MICRO_OF_SECOND)).append("Z\"").setCharAt(point, '.');
  }

  private static String secondOf(Instant now) {
    Second second = lastSecond;
    if (second.epochSecond() != now.getEpochSecond()) {
      String text = Instant.ofEpochSecond(now.getEpochSecond()).toString();
      second = new Second(now.getEpochSecond(), text.replace("Z", ""));
      lastSecond = second;
    }
    return second.text();
  }

  AuditLine number(String name, long value) {
    name(name).append(value);
    return this;
  }

  AuditLine flag(String name, boolean value) {
    name(name).append(value);
    return this;
  }

  /** Adds the ID of a lease or a member unless it is 0, in hexadecimal as the tools print it. */
  AuditLine id(String name, long id) {
    return id == 0 ? this : word(name, Long.toHexString(id));
  }

  /** Adds a text of the member's own, which needs no escapes. */
  AuditLine word(String name, String word) {
    name(name).append('"').append(word).append('"');
    return this;
  }

  /** Adds a text of a client, unless it is empty. */
  AuditLine text(String name, String text) {
    return text.isEmpty() ? this : text(name, ByteString.copyFromUtf8(text));
  }

  /**
   * Adds bytes of a client, unless there are none. They are escaped as in a string of Go first, so
   * that they are exact and still harmless after a program has decoded the JSON.
   */
  AuditLine text(String name, ByteString bytes) {
    if (bytes.isEmpty()) {
      return this;
    }
    ByteString kept = bytes.substring(0, Math.min(bytes.size(), TEXT_BYTES_MAX));
    name(name).append('"').append(escaped(kept));
    json.append(kept.size() < bytes.size() ? CUT : "").append('"');
    return this;
  }

  private static String escaped(ByteString bytes) {
    String plain = bytes.toString(StandardCharsets.ISO_8859_1);
    for (int i = 0; i < plain.length(); i++) {
      char c = plain.charAt(i);
      if (c < ' ' || c > '~' || c == '"' || c == '\\') {
        String quoted = GoText.quote(bytes.toByteArray());
        return quoted.substring(1, quoted.length() - 1).replace("\\", "\\\\").replace("\"", "\\\"");
      }
    }
    return plain;
  }

  private StringBuilder name(String name) {
    return json.append(",\"").append(name).append("\":");
  }

  AuditLine add(Operation operation) {
    operations.add(operation);
    return this;
  }

  /** Whether the line has operations, and each of them is within one of {@code prefixes}. */
  boolean isWithin(List<ByteString> prefixes) {
    return !prefixes.isEmpty()
        && !operations.isEmpty()
        && operations.stream().allMatch(each -> prefixes.stream().anyMatch(each::isWithin));
  }

  /** Ends the line. The writes come first, so that no number of reads can displace them. */
  byte[] finish() {
    int omitted = list("writes", true) + list("reads", false);
    if (omitted > 0) {
      number("omitted", omitted);
    }
    return json.append("}\n").toString().getBytes(StandardCharsets.UTF_8);
  }

  /** Returns the number of operations for which there was no room. */
  private int list(String name, boolean writes) {
    int listed = 0;
    int omitted = 0;
    for (Operation each : operations) {
      if (each.isWrite() != writes) {
        continue;
      }
      if (json.length() >= CHARS_MAX) {
        omitted++;
        continue;
      }
      (listed++ == 0 ? name(name).append('[') : json.append(',')).append("{\"op\":\"");
      json.append(each.name()).append('"');
      text("key", each.key()).text("range_end", each.rangeEnd()).id("lease", each.lease());
      if (each.deleted() > 0) {
        number("deleted", each.deleted());
      }
      json.append('}');
    }
    json.append(listed > 0 ? "]" : "");
    return omitted;
  }
}
