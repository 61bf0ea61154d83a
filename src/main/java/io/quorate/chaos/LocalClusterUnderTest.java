package io.quorate.chaos;

import io.quorate.chaos.cluster.FaultyDisk;
import io.quorate.chaos.cluster.LocalCluster;
import io.quorate.chaos.cluster.MemberEndpoint;
import io.quorate.chaos.cluster.MemberProcess;
import io.quorate.chaos.nemesis.FaultTarget;
import io.quorate.chaos.nemesis.Kind;
import io.quorate.chaos.nemesis.LocalFaultTarget;
import io.quorate.chaos.nemesis.Nemesis;
import io.quorate.chaos.workload.HistoryRecorder;
import io.quorate.client.Client;
import io.quorate.platform.process.MemberProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** A cluster that the harness starts and stops. */
final class LocalClusterUnderTest implements ClusterUnderTest {
  private static final Duration ADD_RETRY = Duration.ofMillis(200);

  private final Consumer<String> log;
  private final MemberProgram program;
  private final List<Kind> kinds;
  private final LocalCluster cluster;
  private final Sites sites;
  private final boolean isGrammar;
  private final MemberLogs logs = new MemberLogs();

  /**
   * Creates the members without starting them.
   *
   * @param folder gets the data and logs of the members
   * @throws IOException if the program cannot be tested, or none of the faults is possible
   */
  LocalClusterUnderTest(Target.Local target, Options options, Path folder, Consumer<String> log)
      throws IOException {
    this.log = log;
    this.isGrammar = options.load().isGrammar();
    this.program = MemberProgram.of(target.command());
    this.kinds =
        LocalFaultTarget.possible(
            options.faults(), program, target.members(), FaultyDisk.missingHere(), log);
    if (kinds.isEmpty()) {
      throw new IOException("none of the faults can be injected here");
    }
    LocalCluster.Setup setup =
        LocalFaultTarget.setup(program, target.members(), kinds, options.seed());
    List<String> flags = new ArrayList<>(setup.flags());
    if (isGrammar) {
      // Clients log in again after most faults, within the time-outs of their calls.
      flags.add("--bcrypt-cost=4");
    }
    if (target.sites()) {
      if (isEtcd()) {
        throw new IOException("etcd has neither leader priorities nor read replicas");
      }
      // The replica, and a member that is added or replaced.
      flags.add("--max-learners=2");
    }
    this.cluster = LocalCluster.create(folder, setup.withFlags(flags));
    this.sites = target.sites() ? createSites(cluster) : Sites.NONE;
  }

  private static Sites createSites(LocalCluster cluster) throws IOException {
    List<MemberProcess> preferred = cluster.members().subList(0, cluster.members().size() - 1);
    preferred.forEach(member -> member.setOwnFlags("--leader-priority=1"));
    MemberProcess replica = cluster.add();
    replica.setOwnFlags("--read-replica");
    return new Sites(
        preferred.stream().map(MemberProcess::name).collect(Collectors.toSet()),
        Set.of(replica.name()));
  }

  @Override
  public Sites sites() {
    return sites;
  }

  @Override
  public String title() {
    return program.title();
  }

  @Override
  public List<String> memberNames() {
    return cluster.members().stream().map(MemberProcess::name).toList();
  }

  @Override
  public List<Kind> possibleFaults() {
    return kinds;
  }

  @Override
  public void prepare() throws IOException {
    log.accept("starting " + cluster.members().size() + " members of " + title());
    List<MemberProcess> voters =
        cluster.members().stream().filter(it -> !sites.replicas().contains(it.name())).toList();
    cluster.start(voters);
    for (String name : sites.replicas()) {
      addLearner(voters.get(0), cluster.member(name));
      cluster.member(name).start();
    }
  }

  /** The cluster refuses until its members have been connected for some seconds. */
  private static void addLearner(MemberProcess voter, MemberProcess learner) throws IOException {
    long deadline = System.nanoTime() + Nemesis.HEALTHY_WITHIN.toNanos();
    try (Client client = MemberEndpoint.of(voter).client(Optional.empty()).open()) {
      while (true) {
        try {
          client.cluster().add(List.of(learner.peerUrl()), true).toCompletableFuture().join();
          return;
        } catch (CompletionException e) {
          if (System.nanoTime() - deadline >= 0) {
            throw new IOException("cannot add " + learner.name() + ": " + e.getCause(), e);
          }
          LockSupport.parkNanos(ADD_RETRY.toNanos());
        }
      }
    }
  }

  @Override
  public Map<String, String> endpoints() {
    Map<String, String> endpoints = new LinkedHashMap<>();
    cluster.members().forEach(member -> endpoints.put(member.name(), member.endpoint()));
    return endpoints;
  }

  @Override
  public FaultTarget faultTarget() {
    return isGrammar
        ? LocalFaultTarget.ofSoleWriter(cluster)
        : new LocalFaultTarget(cluster, sites.replicas());
  }

  @Override
  public boolean isEtcd() {
    return program.kind() == MemberProgram.Kind.ETCD;
  }

  @Override
  public void readLogs(HistoryRecorder recorder) throws IOException {
    if (!isEtcd()) {
      for (MemberProcess member : cluster.members()) {
        logs.read(member, recorder);
      }
    }
  }

  @Override
  public void close() throws IOException {
    cluster.close();
  }
}
