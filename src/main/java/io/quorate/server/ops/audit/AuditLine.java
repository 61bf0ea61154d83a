package io.quorate.server.ops.audit;

import com.google.protobuf.ByteString;
import io.quorate.base.GoText;
import io.quorate.base.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Instant;
import java.time.temporal.ChronoField;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/**
 * The line of a call in the audit log, a JSON object. Writes for which it has no room continue in
 * further lines. Not thread-safe.
 */
final class AuditLine {
  /** Longer keys and names are cut, and end in {@link #CUT}. */
  static final int TEXT_BYTES_MAX = 1024;

  /** From this length on, a line takes no further operation. */
  static final int CHARS_MAX = 64 * 1024;

  /** Nothing else is escaped to a backslash and a full stop. */
  private static final String CUT = "\\\\...";

  /** The heap that an operation takes besides its keys. */
  private static final int OPERATION_BYTES = 100;

  /** An upper bound of the text of an operation besides its keys. */
  private static final int OPERATION_CHARS_MAX = 256;

  /** The characters of an escaped byte. */
  private static final int ESCAPE_CHARS_MAX = 5;

  private static final int CHARS_USUAL = 384;
  private static final int MILLION = 1_000_000;

  /**
   * @param text the time up to its fraction
   */
  private record Second(long epochSecond, String text) {}

  private static volatile Second lastSecond = new Second(Long.MIN_VALUE, "");

  private final StringBuilder json = new StringBuilder(CHARS_USUAL);
  private final List<Operation> writes = new ArrayList<>(0);
  private final List<Operation> reads = new ArrayList<>(0);

  /** A line whose time is {@code now}, in the form of the member's log. */
  AuditLine(Instant now) {
    json.append("{\"ts\":\"").append(secondOf(now));
    // The leading 1 keeps the zeros, and then becomes the point.
    int point = json.length();
    json.append(MILLION + now.get(ChronoField.MICRO_OF_SECOND)).append("Z\"").setCharAt(point, '.');
  }

  private AuditLine(String head) {
    json.append(head);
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
    (operation.isWrite() ? writes : reads).add(operation);
    return this;
  }

  /** Whether the line has operations, and each of them is within one of {@code prefixes}. */
  boolean isWithin(List<ByteString> prefixes) {
    return !prefixes.isEmpty()
        && !(writes.isEmpty() && reads.isEmpty())
        && Stream.concat(writes.stream(), reads.stream())
            .allMatch(each -> prefixes.stream().anyMatch(each::isWithin));
  }

  /** Ends the line, and counts the operations for which it has no room. */
  byte[] finish() {
    return end(list("writes", writes, CHARS_MAX).size());
  }

  /**
   * Ends the line, and continues its writes in further ones. Their text is made only when they are
   * written, since it can be five times as large as the request.
   */
  List<AuditFile.Line> finishWithAllWrites() {
    int headChars = json.length();
    List<Operation> rest = list("writes", writes, CHARS_MAX);
    if (rest.isEmpty()) {
      return List.of(AuditFile.Line.of(end(0)));
    }
    String head = json.substring(0, headChars);
    List<AuditFile.Line> lines = new ArrayList<>(List.of(AuditFile.Line.of(end(0))));
    for (int at = 0; at < rest.size(); ) {
      List<Operation> listed = new ArrayList<>();
      int heapBytes = 0;
      for (int chars = head.length();
          at < rest.size() && (listed.isEmpty() || chars < CHARS_MAX);
          at++) {
        Operation next = rest.get(at);
        listed.add(next);
        heapBytes += OPERATION_BYTES + next.key().size() + next.rangeEnd().size();
        chars += OPERATION_CHARS_MAX + charsMax(next.key()) + charsMax(next.rangeEnd());
      }
      int part = lines.size() + 1;
      lines.add(new AuditFile.Line(heapBytes, () -> continuation(head, part, listed)));
    }
    return lines;
  }

  private static int charsMax(ByteString key) {
    return ESCAPE_CHARS_MAX * Math.min(key.size(), TEXT_BYTES_MAX);
  }

  private static byte[] continuation(String head, int part, List<Operation> writes) {
    AuditLine line = new AuditLine(head).number("part", part);
    line.list("writes", writes, Integer.MAX_VALUE);
    return line.end(0);
  }

  private byte[] end(int omittedWrites) {
    int omitted = omittedWrites + list("reads", reads, CHARS_MAX).size();
    if (omitted > 0) {
      number("omitted", omitted);
    }
    return json.append("}\n").toString().getBytes(StandardCharsets.UTF_8);
  }

  /** Returns the operations for which there was no room. */
  private List<Operation> list(String name, List<Operation> all, int charsMax) {
    int listed = 0;
    for (; listed < all.size() && json.length() < charsMax; listed++) {
      (listed == 0 ? name(name) : json).append(listed == 0 ? '[' : ',');
      append(all.get(listed));
    }
    json.append(listed > 0 ? "]" : "");
    return all.subList(listed, all.size());
  }

  private void append(Operation each) {
    json.append("{\"op\":\"").append(each.name()).append('"');
    text("key", each.key()).text("range_end", each.rangeEnd()).id("lease", each.lease());
    if (each.isWrite() && each.key().size() > TEXT_BYTES_MAX) {
      MessageDigest digest = Sha256.create();
      digest.update(each.key().asReadOnlyByteBuffer());
      word("key_sha256", HexFormat.of().formatHex(digest.digest()));
    }
    if (each.deleted() > 0) {
      number("deleted", each.deleted());
    }
    json.append('}');
  }
}
