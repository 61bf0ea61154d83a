package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.net.tls.TestAuthority;
import io.quorate.net.tls.TlsContext;
import io.quorate.testkit.ProgramRunner;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Tests the artifact of the client: one jar without dependencies or foreign classes. */
@Tag("artifacts")
class ClientArtifactIT {
  private static final Path JAR = Path.of("target/client/quorate-client.jar").toAbsolutePath();
  private static final Path DIST = Path.of("target/dist").toAbsolutePath();
  private static final String SHADED = "io.quorate.client.shaded.";
  private static final boolean IS_LINUX = System.getProperty("os.name").equals("Linux");
  private static final Duration WITHIN = Duration.ofMinutes(2);

  /** The packages of the integrations, with the libraries that each may refer to. */
  private static final Map<String, String> INTEGRATIONS =
      Map.of(
          "pekko", "(org.apache.pekko|scala|com.typesafe.config)\\..*",
          "micrometer", "io.micrometer\\..*",
          "opentelemetry", "io.opentelemetry.(api|context)\\..*",
          "spring", "(org.springframework|io.micrometer|io.opentelemetry.api)\\..*");

  /** Prints the value that it has written, then what the libraries in the jar use. */
  private static final String PROGRAM =
      """
      package app;

      import io.quorate.client.Client;
      import io.quorate.client.ClientBuilder;
      import java.lang.invoke.MethodHandles;
      import java.lang.invoke.MethodType;
      import java.nio.file.Path;
      import java.time.Duration;

      public class Program {
        public static void main(String[] args) throws Throwable {
          if (args.length == 0) {
            Class<?> type = Class.forName("io.quorate.embedded.Quorate");
            try (AutoCloseable member = (AutoCloseable) type.getMethod("start").invoke(null)) {
              Object urls = type.getMethod("endpoints").invoke(member);
              call(Client.at(((java.util.List<?>) urls).get(0).toString()));
            }
            System.out.println("properties " + System.getProperties().stringPropertyNames().stream()
                .filter(name -> name.matches("io.netty.(noUnsafe|transport.noNative)")).toList());
            return;
          }
          ClientBuilder builder = Client.at(args[0]);
          call(args.length > 1 ? builder.caCertificate(Path.of(args[1])) : builder);
          System.out.println("epoll " + ask("io.netty.channel.epoll.Epoll", "isAvailable"));
          System.out.println("unsafe "
              + ask("io.netty.util.internal.PlatformDependent", "hasUnsafe")
              + " " + ask("com.google.protobuf.UnsafeUtil", "hasUnsafeArrayOperations"));
          System.out.println("properties " + System.getProperties().stringPropertyNames().stream()
              .filter(name -> name.startsWith("io.netty")).toList());
        }

        static void call(ClientBuilder builder) throws Exception {
          builder = builder.withoutConnectionLog();
          try (Client client = builder.callTimeout(Duration.ofMinutes(1)).open()) {
            client.put("large", "x".repeat(1 << 20)).toCompletableFuture().get();
            client.get("large").toCompletableFuture().get();
            client.lease(Duration.ofMinutes(1)).toCompletableFuture().get();
            client.put("greeting", "hello").toCompletableFuture().get();
            System.out.println(
                client.get("greeting").toCompletableFuture().get().get().valueText());
          }
        }

        static Object ask(String type, String name) throws Throwable {
          Class<?> owner = Class.forName("io.quorate.client.shaded." + type);
          return MethodHandles.privateLookupIn(owner, MethodHandles.lookup())
              .findStatic(owner, name, MethodType.methodType(boolean.class))
              .invoke();
        }
      }
      """;

