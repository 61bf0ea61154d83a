package io.quorate.platform.process;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;

/**
 * The command that starts a member.
 *
 * @param command the program and its first arguments
 * @param kind whether it is Quorate or etcd
 * @param version its version
 */
public record MemberProgram(List<String> command, Kind kind, String version) {
  private static final Duration VERSION_WITHIN = Duration.ofSeconds(60);
  private static final String QUORATE_LABEL = "Quorate Version:";
  private static final String ETCD_LABEL = "etcd Version:";

  /** The supported programs. */
  public enum Kind {
    /** Quorate, which has additional flags and another data format. */
    QUORATE,
    /** The original etcd. */
    ETCD
  }

  /** The URL on which a member listens, and the one that it advertises. */
  public record Urls(String listen, String advertise) {}

  /**
   * What distinguishes a member from the others.
   *
   * @param initialCluster the members, as {@code name=url,name=url}
   * @param state {@code new}, or {@code existing} if it joins a cluster
   */
  public record Placement(
      String name, Path dataDir, Urls clients, Urls peers, String initialCluster, String state) {}

  /** Copies the list. */
  public MemberProgram {
    command = List.copyOf(command);
  }

  /**
   * Returns the default of {@code --program}: the system property {@code quorate.program}, or else
   * {@code serve} of the launcher that has started this process. Empty if there is neither.
   */
  public static String defaultLine(Properties system) {
    String launcher = system.getProperty("quorate.launcher");
    return system.getProperty(
        "quorate.program", launcher == null ? "" : ShellWords.join(List.of(launcher, "serve")));
  }

  /**
   * Runs a program with {@code --version} to identify it.
   *
   * @throws IOException if it fails, or is neither Quorate nor etcd
   */
  public static MemberProgram of(List<String> command) throws IOException {
    List<String> line = new ArrayList<>(command);
    line.add("--version");
    return parse(command, HostCommand.run(VERSION_WITHIN, line));
  }

  /** Identifies a program by the output of {@code --version}. */
  static MemberProgram parse(List<String> command, String said) throws IOException {
    // Quorate's output also contains the label of etcd, so look for Quorate first.
    for (Kind kind : Kind.values()) {
      String label = kind == Kind.QUORATE ? QUORATE_LABEL : ETCD_LABEL;
      for (String line : said.lines().toList()) {
        if (line.startsWith(label)) {
          return new MemberProgram(command, kind, line.substring(label.length()).strip());
        }
      }
    }
    throw new IOException(
        String.join(" ", command)
            + " is neither Quorate nor etcd, --version says: "
            + said.strip());
  }

  /** Prepares a member with further {@code flags}, for a {@link ManagedProcess}. */
  public ProcessBuilder member(Placement at, List<String> flags) {
    List<String> line = new ArrayList<>(command);
    line.addAll(List.of("--name", at.name(), "--data-dir", at.dataDir().toString()));
    line.addAll(List.of("--listen-client-urls", at.clients().listen()));
    line.addAll(List.of("--advertise-client-urls", at.clients().advertise()));
    line.addAll(List.of("--listen-peer-urls", at.peers().listen()));
    line.addAll(List.of("--initial-advertise-peer-urls", at.peers().advertise()));
    line.addAll(List.of("--initial-cluster", at.initialCluster()));
    line.addAll(List.of("--initial-cluster-state", at.state()));
    line.addAll(flags);
    return new ProcessBuilder(line);
  }

  /** Returns name and version for people. */
  public String title() {
    return (kind == Kind.QUORATE ? "Quorate " : "etcd ") + version;
  }
}
