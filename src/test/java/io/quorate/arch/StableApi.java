package io.quorate.arch;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes the stable Java API, one line for each fact that a program can rely on. The API
 * consists of the public types of the stable packages, and of Quorate's types in their signatures.
 */
final class StableApi {
  private static final String ROOT = "io.quorate.";
  private static final Pattern STABLE =
      Pattern.compile(
          "io\\.quorate\\.(client(?!\\.(wire|flow|driver|recipe\\.core)\\.)\\..*"
              + "|(embedded|junit|chaos\\.junit)\\.[A-Z].*)");
  private static final Pattern OWN_TYPE = Pattern.compile("io\\.quorate\\.[\\w.$]+");
  private static final Pattern PACKAGE = Pattern.compile("\\b(io\\.quorate|java(\\.[a-z]+)+)\\.");

  /** These members of records and enums follow from the kind of the type. */
  private static final Set<String> IMPLIED =
      Set.of("equals", "hashCode", "toString", "values", "valueOf");

  private final SortedSet<String> lines = new TreeSet<>();
  private final Deque<String> pending = new ArrayDeque<>();
  private final Set<String> seen = new HashSet<>();

  private StableApi() {}

  /** The API of the classes in the directory {@code classes}, which is on the class path. */
  static SortedSet<String> of(Path classes) throws IOException, ClassNotFoundException {
    StableApi api = new StableApi();
    try (Stream<Path> files = Files.walk(classes)) {
      files
          .map(file -> classes.relativize(file).toString().replace('/', '.'))
          .filter(name -> name.endsWith(".class") && STABLE.matcher(name).matches())
          .forEach(name -> api.pending.add(name.replaceFirst("\\.class$", "")));
    }
    try (URLClassLoader loader = loader()) {
      while (!api.pending.isEmpty()) {
        String name = api.pending.remove();
        if (api.seen.add(name)) {
          api.describe(Class.forName(name, false, loader));
        }
      }
    }
    return api.lines;
  }

  /** The class path, and Pekko Discovery, with whose version the other tests could not run. */
  private static URLClassLoader loader() throws IOException {
    List<URL> urls =
        new ArrayList<>(List.of(Path.of("target/pekko-discovery.jar").toUri().toURL()));
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
      urls.add(Path.of(entry).toUri().toURL());
    }
    return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
  }

  private static boolean isPublic(Class<?> type) {
    return Modifier.isPublic(type.getModifiers())
        && (type.getEnclosingClass() == null || isPublic(type.getEnclosingClass()));
  }

  private void describe(Class<?> type) {
    if (!isPublic(type)) {
      return;
    }
    add(type, type.isInterface() ? "interface" : "class");
    Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
        .filter(parent -> isPublic(parent) && parent != Object.class && parent != Record.class)
        .forEach(parent -> add(type, "extends " + parent.getName()));
    if (!type.isEnum() && !type.isSealed() && !Modifier.isFinal(type.getModifiers())) {
      add(type, "requires " + required(type));
    }
    for (Field field : type.getFields()) {
      if (isOwn(field)) {
        add(type, head(field, field.getGenericType()));
      }
    }
    Stream.of(type.getConstructors()).forEach(each -> add(type, "new" + parameters(each)));
    for (Method method : type.getMethods()) {
      if (isOwn(method) && !IMPLIED.contains(method.getName())) {
        add(type, head(method, method.getGenericReturnType()) + parameters(method));
      }
    }
  }

  /** What an implementation must define, or a use of an annotation must give. */
  private static List<String> required(Class<?> type) {
    return Stream.of(type.getMethods())
        .filter(method -> isOwn(method) && Modifier.isAbstract(method.getModifiers()))
        .filter(method -> method.getDefaultValue() == null)
        .map(Method::getName)
        .sorted()
        .toList();
  }

  private static boolean isOwn(Member member) {
    return !member.isSynthetic() && member.getDeclaringClass().getName().startsWith(ROOT);
  }

  private static String head(Member member, Type type) {
    String modifier = Modifier.isStatic(member.getModifiers()) ? "static " : "";
    return modifier + type.getTypeName() + " " + member.getName();
  }

  private static String parameters(Executable executable) {
    List<Type> thrown = List.of(executable.getGenericExceptionTypes());
    return "(%s%s)%s"
        .formatted(
            names(List.of(executable.getGenericParameterTypes())),
            executable.isVarArgs() ? "..." : "",
            thrown.isEmpty() ? "" : " throws " + names(thrown));
  }

  private static String names(List<Type> types) {
    return types.stream().map(Type::getTypeName).collect(Collectors.joining(", "));
  }

  private void add(Class<?> type, String fact) {
    OWN_TYPE
        .matcher(fact)
        .results()
        .forEach(named -> pending.add(named.group().replace("...", "")));
    lines.add(PACKAGE.matcher(type.getName() + ": " + fact).replaceAll(""));
  }
}
