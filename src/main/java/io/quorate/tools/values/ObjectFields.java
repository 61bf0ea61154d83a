package io.quorate.tools.values;

import io.quorate.base.Bytes;
import io.quorate.base.Encryption;
import io.quorate.base.GoText;
import io.quorate.base.RawText;
import io.quorate.storage.values.CompressedObject;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a stored Kubernetes object, or of a part of one. The object is in protobuf or JSON,
 * and may be compressed. Immutable.
 */
public final class ObjectFields {
  /** How objects begin in protobuf, in a compressed frame, and in CBOR. */
  private static final List<Bytes> MAGICS =
      List.of(
          KubernetesObject.MAGIC,
          CompressedObject.MAGIC,
          Bytes.wrap(HexFormat.of().parseHex("d9d9f7")));

  private static final ObjectFields OPAQUE = new ObjectFields(null);

  private final @Nullable Object tree;

  private ObjectFields(@Nullable Object tree) {
    this.tree = tree;
  }

  /** Decodes {@code stored}. Anything else, such as an encrypted value, has no fields. */
  public static ObjectFields of(Bytes stored) {
    Bytes value = CompressedObject.unwrap(stored);
    KubernetesObject object = KubernetesObject.read(value);
    if (object != null) {
      return new ObjectFields(object.fields());
    }
    boolean mayBeJson = !value.isEmpty() && value.at(0) == '{';
    Object tree = mayBeJson ? Json.read(RawText.of(value.unsafeArray())) : null;
    return tree == null && hasMagic(stored) ? OPAQUE : new ObjectFields(tree);
  }

  /** Whether kube-apiserver has encrypted {@code value}. */
  public static boolean isEncrypted(Bytes value) {
    return Encryption.of(value).isPresent();
  }

  /** Whether {@code value} begins as only an object of Kubernetes does. JSON has no such mark. */
  public static boolean hasMagic(Bytes value) {
    return isEncrypted(value) || MAGICS.stream().anyMatch(value::startsWith);
  }

  /** Whether it is an object that is encrypted, damaged or in an unknown format. */
  public boolean isOpaque() {
    return equals(OPAQUE);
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
