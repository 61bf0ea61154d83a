package io.quorate.server.ops.monitoring;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Reads a YAML file as a tree. */
final class YamlFile {
  private YamlFile() {}

  static JsonNode read(Path file) throws IOException {
    Object document = new Yaml().load(Files.readString(file));
    return new ObjectMapper().valueToTree(document);
  }
}
