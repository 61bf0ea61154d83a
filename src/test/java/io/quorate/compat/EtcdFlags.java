package io.quorate.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The flags of etcd and Quorate, each with the test that {@code compat/flags.txt} names for it. */
public final class EtcdFlags {
  private static final Path LIST = Path.of("compat/flags.txt");
  private static final Path TESTS = Path.of("src/test/java");
  private static final Pattern ROW = Pattern.compile("([a-z0-9-]+) (\\w+)\\.(\\w+)");

  /**
   * A row of the list.
   *
   * @param flag the name of the flag without dashes
   * @param source the file of the test that sees its effect
   * @param test the method of this test
   */
  public record Row(String flag, Path source, Method test) {}

  private EtcdFlags() {}

  /** All rows in order; fails if one names a test that does not exist. */
  public static List<Row> all() throws IOException {
    try (Stream<Path> files = Files.walk(TESTS)) {
      List<Path> sources = files.filter(file -> file.toString().endsWith("Test.java")).toList();
      return Files.readAllLines(LIST).stream()
          .filter(line -> !line.startsWith("#"))
          .map(line -> parse(line, sources))
          .toList();
    }
  }

  private static Row parse(String line, List<Path> sources) {
    Matcher row = ROW.matcher(line);
    assertThat(row.matches()).as("flag Test.method, not: %s", line).isTrue();
    List<Path> found =
        sources.stream().filter(file -> file.endsWith(row.group(2) + ".java")).toList();
    assertThat(found).as("tests called %s", row.group(2)).hasSize(1);
    List<Method> methods =
        Arrays.stream(load(found.get(0)).getDeclaredMethods())
            .filter(method -> method.getName().equals(row.group(3)))
            .toList();
    assertThat(methods).as("methods called %s.%s", row.group(2), row.group(3)).hasSize(1);
    return new Row(row.group(1), found.get(0), methods.get(0));
  }

  private static Class<?> load(Path source) {
    String path = TESTS.relativize(source).toString();
    String name = path.substring(0, path.length() - ".java".length()).replace('/', '.');
    try {
      return Class.forName(name, false, EtcdFlags.class.getClassLoader());
    } catch (ClassNotFoundException e) {
      throw new AssertionError(e);
    }
  }
}
