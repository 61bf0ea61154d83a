package io.quorate.pack;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Splits the jar of the Maven artifact into the jars of {@code target/dist}: {@code quorate.jar},
 * from which members run, {@code quorate-chaos.jar} with the chaos harness and the benchmark, and
 * {@code quorate-ctl.jar} with the few packages and libraries of {@code quorate ctl}, since the JVM
 * opens each jar of the class path at every start, which takes a millisecond. For the same reason
 * the AWS SDK is on the class path of {@link #S3} instead of that of members. The artifact itself
 * keeps all classes, since programs get {@code @ChaosTest} from it, but loses its class path: that
 * names libraries in {@code target/dist}, and a compiler warns of each. Run by the build.
 */
public final class JarSplitter {
  /** The jar with everything but the harness. */
  static final String MEMBERS = "quorate.jar";

  /**
   * The jar with the chaos harness and the benchmark. Its libraries are those of {@link #MEMBERS}.
   */
  static final String CHAOS = "quorate-chaos.jar";

  private static final List<String> HARNESS =
      List.of("io/quorate/chaos/", "io/quorate/tools/bench/");

  /** The jar with the command line, whose class path is short. */
  static final String CTL = "quorate-ctl.jar";

  private static final List<String> CTL_PACKAGES =
      List.of(
          "base",
          "platform/process",
          "client",
          "tools/ctl",
          "platform/files",
          "platform/freeports",
          "proto",
          "net/discovery",
          "net/dns",
          "tools/cli",
          "net/x509");

  private static final Pattern CTL_LIBRARIES =
      Pattern.compile("lib/(netty-(?!.*-native-epoll)|protobuf-java|slf4j-api).*");

  /** A jar without classes, whose class path is the AWS SDK. Only {@code quorate utl} names it. */
  static final String S3 = "lib/quorate-s3.jar";

  private static final String SDK_PACKAGES = "software/amazon/";

  private JarSplitter() {}

  /**
   * Splits a jar. Call it once: the second jar would have no class path.
   *
   * @param args the jar, and the folder for its parts, which has its libraries
   * @throws IOException if a jar cannot be read or written
   */
  public static void main(String... args) throws IOException {
    Path artifact = Path.of(args[0]);
    Path folder = Files.createDirectories(Path.of(args[1]));
    Path part = artifact.resolveSibling(artifact.getFileName() + ".part");
    try (JarFile whole = new JarFile(artifact.toFile())) {
      List<String> sdk = librariesOfSdk(whole.getManifest(), folder);
      try (ZipOutputStream members = create(folder.resolve(MEMBERS))) {
        write(manifestOfMembers(whole.getManifest(), sdk), whole, members);
        copy(whole, name -> !isHarness(name) && !name.equals(JarFile.MANIFEST_NAME), members);
      }
      try (ZipOutputStream s3 = create(folder.resolve(S3))) {
        write(manifestOfS3(whole.getManifest(), sdk), whole, s3);
      }
      try (ZipOutputStream chaos = create(folder.resolve(CHAOS))) {
        write(manifestOfChaos(whole.getManifest()), whole, chaos);
        copy(whole, JarSplitter::isHarness, chaos);
      }
      try (ZipOutputStream ctl = create(folder.resolve(CTL))) {
        write(manifestOfCtl(whole.getManifest()), whole, ctl);
        copy(whole, JarSplitter::isOfCtl, ctl);
      }
      try (ZipOutputStream all = create(part)) {
        write(manifestOfArtifact(whole.getManifest()), whole, all);
        copy(whole, name -> !name.equals(JarFile.MANIFEST_NAME), all);
      }
    }
    Files.move(part, artifact, StandardCopyOption.ATOMIC_MOVE);
  }

  private static boolean isHarness(String name) {
    return HARNESS.stream().anyMatch(name::startsWith);
  }

  private static boolean isOfCtl(String name) {
    return CTL_PACKAGES.stream().anyMatch(own -> name.startsWith("io/quorate/" + own + "/"));
  }

  private static ZipOutputStream create(Path jar) throws IOException {
    OutputStream file = Files.newOutputStream(jar);
    return new ZipOutputStream(new BufferedOutputStream(file));
  }

  /**
   * Copies the chosen entries in their order, with their times, so that builds are reproducible.
   */
  private static void copy(ZipFile from, Predicate<String> isChosen, ZipOutputStream to)
      throws IOException {
    for (ZipEntry entry : Collections.list(from.entries())) {
      if (isChosen.test(entry.getName())) {
        ZipEntry copy = new ZipEntry(entry.getName());
        copy.setTime(entry.getTime());
        to.putNextEntry(copy);
        try (InputStream in = from.getInputStream(entry)) {
          in.transferTo(to);
        }
        to.closeEntry();
      }
    }
  }

  /** Writes a manifest with the time of the original one. */
  private static void write(Manifest manifest, ZipFile from, ZipOutputStream to)
      throws IOException {
    ZipEntry entry = new ZipEntry(JarFile.MANIFEST_NAME);
    entry.setTime(from.getEntry(JarFile.MANIFEST_NAME).getTime());
    to.putNextEntry(entry);
    manifest.write(to);
    to.closeEntry();
  }

  private static Manifest manifestOfArtifact(Manifest whole) {
    Manifest manifest = new Manifest(whole);
    manifest.getMainAttributes().remove(Attributes.Name.CLASS_PATH);
    return manifest;
  }

  private static Manifest manifestOfCtl(Manifest whole) {
    return withClassPath(
        manifestOfChaos(whole), libraries(whole).filter(CTL_LIBRARIES.asMatchPredicate()));
  }

  private static Manifest manifestOfMembers(Manifest whole, List<String> sdk) {
    return withClassPath(new Manifest(whole), libraries(whole).filter(jar -> !sdk.contains(jar)));
  }

  private static Manifest manifestOfS3(Manifest whole, List<String> sdk) {
    return withClassPath(
        manifestOfChaos(whole), sdk.stream().map(jar -> jar.substring(jar.indexOf('/') + 1)));
  }

  private static Manifest withClassPath(Manifest manifest, Stream<String> libraries) {
    String path = libraries.collect(Collectors.joining(" "));
    manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, path);
    return manifest;
  }

  private static Stream<String> libraries(Manifest whole) {
    String path = whole.getMainAttributes().getValue(Attributes.Name.CLASS_PATH);
    return path == null ? Stream.empty() : Stream.of(path.split(" ", -1));
  }

  /** Known by their content, since they have names such as {@code utils}. */
  private static List<String> librariesOfSdk(Manifest whole, Path folder) throws IOException {
    List<String> sdk = new ArrayList<>();
    for (String library : libraries(whole).toList()) {
      try (ZipFile jar = new ZipFile(folder.resolve(library).toFile())) {
        if (jar.stream().anyMatch(entry -> entry.getName().startsWith(SDK_PACKAGES))) {
          sdk.add(library);
        }
      }
    }
    return sdk;
  }

  /** Without a class path or a main class: {@code bin/quorate} names both. */
  private static Manifest manifestOfChaos(Manifest whole) {
    Manifest manifest = new Manifest();
    Attributes attributes = manifest.getMainAttributes();
    attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
    String version = whole.getMainAttributes().getValue(Attributes.Name.IMPLEMENTATION_VERSION);
    if (version != null) {
      attributes.put(Attributes.Name.IMPLEMENTATION_VERSION, version);
    }
    return manifest;
  }
}
