package io.quorate.client.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.wire.ChannelSettings.Timeouts;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.springframework.boot.convert.DurationStyle;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The metadata for IDEs is not generated, so this keeps it true. */
class MetadataTest {
  private final Map<String, JsonNode> described = new TreeMap<>();

  MetadataTest() throws IOException {
    Path file = Path.of("src/main/resources/META-INF/spring-configuration-metadata.json");
    for (JsonNode property : new ObjectMapper().readTree(file.toFile()).get("properties")) {
      described.put(property.get("name").asString(), property);
    }
  }

  private static Map<String, String> types(String prefix, Class<?> bean) {
    Map<String, String> types = new TreeMap<>();
    for (Field field : bean.getDeclaredFields()) {
      String name = prefix + field.getName().replaceAll("[A-Z]", "-$0").toLowerCase(Locale.ROOT);
      if (field.getType().getEnclosingClass() == bean) {
        types.putAll(types(name + ".", field.getType()));
      } else if (!Modifier.isStatic(field.getModifiers())) {
        String type = field.getGenericType().getTypeName();
        types.put(name, type.equals("boolean") ? Boolean.class.getName() : type);
      }
    }
    return types;
  }

  @Test
  void describesExactlyThePropertiesWithTheirTypes() {
    Map<String, String> expected = types("quorate.client.", QuorateClientProperties.class);
    expected.put("management.health.quorate.enabled", "java.lang.Boolean");
    expected.put("management.health.quorate.timeout", "java.time.Duration");
    Map<String, String> actual = new TreeMap<>();
    described.forEach((name, property) -> actual.put(name, property.get("type").asString()));
    assertThat(actual).isEqualTo(expected);
  }

  @Test
  void namesTheDefaultTimeouts() {
    Map.of(
            "quorate.client.call-timeout", Timeouts.DEFAULT.call(),
            "quorate.client.attempt-timeout", Timeouts.DEFAULT.attempt(),
            "quorate.client.session-ttl", new QuorateClientProperties().getSessionTtl(),
            "management.health.quorate.timeout", QuorateHealthAutoConfiguration.TIMEOUT)
        .forEach((name, timeout) ->
            assertThat(
                    DurationStyle.detectAndParse(
                        described.get(name).get("defaultValue").asString()))
                .isEqualTo(timeout));
  }

  @Test
  void manualNamesEveryProperty() throws IOException {
    String page = Files.readString(Path.of("docs/develop/spring.md"));
    assertThat(described.keySet())
        .allMatch(name -> page.contains("`" + name.replace("quorate.client.", "")));
  }
}
