package io.quorate.tools.console;

import com.google.protobuf.ByteString;
import io.quorate.base.SafeText;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.tools.values.Decoded;
import io.quorate.tools.values.Format;
import io.quorate.tools.values.LineDiff;
import io.quorate.tools.values.LineDiff.Line;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** The difference of two values of a key. */
final class Difference {
  private static final int COMPARED_LINES_MAX = 100_000;
  private static final int SHOWN_LINES_MAX = 2_000;
  private static final int LINE_CHARS_MAX = 2_000;

  /** What a longer line keeps before its first change. */
  private static final int LEAD_CHARS = 80;

  private Difference() {}

  static Json of(KeyReader keys, Request request) {
    ByteString key = request.key();
    Optional<ByteString> from = value(keys, key, request.revision("from"));
    Optional<ByteString> to = value(keys, key, request.integer("to", 0));
    return of(
            request,
            from.orElse(ByteString.EMPTY),
            to.orElse(ByteString.EMPTY),
            DisplayValue.format(request))
        .flag("existsOnce", from.isPresent() != to.isPresent());
  }

  /** What writing {@code text} over the value of {@code modRevision} would change. */
  static Json preview(KeyReader keys, Request request) {
    ByteString key = request.key();
    ByteString from = value(keys, key, request.revision("modRevision")).orElse(ByteString.EMPTY);
    ByteString to = ByteString.copyFromUtf8(request.text("text"));
    Format before = new DisplayValue(key, from).as(Optional.empty()).format();
    boolean isAlike = before == new DisplayValue(key, to).as(Optional.empty()).format();
    return of(request, from, to, isAlike ? Optional.empty() : Optional.of(Format.TEXT))
        .flag("breaksJson", before == Format.JSON && !isAlike);
  }

  private static Json of(Request request, ByteString from, ByteString to, Optional<Format> format) {
    ByteString key = request.key();
    Optional<Format> wanted = format;
    DisplayValue older = new DisplayValue(key, from);
    DisplayValue newer = new DisplayValue(key, to);
    boolean isHidden = older.isHidden(request) || newer.isHidden(request);
    Json json = new Json().flag("hidden", isHidden).flag("same", from.equals(to));
    if (isHidden) {
      return add(json, List.of(), false);
    }
    Decoded a = older.as(wanted);
    Decoded b = newer.as(wanted);
    if (wanted.isEmpty() && !from.equals(to) && a.text().equals(b.text())) {
      // Decoding has hidden the difference, such as one in the spaces of JSON.
      wanted = Optional.of(older.isEditable() && newer.isEditable() ? Format.TEXT : Format.HEX);
      a = older.as(wanted);
      b = newer.as(wanted);
    }
    String foldedA = ManagedFields.folded(a);
    String foldedB = ManagedFields.folded(b);
    json.flag("foldable", !foldedA.equals(a.text()) || !foldedB.equals(b.text()));
    List<String> before = lines(request.isSet("unfold") ? a.text() : foldedA);
    List<String> after = lines(request.isSet("unfold") ? b.text() : foldedB);
    boolean isCut =
        a.isCut() || b.isCut() || Math.max(before.size(), after.size()) == COMPARED_LINES_MAX;
    json.text("format", DisplayValue.name((to.isEmpty() ? a : b).format()));
    return add(json, LineDiff.of(before, after), isCut);
  }

  private static Optional<ByteString> value(KeyReader keys, ByteString key, long revision) {
    return KeyReader.found(keys.read(key, revision)).map(KeyValue::getValue);
  }

  /** A line feed at the end begins an empty line, so that it makes a difference. */
  private static List<String> lines(String text) {
    return text.isEmpty() ? List.of() : (text + "\n").lines().limit(COMPARED_LINES_MAX).toList();
  }

  private static Json add(Json json, List<Line> all, boolean isInputCut) {
    List<Json> shown = new ArrayList<>();
    boolean isCut = isInputCut;
    int skipped = 0;
    for (int at = 0; at < all.size(); at++) {
      if (!LineDiff.isNearChange(all, at)) {
        skipped++;
      } else if (shown.size() + (skipped > 0 ? 2 : 1) > SHOWN_LINES_MAX) {
        isCut = true;
        break;
      } else {
        if (skipped > 0) {
          shown.add(new Json().text("op", "@").number("skipped", skipped));
          skipped = 0;
        }
        shown.add(line(all.get(at), counterpart(all, at)));
        isCut |= all.get(at).text().length() > LINE_CHARS_MAX;
      }
    }
    return json.number("added", (int) all.stream().filter(line -> line.op() == '+').count())
        .number("removed", (int) all.stream().filter(line -> line.op() == '-').count())
        .flag("truncated", isCut)
        .objects("lines", shown);
  }

  /** The text that replaces a removed line, or that an added one replaces; else its own. */
  private static String counterpart(List<Line> all, int at) {
    int first = at;
    while (first > 0 && all.get(at).op() != ' ' && all.get(first - 1).op() != ' ') {
      first--;
    }
    List<Line> hunk =
        all.subList(first, all.size()).stream()
            .limit(2L * SHOWN_LINES_MAX)
            .takeWhile(line -> line.op() != ' ')
            .toList();
    char op = all.get(at).op();
    return hunk.stream()
        .filter(line -> line.op() != op)
        .skip(all.subList(first, at).stream().filter(line -> line.op() == op).count())
        .findFirst()
        .orElse(all.get(at))
        .text();
  }

  private static Json line(Line line, String counterpart) {
    Json json = new Json().text("op", String.valueOf(line.op()));
    if (line.op() != '+') {
      json.number("from", line.from() + 1);
    }
    if (line.op() != '-') {
      json.number("to", line.to() + 1);
    }
    String text = line.text();
    int same = Math.max(0, Arrays.mismatch(text.toCharArray(), counterpart.toCharArray()));
    if (Math.max(text.length(), counterpart.length()) > LINE_CHARS_MAX && same > 2 * LEAD_CHARS) {
      text = "…" + text.substring(text.offsetByCodePoints(same, -LEAD_CHARS));
    }
    return json.text("text", SafeText.truncate(text, LINE_CHARS_MAX));
  }
}
