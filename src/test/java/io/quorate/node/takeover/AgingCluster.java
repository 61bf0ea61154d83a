package io.quorate.node.takeover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.WaitLimit;
import io.quorate.platform.files.FileTrees;
import io.quorate.platform.freeports.FreePorts;
import io.quorate.platform.process.ManagedProcess;
import io.quorate.testkit.OlderEtcd;
import io.quorate.testkit.ProgramRunner;
import io.quorate.testkit.Servers;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A cluster of real processes, and what operators do to one over the years. Not thread-safe. */
final class AgingCluster implements AutoCloseable {
  /** The releases of etcd, in the order of upgrades. */
  enum Release {
    V3_4,
    V3_5_EARLY,
    V3_5,
    V3_6,
    V3_7;

    String program(String name) {
      return String.valueOf(
          this == V3_7 ? Servers.etcdProgram(name) : OlderEtcd.valueOf(name()).program(name));
    }

    String minor() {
      return name().substring(1, 4).replace('_', '.');
    }

    boolean hasV2Api() {
      return compareTo(V3_6) < 0;
    }
  }

  /** A member. Like an operator, it keeps the cluster flags of its first start. */
  final class Member {
    final String name = "m" + ++created;
    final Path dir = folder.resolve(name);
    final String clientUrl = freeUrl();
    final ManagedProcess process =
        new ManagedProcess(name, folder.resolve(name + ".log"), WaitLimit.MAX);
    String peerUrl = freeUrl();
    boolean isLearner;
    private List<String> clusterFlags = List.of();

    Member() throws IOException {}

    List<String> command(List<String> program) {
      List<String> own =
          List.of(
              "--name=" + name,
              "--data-dir=" + dir,
              "--listen-client-urls=" + clientUrl,
              "--advertise-client-urls=" + clientUrl,
              "--listen-peer-urls=" + peerUrl,
              "--initial-advertise-peer-urls=" + peerUrl,
              "--strict-reconfig-check=false",
              "--bcrypt-cost=4");
      List<String> former =
          release.hasV2Api()
              ? List.of("--enable-v2", "--experimental-watch-progress-notify-interval=5s")
              : List.of();
      return Stream.of(program, own, clusterFlags, former, flags).flatMap(List::stream).toList();
    }
  }

  final List<Member> members = new ArrayList<>();

  /** Further flags for all later starts. */
  final List<String> flags = new ArrayList<>();

  Release release;
  boolean hasLogins;
  private final Path folder;
  private int created;
  private int calls;

  AgingCluster(Path folder, Release release) {
    this.folder = folder;
    this.release = release;
  }

  static String freeUrl() throws IOException {
    return "http://127.0.0.1:" + FreePorts.find(1).get(0);
  }

  /** Replaces the stopped members with {@code size} new ones, without data. */
  void create(int size) throws IOException {
    members.clear();
    while (members.size() < size) {
      members.add(new Member());
    }
    members.forEach(member -> member.clusterFlags = List.of(initialCluster()));
  }

  private String initialCluster() {
    return members.stream()
        .map(member -> member.name + "=" + member.peerUrl)
        .collect(Collectors.joining(",", "--initial-cluster=", ""));
  }

  /** Starts {@code program} on the members that are down, and returns them. */
  List<Member> launch(List<String> program) throws IOException {
    List<Member> down = members.stream().filter(member -> !member.process.isAlive()).toList();
    for (Member member : down) {
      Files.deleteIfExists(member.process.logFile());
      member.process.launch(new ProcessBuilder(member.command(program)));
    }
    return down;
  }

  void startEtcd() throws IOException {
    for (Member member : launch(List.of(release.program("etcd")))) {
      member.process.awaitReady(WaitLimit.MAX);
      // Only then does SIGTERM stop it gracefully. 3.4 does not log that.
      member.process.await(
          "started",
          WaitLimit.MAX,
          () ->
              release == Release.V3_4
                  || Files.readString(member.process.logFile()).contains("notified init daemon"));
    }
  }

  void stop() throws IOException {
    for (Member member : members) {
      if (member.process.isAlive()) {
        member.process.terminate();
      }
    }
  }

  void kill() throws IOException {
    List<Member> running = members.stream().filter(member -> member.process.isAlive()).toList();
    running.forEach(member -> member.process.process().destroyForcibly());
    await().until(() -> running.stream().noneMatch(member -> member.process.isAlive()));
  }

  /** Adds a member without starting it. */
  void add(String peerUrl, boolean isLearner) {
    ctl("member add new --learner=" + isLearner + " --peer-urls=" + peerUrl, "already exists");
  }

