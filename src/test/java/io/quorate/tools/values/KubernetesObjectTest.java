package io.quorate.tools.values;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.quorate.base.Bytes;
import io.quorate.storage.values.ObjectKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;

class KubernetesObjectTest {
  private static final Path TABLE =
      Path.of("src/main/resources/io/quorate/tools/values/kubernetes.txt");

  /** A stored value, and what kubectl printed for it. */
  private record Recorded(Bytes value, String yaml) {}

  private static List<Recorded> recorded() {
    try {
      String file = Files.readString(Path.of("compat/kubernetes/values.txt"), UTF_8);
      return List.of(file.split("\n=== ", -1)).stream()
          .skip(1)
          .map(part -> part.split("\n", 2))
          .map(part -> new Recorded(Bytes.wrap(Base64.getDecoder().decode(part[0])), part[1]))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static List<Bytes> samples() {
    return recorded().stream().map(Recorded::value).toList();
  }

  /** A message of numbers, each followed by a value: a long, a string or a message. */
  private static ByteString message(Object... fields) {
    UnknownFieldSet.Builder message = UnknownFieldSet.newBuilder();
    for (int i = 0; i < fields.length; i += 2) {
      UnknownFieldSet.Field.Builder field = UnknownFieldSet.Field.newBuilder();
      if (fields[i + 1] instanceof Long number) {
        field.addVarint(number);
      } else if (fields[i + 1] instanceof String text) {
        field.addLengthDelimited(ByteString.copyFromUtf8(text));
      } else {
        field.addLengthDelimited((ByteString) fields[i + 1]);
      }
      message.mergeField((Integer) fields[i], field.build());
    }
    return message.build().toByteString();
  }

  private static Bytes stored(String version, String kind, ByteString object) {
    ByteString envelope = message(1, message(1, version, 2, kind), 2, object);
    return Bytes.utf8("k8s\0").concat(Bytes.wrap(envelope.toByteArray()));
  }

  @Test
  void readsAsInKubectl() {
    assertThat(recorded())
        .hasSizeGreaterThan(3)
        .allSatisfy(
            each -> assertThat(Values.decode(each.value()).text()).isEqualTo(each.yaml().strip()));
  }

  @Test
  void knowsASecretInEveryFormatAndWhenItIsDamaged() {
    Bytes secret = stored("v1", "Secret", message(2, message(1, "password", 2, "x")));
    assertThat(Values.decode(secret).description()).isEqualTo("Kubernetes v1 Secret");
    assertThat(ObjectKind.of(secret).isSecret()).isTrue();
    assertThat(ObjectKind.of(secret.slice(0, secret.size() - 1)).isSecret()).isTrue();
    assertThat(ObjectKind.of(stored("v1", "ConfigMap", message())).isSecret()).isFalse();
  }

  @Test
  void showsAnUnknownKindByNumbersExceptForItsMetadata() {
    ByteString spec = message(1, -1L, 2, "a", 2, "b", 3, "two\nlines", 4, "\0");
    Bytes value = stored("example.com/v1", "Parcel", message(1, message(1, "p"), 2, spec));
    assertThat(Values.decode(value).text())
        .isEqualTo(
            """
            "2":
              "1": -1
              "2":
              - a
              - b
              "3": |-
                two
                lines
              "4": AA==
            apiVersion: example.com/v1
            kind: Parcel
            metadata:
              name: p\
            """);
  }

  @Test
  void showsFieldsThatAreUnknownOrDoNotFitByNumbers() {
    ByteString never = message(1, Long.MAX_VALUE, 2, Long.MAX_VALUE);
    ByteString volume = message(1, "data", 2, message(99, "inner"), 99, "outer");
    ByteString pod = message(1, message(1, 7L, 8, never), 2, message(1, volume));
    assertThat(Values.decode(stored("v1", "Pod", pod)).text())
        .isEqualTo(
            """
            apiVersion: v1
            kind: Pod
            metadata:
              "1": 7
              "8":
                "1": 9223372036854775807
                "2": 9223372036854775807
            spec:
              volumes:
              - "2.99": inner
                "99": outer
                name: data\
            """);
  }

  @Test
  void boundsTheDepth() {
    ByteString nested = message(1, 1L);
    for (int i = 0; i < 5_000; i++) {
      nested = message(99, nested);
    }
    assertThat(Values.decode(stored("v1", "Pod", nested)).text().lines())
        .hasSize(KubernetesObject.DEPTH_MAX + 3);
  }

  @Test
  void tableIsOfTheVersionThatTheTrialRuns() throws IOException {
    String head = Files.readAllLines(TABLE).get(0);
    assertThat(Files.readString(Path.of("compat/kubernetes/go.mod")))
        .as("run compat/kubernetes/fields")
        .contains("\t" + head.substring(head.indexOf("k8s.io/api ")) + "\n");
  }

  @Test
  void tableDefinesEveryTypeThatItUses() throws IOException {
    String version = "";
    for (String line : Files.readAllLines(TABLE)) {
      version = line.startsWith(" ") ? version : line;
      String type = version + "." + line.strip().split(" ", 2)[0];
      for (KubernetesTypes.Field field : KubernetesTypes.fields(type).values()) {
        if (field.type().contains(".")) {
          assertThat(KubernetesTypes.fields(field.type()))
              .as(field.type())
              .isNotSameAs(KubernetesTypes.fields("unknown"));
        } else {
          Object zero = List.of("int", "bool").contains(field.type()) ? 0L : Bytes.EMPTY;
          assertThat(KubernetesScalars.read(field.type(), zero)).as(field.type()).isNotNull();
        }
      }
    }
  }
}
