package io.quorate.tools.console;

import com.google.protobuf.ByteString;
import io.quorate.base.Bytes;
import io.quorate.base.RawText;
import io.quorate.base.SafeText;
import io.quorate.storage.values.ObjectKind;
import io.quorate.tools.values.Decoded;
import io.quorate.tools.values.Format;
import io.quorate.tools.values.Values;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A value as the console displays it. */
final class DisplayValue {
  private static final int TEXT_CHARS_MAX = 256 * 1024;
  private static final int PREVIEW_CHARS_MAX = 200;

  /** A guess, which is harmless where it is wrong: the user can reveal the value. */
  private static final Pattern SECRET_KEY =
      Pattern.compile("secret|passw|credential|token|private.?key", Pattern.CASE_INSENSITIVE);

  private final Bytes value;
  private final Decoded natural;
  private final boolean isSecret;

  DisplayValue(ByteString key, ByteString value) {
    this.value = Bytes.wrap(value.toByteArray());
    this.natural = Values.decode(this.value);
    this.isSecret =
        SECRET_KEY.matcher(key.toString(StandardCharsets.ISO_8859_1)).find()
            || ObjectKind.of(this.value).isSecret();
  }

  /** The format that a request asks for, if any. */
  static Optional<Format> format(Request request) {
    if (!request.has("format")) {
      return Optional.empty();
    }
    return Optional.of(
        Stream.of(Format.values())
            .filter(format -> name(format).equals(request.text("format")))
            .findFirst()
            .orElseThrow(() -> Request.bad("format is unknown")));
  }

  static String name(Format format) {
    return format.name().toLowerCase(Locale.ROOT);
  }

  /** Whether it is a secret that the request has not asked for. */
  boolean isHidden(Request request) {
    return isSecret && !request.isSet("reveal");
  }

  Decoded as(Optional<Format> wanted) {
    return wanted
        .filter(format -> format != natural.format())
        .map(format -> Values.decode(value, format))
        .orElse(natural);
  }

  private boolean isText() {
    return switch (natural.format()) {
      case JSON, YAML, TEXT -> true;
      default -> false;
    };
  }

  /** Whether a text field gives back the same bytes. It knows only one kind of line ending. */
  boolean isEditable() {
    String text = RawText.of(value.unsafeArray());
    String bare = text.replace("\r\n", "");
    boolean isMixed = text.contains("\r") && (bare.contains("\r") || bare.contains("\n"));
    return isText() && RawText.isUtf8(text) && !isMixed;
  }

  /** One short line. */
  String preview() {
    // A character has at most four bytes.
    Bytes begin = value.slice(0, Math.min(value.size(), 4 * PREVIEW_CHARS_MAX));
    String line = isText() ? Values.line(begin) : natural.description();
    return SafeText.truncate(line, PREVIEW_CHARS_MAX);
  }

  Json json(Request request) {
    Optional<Format> wanted = format(request);
    Format second = natural.format() == Format.JSON ? Format.YAML : Format.TEXT;
    Stream<Format> formats =
        Stream.of(natural.format(), second, Format.TEXT, Format.HEX).distinct();
    Json json =
        new Json()
            .integer("size", value.size())
            .text("kind", natural.description())
            .flag("secret", isSecret)
            .flag("hidden", isHidden(request))
            .labels("formats", formats.map(DisplayValue::name).toList())
            .flag("editable", isEditable());
    if (isHidden(request)) {
      return json;
    }
    Decoded decoded = as(wanted);
    String folded = ManagedFields.folded(decoded);
    String whole = request.isSet("unfold") ? decoded.text() : folded;
    String text = request.isSet("full") ? whole : SafeText.truncate(whole, TEXT_CHARS_MAX);
    return json.text("format", name(decoded.format()))
        .text("text", text)
        .flag("truncated", decoded.isCut() || text.length() < whole.length())
        .flag("foldable", !folded.equals(decoded.text()));
  }
}
