package io.quorate.chaos;

import io.quorate.chaos.cluster.FaultyDisk;
import io.quorate.chaos.cluster.LocalCluster;
import io.quorate.chaos.cluster.MemberProcess;
import io.quorate.chaos.nemesis.FaultTarget;
import io.quorate.chaos.nemesis.Kind;
import io.quorate.chaos.nemesis.LocalFaultTarget;
import io.quorate.chaos.workload.HistoryRecorder;
import io.quorate.platform.process.MemberProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** A cluster that the harness starts and stops. */
final class LocalClusterUnderTest implements ClusterUnderTest {
  private final Consumer<String> log;
  private final MemberProgram program;
  private final List<Kind> kinds;
  private final LocalCluster cluster;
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
    if (options.load().isGrammar()) {
      // Clients log in again after most faults, within the time-outs of their calls.
      flags.add("--bcrypt-cost=4");
    }
    this.cluster = LocalCluster.create(folder, setup.withFlags(flags));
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
    cluster.startAll();
  }

  @Override
  public Map<String, String> endpoints() {
    Map<String, String> endpoints = new LinkedHashMap<>();
    cluster.members().forEach(member -> endpoints.put(member.name(), member.endpoint()));
    return endpoints;
  }

  @Override
  public FaultTarget faultTarget() {
    return new LocalFaultTarget(cluster);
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
