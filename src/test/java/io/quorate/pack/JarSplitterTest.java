package io.quorate.pack;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JarSplitterTest {
  private static final String MANIFEST =
      "Manifest-Version: 1.0\r\n"
          + "Class-Path: lib/a.jar lib/utils.jar lib/netty-common-1.jar\r\n"
          + "Main-Class: a.B\r\n"
          + "Implementation-Version: 3\r\n\r\n";

  @TempDir Path folder;

  private static List<String> names(JarFile jar) {
    return jar.stream().map(ZipEntry::getName).toList();
  }

  @BeforeEach
  void createLibraries() throws IOException {
    Path lib = Files.createDirectories(folder.resolve("dist/lib"));
    for (String name : List.of("a", "utils", "netty-common-1")) {
      Path jar = lib.resolve(name + ".jar");
      try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(jar))) {
        out.putNextEntry(new ZipEntry(name.equals("utils") ? "software/amazon/A.class" : name));
      }
    }
  }

  @Test
  void movesOnlyTheHarnessAndTheSdkToTheirOwnJars() throws IOException {
    Path whole = folder.resolve("whole.jar");
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(whole))) {
      for (String name :
          List.of(
              "META-INF/MANIFEST.MF",
              "io/quorate/chaos/",
              "io/quorate/chaos/check/A.class",
              "io/quorate/chaosless/B.class",
              "io/quorate/tools/bench/C.class",
              "io/quorate/tools/ctl/C.class",
              "reference.conf")) {
        out.putNextEntry(new ZipEntry(name));
        out.write((name.endsWith("MF") ? MANIFEST : name).getBytes(StandardCharsets.UTF_8));
        out.closeEntry();
      }
    }
    Path dist = folder.resolve("dist");
    JarSplitter.main(whole.toString(), dist.toString());
    try (JarFile members = new JarFile(dist.resolve(JarSplitter.MEMBERS).toFile());
        JarFile chaos = new JarFile(dist.resolve(JarSplitter.CHAOS).toFile())) {
      assertThat(names(members))
          .containsExactly(
              "META-INF/MANIFEST.MF",
              "io/quorate/chaosless/B.class",
              "io/quorate/tools/ctl/C.class",
              "reference.conf");
      assertThat(members.getManifest().getMainAttributes())
          .containsEntry(Attributes.Name.CLASS_PATH, "lib/a.jar lib/netty-common-1.jar")
          .containsEntry(Attributes.Name.MAIN_CLASS, "a.B");
      assertThat(names(chaos))
          .containsExactly(
              "META-INF/MANIFEST.MF",
              "io/quorate/chaos/",
              "io/quorate/chaos/check/A.class",
              "io/quorate/tools/bench/C.class");
      assertThat(chaos.getManifest().getMainAttributes())
          .containsOnlyKeys(
              Attributes.Name.MANIFEST_VERSION, Attributes.Name.IMPLEMENTATION_VERSION);
    }
    try (JarFile ctl = new JarFile(dist.resolve(JarSplitter.CTL).toFile())) {
      assertThat(names(ctl))
          .containsExactly("META-INF/MANIFEST.MF", "io/quorate/tools/ctl/C.class");
      assertThat(ctl.getManifest().getMainAttributes())
          .containsEntry(Attributes.Name.CLASS_PATH, "lib/netty-common-1.jar");
    }
    try (JarFile s3 = new JarFile(dist.resolve(JarSplitter.S3).toFile())) {
      assertThat(s3.getManifest().getMainAttributes())
          .containsEntry(Attributes.Name.CLASS_PATH, "utils.jar");
    }
    try (JarFile artifact = new JarFile(whole.toFile())) {
      assertThat(names(artifact)).hasSize(7);
      assertThat(artifact.getManifest().getMainAttributes())
          .containsKey(Attributes.Name.IMPLEMENTATION_VERSION)
          .doesNotContainKey(Attributes.Name.CLASS_PATH);
    }
  }
}
