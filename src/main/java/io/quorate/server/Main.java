package io.quorate.server;

import io.quorate.platform.os.CurrentProcess;
import io.quorate.platform.threads.Cores;
import io.quorate.server.bootstrap.MemberStarter;
import io.quorate.server.training.TrainingRun;
import io.quorate.storage.lmdb.NativeLibraries;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.Security;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionStage;

/** The server's process. */
public final class Main {
  /**
   * System property with the directory of the training run for the class archive, which the JVM
   * writes only at an orderly exit.
   */
  static final String TRAIN = "quorate.train";

  /** System property with the name that the process takes. */
  private static final String PROCESS_NAME = "quorate.process-name";

  private static final String COMMON_POOL = "java.util.concurrent.ForkJoinPool.common.parallelism";

  private static final int DNS_CACHE_SECONDS = 2;
  private static final int DNS_NEGATIVE_CACHE_SECONDS = 1;

  static {
    takeName();
    // The classes below create loggers when they are loaded.
    Logs.claimProcess();
  }

  private Main() {}

  /** Serves until a signal; the exit codes are those of etcd. */
  public static void main(String[] args) {
    run(Serve.memberServer(), args);
  }

  /** Serves members that {@code given} starts until a signal, and ends the process. */
  static void run(MemberStarter given, String... args) {
    // By default the pool grows with the processors whatever the heap, and on two of them has one
    // worker, behind whose task the other parts of a start would wait.
    System.getProperties()
        .putIfAbsent(COMMON_POOL, Integer.toString(Math.max(2, Cores.OF_PROCESS.half())));
    Locale.setDefault(Locale.ROOT);
    shortenDnsCache();
    ignoreServerNames();
    HeapSizer.start();
    NativeLibraries.loadAhead(Path.of(System.getProperty("java.io.tmpdir")));
    Signals signals = Signals.install();
    MemberStarter starter = CodeGuard.after(given);
    List<String> arguments = List.of(args);
    CompletionStage<Signals.Signal> stop = signals.received();
    String trainingDir = System.getProperty(TRAIN);
    if (trainingDir != null) {
      TrainingRun training = new TrainingRun(Path.of(trainingDir));
      arguments = training.args();
      starter = training.wrap(starter);
      stop = training.stop().thenApply(done -> Signals.Signal.TERM);
    }
    Serve.ProcessContext context =
        new Serve.ProcessContext(
            System.getenv(),
            Path.of("").toAbsolutePath(),
            utf8(System.out),
            utf8(System.err),
            stop);
    Serve.ExitStatus status = new Serve(starter, context).run(arguments);
    exitWith(status);
  }

  /** Tools such as pgrep, pkill and ss know a process by this name, not by its first argument. */
  private static void takeName() {
    String name = System.getProperty(PROCESS_NAME);
    if (name != null) {
      CurrentProcess.rename(name);
    }
  }

  private static PrintStream utf8(PrintStream stream) {
    return new PrintStream(stream, true, StandardCharsets.UTF_8);
  }

  /**
   * By default the JVM caches an address for 30 s, and a failed lookup for 10 s. For that long,
   * peers could not reach a pod that restarted at another address.
   */
  private static void shortenDnsCache() {
    setUnlessSet("networkaddress.cache.ttl", DNS_CACHE_SECONDS);
    setUnlessSet("networkaddress.cache.negative.ttl", DNS_NEGATIVE_CACHE_SECONDS);
  }

  /**
   * The JDK ends a handshake if the client names a host with an underscore (SNI), as Go's clients
   * do. A member has one certificate for all names, so it need not read the name.
   */
  private static void ignoreServerNames() {
    System.getProperties().putIfAbsent("jdk.tls.server.disableExtensions", "server_name");
  }

  private static void setUnlessSet(String property, int seconds) {
    // java.security of the JDK sets the second one, so only system properties count.
    if (System.getProperty(property) == null) {
      Security.setProperty(property, Integer.toString(seconds));
    }
  }

  private static void exitWith(Serve.ExitStatus status) {
    System.out.flush();
    System.err.flush();
    boolean isFirstProcess = ProcessHandle.current().pid() == 1;
    if (System.getProperty(TRAIN) != null) {
      System.exit(status.exitCode());
    }
    if (status.signal().isPresent() && !isFirstProcess) {
      Signals.reraise(status.signal().get());
    }
    // A signal with its default action does not end process 1. There etcd exits with 0.
    boolean zero = isFirstProcess && status.signal().isPresent();
    Runtime.getRuntime().halt(zero ? 0 : status.exitCode());
  }
}
