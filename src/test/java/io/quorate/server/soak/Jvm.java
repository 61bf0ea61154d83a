package io.quorate.server.soak;

import io.quorate.platform.process.ManagedProcess;
import io.quorate.testkit.Folders;
import io.quorate.testkit.ProgramRunner;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/** Starts and measures Java processes on Linux. */
final class Jvm {
  /** The heap is resident from the start and keeps its size, so the rest is native memory. */
  private static final long HEAP_KIB = 256 << 10;

  /** Small segments and a small pool of resolver threads keep the sawteeth low. */
  private static final String OPTIONS =
      " -Xms%dk -Xmx%<dk -XX:+AlwaysPreTouch -XX:-UseTransparentHugePages".formatted(HEAP_KIB)
          + " -XX:NativeMemoryTracking=summary -XX:+StartAttachListener"
          + " -Dquorate.journal.segment-size=2MiB -Djava.io.tmpdir=tmp"
          + " -Dpekko.actor.default-blocking-io-dispatcher.thread-pool-executor.fixed-pool-size=2"
          + " -Djava.security.properties=java.security";

  /** Leaves ChaCha20, which is several times as fast without C2. */
  private static final String SECURITY =
      "jdk.tls.disabledAlgorithms=TLS_AES_128_GCM_SHA256, TLS_AES_256_GCM_SHA384";

  private static final String COMMANDS =
      "GC.class_histogram\nSystem.trim_native_heap\nVM.native_memory summary scale=KB\n";

  /** The collector leaves fillers where it does not pay to compact. */
  private static final Pattern LIVE_BYTES =
      Pattern.compile("(?m)^ *\\d+: +\\d+ +(\\d+) +(?!\\S*Filler)\\S");

  /** The compilers keep finding work for hours. */
  private static final Pattern COMPILERS_KIB =
      Pattern.compile("(?:Code|Compiler|Arena Chunk) \\(reserved=\\d+KB, committed=(\\d+)KB");

  private static final Pattern ANONYMOUS_KIB = Pattern.compile("(?:RssAnon|VmSwap):\\s+(\\d+)");
  private static final Pattern THREADS = Pattern.compile("Threads:\\s+(\\d+)");

  private Jvm() {}

  /** Starts a program that has all its files in {@code home}, and its log beside that. */
  static ManagedProcess launch(Path home, List<String> command) throws IOException {
    Files.createDirectories(home.resolve("tmp"));
    Files.writeString(home.resolve("java.security"), SECURITY);
    ProcessBuilder builder = new ProcessBuilder(command).directory(home.toFile());
    builder.environment().merge("QUORATE_JAVA_OPTS", OPTIONS, String::concat);
    ManagedProcess process =
        new ManagedProcess(home.getFileName().toString(), Path.of(home + ".log"), Cluster.WAIT_MAX);
    process.launch(builder);
    return process;
  }

  /**
   * Runs a full collection, and measures the process. Native memory is known only after {@link
   * #launch}.
   *
   * @param output gets the histogram of the heap, and the JVM's account of native memory
   */
  static Map<Figure, Long> measure(long pid, Path output) throws IOException, InterruptedException {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    List<String> command =
        List.of(
            jcmd, "-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC", "" + pid, "-f", "/dev/stdin");
    String text =
        ProgramRunner.run(command, Path.of("."), output, COMMANDS, Cluster.WAIT_MAX).output();
    String status = Files.readString(Path.of("/proc/" + pid + "/status"));
    Map<Figure, Long> figures = new EnumMap<>(Figure.class);
    figures.put(Figure.HEAP_KIB, sum(LIVE_BYTES, text) >> 10);
    if (pid != ProcessHandle.current().pid()) {
      figures.put(
          Figure.NATIVE_KIB, sum(ANONYMOUS_KIB, status) - HEAP_KIB - sum(COMPILERS_KIB, text));
    }
    figures.put(Figure.THREADS, sum(THREADS, status));
    figures.put(Figure.DESCRIPTORS, (long) Folders.list(Path.of("/proc/" + pid + "/fd")).size());
    return figures;
  }

  /** Adds the files below {@code folder}, which may vanish meanwhile. */
  static void addFiles(File folder, Figure size, Map<Figure, Long> figures) {
    for (File file : Objects.requireNonNullElse(folder.listFiles(), new File[0])) {
      figures.merge(Figure.FILES, 1L, Long::sum);
      if (file.isDirectory()) {
        addFiles(file, size, figures);
      } else if (!file.toPath().endsWith("snap/db")) { // a hard link to the store
        boolean isStore = file.getPath().matches(".*/data/member/store/gen-\\d+/data.mdb");
        figures.merge(isStore ? Figure.STORE_KIB : size, file.length() >> 10, Long::sum);
      }
    }
  }

  private static long sum(Pattern numbers, String text) {
    return numbers
        .matcher(text)
        .results()
        .mapToLong(match -> Long.parseLong(match.group(1)))
        .reduce(Long::sum)
        .orElseThrow(() ->
            new IllegalStateException("no " + numbers + " in " + text.lines().limit(5).toList()));
  }
}
