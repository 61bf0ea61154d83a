package io.quorate.storage.values;

import static io.quorate.tools.values.CompressedObjects.deflated;
import static io.quorate.tools.values.CompressedObjects.frame;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.quorate.base.Bytes;
import io.quorate.testkit.StoredValues;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ObjectKindTest {
  private static final String POD = "'apiVersion':'v1','kind':'Pod','metadata':{'name':'a'}}";

  private static Bytes json(String text) {
    return Bytes.utf8(text.replace('\'', '"'));
  }

  @ParameterizedTest
  @ValueSource(strings = {"Secret", "SecretStore", "Deployment", "AccessList"})
  void readsTheKindInEveryFormat(String kind) {
    String text = "x".repeat(1 << 20);
    for (Bytes object : List.of(StoredValues.json(kind, text), StoredValues.protobuf(kind, text))) {
      for (Bytes stored : List.of(object, deflated(object), frame(0, object))) {
        assertThat(ObjectKind.of(stored)).isEqualTo(new ObjectKind(kind, true));
      }
      assertThat(ObjectKind.of(frame(7, object)).isObject()).isFalse();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{" + POD,
        "{'metadata':{'labels':{'kind':'Secret'},'kind':'Secret','name':'a'},"
            + "'kind':'Pod','apiVersion':'v1'}",
        "{'a':[{'kind':'Secret'},1,null],'b':{'metadata':{}},'c':1," + POD,
        "{'kind':'Pod','apiVersion':'v1','metadata':{'name':'a', the rest is not read"
      })
  void takesTheKindOfTheOutermostObject(String text) {
    assertThat(ObjectKind.of(json(text))).isEqualTo(new ObjectKind("Pod", true));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "password",
        "{",
        "{}",
        "[{" + POD + "]",
        "{'object':{" + POD + "}",
        "{'kind':'Pod','metadata':{'name':'a'}}",
        "{'apiVersion':'v1','kind':'','metadata':{'name':'a'}}",
        "{'apiVersion':'v1','kind':'Pod','metadata':['name'],'name':'a'}",
        "{'apiVersion':'v1','kind':'Config','users':[{'name':'root','user':{'token':'t'}}]}",
        "{'apiVersion':'v1','items':[{" + POD + "],'kind':'List','metadata':{'continue':''}}",
        "apiVersion: v1\nkind: Pod\nmetadata:\n  name: a\n",
        "k8s\0",
        "k8s\0\n\177\n\2v1",
        "\0k8s\1"
      })
  void otherValuesAreNoObjects(String text) {
    assertThat(ObjectKind.of(json(text)).isObject()).isFalse();
  }

  /** Most of what is allocated is garbage at once, so this bounds the memory from above. */
  @Test
  void needsLittleMemoryWhateverPrecedesTheKind() {
    String nest = "[".repeat(100) + "]".repeat(100) + ",";
    List<String> fields =
        List.of(
            "[" + nest.repeat(20_000) + "0]",
            "[".repeat(4_000_000),
            "'" + "x".repeat(4_000_000) + "'",
            "1".repeat(4_000_000),
            "{'" + "x".repeat(4_000_000) + "':0}",
            "0,'kind':'" + "x".repeat(4_000_000) + "'",
            IntStream.range(0, 5_000)
                .mapToObj(n -> "'" + n + "':0")
                .collect(Collectors.joining(",", "{", "}")));
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    ObjectKind.of(deflated(json("{" + POD)));
    for (String field : fields) {
      Bytes value = deflated(json("{'a':" + field + "," + POD));
      long before = threads.getCurrentThreadAllocatedBytes();
      ObjectKind.of(value);
      assertThat(threads.getCurrentThreadAllocatedBytes() - before)
          .as(field.substring(0, 12))
          .isLessThan(2 << 20);
    }
  }
}
