package io.quorate.tools.ctl.doctor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.tools.ctl.CtlRun;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A run of {@code ctl} in this JVM. */
record DoctorRun(int exit, String out, String err) {
  static DoctorRun ctl(Object endpoints, String... arguments) {
    CtlRun run = CtlRun.of(endpoints.toString(), arguments);
    return new DoctorRun(run.exit(), run.out(), run.err());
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
    await().untilAsserted(() -> check.accept(last.updateAndGet(old -> doctor(endpoints, flags))));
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
