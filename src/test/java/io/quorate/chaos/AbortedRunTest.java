package io.quorate.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.chaos.check.Completeness;
import io.quorate.chaos.cluster.Hook;
import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.HistoryFile;
import io.quorate.chaos.nemesis.ExternalFaultTarget;
import io.quorate.chaos.nemesis.Kind;
import io.quorate.chaos.nemesis.Nemesis;
import io.quorate.chaos.nemesis.Schedule.ScheduledFault;
import io.quorate.chaos.workload.HistoryRecorder;
import io.quorate.client.Client;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The history of a run that ends early must not mislead the checkers. */
class AbortedRunTest {
  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"begin", "end"})
  @EnabledOnOs(OS.LINUX)
  void hasTheFaultThatFailed(String failingCall) throws IOException {
    Path file = folder.resolve("history");
    Hook hook = new Hook(List.of("sh", "-c", "test $0 != " + failingCall));
    ScheduledFault restart =
        new ScheduledFault(Duration.ZERO, Kind.RESTART, Duration.ZERO, new Random(1));
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Client client = Client.at("localhost:" + silent.getLocalPort()).open();
        HistoryRecorder recorder = new HistoryRecorder(HistoryFile.create(file));
        Nemesis nemesis =
            new Nemesis(
                new ExternalFaultTarget(List.of(), hook),
                client,
                Optional.empty(),
                recorder,
                new CountDownLatch(1),
                line -> {})) {
      assertThatThrownBy(() -> nemesis.inject(restart))
          .isInstanceOf(Nemesis.RecoveryException.class);
    }
    assertThat(HistoryFile.read(file).of(Fact.Fault.class))
        .singleElement()
        .returns("restart", Fact.Fault::kind)
        .returns(false, Fact.Fault::isProven);
  }

  @Test
  void keepsItsReasonDespiteLateFacts() throws IOException {
    Path file = folder.resolve("history");
    try (HistoryRecorder recorder = new HistoryRecorder(HistoryFile.create(file))) {
      recorder.record(new Fact.Run(1, "Quorate", List.of("m1"), Map.of()));
      recorder.record(new Fact.End(2, false, "m1 is not ready"));
      recorder.record(new Fact.Presence(3, "latch-0", "latch/", "latch-0.0", false));
    }
    assertThat(new Completeness().check(HistoryFile.read(file)).get(0))
        .asString()
        .contains("m1 is not ready");
  }
}
