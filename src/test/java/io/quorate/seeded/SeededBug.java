package io.quorate.seeded;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.Servers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/**
 * A seeded bug from {@code src/test/seeded}: its fields, the lines that it removes from a class,
 * and the lines that replace them. Immutable.
 *
 * <p>{@code -Dseeded=one,other} selects the bugs whose names contain one of the texts.
 */
public final class SeededBug {
  /** The tests that look for seeded bugs. */
  public enum Ring {
    /** The simulator: a whole cluster in one thread with a virtual clock. */
    SIMULATOR,
    /** The unit test that its file names. */
    SCRIPTS,
    /** The chaos harness, with members as processes. */
    HARNESS
  }

  private static final Path BUGS = Path.of("src/test/seeded");
  private static final Path SOURCES = Path.of("src/main/java");
  private static final String EXTENSION = ".bug";

  private final String file;
  private final Map<String, String> fields;
  private final String removed;
  private final String added;

  private SeededBug(String file, Map<String, String> fields, String removed, String added) {
    this.file = file;
    this.fields = fields;
    this.removed = removed;
    this.added = added;
  }

  /** Returns the bugs that {@code ring} must find, by name. */
  public static List<SeededBug> foundBy(Ring ring) throws IOException {
    return all().stream().filter(bug -> bug.isFor(ring)).toList();
  }

  /** Returns all bugs, by name. */
  public static List<SeededBug> all() throws IOException {
    List<String> texts = List.of(System.getProperty("seeded", "").split(","));
    try (Stream<Path> files = Files.list(BUGS)) {
      List<String> names =
          files
              .map(file -> file.getFileName().toString())
              .filter(name -> name.endsWith(EXTENSION))
              .filter(name -> texts.stream().anyMatch(name::contains))
              .sorted()
              .toList();
      List<SeededBug> bugs = new ArrayList<>();
      for (String each : names) {
        bugs.add(parse(each, Files.readAllLines(BUGS.resolve(each))));
      }
      return bugs;
    }
  }

  /** Parses a file: fields, then removed lines with {@code -}, then new lines with {@code +}. */
  static SeededBug parse(String file, List<String> lines) {
    Map<String, String> fields = new TreeMap<>();
    StringBuilder removed = new StringBuilder();
    StringBuilder added = new StringBuilder();
    for (String line : lines) {
      @Nullable StringBuilder part =
          line.startsWith("-") ? removed : line.startsWith("+") ? added : null;
      if (part != null) {
        part.append(line.substring(1)).append('\n');
      } else {
        fields.put(line.substring(0, line.indexOf(':')), line.substring(line.indexOf(':') + 2));
      }
    }
    return new SeededBug(file, fields, removed.toString(), added.toString());
  }

  /** Returns its name, which is that of its file without the extension. */
  public String name() {
    return file.substring(0, file.lastIndexOf('.'));
  }

  /** Describes the bug in a few words. */
  public String what() {
    return field("what");
  }

  /** Returns the size of the cluster that shows it. */
  public int members() {
    return Integer.parseInt(fields.getOrDefault("members", "3"));
  }

  /** Returns the workload of the simulator that shows it, in upper case. */
  public String workload() {
    return fields.getOrDefault("workload", "consensus").toUpperCase(Locale.ROOT);
  }

  /** Returns the first seed of the simulator to try. */
  public long firstSeed() {
    return Long.parseLong(field("seeds").split("-")[0]);
  }

  /** Returns the last seed of the simulator to try. */
  public long lastSeed() {
    return Long.parseLong(field("seeds").split("-")[1]);
  }

  /** Returns the seed that found it last, which is tried first. */
  public long knownSeed() {
    return fields.containsKey("found") ? Long.parseLong(field("found")) : firstSeed();
  }

  /** Writes {@code seed} to its file, as the one to try first. */
  public void recordSeed(long seed) throws IOException {
    Path path = BUGS.resolve(file);
    String text = Files.readString(path).replaceFirst("(?m)^found: .*\n", "");
    Files.writeString(path, text.replaceFirst("(?m)^seeds: .*\n", "$0found: " + seed + "\n"));
  }

