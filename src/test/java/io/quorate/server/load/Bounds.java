package io.quorate.server.load;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Heap;
import io.quorate.node.config.MemoryLimits;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The bounds in the code that serves, replicates and stores a request, by their values. They are
 * found by their names, among constants and in records of limits, so a new one is swept as well.
 * Many depend on the heap, so they are read in a JVM with the heap of the members.
 */
record Bounds(NavigableMap<Integer, String> sizes, NavigableMap<Integer, String> counts) {
  private static final Path CLASSES = Path.of("target/classes");
  private static final Pattern CLASS =
      Pattern.compile(
          "io\\.quorate\\.(core|storage|net\\.(grpc|http|peer|sockets)|platform\\.heap"
              + "|node\\.(apply|config|lease|raft|request|store|undo|watch)"
              + "|server\\.(admission|api|gateway))\\..*\\.class");
  private static final Pattern SIZE = Pattern.compile("\\w*(BYTES|[bB]ytes)\\w*");
  private static final Pattern COUNT = Pattern.compile("\\w+(_MAX|_MIN|Max|Min)");

  /** Smaller sizes are those of headers and fields. */
  private static final int SIZE_BYTES_MIN = 128;

  static Bounds of(Capacity capacity) throws IOException, InterruptedException {
    Process jvm =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "@target/test-jvm.options",
                "-Xmx" + capacity.heapMib + "m",
                "-XX:+UseG1GC",
                "-XX:TieredStopAtLevel=1",
                "--class-path=" + System.getProperty("java.class.path"),
                Bounds.class.getName(),
                capacity.name())
            .redirectErrorStream(true)
            .start();
    String output = new String(jvm.getInputStream().readAllBytes(), UTF_8);
    assertThat(jvm.waitFor()).as(output).isZero();
    Bounds bounds = new Bounds(new TreeMap<>(), new TreeMap<>());
    output.lines().map(line -> line.split(" ")).forEach(bounds::add);
    assertThat(bounds.sizes).containsKey(capacity.writeBytesMax());
    assertThat(bounds.counts).containsKey(capacity.txnOpsMax);
    return bounds;
  }

  private void add(String[] words) {
    if (words[0].equals("size") || words[0].equals("count")) {
      (words[0].equals("size") ? sizes : counts).put(Integer.parseInt(words[1]), words[2]);
    }
  }

  /** Prints the bounds for the {@link Capacity} that the argument names. */
  public static void main(String[] arguments) throws Exception {
    Capacity capacity = Capacity.valueOf(arguments[0]);
    print("flag", "requestBytes", capacity.writeBytesMax());
    print("flag", "txnOpsMax", capacity.txnOpsMax);
    print("GrpcLimits", "", capacity.transport());
    for (var method : MemoryLimits.class.getDeclaredMethods()) {
      if (List.of(method.getParameterTypes()).equals(List.of(long.class))) {
        print("MemoryLimits", method.getName(), method.invoke(null, Heap.MAX_BYTES));
      }
    }
    for (String name : classNames()) {
      Class<?> type = Class.forName(name, false, Bounds.class.getClassLoader());
      for (Field field : type.getDeclaredFields()) {
        boolean isBound = field.getType().isPrimitive() || field.getName().equals("DEFAULT");
        if (isBound && Modifier.isStatic(field.getModifiers()) && !field.isSynthetic()) {
          field.setAccessible(true);
          print(type.getSimpleName(), field.getName(), field.get(null));
        }
      }
    }
  }

  private static List<String> classNames() throws IOException {
    try (Stream<Path> files = Files.walk(CLASSES)) {
      return files
          .map(file -> CLASSES.relativize(file).toString().replace(File.separatorChar, '.'))
          .filter(CLASS.asMatchPredicate())
          .map(name -> name.substring(0, name.lastIndexOf('.')))
          .sorted()
          .toList();
    }
  }

  private static void print(String owner, String name, Object value) throws Exception {
    if (value instanceof Record limits) {
      for (var component : limits.getClass().getRecordComponents()) {
        var accessor = component.getAccessor();
        accessor.setAccessible(true);
        print(limits.getClass().getSimpleName(), component.getName(), accessor.invoke(limits));
      }
    } else if (value instanceof Number number && number.longValue() == number.intValue()) {
      boolean isSize = SIZE.matcher(name).matches();
      if (isSize ? number.intValue() >= SIZE_BYTES_MIN : COUNT.matcher(name).matches()) {
        System.out.println((isSize ? "size " : "count ") + number + " " + owner + "." + name);
      }
    }
  }
}
