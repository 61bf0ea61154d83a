package io.quorate.tools.values;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * The messages of Kubernetes, read at the first use from the table that {@code
 * compat/kubernetes/fields} writes.
 *
 * <p>A line of the table names an API version. The indented lines below it name a message and its
 * fields, each as {@code number:name:type}. A field without a name is inlined in JSON. A type is a
 * scalar in lower case, a message of the same version, or {@code version.Message}. The mark {@code
 * *} before it means a list, {@code %} a map, and {@code ?} that JSON leaves a zero out.
 */
final class KubernetesTypes {
  /** How often a field occurs. */
  enum Shape {
    ONE,
    UNLESS_ZERO,
    LIST,
    MAP
  }

  /** A field; its type is a scalar, or {@code version.Message}. */
  record Field(String name, Shape shape, String type) {}

  /** All objects begin with their metadata. */
  private static final Map<Long, Field> UNKNOWN_KIND =
      Map.of(1L, new Field("metadata", Shape.ONE, "meta.k8s.io/v1.ObjectMeta"));

  private static final Map<String, Map<Long, Field>> MESSAGES = read();

  private KubernetesTypes() {}

  /** The fields of {@code version.Message} by number. */
  static Map<Long, Field> fields(String type) {
    return MESSAGES.getOrDefault(type, UNKNOWN_KIND);
  }

  private static Map<String, Map<Long, Field>> read() {
    Map<String, Map<Long, Field>> messages = new HashMap<>();
    String version = "";
    for (String line : table().lines().skip(1).toList()) {
      if (!line.startsWith(" ")) {
        version = line;
        continue;
      }
      String[] words = line.strip().split(" ", -1);
      Map<Long, Field> fields = new HashMap<>();
      for (int i = 1; i < words.length; i++) {
        String[] parts = words[i].split(":", -1);
        fields.put(Long.parseLong(parts[0]), field(parts[1], parts[2], version));
      }
      messages.put(version + "." + words[0], fields);
    }
    return messages;
  }

  private static Field field(String name, String markedType, String version) {
    Shape shape =
        switch (markedType.charAt(0)) {
          case '?' -> Shape.UNLESS_ZERO;
          case '*' -> Shape.LIST;
          case '%' -> Shape.MAP;
          default -> Shape.ONE;
        };
    String type = shape == Shape.ONE ? markedType : markedType.substring(1);
    boolean isOfVersion = Character.isUpperCase(type.charAt(0));
    return new Field(name, shape, isOfVersion ? version + "." + type : type);
  }

  private static String table() {
    try (InputStream in = KubernetesTypes.class.getResourceAsStream("kubernetes.txt")) {
      return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
