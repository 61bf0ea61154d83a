package io.quorate.tools.values;

import io.quorate.base.Bytes;
import io.quorate.base.GoText;
import io.quorate.base.RawText;
import io.quorate.tools.values.KubernetesTypes.Field;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An object that the API server of Kubernetes has stored in protobuf. A field that the table lacks,
 * or that does not have its type, appears under its number.
 *
 * @param type the API version and the kind
 * @param fields the tree that the object has in JSON
 */
record KubernetesObject(String type, Map<String, Object> fields) {
  /** Messages that lie deeper are shown in Base64. Those of Kubernetes reach half of it. */
  static final int DEPTH_MAX = 32;

  static final Bytes MAGIC = Bytes.utf8("k8s\0");
  private static final Pattern TYPE = Pattern.compile("[\\w./-]{1,320} \\w{1,64}");
  private static final Set<Object> ZEROS =
      Set.of("", new Literal("0"), new Literal("false"), Literal.NULL, Map.of());

  /** Reads the envelope, with the type in field 1 and the object in field 2; null if it is none. */
  static @Nullable KubernetesObject read(Bytes value) {
    List<WireField> envelope =
        value.startsWith(MAGIC) ? WireField.of(value.slice(MAGIC.size(), value.size())) : null;
    if (envelope == null) {
      return null;
    }
    List<WireField> type = WireField.of(WireField.last(envelope, 1, Bytes.EMPTY));
    List<WireField> object = WireField.of(WireField.last(envelope, 2, Bytes.EMPTY));
    if (type == null || object == null) {
      return null;
    }
    String version = KubernetesScalars.string(WireField.last(type, 1, Bytes.EMPTY));
    String kind = KubernetesScalars.string(WireField.last(type, 2, Bytes.EMPTY));
    if (version == null || kind == null || !TYPE.matcher(version + " " + kind).matches()) {
      return null;
    }
    Map<String, Object> fields = message(object, KubernetesTypes.fields(version + "." + kind), 0);
    fields.put("apiVersion", version);
    fields.put("kind", kind);
    return new KubernetesObject(version + " " + kind, fields);
  }

  private static Map<String, Object> message(
      List<WireField> wire, Map<Long, Field> known, int depth) {
    Map<Long, List<Object>> byNumber = new LinkedHashMap<>();
    for (WireField field : wire) {
      byNumber.computeIfAbsent(field.number(), number -> new ArrayList<>()).add(field.value());
    }
    Map<String, Object> fields = new LinkedHashMap<>();
    byNumber.forEach((number, values) -> {
      Field field = known.get(number);
      Object tree = field == null ? null : field(field, values, depth);
      if (field == null || tree == null) {
        List<Object> guesses = values.stream().map(value -> guess(value, depth)).toList();
        fields.put(number.toString(), guesses.size() == 1 ? guesses.get(0) : guesses);
      } else if (field.name().isEmpty() && tree instanceof Map<?, ?> inlined) {
        // The numbers of the two messages must not be confused.
        inlined.forEach((name, value) -> fields.put(inlinedName(number, name), value));
      } else if (field.shape() != KubernetesTypes.Shape.UNLESS_ZERO || !ZEROS.contains(tree)) {
        fields.put(field.name(), tree);
      }
    });
    return fields;
  }

  private static String inlinedName(long outer, Object inner) {
    String name = inner.toString();
    return Character.isDigit(name.charAt(0)) ? outer + "." + name : name;
  }

  /** The tree of all values of a field; null if one does not fit. */
  private static @Nullable Object field(Field field, List<Object> values, int depth) {
    return switch (field.shape()) {
      case ONE, UNLESS_ZERO -> values.size() == 1 ? one(field.type(), values.get(0), depth) : null;
      case LIST -> list(field.type(), values, depth);
      case MAP -> map(field.type(), values, depth);
    };
  }

  private static @Nullable Object list(String type, List<Object> values, int depth) {
    List<Object> items = new ArrayList<>();
    for (Object value : values) {
      Object item = one(type, value, depth);
      if (item == null) {
        return null;
      }
      items.add(item);
    }
    return items;
  }

  private static @Nullable Object map(String type, List<Object> values, int depth) {
    Map<String, Object> entries = new LinkedHashMap<>();
    for (Object value : values) {
      List<WireField> entry = WireField.of(value);
      if (entry == null) {
        return null;
      }
      String key = KubernetesScalars.string(WireField.last(entry, 1, Bytes.EMPTY));
      Object tree = one(type, WireField.last(entry, 2, Bytes.EMPTY), depth);
      if (key == null || tree == null) {
        return null;
      }
      entries.put(key, tree);
    }
    return entries;
  }

  private static @Nullable Object one(String type, Object value, int depth) {
    if (!type.contains(".")) {
      return KubernetesScalars.read(type, value);
    }
    List<WireField> wire = depth < DEPTH_MAX ? WireField.of(value) : null;
    return wire == null ? null : message(wire, KubernetesTypes.fields(type), depth + 1);
  }

  /** Without a type, bytes are a line of text, or else a message, or else text or binary. */
  private static Object guess(Object value, int depth) {
    if (!(value instanceof Bytes bytes)) {
      return new Literal(value.toString());
    }
    String text = RawText.of(bytes.unsafeArray());
    if (text.codePoints().allMatch(GoText::isPrintable)) {
      return text;
    }
    List<WireField> wire = depth < DEPTH_MAX ? WireField.of(bytes) : null;
    if (wire != null) {
      return message(wire, Map.of(), depth + 1);
    }
    boolean isText = text.codePoints().allMatch(c -> c == '\n' || GoText.isPrintable(c));
    return isText ? text : KubernetesScalars.base64(bytes);
  }
}
