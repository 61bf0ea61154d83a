package io.quorate.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import io.quorate.server.api.EtcdProtocol;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Compares the tables of {@code docs/reference/api.md} with the protocol, which {@code
 * ProtocolDescriptorsTest} compares with that of etcd: each call, field and value has its place,
 * and nothing else has.
 */
class ApiTableTest {
  private static final Path PAGE = Path.of("docs/reference/api.md");

  /** The gateway of etcd has no path for it. */
  private static final String WITHOUT_PATH = "KV.RangeStream";

  @Test
  void listsEachCallWithItsFields() throws IOException {
    List<String> calls = new ArrayList<>();
    for (MethodDescriptor call : EtcdProtocol.methods()) {
      calls.add(
          row(
              cell(List.of(name(call))),
              cell(fields(call.getInputType())),
              cell(fields(call.getOutputType()))));
    }
    assertThat(rows("call").map(cells -> row(cells[0], cells[2], cells[3])))
        .containsExactlyInAnyOrderElementsOf(calls);
  }

  @Test
  void listsEachTypeWithItsFieldsOrValues() throws IOException {
    Set<GenericDescriptor> types = new LinkedHashSet<>();
    for (MethodDescriptor call : EtcdProtocol.methods()) {
      addTypes(call.getInputType(), types);
      addTypes(call.getOutputType(), types);
    }
    for (MethodDescriptor call : EtcdProtocol.methods()) {
      types.remove(call.getInputType());
      types.remove(call.getOutputType());
    }
    assertThat(rows("type").map(cells -> row(cells[0], cells[1])))
        .containsExactlyInAnyOrderElementsOf(types.stream().map(ApiTableTest::type).toList());
  }

  @Test
  void namesThePathsOfTheGateway() throws IOException {
    assertThat(rows("call"))
        .allSatisfy(cells -> {
          String call = cells[0].replace("`", "");
          assertThat(cells[1].isEmpty()).as(call).isEqualTo(call.equals(WITHOUT_PATH));
          for (String path : cells[1].replace("`", "").split(" ")) {
            GatewayRoutes.Route route = GatewayRoutes.find(path);
            assertThat(path.isEmpty() || (route != null && route.call().endsWith(path(call))))
                .as("%s serves %s", path, call)
                .isTrue();
          }
        });
  }

  private static String path(String call) {
    return "." + call.replace('.', '/');
  }

  /** The cells of each row in the table whose first column has this name. */
  private static Stream<String[]> rows(String column) throws IOException {
    return Files.readAllLines(PAGE).stream()
        .dropWhile(line -> !line.startsWith("| " + column + " |"))
        .skip(2)
        .takeWhile(line -> !line.isEmpty())
        .map(line -> line.substring(1).split("\\|", -1))
        .map(cells -> Arrays.stream(cells).map(String::strip).toArray(String[]::new));
  }

  private static String row(String... cells) {
    return String.join(" | ", cells);
  }

  private static String cell(List<String> names) {
    return names.stream().map(name -> "`" + name + "`").collect(Collectors.joining(" "));
  }

  private static String name(MethodDescriptor call) {
    return call.getService().getName() + "." + call.getName();
  }

  private static String type(GenericDescriptor type) {
    String name = type.getFullName().substring(type.getFile().getPackage().length() + 1);
    List<String> content =
        type instanceof EnumDescriptor values
            ? values.getValues().stream().map(EnumValueDescriptor::getName).toList()
            : fields((Descriptor) type);
    return row(cell(List.of(name)), cell(content));
  }

  /** The fields of a message but the header of responses, by number. */
  private static List<String> fields(Descriptor message) {
    return message.getFields().stream()
        .sorted()
        .map(FieldDescriptor::getName)
        .filter(name -> !name.equals("header"))
        .toList();
  }

  private static void addTypes(Descriptor message, Set<GenericDescriptor> types) {
    for (FieldDescriptor field : message.getFields()) {
      if (field.getJavaType() == FieldDescriptor.JavaType.ENUM) {
        types.add(field.getEnumType());
      } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
          && types.add(field.getMessageType())) {
        addTypes(field.getMessageType(), types);
      }
    }
  }
}
