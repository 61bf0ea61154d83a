package io.quorate.server.bootstrap.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

/** A value of a YAML document, with its path for error messages. */
record Node(String path, Object value) {
  static List<Node> documents(Path file) {
    try {
      return documents(file.toString(), Files.readString(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static List<Node> documents(String source, String text) {
    LoaderOptions options = new LoaderOptions();
    options.setAllowDuplicateKeys(false);
    List<Node> documents = new ArrayList<>();
    for (Object document : new Yaml(new SafeConstructor(options)).loadAll(text)) {
      if (document != null) {
        documents.add(new Node(source, document));
      }
    }
    return documents;
  }

  static List<Node> all(List<Node> objects, String kind) {
    return objects.stream().filter(node -> node.at("kind").text().equals(kind)).toList();
  }

  static Node only(List<Node> objects, String kind) {
    assertThat(all(objects, kind)).as(kind).hasSize(1);
    return all(objects, kind).get(0);
  }

  static <T> T present(@Nullable T value, String what) {
    if (value == null) {
      throw new AssertionError(what + " is missing");
    }
    return value;
  }

  Node at(String... keys) {
    Node node = this;
    for (String key : keys) {
      node = present(node.find(key), node.path + "." + key);
    }
    return node;
  }

  @Nullable Node find(String key) {
    Object found = value instanceof Map<?, ?> map ? map.get(key) : null;
    return found == null ? null : new Node(path + "." + key, found);
  }

  List<Node> items() {
    List<Node> items = new ArrayList<>();
    assertThat(value).as(path).isInstanceOf(List.class);
    for (Object item : (List<?>) value) {
      items.add(new Node(path + "[" + items.size() + "]", item));
    }
    return items;
  }

  /** The items under {@code key}; none if it is missing. */
  List<Node> items(String key) {
    return find(key) == null ? List.of() : at(key).items();
  }

  Map<String, Node> entries() {
    Map<String, Node> entries = new TreeMap<>();
    ((Map<?, ?>) value)
        .forEach((key, each) -> entries.put((String) key, new Node(path + "." + key, each)));
    return entries;
  }

  String text() {
    return String.valueOf(value);
  }

  String name() {
    return at("metadata", "name").text();
  }

  int number() {
    assertThat(value).as(path).isInstanceOf(Integer.class);
    return (Integer) value;
  }

  /** The item whose {@code key} is {@code wanted}. */
  Node item(String key, String wanted) {
    List<Node> found = items().stream().filter(item -> item.at(key).text().equals(wanted)).toList();
    assertThat(found).as(path + " with " + key + " " + wanted).hasSize(1);
    return found.get(0);
  }
}
