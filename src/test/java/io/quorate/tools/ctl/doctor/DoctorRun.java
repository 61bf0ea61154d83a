package io.quorate.tools.ctl.doctor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.WaitLimit;
import io.quorate.tools.ctl.CtlMain;
import io.quorate.tools.ctl.output.Output;
import io.quorate.tools.ctl.session.Session.Standard;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A run of {@code ctl} in this JVM. */
record DoctorRun(int exit, String out, String err) {
  static DoctorRun ctl(Object endpoints, String... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Map<String, String> variables = Map.of("ETCDCTL_ENDPOINTS", endpoints.toString());
    Standard standard =
        new Standard(InputStream.nullInputStream(), new Output(out), new Output(err), variables);
    int exit = CtlMain.execute(standard, arguments);
    return new DoctorRun(
        exit, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }

  static DoctorRun doctor(Object endpoints, String... flags) {
    return ctl(
        endpoints,
        Stream.concat(Stream.of("doctor", "--window=100ms"), Stream.of(flags))
            .toArray(String[]::new));
  }

  /** Runs the doctor until {@code check} passes, since members take time to notice a fault. */
  static DoctorRun until(Consumer<DoctorRun> check, Object endpoints, String... flags) {
    AtomicReference<DoctorRun> last = new AtomicReference<>();
    await()
        .atMost(WaitLimit.MAX)
        .untilAsserted(() -> check.accept(last.updateAndGet(old -> doctor(endpoints, flags))));
    return last.get();
  }

  static Consumer<DoctorRun> finds(String... problems) {
    return run -> assertThat(run.problems()).as(run.out() + run.err()).containsExactly(problems);
  }

  /** The names of the problems, except for those that a busy machine causes. */
  List<String> problems() {
    return out.lines()
        .filter(line -> line.startsWith("PROBLEM "))
        .map(line -> line.substring("PROBLEM ".length()))
        .filter(name -> !List.of("QuorateSlowDisk", "QuorateLeaderChanges").contains(name))
        .toList();
  }

  /** The output without its line breaks. */
  String text() {
    return out.replaceAll("\\s+", " ");
  }
}
