package io.quorate.tools.values;

import io.quorate.base.Bytes;
import io.quorate.base.GoText;
import io.quorate.base.RawText;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a stored Kubernetes object, in protobuf or JSON, or of a part of one. Immutable.
 */
public final class ObjectFields {
  private final @Nullable Object tree;

  private ObjectFields(@Nullable Object tree) {
    this.tree = tree;
  }

  /** Decodes {@code value}. Anything else, such as an encrypted value, has no fields. */
  public static ObjectFields of(Bytes value) {
    KubernetesObject object = KubernetesObject.read(value);
    if (object != null) {
      return new ObjectFields(object.fields());
    }
    boolean mayBeJson = !value.isEmpty() && value.at(0) == '{';
    return new ObjectFields(mayBeJson ? Json.read(RawText.of(value.unsafeArray())) : null);
  }

  private @Nullable Object at(String... path) {
    Object found = tree;
    for (String name : path) {
      found = found instanceof Map<?, ?> fields ? fields.get(name) : null;
    }
    return Literal.NULL.equals(found) ? null : found;
  }

  /** Whether there is a field at {@code path}. */
  public boolean has(String... path) {
    return at(path) != null;
  }

  /** The string, number or truth value at {@code path}, escaped for one line; empty for none. */
  public String text(String... path) {
    Object found = at(path);
    if (found instanceof Literal literal) {
      return literal.text();
    }
    return found instanceof String text ? GoText.escape(text, "") : "";
  }

  /** The items of the list at {@code path}. */
  public Stream<ObjectFields> list(String... path) {
    return at(path) instanceof List<?> items
        ? items.stream().map(ObjectFields::new)
        : Stream.empty();
  }

  /** Empty if it is unknown. */
  public String uid() {
    return text("metadata", "uid");
  }

  /** Whether its deletion has begun. */
  public boolean isTerminating() {
    return has("metadata", "deletionTimestamp");
  }
}
