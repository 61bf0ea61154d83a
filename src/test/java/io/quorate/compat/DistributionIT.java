package io.quorate.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.objectweb.asm.ClassReader;

/** Checks the jars in {@code target/dist}, and which of them the launcher gives to a command. */
class DistributionIT {
  private static final Path LIB = Path.of("target/dist/lib");

  /** The tag of a class in the constant pool (JVM specification, section 4.4.1). */
  private static final int CLASS_CONSTANT = 7;

  /** The class path of this test names the files of Maven's repository. */
  @Test
  void everyLibraryHasTheChecksumOfMavens() throws Exception {
    Map<Path, Path> ofMaven = new HashMap<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
      ofMaven.put(Path.of(entry).getFileName(), Path.of(entry));
    }
    List<Path> shipped;
    try (Stream<Path> files = Files.walk(LIB)) {
      shipped =
          files
              .filter(file -> Files.isRegularFile(file) && !file.startsWith(LIB.resolve("native")))
              .toList();
    }
    assertThat(shipped).hasSizeGreaterThan(50);
    for (Path jar : shipped) {
      Path original = ofMaven.get(jar.getFileName());
      assertThat(original).as("the original of %s", jar).isNotNull();
      assertThat(Files.isSameFile(jar, original)).isFalse();
      assertThat(sha256(jar)).as("%s", jar).isEqualTo(sha256(original));
    }
  }

  private static byte[] sha256(Path file) throws Exception {
    return MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file));
  }

  @Test
  void onlyUtlHasTheAwsSdkAndNoCommandASecondNetty() throws Exception {
    try (URLClassLoader utl = loaderOf("utl");
        URLClassLoader chaos = loaderOf("chaos")) {
      assertThat(utl.findResource("software/amazon/awssdk/services/s3/S3Client.class")).isNotNull();
      assertThat(chaos.findResource("software/amazon/")).isNull();
      assertThat(utl.findResource("software/amazon/awssdk/http/nio/netty/")).isNull();
      assertThat(utl.findResource("io/grpc/netty/")).isNull();
    }
  }

  @Test
  void onlyTheConsoleHasTheScriptsOfItsPage() throws Exception {
    try (URLClassLoader console = loaderOf("console");
        URLClassLoader chaos = loaderOf("chaos")) {
      for (String library : List.of("org.mvnpm/htm", "org.webjars.npm/uplot")) {
        String pom = "META-INF/maven/" + library + "/pom.xml";
        assertThat(console.findResource(pom)).as(pom).isNotNull();
        assertThat(chaos.findResource(pom)).as(pom).isNull();
      }
    }
  }

  /** The JVM would verify it at every start. */
  @Test
  void membersHaveNoSignedJarOnTheirClassPath() throws IOException {
    try (DirectoryStream<Path> jars = Files.newDirectoryStream(LIB, "*.jar")) {
      for (Path jar : jars) {
        try (ZipFile file = new ZipFile(jar.toFile())) {
          assertThat(file.stream().map(ZipEntry::getName).filter(name -> name.endsWith(".SF")))
              .as("signatures of %s", jar)
              .isEmpty();
        }
      }
    }
  }

  @Test
  void ctlHasEveryClassThatItsOwnClassesName() throws Exception {
    Set<String> found = new TreeSet<>(Set.of("io/quorate/tools/ctl/CtlMain"));
    Deque<String> unread = new ArrayDeque<>(found);
    // Only for --backup, snapshot status and snapshot restore, which get the libraries of utl.
    found.add("io/quorate/tools/utl/UtlMain");
    found.add("io/quorate/tools/utl/backup/BackupReader");
    List<String> missing = new ArrayList<>();
    try (URLClassLoader ctl = loaderOf("ctl")) {
      while (!unread.isEmpty()) {
        String name = unread.pop();
        try (InputStream in = ctl.getResourceAsStream(name + ".class")) {
          if (in == null) {
            missing.add(name);
          } else if (name.startsWith("io/quorate/")) {
            classesIn(new ClassReader(in)).filter(found::add).forEach(unread::add);
          }
        }
      }
    }
    assertThat(found).anyMatch(name -> name.startsWith("io/netty/"));
    assertThat(missing).isEmpty();
  }

  @Test
  void ctlHasTheLibrariesOfUtlForBackups() throws Exception {
    assertThat(launched("ctl", "revert", "--backup", "b"))
        .contains("picocli", "/s3/", "--add-opens", "CtlMain revert");
    assertThat(launched("ctl", "revert", "--backup=b")).contains("picocli");
    assertThat(launched("ctl", "revert")).doesNotContain("picocli");
  }

  @Test
  void ctlHasTheLibrariesOfUtlForSnapshotFiles() throws Exception {
    assertThat(launched("ctl", "snapshot", "status", "f")).contains("picocli", "CtlMain snapshot");
    assertThat(launched("ctl", "-w", "json", "snap", "restore", "f")).contains("picocli");
    assertThat(launched("ctl", "snapshot", "save", "f")).contains("picocli");
    assertThat(launched("ctl", "get", "snapshot")).doesNotContain("picocli");
  }

  private static Stream<String> classesIn(ClassReader read) {
    char[] buffer = new char[read.getMaxStringLength()];
    return IntStream.range(1, read.getItemCount())
        .map(read::getItem)
        .filter(at -> at > 0 && read.readByte(at - 1) == CLASS_CONSTANT)
        .mapToObj(at -> read.readUTF8(at, buffer))
        .filter(name -> !name.startsWith("["));
  }

  /** Lets the launcher start echo instead of java, to learn the command line of a tool. */
  private static String launched(String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("env", "QUORATE_JAVA=/bin/echo", "bin/quorate"));
    command.addAll(List.of(arguments));
    Process process = new ProcessBuilder(command).start();
    String line = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).isZero();
    return line;
  }

  private static URLClassLoader loaderOf(String command) throws IOException, InterruptedException {
    String line = launched(command);
    String classPath =
        line.substring(line.indexOf("-cp ") + "-cp ".length(), line.lastIndexOf(' '));
    List<URL> jars = new ArrayList<>();
    for (String jar : classPath.split(File.pathSeparator)) {
      jars.add(Path.of(jar).toUri().toURL());
    }
    return new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
  }
}