  /**
   * Runs that program under BlockHound, then blocks in a callback. It prints each blocking call,
   * since the client might catch an error and try again.
   */
  private static final String HOUNDED =
      """
      import io.quorate.client.Client;
      import java.nio.file.Path;
      import java.util.List;
      import java.util.concurrent.atomic.AtomicBoolean;
      import java.util.concurrent.locks.LockSupport;
      import reactor.blockhound.BlockHound;

      public class Hounded {
        public static void main(String[] args) throws Throwable {
          BlockHound.install(builder -> builder.blockingMethodCallback(call ->
              System.out.println("blocked in " + call + List.of(new Error().getStackTrace()))));
          app.Program.main(args);
          System.out.println("now blocking");
          try (Client client = Client.at(args[0]).caCertificate(Path.of(args[1])).open()) {
            AtomicBoolean hasBlocked = new AtomicBoolean();
            while (!hasBlocked.get()) {
              // It runs on the I/O thread only if it is there before the response.
              client.get("greeting").thenRun(() -> {
                hasBlocked.set(Thread.currentThread().getName().startsWith("quorate-client"));
                LockSupport.parkNanos(1);
              }).toCompletableFuture().get();
            }
          }
        }
      }
      """;

  @TempDir static Path folder;

  private static ServerProcess plain;
  private static ServerProcess secure;
  private static Path authority;

  @BeforeAll
  static void start() throws Exception {
    TestAuthority issuer = new TestAuthority("authority");
    authority = issuer.writeTo(folder.resolve("ca.pem"));
    TlsContext.KeyFiles own = issuer.issue(folder.resolve("keys"), "server", "127.0.0.1");
    List<String> tls =
        List.of("--cert-file", own.certificate().toString(), "--key-file", own.key().toString());
    plain = start("plain", List.of());
    secure = start("secure", tls);
    compile("app", "io.quorate.client", JAR);
  }

  private static ServerProcess start(String name, List<String> flags) throws IOException {
    Path data = Files.createDirectories(folder.resolve(name));
    return ServerProcess.start(Servers.underTest(), data, flags);
  }

  @AfterAll
  static void stop() {
    Stream.of(plain, secure).filter(server -> server != null).forEach(ServerProcess::close);
  }

  /** Compiles the program, as a module that requires {@code module}, into {@code name}. */
  private static void compile(String name, String module, Path jar) throws IOException {
    Path sources = Files.createDirectories(folder.resolve(name + "-sources"));
    Path program = Files.writeString(sources.resolve("Program.java"), PROGRAM);
    Path info =
        Files.writeString(
            sources.resolve("module-info.java"), "module app { requires " + module + "; }");
    tool("javac", "-p", jar, "-d", folder.resolve(name), program, info);
  }