  Member join(boolean isLearner) throws IOException {
    awaitClusterVersion();
    Member member = new Member();
    add(member.peerUrl, isLearner);
    awaitListed(list -> list.contains(member.peerUrl));
    members.add(member);
    member.isLearner = isLearner;
    member.clusterFlags = List.of(initialCluster(), "--initial-cluster-state=existing");
    startEtcd();
    if (hasLogins && release == Release.V3_4) {
      // It rejects all tokens if a snapshot has enabled authentication.
      member.process.terminate();
      startEtcd();
    }
    return member;
  }

  void promote(Member member) {
    ctl("member promote " + idOf(member.peerUrl), "can only promote a learner member\n");
    member.isLearner = false;
  }

  void remove(Member member) throws IOException {
    members.remove(member);
    try {
      remove(member.peerUrl);
    } finally {
      member.process.process().destroyForcibly();
    }
  }

  void remove(String peerUrl) {
    ctl("member remove " + idOf(peerUrl), "member not found");
    awaitListed(list -> !list.contains(peerUrl));
  }

  void move(Member member) throws IOException {
    String url = freeUrl();
    ctl("member update " + idOf(member.peerUrl) + " --peer-urls=" + url);
    member.process.terminate();
    member.peerUrl = url;
    startEtcd();
  }

  void upgrade(Release next) throws IOException {
    awaitClusterVersion();
    stop();
    release = next;
    startEtcd();
    awaitClusterVersion();
  }

  private void awaitClusterVersion() {
    awaitPage("/version", page -> page.contains("\"etcdcluster\":\"" + release.minor()));
  }

  private void awaitListed(Predicate<String> condition) {
    awaitPage("/members", condition);
  }

  private void awaitPage(String path, Predicate<String> condition) {
    for (Member member : members) {
      await(member.name + path)
          .ignoreExceptions()
          .until(
              () -> {
                try (var page = URI.create(member.peerUrl + path).toURL().openStream()) {
                  return new String(page.readAllBytes(), StandardCharsets.UTF_8);
                }
              },
              condition);
    }
  }

  /** Saves a snapshot that has all acknowledged writes, and kills the members. */
  void saveAndKill() throws IOException {
    voters().forEach(voter -> ctl("get none --endpoints=" + voter.clientUrl));
    // etcd commits its backend before a snapshot.
    ctl("snapshot save saved.db");
    kill();
  }

  /** Restores the saved snapshot on all members with the tool of {@code by}. */
  void restore(Release by) throws Exception {
    for (Member member : members) {
      FileTrees.delete(member.dir);
      member.isLearner = false;
      member.clusterFlags = List.of(initialCluster());
      succeed(
          by.program(by == Release.V3_4 ? "etcdctl" : "etcdutl"),
          "snapshot",
          "restore",
          "saved.db",
          "--name=" + member.name,
          "--data-dir=" + member.dir,
          "--initial-advertise-peer-urls=" + member.peerUrl,
          initialCluster());
    }
  }

  List<Member> voters() {
    return members.stream().filter(member -> !member.isLearner).toList();
  }

  String idOf(String peerUrl) {
    awaitListed(list -> list.contains(peerUrl));
    return ctl("member list")
        .lines()
        .filter(line -> line.contains(peerUrl + ","))
        .findAny()
        .orElseThrow()
        .split(",", 2)[0];
  }

  /** Runs etcdctl, by default as root, until it succeeds or prints one of {@code tolerated}. */
  String ctl(String arguments, String... tolerated) {
    return ctlWith("", arguments, tolerated);
  }

  /** The same with standard input. Returns the output without log lines. */
  String ctlWith(String input, String arguments, String... tolerated) {
    return await("etcdctl " + arguments)
        .until(
            () -> run(etcdctl(arguments), input),
            result ->
                result.exit() == 0 || Stream.of(tolerated).anyMatch(result.output()::contains))
        .output();
  }

  /** Rotates the endpoint, since only the leader serves some calls. */
  private List<String> etcdctl(String arguments) {
    List<String> command = new ArrayList<>(List.of(Release.V3_5.program("etcdctl")));
    if (!arguments.contains("--endpoints")) {
      command.add("--endpoints=" + voters().get(calls++ % voters().size()).clientUrl);
    }
    if (hasLogins) {
      command.add("--user=root:r");
    }
    command.addAll(List.of(arguments.split(" ")));
    return command;
  }

  void succeed(String... command) throws Exception {
    ProgramRunner.Result result = run(List.of(command), "");
    assertThat(result.exit()).as(result.output()).isZero();
  }

  ProgramRunner.Result run(List<String> command, String input) throws Exception {
    ProgramRunner.Result result =
        ProgramRunner.run(command, folder, folder.resolve("output"), input, WaitLimit.MAX);
    return new ProgramRunner.Result(
        result.exit(), result.output().replaceAll("(?m)^\\{\"level\".*\n", ""));
  }

  @Override
  public void close() throws IOException {
    kill();
  }
}