  /** Returns the unit test that finds it, such as {@code raft.RaftLogTest#keepsItsEntries}. */
  public String test() {
    return field("test");
  }

  /** Returns additional flags of the chaos harness; usually empty. */
  public List<String> chaosFlags() {
    String flags = fields.getOrDefault("chaos", "");
    return flags.isEmpty() ? List.of() : List.of(flags.split(" "));
  }

  /**
   * Returns whether {@code ring} must find it. Unless the file names rings, that is its unit test
   * if it has one, and otherwise the simulator.
   */
  public boolean isFor(Ring ring) {
    return rings().contains(ring);
  }

  private Set<Ring> rings() {
    String usual = fields.containsKey("test") ? "scripts" : "simulator";
    return Arrays.stream(fields.getOrDefault("rings", usual).split(", "))
        .map(label -> Ring.valueOf(label.toUpperCase(Locale.ROOT)))
        .collect(Collectors.toCollection(() -> EnumSet.noneOf(Ring.class)));
  }

  /** Returns the names of all fields of its file. */
  Set<String> fields() {
    return fields.keySet();
  }

  /**
   * Compiles the class with the bug.
   *
   * @param folder an empty folder for the source and the result
   * @return the folder with the class and its nested classes, to be put first on the class path
   * @throws AssertionError if the removed lines do not occur exactly once, or javac fails
   */
  public Path compile(Path folder) throws IOException {
    return compile(List.of(this), folder);
  }

  /** Compiles several bugs at once, each in a class of its own; see {@link #compile(Path)}. */
  static Path compile(List<SeededBug> bugs, Path folder) throws IOException {
    Path classes = Files.createDirectories(folder.resolve("classes"));
    List<String> args =
        new ArrayList<>(
            List.of(
                "-nowarn",
                "-proc:none",
                "-d",
                classes.toString(),
                "-cp",
                System.getProperty("java.class.path")));
    for (SeededBug bug : bugs) {
      Path source = folder.resolve("source").resolve(bug.changed());
      Files.createDirectories(source.getParent());
      Files.writeString(source, bug.applied(Files.readString(SOURCES.resolve(bug.changed()))));
      args.add(source.toString());
    }
    int result =
        ToolProvider.getSystemJavaCompiler().run(null, null, null, args.toArray(String[]::new));
    assertThat(result).as("javac with %s", bugs).isZero();
    return classes;
  }

  /** Returns the source of the class with the bug. */
  String applied(String source) {
    assertThat(source.split(Pattern.quote(removed), -1))
        .as("occurrences of the removed lines of %s in %s", name(), changed())
        .hasSize(2);
    return source.replace(removed, added);
  }

  /** Returns the path of the changed class. */
  String changed() {
    return field("file");
  }

  private String field(String key) {
    String value = fields.get(key);
    assertThat(value).as("%s of %s", key, file).isNotNull();
    return value;
  }

  /** Creates a jar that has only the changed classes, and the real jar on its class path. */
  Path dist(Path folder) throws IOException {
    Path classes = compile(folder);
    Path launcher = Path.of(Servers.underTest().get(0)).toRealPath();
    Path real = launcher.getParent().resolveSibling("target/dist/quorate.jar");
    assertThat(real).as("the jar of %s", launcher).isRegularFile();
    Path dist = Files.createDirectories(folder.resolve("dist"));
    Files.createSymbolicLink(dist.resolve("lib"), real.resolveSibling("lib"));
    Manifest manifest = new Manifest();
    Attributes main = manifest.getMainAttributes();
    main.put(Attributes.Name.MANIFEST_VERSION, "1.0");
    main.put(Attributes.Name.CLASS_PATH, real.toUri().toString());
    try (JarOutputStream jar =
            new JarOutputStream(Files.newOutputStream(dist.resolve("quorate.jar")), manifest);
        Stream<Path> files = Files.walk(classes)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        jar.putNextEntry(new JarEntry(classes.relativize(file).toString()));
        Files.copy(file, jar);
        jar.closeEntry();
      }
    }
    return dist;
  }

  @Override
  public String toString() {
    return name();
  }
}
