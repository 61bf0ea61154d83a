package io.quorate.tools.ctl;

import io.quorate.platform.freeports.FreePorts;
import io.quorate.platform.process.ManagedProcess;
import io.quorate.tools.ctl.output.Output;
import io.quorate.tools.ctl.session.Session.Standard;
import io.quorate.tools.utl.UtlMain;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The training run for the class archives of {@code quorate ctl} and {@code quorate utl}: the
 * frequent commands with a member in a process of its own, so that an archive contains none of its
 * classes. For utl, it adds the commands that read files.
 */
final class Training {
  /** The member may start on a busy machine. */
  private static final String START_WITHIN = "--command-timeout=60s";

  /** The system property with the class path of a member, which has more jars than this one. */
  private static final String MEMBER_CLASS_PATH = "quorate.train.members";

  private static final Duration STOP_WITHIN = Duration.ofSeconds(20);

  private static final List<List<String>> COMMANDS =
      List.of(
          List.of("put", "a", "1"),
          List.of("get", "a"),
          List.of("get", "", "--prefix", "-w", "json"),
          List.of("get", "a", "-w", "fields"),
          List.of("del", "a", "--prev-kv"),
          List.of("txn"),
          List.of("lease", "grant", "60"),
          List.of("lock", "mutex", "true"),
          List.of("lease", "list"),
          List.of("member", "list", "-w", "table"),
          List.of("endpoint", "status"),
          List.of("endpoint", "health"),
          List.of("get", "--help"));

  private static final String TXN = "mod(\"a\") > \"0\"\n\nget a\n\nput a 1\n\n";

  private Training() {}

  /** Runs the commands; the member keeps its files in {@code folder}. */
  static int run(Path folder) {
    try {
      List<Integer> ports = FreePorts.find(2);
      String client = "127.0.0.1:" + ports.get(0);
      String peer = "http://127.0.0.1:" + ports.get(1);
      ManagedProcess member = new ManagedProcess("the member", folder.resolve("out"), STOP_WITHIN);
      member.launch(command(folder, client, peer));
      try {
        int exit = execute(client, List.of("get", "ready", START_WITHIN));
        for (List<String> command : COMMANDS) {
          exit = Math.max(exit, execute(client, command));
        }
        if (Boolean.getBoolean("quorate.train.utl")) {
          exit = Math.max(exit, readFiles(client, folder));
        }
        return Math.max(exit, execute("https://" + client, withTls(folder)));
      } finally {
        member.stop().join();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static int readFiles(String client, Path folder) {
    String snapshot = folder.resolve("snapshot.db").toString();
    String restored = folder.resolve("restored").toString();
    String backups = folder.resolve("backups").toString();
    PrintWriter silent = new PrintWriter(Writer.nullWriter());
    return execute(client, List.of("snapshot", "save", snapshot))
        + UtlMain.execute(silent, silent, "snapshot", "status", snapshot, "-w", "json")
        + UtlMain.execute(silent, silent, "hashkv", snapshot)
        + UtlMain.execute(silent, silent, "snapshot", "restore", snapshot, "--data-dir", restored)
        + UtlMain.execute(silent, silent, "defrag", "--data-dir", restored)
        + UtlMain.execute(silent, silent, "backup", "--target", backups, "--endpoints", client);
  }

  /** A request with the certificate that the member has signed itself. */
  private static List<String> withTls(Path folder) {
    Path made = folder.resolve("member/fixtures/client");
    Path certificate = made.resolve("cert.pem");
    return List.of(
        "get",
        "a",
        "--cacert=" + certificate,
        "--cert=" + certificate,
        "--key=" + made.resolve("key.pem"));
  }

  private static ProcessBuilder command(Path folder, String client, String peer) {
    return new ProcessBuilder(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-cp",
        System.getProperty(MEMBER_CLASS_PATH, System.getProperty("java.class.path")),
        "io.quorate.server.Main",
        "--data-dir=" + folder.resolve("member"),
        "--auto-tls",
        "--listen-client-urls=http://" + client + ",https://" + client,
        "--advertise-client-urls=http://" + client,
        "--listen-peer-urls=" + peer,
        "--initial-advertise-peer-urls=" + peer,
        "--initial-cluster=default=" + peer);
  }

  private static int execute(String client, List<String> command) {
    Standard standard =
        new Standard(
            new ByteArrayInputStream(TXN.getBytes(StandardCharsets.UTF_8)),
            new Output(OutputStream.nullOutputStream()),
            new Output(OutputStream.nullOutputStream()),
            Map.of("ETCDCTL_ENDPOINTS", client));
    return CtlMain.execute(standard, command.toArray(String[]::new));
  }
}
