package io.quorate.server.gateway;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.io.SerializedString;

/** The fields of a message type by number and by name, looked up once. Immutable. */
final class MessageType {
  private static final Map<Descriptor, MessageType> TYPES = new ConcurrentHashMap<>();

  /**
   * A field.
   *
   * @param name its name with underscores, which responses use
   */
  record Field(FieldDescriptor descriptor, SerializedString name) {
    int number() {
      return descriptor.getNumber();
    }

    FieldDescriptor.Type kind() {
      return descriptor.getType();
    }

    boolean isRepeated() {
      return descriptor.isRepeated();
    }

    /** The type of a field that holds messages. */
    MessageType message() {
      return of(descriptor.getMessageType());
    }
  }

  private final @Nullable Field[] byNumber;
  private final Map<String, Field> byName = new HashMap<>();

  private MessageType(Descriptor type) {
    int last = type.getFields().stream().mapToInt(FieldDescriptor::getNumber).max().orElse(0);
    byNumber = new @Nullable Field[last + 1];
    for (FieldDescriptor descriptor : type.getFields()) {
      Field field = new Field(descriptor, new SerializedString(descriptor.getName()));
      byNumber[field.number()] = field;
      byName.put(descriptor.getName(), field);
    }
    // A name in camel case comes before the same name with underscores.
    type.getFields().forEach(f -> byName.put(f.getJsonName(), byNumber(f.getNumber())));
  }

  static MessageType of(Descriptor type) {
    MessageType known = TYPES.get(type);
    return known == null ? TYPES.computeIfAbsent(type, MessageType::new) : known;
  }

  /** The field of {@code number}, which the type has. */
  Field byNumber(int number) {
    Field field = number < byNumber.length ? byNumber[number] : null;
    if (field == null) {
      throw new IllegalStateException("no field " + number);
    }
    return field;
  }

  /** The field that requests call {@code name}, or null. */
  @Nullable Field byName(String name) {
    return byName.get(name);
  }
}
