package io.quorate.pack;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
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
 * opens each jar of the class path at every start, which takes a millisecond. The artifact itself
 * keeps all classes, since programs get {@code @ChaosTest} from it, but loses its class path: that
 * names libraries in {@code target/dist}, and a compiler warns of each. Run by the build.
 */
public final class JarSplitter {
  /** The jar with everything but the harness, and the original manifest. */
  static final String MEMBERS = "quorate.jar";

  /**
   * The jar with the chaos harness and the benchmark. Its libraries are those of {@link #MEMBERS}.
   */
  static final String CHAOS = "quorate-chaos.jar";

  private static final List<String> HARNESS = List.of("io/quorate/chaos/", "io/quorate/bench/");

  /** The jar with the command line, whose class path is short. */
  static final String CTL = "quorate-ctl.jar";

  private static final List<String> CTL_PACKAGES =
      List.of(
          "base",
          "cli",
          "client",
          "ctl",
          "files",
          "ports",
          "proto",
          "server/discovery",
          "utl",
          "x509");

  private static final Pattern CTL_LIBRARIES =
      Pattern.compile("lib/(netty-(?!.*-native-epoll)|protobuf-java|slf4j-api).*");

  private JarSplitter() {}

  /**
   * Splits a jar. Call it once: the second jar would have no class path.
   *
   * @param args the jar, and the folder for its parts
   * @throws IOException if a jar cannot be read or written
   */
  public static void main(String... args) throws IOException {
    Path artifact = Path.of(args[0]);
    Path folder = Files.createDirectories(Path.of(args[1]));
    Path part = artifact.resolveSibling(artifact.getFileName() + ".part");
    try (JarFile whole = new JarFile(artifact.toFile())) {
      try (ZipOutputStream members = create(folder.resolve(MEMBERS))) {
        copy(whole, name -> !isHarness(name), members);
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
    Manifest manifest = manifestOfChaos(whole);
    String libraries = whole.getMainAttributes().getValue(Attributes.Name.CLASS_PATH);
    String needed =
        Stream.of((libraries == null ? "" : libraries).split(" ", -1))
            .filter(CTL_LIBRARIES.asMatchPredicate())
            .collect(Collectors.joining(" "));
    manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, needed);
    return manifest;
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
