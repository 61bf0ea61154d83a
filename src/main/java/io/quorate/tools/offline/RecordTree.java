package io.quorate.tools.offline;

import io.quorate.core.mvcc.value.Value;
import io.quorate.core.statemachine.ClusterVersion;
import java.lang.reflect.RecordComponent;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns the records of Quorate into maps, lists and simple values, so that whatever the log and the
 * store hold can be printed. Leaves out zeros and whatever else is empty, and all secrets.
 */
final class RecordTree {
  /** Components with unsigned ids, which are no quantities. */
  private static final Set<String> IDS =
      Set.of(
          "id",
          "lease",
          "member",
          "vote",
          "proposalId",
          "voters",
          "outgoing",
          "learners",
          "learnersNext");

  /** The hash of a password, and the random part of a token. */
  private static final Set<String> SECRETS = Set.of("hash", "tokenPrefix");

  /** An unsigned id. */
  record Id(long value) {}

  private RecordTree() {}

  /** The components of {@code record} by name, in their order. */
  static Map<String, Object> of(Record record) {
    Map<String, Object> fields = new LinkedHashMap<>();
    for (RecordComponent component : record.getClass().getRecordComponents()) {
      if (!SECRETS.contains(component.getName())) {
        put(fields, component.getName(), read(record, component));
      }
    }
    return fields;
  }

  /** Adds {@code value} to {@code fields} unless it is empty. */
  static void put(Map<String, Object> fields, String name, @Nullable Object value) {
    Object node = node(name, value);
    if (node != null) {
      fields.put(name, node);
    }
  }

  private static @Nullable Object read(Record record, RecordComponent component) {
    try {
      component.getAccessor().setAccessible(true);
      return component.getAccessor().invoke(record);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot read " + component, e);
    }
  }

  private static @Nullable Object node(String name, @Nullable Object value) {
    if (value == null || value.equals(false) || value.equals("")) {
      return null;
    }
    return switch (value) {
      case Optional<?> optional -> node(name, optional.orElse(null));
      case Number number when number.longValue() == 0 -> null;
      case Number number when IDS.contains(name) -> new Id(number.longValue());
      case Enum<?> constant -> constant.name().toLowerCase(Locale.ROOT);
      case Collection<?> all when all.isEmpty() -> null;
      case Collection<?> all ->
          all.stream().flatMap(each -> Stream.ofNullable(node(name, each))).toList();
      case Value stored -> stored.isIntact() ? stored.bytes() : stored.toString();
      case ClusterVersion version -> version.toString();
      case Record record -> variant(record);
      default -> value;
    };
  }

  /** The fields of {@code record}, below its name if it is one of several variants. */
  private static @Nullable Map<String, Object> variant(Record record) {
    Class<?> type = record.getClass();
    Map<String, Object> fields = of(record);
    if (type.getInterfaces().length > 0 && type.getInterfaces()[0].isSealed()) {
      String name = type.getSimpleName();
      return Map.of(name.substring(0, 1).toLowerCase(Locale.ROOT) + name.substring(1), fields);
    }
    return fields.isEmpty() ? null : fields;
  }
}
