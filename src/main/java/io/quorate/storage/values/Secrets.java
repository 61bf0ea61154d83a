package io.quorate.storage.values;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorate.base.BytePattern;
import io.quorate.base.Bytes;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Recognizes the values that the console hides, and that a defragmentation erases. */
public final class Secrets {
  private static final Pattern SECRET_KEY =
      Pattern.compile("secret|passw|credential|token|private.?key", Pattern.CASE_INSENSITIVE);

  /** How a Secret of Kubernetes begins in protobuf. */
  private static final Bytes PROTOBUF = Bytes.utf8("k8s\0\n\f\n\2v1\22\6Secret");

  private static final Bytes ANY_PROTOBUF = Bytes.utf8("k8s\0");

  private static final BytePattern KIND = new BytePattern(Bytes.utf8("\"Secret\""), false);

  private Secrets() {}

  /** Whether {@code key} suggests a secret, or {@code value} is a Secret of Kubernetes. */
  public static boolean isSecret(Bytes key, Bytes value) {
    Bytes object = CompressedObject.unwrap(value);
    return SECRET_KEY.matcher(new String(key.unsafeArray(), ISO_8859_1)).find()
        || object.startsWith(PROTOBUF)
        || (!object.startsWith(ANY_PROTOBUF) && KIND.isIn(object, 0) && isSecretInJson(object));
  }

  private static boolean isSecretInJson(Bytes value) {
    try {
      JsonNode object = JsonMapper.shared().readTree(value.unsafeArray());
      return "v1".equals(object.path("apiVersion").stringValue(""))
          && "Secret".equals(object.path("kind").stringValue(""));
    } catch (JacksonException notJson) {
      return false;
    }
  }
}