  private static String tool(String name, Object... args) {
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output);
    String[] texts = Stream.of(args).map(Object::toString).toArray(String[]::new);
    int exit = ToolProvider.findFirst(name).orElseThrow().run(writer, writer, texts);
    assertThat(exit).as(output::toString).isZero();
    return output.toString();
  }

  /** Returns the lines that a successful run has printed, on either stream. */
  private static List<String> java(Object... args) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(System.getProperty("java.home") + "/bin/java", "-XX:TieredStopAtLevel=1"));
    Stream.of(args).map(Object::toString).forEach(command::add);
    ProgramRunner.Result run =
        ProgramRunner.run(command, folder, folder.resolve("output.txt"), "", WITHIN);
    assertThat(run.exit()).as(run.output()).isZero();
    return run.output().lines().filter(line -> !line.startsWith("Picked up ")).toList();
  }

  private static String path(Object... parts) {
    return String.join(File.pathSeparator, Stream.of(parts).map(Object::toString).toList());
  }

  private static List<String> printed(boolean usesNativeCode, boolean usesUnsafe) {
    String unsafe = "unsafe " + usesUnsafe + " " + usesUnsafe;
    return List.of("hello", "epoll " + (IS_LINUX && usesNativeCode), unsafe, "properties []");
  }

  @Test
  void programNeedsOnlyTheJarAndPrintsNoWarning() throws Exception {
    assertThat(java("-cp", path(JAR, "app"), "app.Program", secure.clientUrl(), authority))
        .isEqualTo(printed(false, false));
  }

  @Test
  void librariesUseWhatTheFlagsOfTheJvmAllow() throws Exception {
    String unsafe = "--sun-misc-unsafe-memory-access=allow";
    assertThat(java(unsafe, "-cp", path(JAR, "app"), "app.Program", plain.clientUrl()))
        .isEqualTo(printed(false, true));
    String natives = "--enable-native-access=io.quorate.client";
    assertThat(java(natives, "-p", path(JAR, "app"), "-m", "app/app.Program", byName()))
        .isEqualTo(printed(true, false));
  }

  private static String byName() {
    return "http://localhost:" + plain.clientPort();
  }

  @Test
  void moduleUsesTheJar() throws Exception {
    assertThat(java("-p", path(JAR, "app"), "-m", "app/app.Program", byName()))
        .isEqualTo(printed(false, false));
  }

  /** The layout that Maven gives the tests of a module, if {@code quorate} has the scope test. */
  @Test
  void moduleEmbedsAMemberFromTheClassPath() throws Exception {
    assertEmbeds(path(JAR, "app"), path(DIST.resolve("quorate.jar"), DIST + "/lib/*"));
  }

  @Test
  void moduleOfTheServerIncludesTheClient() throws Exception {
    compile("embedding", "io.quorate", DIST.resolve("quorate.jar"));
    assertEmbeds(path(DIST.resolve("quorate.jar"), "embedding"), DIST + "/lib/*");
  }

  /** The member's Netty keeps its settings. */
  private static void assertEmbeds(String modules, String classes) throws Exception {
    String jdk = "--add-modules=ALL-DEFAULT";
    assertThat(java(jdk, "-p", modules, "-cp", classes, "-m", "app/app.Program"))
        .contains("hello", "properties []");
  }

  @Test
  void blockHoundFindsNoBlockingCallButThatOfTheProgram() throws Exception {
    Class<?> hound = Class.forName("reactor.blockhound.BlockHound");
    Path library = Path.of(hound.getProtectionDomain().getCodeSource().getLocation().toURI());
    String classes = path(JAR, library, folder.resolve("app"), folder);
    tool("javac", "-cp", classes, Files.writeString(folder.resolve("Hounded.java"), HOUNDED));
    String redefine = "-XX:+AllowRedefinitionToAddDeleteMethods";
    String agent = "-Djdk.attach.allowAttachSelf";
    List<String> lines =
        java(redefine, agent, "-cp", classes, "Hounded", secure.clientUrl(), authority);
    int end = lines.indexOf("now blocking");
    assertThat(lines.subList(0, end))
        .contains("hello")
        .noneMatch(line -> line.contains("blocked in"));
    assertThat(lines.subList(end, lines.size())).anyMatch(line -> line.contains("Unsafe#park"));
  }

  private static List<String> entries() throws IOException {
    try (JarFile jar = new JarFile(JAR.toFile())) {
      return jar.stream().map(Object::toString).filter(name -> !name.endsWith("/")).toList();
    }
  }

  private static String text(String entry) throws IOException {
    try (JarFile jar = new JarFile(JAR.toFile())) {
      assertThat(jar.getEntry(entry)).as(entry).isNotNull();
      byte[] bytes = jar.getInputStream(jar.getEntry(entry)).readAllBytes();
      return new String(bytes, StandardCharsets.UTF_8);
    }
  }

  /** Its messages are relocated: programs that also have the server's jar would mix the two. */
  @Test
  void jarHasOnlyClassesAndSettingsOfTheClient() throws IOException {
    assertThat(entries())
        .allMatch(name ->
            name.matches("(io/quorate/(base|client|net/(dns|x509))|META-INF)/.*|ref.*conf"));
    assertThat(text("reference.conf").strip())
        .isEqualTo("include \"io/quorate/client/pekko/reference.conf\"");
    try (JarFile jar = new JarFile(JAR.toFile())) {
      Manifest manifest = jar.getManifest();
      assertThat(manifest.getMainAttributes().getValue("Class-Path")).isNull();
      assertThat(manifest.getMainAttributes().getValue("Main-Class")).isNull();
    }
  }

  @Test
  void jarHasTheResourcesOfItsIntegrationsAndTheProtoFiles() throws IOException {
    assertThat(entries())
        .containsAll(files("src/main/resources", "io/quorate/client/.*|META-INF/spring[-/].*", ""))
        .containsAll(files("src/main/proto", ".*\\.proto", "META-INF/proto/"));
  }

  private static List<String> files(String root, String pattern, String prefix) throws IOException {
    try (Stream<Path> walk = Files.walk(Path.of(root))) {
      return walk.filter(Files::isRegularFile)
          .map(file -> Path.of(root).relativize(file).toString())
          .filter(name -> name.matches(pattern))
          .map(name -> prefix + name)
          .toList();
    }
  }

  @Test
  void noClassIsMissingExceptThoseOfOptionalLibraries() {
    List<String> missing =
        Pattern.compile("(?m)^ +(\\S+) +-> (\\S+) +not found$")
            .matcher(tool("jdeps", "-verbose:class", "-filter:none", JAR))
            .results()
            .filter(found -> !isOptional(found.group(1), found.group(2)))
            .map(found -> found.group(1) + " needs " + found.group(2))
            .toList();
    assertThat(missing).isEmpty();
  }

  private static boolean isOptional(String user, String used) {
    if (user.startsWith(SHADED + "io.netty.")) {
      // Netty has optional libraries of its own, two of which have its prefix.
      return !used.startsWith("io.quorate.") || used.matches(".*\\.(tcnative|pkitesting)\\..*");
    }
    String integration = user.replaceFirst("io\\.quorate\\.client\\.(\\w+)\\..*", "$1");
    return used.matches("(org.jspecify|com.google.errorprone).annotations\\..*")
        || used.matches(INTEGRATIONS.getOrDefault(integration, ""));
  }

  @Test
  void jarHasTheLicensesOfWhatItContains() throws IOException {
    assertThat(text("META-INF/LICENSE")).isEqualTo(Files.readString(Path.of("LICENSE")));
    assertThat(text("META-INF/NOTICE")).contains("Netty", "JCTools", "Protocol Buffers");
    assertThat(text("META-INF/LICENSE-slf4j")).contains("Permission is hereby granted");
    assertThat(text("META-INF/LICENSE-protobuf"))
        .contains("Copyright 2008 Google Inc.", "Redistributions in binary form")
        .endsWith("POSSIBILITY OF SUCH DAMAGE.\n");
  }

  /** The bill is written by hand. All libraries but two say in the jar what they are. */
  @Test
  void billOfMaterialsListsWhatIsInTheJar() throws IOException {
    List<String> inside = new ArrayList<>();
    for (String entry : entries()) {
      if (entry.endsWith("/pom.properties")) {
        Properties library = new Properties();
        library.load(new StringReader(text(entry)));
        inside.add(
            "pkg:maven/%s/%s@%s"
                .formatted(
                    library.get("groupId"), library.get("artifactId"), library.get("version")));
      }
    }
    inside.add(purlOf("com.google.protobuf", "protobuf-java"));
    inside.add(purlOf("org.pcollections", "pcollections"));
    JsonNode bill =
        new ObjectMapper().readTree(JAR.resolveSibling("quorate-client-cyclonedx.json").toFile());
    assertThat(bill.get("components").findValuesAsString("purl"))
        .containsExactlyInAnyOrderElementsOf(inside);
    assertThat(bill.get("components"))
        .allSatisfy(each ->
            assertThat(each.get("purl").asString()).endsWith(each.get("version").asString()));
  }

  /** The package URL of a library whose classes are in the jar, with the version of the build. */
  private static String purlOf(String group, String artifact) throws IOException {
    assertThat(entries()).anyMatch(entry -> entry.contains(group.replace('.', '/')));
    try (Stream<Path> jars = Files.list(DIST.resolve("lib"))) {
      List<String> names =
          jars.map(jar -> jar.getFileName().toString())
              .filter(name -> name.startsWith(artifact + "-"))
              .toList();
      assertThat(names).hasSize(1);
      return names.getFirst().replaceFirst("(.*)-(.*)\\.jar", "pkg:maven/" + group + "/$1@$2");
    }
  }

  @Test
  void pomHasItsVersions() {
    assertThat(JAR.resolveSibling("quorate-client.pom"))
        .content()
        .contains("<artifactId>quorate-client</artifactId>")
        .doesNotContain("${");
  }
}
