package io.quorate.compat;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.quorate.testkit.GrpcMethods;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Shows that the requests in {@code compat/recorded/} use each field of etcd's API, so that {@link
 * RecordedAnswersIT} compares what it does. {@link LockServiceIT} has those of locks and elections.
 */
class RecordedFieldsTest {
  private final SortedSet<String> used = new TreeSet<>();

  @Test
  void eachFieldOfARequestIsPartOfARecordedCall() throws IOException {
    try (Stream<Path> files = Files.list(Path.of("compat/recorded"))) {
      for (Path file : files.filter(path -> path.toString().endsWith(".txt")).toList()) {
        Transcript.read(file)
            .cases()
            .forEach(each ->
                each.statements().stream()
                    .map(TranscriptRunner::withoutRepetitions)
                    .forEach(this::addCall));
      }
    }
    SortedSet<String> all = new TreeSet<>();
    GrpcMethods.names().forEach(name -> addAll(GrpcMethods.requestType(name), all));
    assertThat(used).containsAll(all);
  }

  /** Adds what a statement sends, if it is a call. */
  private void addCall(String statement) {
    List<String> words = Arrays.asList(statement.split(" "));
    if (words.get(0).equals("watch")) {
      addUsed("Watch", words.subList(2, words.size()));
      return;
    }
    for (int i = 0; i < words.size(); i++) {
      if (GrpcMethods.exists(words.get(i)) && !words.contains("raw")) {
        addUsed(words.get(i), words.subList(i + 1, words.size()));
        return;
      }
    }
  }

  private void addUsed(String method, List<String> request) {
    DynamicMessage message = GrpcMethods.request(method, String.join(" ", request));
    addUsed(message);
  }

  private void addUsed(Message message) {
    for (Map.Entry<FieldDescriptor, Object> field : message.getAllFields().entrySet()) {
      used.add(field.getKey().getFullName());
      List<?> values = field.getValue() instanceof List<?> list ? list : List.of(field.getValue());
      for (Object value : values) {
        if (value instanceof Message nested) {
          addUsed(nested);
        }
      }
    }
  }

  private static void addAll(Descriptor message, SortedSet<String> all) {
    for (FieldDescriptor field : message.getFields()) {
      if (all.add(field.getFullName()) && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
        addAll(field.getMessageType(), all);
      }
    }
  }
}
