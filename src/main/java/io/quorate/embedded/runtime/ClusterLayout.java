package io.quorate.embedded.runtime;

import io.quorate.embedded.QuorateException;
import io.quorate.embedded.QuorateOptions;
import io.quorate.platform.freeports.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The names and ports of the members of a cluster. On disk they are in the file {@code cluster},
 * one line for each member: name, client port, peer port. Members know each other by peer URL, so a
 * restart must use the same ports.
 */
record ClusterLayout(List<MemberPorts> members) {
  static final String FILE = "cluster";

  private static final String HOST = "127.0.0.1";

  private static final Pattern LINE = Pattern.compile("(\\S+) ([0-9]{1,5}) ([0-9]{1,5})");

  /**
   * The name and ports of one member.
   *
   * @param name the member name, which is also that of its folder
   * @param clientPort the port for clients
   * @param peerPort the port for other members
   */
  record MemberPorts(String name, int clientPort, int peerPort) {
    String clientUrl() {
      return "http://" + HOST + ":" + clientPort;
    }

    String peerUrl() {
      return "http://" + HOST + ":" + peerPort;
    }
  }

  /** Copies the list. */
  ClusterLayout {
    members = List.copyOf(members);
  }

  /** The names of the members of {@code options}. */
  static List<String> names(QuorateOptions options) {
    return IntStream.rangeClosed(1, options.members())
        .mapToObj(each -> options.name() + "-" + each)
        .toList();
  }

  /**
   * Chooses free ports. Another process may take them before the members do; a new cluster is then
   * given other ports.
   */
  static ClusterLayout allocate(QuorateOptions options) throws IOException {
    List<Integer> ports = FreePorts.find(2 * options.members());
    List<MemberPorts> members = new ArrayList<>();
    for (String name : names(options)) {
      int at = 2 * members.size();
      members.add(new MemberPorts(name, ports.get(at), ports.get(at + 1)));
    }
    return new ClusterLayout(members);
  }

  /** Ends the reservations of {@link #allocate}. */
  void release() {
    members.forEach(each -> FreePorts.release(List.of(each.clientPort(), each.peerPort())));
  }

  /** Whether {@code folder} holds a cluster. */
  static boolean existsIn(Path folder) {
    return Files.exists(folder.resolve(FILE));
  }

  /**
   * Reads the layout of the cluster in {@code folder}.
   *
   * @throws QuorateException if its members are not those of {@code options}
   */
  static ClusterLayout read(Path folder, QuorateOptions options) throws IOException {
    List<MemberPorts> members = new ArrayList<>();
    for (String line : Files.readAllLines(folder.resolve(FILE))) {
      Matcher words = LINE.matcher(line);
      if (!words.matches()) {
        throw new QuorateException(
            "file " + folder.resolve(FILE) + " has an invalid line: " + line, null);
      }
      members.add(
          new MemberPorts(
              words.group(1), Integer.parseInt(words.group(2)), Integer.parseInt(words.group(3))));
    }
    List<String> found = members.stream().map(MemberPorts::name).toList();
    List<String> expected = names(options);
    if (!found.equals(expected)) {
      throw new QuorateException(
          "folder " + folder + " has members " + found + ", but the options specify " + expected,
          null);
    }
    return new ClusterLayout(members);
  }

  void write(Path folder) throws IOException {
    Files.writeString(
        folder.resolve(FILE),
        members.stream()
            .map(member ->
                member.name() + " " + member.clientPort() + " " + member.peerPort() + "\n")
            .collect(Collectors.joining()));
  }

  /** The flags with the identity of {@code member}; its data directory is below {@code folder}. */
  List<String> flags(MemberPorts member, Path folder) {
    return List.of(
        "--name=" + member.name(),
        "--data-dir=" + folder.resolve(member.name()),
        "--listen-client-urls=" + member.clientUrl(),
        "--advertise-client-urls=" + member.clientUrl(),
        "--listen-peer-urls=" + member.peerUrl(),
        "--initial-advertise-peer-urls=" + member.peerUrl(),
        "--initial-cluster="
            + members.stream()
                .map(each -> each.name() + "=" + each.peerUrl())
                .collect(Collectors.joining(",")),
        // Nobody looks at the fleet of an embedded cluster, and it costs a port and a dozen
        // threads.
        "--fleet-port=0");
  }
}
