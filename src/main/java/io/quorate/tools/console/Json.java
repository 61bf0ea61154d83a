package io.quorate.tools.console;

import com.google.protobuf.ByteString;
import io.quorate.base.RawText;
import io.quorate.base.SafeText;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.proto.own.KeySummary;
import io.quorate.tools.inspect.KeyScan;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import tools.jackson.databind.json.JsonMapper;

/** An object for the page. Integers of 64 bits are strings, since JavaScript would round them. */
final class Json {
  private static final int SHOWN_BYTES_MAX = 1024;
  private static final Pattern INVISIBLE = Pattern.compile("[\\p{C}\\p{Z}\\x{fffd}&&[^ ]]");

  private final Map<String, Object> fields = new LinkedHashMap<>();

  /** Describes a key. */
  static Json of(KeySummary key) {
    Json json =
        new Json()
            .bytes("key", key.getKey())
            .integer("createRevision", key.getCreateRevision())
            .integer("modRevision", key.getModRevision())
            .integer("version", key.getVersion())
            .id("lease", key.getLease())
            .flag("deleted", key.getDeleted())
            .time(key.getUnixSeconds());
    return key.getValueBytes() < 0 ? json : json.integer("size", key.getValueBytes());
  }

  /** Describes a key, without its value. */
  static Json of(KeyValue kv) {
    return of(kv, kv.getValue().size());
  }

  /** Describes a key whose value was left out; {@code size} is -1 if it is unknown. */
  static Json of(KeyValue kv, long size) {
    return of(KeyScan.summary(kv, size));
  }

  /** Any bytes as one line of bounded length, in the notation that bytes.js shows and reads. */
  static String shown(ByteString bytes) {
    int size = Math.min(bytes.size(), SHOWN_BYTES_MAX);
    StringBuilder line = new StringBuilder();
    RawText.of(bytes.substring(0, size).toByteArray())
        .codePoints()
        .forEach(each -> line.append(shown(each)));
    return size < bytes.size() ? line + "…" : line.toString();
  }

  private static String shown(int codePoint) {
    String text = Character.toString(codePoint);
    if (INVISIBLE.matcher(text).matches()) {
      return HexFormat.of().withPrefix("\\x").formatHex(RawText.bytes(text));
    }
    return codePoint == '\\' ? "\\\\" : text;
  }

  static String base64(ByteString bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.toByteArray());
  }

  /** Adds a text as it is. */
  Json text(String name, String text) {
    return put(name, text);
  }

  /** Adds a text from the cluster, with its invisible characters escaped. */
  Json label(String name, String text) {
    return put(name, SafeText.escapeInvisible(text));
  }

  Json labels(String name, List<String> texts) {
    return put(name, texts.stream().map(SafeText::escapeInvisible).toList());
  }

  Json integer(String name, long value) {
    return put(name, Long.toString(value));
  }

  /** Adds the time of a revision in milliseconds, unless it is unknown. */
  Json time(long unixSeconds) {
    return unixSeconds == 0 ? this : integer("time", unixSeconds * 1000);
  }

  Json id(String name, long id) {
    return put(name, Long.toHexString(id));
  }

  /** Adds bytes both exactly and as text. */
  Json bytes(String name, ByteString bytes) {
    return object(name, ofBytes(bytes));
  }

  static Json ofBytes(ByteString bytes) {
    return new Json().text("b64", base64(bytes)).text("text", shown(bytes));
  }

  Json flag(String name, boolean value) {
    return put(name, value);
  }

  Json number(String name, int value) {
    return put(name, value);
  }

  Json number(String name, double value) {
    return put(name, finite(value));
  }

  /** Adds numbers, of which those that are not finite become null. */
  Json numbers(String name, List<Double> values) {
    return put(name, values.stream().map(Json::finite).toList());
  }

  private static Optional<Double> finite(double value) {
    return Optional.of(value).filter(Double::isFinite);
  }

  Json object(String name, Json value) {
    return put(name, value.fields);
  }

  Json objects(String name, List<Json> values) {
    return put(name, values.stream().map(each -> each.fields).toList());
  }

  private Json put(String name, Object value) {
    fields.put(name, value);
    return this;
  }

  /** The object in one line. */
  @Override
  public String toString() {
    return JsonMapper.shared().writeValueAsString(fields);
  }
}
