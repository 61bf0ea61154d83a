package io.quorate.tools.offline;

import io.quorate.base.Bytes;
import io.quorate.tools.values.Decoded;
import java.math.BigInteger;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import tools.jackson.databind.json.JsonMapper;

/** How a line of a dump is printed: what it is about, and its fields. */
public enum DumpFormat {
  /** For people: ids in hexadecimal, and long values shortened. */
  SIMPLE {
    @Override
    String line(String type, Map<String, Object> fields) {
      return type + " " + fieldsOf(fields);
    }

    @Override
    String line(String type, Map<String, Object> fields, List<Decoded> values) {
      StringBuilder lines = new StringBuilder(line(type, fields));
      for (Decoded value : values) {
        lines.append("\n  # ").append(value.description());
        value.text().lines().forEach(line -> lines.append("\n  ").append(line));
      }
      return lines.toString();
    }

    private String fieldsOf(Map<?, ?> fields) {
      return fields.entrySet().stream()
          .map(field -> field.getKey() + "=" + value(field.getValue()))
          .collect(Collectors.joining(" "));
    }

    private String value(Object value) {
      return switch (value) {
        case Map<?, ?> fields -> "{" + fieldsOf(fields) + "}";
        case Collection<?> all ->
            all.stream().map(this::value).collect(Collectors.joining(",", "[", "]"));
        case RecordTree.Id id -> Long.toHexString(id.value());
        case Bytes bytes when bytes.size() <= BYTES_SHOWN_MAX -> "\"" + bytes + "\"";
        case Bytes bytes ->
            "\"" + bytes.slice(0, BYTES_SHOWN_MAX) + "\"...(" + bytes.size() + " bytes)";
        default -> value.toString();
      };
    }
  },

  /** One JSON object a line: ids as unsigned numbers, and bytes in base64, as etcd has them. */
  JSON {
    @Override
    String line(String type, Map<String, Object> fields) {
      Map<String, Object> all = new LinkedHashMap<>(Map.of("type", type));
      all.putAll(fields);
      return JsonMapper.shared().writeValueAsString(plain(all));
    }

    @Override
    String line(String type, Map<String, Object> fields, List<Decoded> values) {
      Map<String, Object> all = new LinkedHashMap<>(fields);
      RecordTree.put(all, "decoded", values);
      return line(type, all);
    }

    private Object plain(Object value) {
      return switch (value) {
        case Map<?, ?> fields -> {
          Map<Object, Object> copy = new LinkedHashMap<>(fields);
          copy.replaceAll((name, field) -> plain(field));
          yield copy;
        }
        case Collection<?> all -> all.stream().map(this::plain).toList();
        case RecordTree.Id id -> new BigInteger(Long.toUnsignedString(id.value()));
        case Bytes bytes -> bytes.unsafeArray();
        default -> value;
      };
    }
  };

  /** The most bytes of a key or value that people see. */
  private static final int BYTES_SHOWN_MAX = 100;

  /** A line about a thing of {@code type}. */
  abstract String line(String type, Map<String, Object> fields);

  /** The same, followed by the decoded {@code values} of its fields. */
  abstract String line(String type, Map<String, Object> fields, List<Decoded> values);
}
