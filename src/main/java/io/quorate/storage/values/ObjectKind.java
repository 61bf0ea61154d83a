package io.quorate.storage.values;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorate.base.ByteReader;
import io.quorate.base.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;

/**
 * The kind that a value declares in the manner of Kubernetes. It is read from the start of the
 * value, in memory that does not depend on the value.
 *
 * @param name such as {@code Pod}; empty if the value declares none, or cannot be read
 * @param isObject false for a document that no API server stores, such as a kubeconfig or a list
 */
public record ObjectKind(String name, boolean isObject) {
  private static final ObjectKind NONE = new ObjectKind("", false);

  /** The magic of protobuf, and the tag of the field with the API version and the kind. */
  private static final Bytes PROTOBUF = Bytes.utf8("k8s\0\n");

  private static final int API_VERSION_TAG = 0x0a;
  private static final int KIND_TAG = 0x12;

  /** A group has at most 253 bytes, and a version and a kind at most 63 each. */
  private static final int TYPE_BYTES_MAX = 400;

  /** Kubernetes accepts no deeper JSON. */
  private static final int DEPTH_MAX = 10_000;

  /** Of the strings that are read. Those that are skipped may have any length. */
  private static final int STRING_CHARS_MAX = 50_000;

  private static final JsonFactory JSON =
      JsonFactory.builder()
          .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(DEPTH_MAX)
                  .maxStringLength(STRING_CHARS_MAX)
                  .maxDocumentLength(CompressedObject.OBJECT_BYTES_MAX)
                  .build())
          .build();

  /** That of {@code value}, which may be in protobuf or JSON, and may be compressed. */
  public static ObjectKind of(Bytes value) {
    try (PushbackInputStream object = new PushbackInputStream(CompressedObject.open(value))) {
      int first = object.read();
      object.unread(first);
      return first == '{' ? ofJson(object) : ofProtobuf(object);
    } catch (IOException | JacksonException | IllegalArgumentException unreadable) {
      return NONE;
    }
  }

  /** Whether it is a Secret, of whichever API group. */
  public boolean isSecret() {
    return name.equals("Secret");
  }

  private static ObjectKind ofProtobuf(InputStream object) throws IOException {
    if (!Bytes.wrap(object.readNBytes(PROTOBUF.size())).equals(PROTOBUF)) {
      return NONE;
    }
    ByteReader type =
        new ByteReader(new ByteReader(Bytes.wrap(object.readNBytes(TYPE_BYTES_MAX))).getBytes());
    boolean hasApiVersion = type.get() == API_VERSION_TAG && !type.getBytes().isEmpty();
    String kind = hasApiVersion && type.get() == KIND_TAG ? type.getBytes().utf8() : "";
    return new ObjectKind(kind, !kind.isEmpty());
  }

  /** JSON has no magic, so an object must also have an API version and a name. */
  private static ObjectKind ofJson(InputStream object) {
    String kind = "";
    boolean hasApiVersion = false;
    boolean hasName = false;
    try (JsonParser json =
        JSON.createParser(ObjectReadContext.empty(), new InputStreamReader(object, ISO_8859_1))) {
      json.nextToken();
      while (kind.isEmpty() || !hasApiVersion || !hasName) {
        JsonToken token = json.nextValue();
        if (json.streamReadContext().inRoot()) {
          return new ObjectKind(kind, false);
        }
        boolean isInMetadata = !json.streamReadContext().getParent().inRoot();
        if (token == JsonToken.VALUE_STRING && isInMetadata) {
          hasName |= json.currentName().equals("name");
        } else if (token == JsonToken.VALUE_STRING) {
          hasApiVersion |= json.currentName().equals("apiVersion");
          kind = json.currentName().equals("kind") ? json.getString() : kind;
        } else if (!isStartOfMetadata(json)) {
          json.skipChildren();
        }
      }
      return new ObjectKind(kind, true);
    }
  }

  private static boolean isStartOfMetadata(JsonParser json) {
    return json.isExpectedStartObjectToken()
        && json.streamReadContext().getNestingDepth() == 2
        && json.currentName().equals("metadata");
  }
}
