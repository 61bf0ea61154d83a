package io.quorate.pack;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.objectweb.asm.ClassReader;

/** Checks that the distribution of the build is optimized. */
class OptimizedJarsIT {
  private static final Path DIST = Path.of("target/dist");

  /** The tag of a class in the constant pool (JVM specification, section 4.4.1). */
  private static final int CLASS_CONSTANT = 7;

  @Test
  void distributionHasMinifiedManifestsAndReferenceConfs() throws IOException {
    List<String> referencesAndManifests = new ArrayList<>();
    for (Path jar : JarOptimizer.jars(DIST)) {
      try (ZipFile file = new ZipFile(jar.toFile())) {
        for (ZipEntry entry : Collections.list(file.entries())) {
          String name = entry.getName();
          if (name.equals("reference.conf") || name.equals("META-INF/MANIFEST.MF")) {
            referencesAndManifests.add(jar.getFileName() + " " + name);
            // The class path in the manifest of the quorate jar is long.
            assertThat(entry.getSize()).as("%s in %s", name, jar).isLessThan(12 * 1024);
          }
        }
      }
    }
    assertThat(referencesAndManifests)
        .contains("quorate.jar META-INF/MANIFEST.MF")
        .anyMatch(name -> name.matches("pekko-actor_.*reference.conf"));
  }

  @Test
  void membersDoNotLoadTheHarness() throws IOException {
    try (ZipFile members = new ZipFile(DIST.resolve("quorate.jar").toFile());
        ZipFile chaos = new ZipFile(DIST.resolve("quorate-chaos.jar").toFile())) {
      assertThat(members.stream().map(ZipEntry::getName))
          .noneMatch(each -> each.contains("/chaos/") || each.contains("/bench/"));
      assertThat(chaos.getEntry("io/quorate/chaos/ChaosMain.class")).isNotNull();
      assertThat(chaos.getEntry("io/quorate/tools/bench/BenchMain.class")).isNotNull();
    }
  }

  @Test
  void onlyUtlHasTheAwsSdk() throws IOException {
    String client = "software/amazon/awssdk/services/s3/S3Client.class";
    try (URLClassLoader members = loaderOf(DIST.resolve(JarSplitter.MEMBERS));
        URLClassLoader ctl = loaderOf(DIST.resolve(JarSplitter.CTL));
        URLClassLoader artifact = loaderOf(Path.of("target/client/quorate-client.jar"));
        URLClassLoader s3 = loaderOf(DIST.resolve(JarSplitter.S3))) {
      assertThat(s3.findResource(client)).isNotNull();
      assertThat(s3.findResource("software/amazon/awssdk/http/apache5/")).isNull();
      assertThat(s3.findResource("software/amazon/awssdk/http/nio/netty/")).isNull();
      assertThat(List.of(members, ctl, artifact))
          .allMatch(loader -> loader.findResource("software/amazon/") == null);
      assertThat(s3.findResource("software/amazon/")).isNotNull();
    }
  }

  private static URLClassLoader loaderOf(Path jar) throws IOException {
    return new URLClassLoader(new URL[] {jar.toRealPath().toUri().toURL()}, null);
  }

  @Test
  void commandLineHasAllItsClasses() throws IOException {
    try (ZipFile ctl = new ZipFile(DIST.resolve("quorate-ctl.jar").toFile())) {
      Set<String> found = new TreeSet<>(Set.of("io/quorate/tools/ctl/CtlMain"));
      Deque<String> unread = new ArrayDeque<>(found);
      while (!unread.isEmpty()) {
        String name = unread.pop();
        ZipEntry entry = ctl.getEntry(name + ".class");
        assertThat(entry).as(name).isNotNull();
        try (InputStream in = ctl.getInputStream(entry)) {
          ownClassesIn(new ClassReader(in)).filter(found::add).forEach(unread::add);
        }
      }
      assertThat(found).contains("io/quorate/tools/cli/SnapshotSave");
    }
  }

  /** The classes of Quorate that the constants of a class name. */
  private static Stream<String> ownClassesIn(ClassReader read) {
    char[] buffer = new char[read.getMaxStringLength()];
    return IntStream.range(1, read.getItemCount())
        .map(read::getItem)
        .filter(at -> at > 0 && read.readByte(at - 1) == CLASS_CONSTANT)
        .mapToObj(at -> read.readUTF8(at, buffer))
        .filter(name -> name.startsWith("io/quorate/"));
  }

  @Test
  void actorsUseThePlainMetafactory() throws IOException {
    try (ZipFile file = new ZipFile(DIST.resolve("quorate.jar").toFile());
        InputStream in =
            file.getInputStream(file.getEntry("io/quorate/node/raft/RaftActor.class"))) {
      byte[] content = in.readAllBytes();
      assertThat(LambdaRewriterTest.sites(content)).isNotEmpty();
      assertThat(LambdaRewriterTest.sites(content))
          .extracting(LambdaRewriterTest.Site::factory)
          .containsOnly("metafactory");
    }
  }
}
