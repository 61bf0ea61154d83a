package io.quorate.tools.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.platform.freeports.FreePorts;
import io.quorate.proto.etcd.AlarmMember;
import io.quorate.tools.ctl.output.Output;
import io.quorate.tools.ctl.session.CommandLine;
import io.quorate.tools.ctl.session.Session;
import io.quorate.tools.ctl.session.Session.Standard;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CheckupsTest {
  private final List<Runnable> runs = new ArrayList<>();
  private final Checkups checkups = new Checkups(runs::add);

  private static Cluster deadCluster() throws IOException {
    CommandLine line =
        Console.commandLine(List.of("--endpoints=127.0.0.1:" + FreePorts.find(1).get(0)));
    assertThat(line.parse()).isEmpty();
    Output nowhere = new Output(OutputStream.nullOutputStream());
    Standard standard = new Standard(InputStream.nullInputStream(), nowhere, nowhere, Map.of());
    return new Cluster(new Session(line, standard).connector().target());
  }

  private static Sample sample(AlarmMember... alarms) {
    return new Sample(0, List.of(), List.of(alarms), Optional.empty());
  }

  @Test
  void runsOnceForManyRequestsAndWithholdsTheFindingsOfAnotherState() throws IOException {
    try (Cluster cluster = deadCluster()) {
      Sample alarmed = sample(AlarmMember.getDefaultInstance());
      assertThat(checkups.of(cluster, sample(), false)).isEmpty();
      assertThat(runs).isEmpty();
      assertThat(checkups.of(cluster, sample(), true)).isEmpty();
      assertThat(checkups.of(cluster, alarmed, true)).isEmpty();
      assertThat(runs).hasSize(1);

      runs.get(0).run();
      assertThat(checkups.of(cluster, sample(), true).toString()).contains("no member responds");
      assertThat(checkups.of(cluster, alarmed, false)).isEmpty();
      assertThat(runs).hasSize(1);
    }
  }
}
