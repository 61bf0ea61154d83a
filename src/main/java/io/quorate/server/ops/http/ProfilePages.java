package io.quorate.server.ops.http;

import io.quorate.net.grpc.HttpRoutes;
import io.quorate.platform.os.CurrentProcess;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import javax.management.JMException;
import javax.management.ObjectName;
import org.jspecify.annotations.Nullable;

/**
 * The routes below {@code /debug/pprof}, which {@code --enable-pprof} opens. The paths are those of
 * Go's profiler. What they return is what the JVM has instead: stack traces of its threads, a
 * histogram of the heap, and flight recordings. Thread-safe.
 */
final class ProfilePages implements HttpRoutes {
  private static final String ROOT = "/debug/pprof/";
  private static final String HTML = "text/html; charset=utf-8";
  private static final String BINARY = "application/octet-stream";

  private static final Duration PROFILE_DEFAULT = Duration.ofSeconds(30);
  private static final Duration TRACE_DEFAULT = Duration.ofSeconds(1);

  private static final String INDEX =
      """
      <html>
      <head><title>/debug/pprof/</title></head>
      <body>
      <table>
      <tr><td><a href="goroutine">goroutine</a></td>
      <td>stack traces of all threads, with the locks that they hold and wait for; threadcreate,
      block and mutex are the same</td></tr>
      <tr><td><a href="heap">heap</a></td>
      <td>objects and bytes of each class; heap?gc=1 collects garbage first; allocs is the
      same</td></tr>
      <tr><td><a href="profile">profile</a></td>
      <td>a flight recording of 30 s, or of N s with profile?seconds=N, at most 300; open it
      with JDK Mission Control</td></tr>
      <tr><td><a href="trace">trace</a></td><td>a flight recording of 1 s</td></tr>
      <tr><td><a href="cmdline">cmdline</a></td><td>the command line</td></tr>
      </table>
      </body>
      </html>
      """;

  private final Executor blocking;
  private final FlightRecording recording = new FlightRecording();

  /**
   * @param blocking runs the commands of the JVM, which block
   */
  ProfilePages(Executor blocking) {
    this.blocking = blocking;
  }

  @Override
  public @Nullable Handler find(String path) {
    if (path.equals("/debug/pprof")) {
      return (call, reply) -> reply.send(307, HTML, Map.of("Location", ROOT), new byte[0]);
    }
    if (!path.startsWith(ROOT)) {
      return null;
    }
    return switch (path.substring(ROOT.length())) {
      case "" -> (call, reply) -> HttpReplies.send(reply, HTML, INDEX);
      case "cmdline" ->
          (call, reply) -> HttpReplies.text(reply, String.join("\0", CurrentProcess.commandLine()));
      // So says a program without symbols, and no tool asks again.
      case "symbol" -> (call, reply) -> HttpReplies.text(reply, "num_symbols: 0\n");
      case "goroutine", "threadcreate", "block", "mutex" ->
          (call, reply) -> command(reply, "threadPrint", "-l");
      case "heap", "allocs" ->
          (call, reply) -> {
            if ("1".equals(call.query("gc"))) {
              command(reply, "gcClassHistogram");
            } else {
              command(reply, "gcClassHistogram", "-all");
            }
          };
      case "profile" -> (call, reply) -> record(call, reply, "profile", PROFILE_DEFAULT);
      case "trace" -> (call, reply) -> record(call, reply, "trace", TRACE_DEFAULT);
      default -> (call, reply) -> refuse(reply, 404, "Unknown profile");
    };
  }

  /** Answers with the output of a command of {@code jcmd}, named as its MBean does. */
  private void command(Reply reply, String command, String... arguments) {
    HttpReplies.answer(
        reply,
        CompletableFuture.supplyAsync(() -> run(command, arguments), blocking),
        output -> HttpReplies.text(reply, output));
  }

  private static String run(String command, String... arguments) {
    try {
      return (String)
          ManagementFactory.getPlatformMBeanServer()
              .invoke(
                  new ObjectName("com.sun.management:type=DiagnosticCommand"),
                  command,
                  new Object[] {arguments},
                  new String[] {String[].class.getName()});
    } catch (JMException e) {
      throw new IllegalStateException("not supported by this JVM: " + e, e);
    }
  }

  private void record(Request call, Reply reply, String name, Duration preset) {
    Duration duration = duration(call.query("seconds"), preset);
    if (duration.compareTo(FlightRecording.DURATION_MAX) > 0) {
      refuse(
          reply,
          400,
          "seconds is "
              + duration.toSeconds()
              + ", but a recording is limited to "
              + FlightRecording.DURATION_MAX.toSeconds());
      return;
    }
    HttpReplies.answer(
        reply,
        recording.record(duration),
        file ->
            reply.send(
                200,
                BINARY,
                Map.of("Content-Disposition", "attachment; filename=\"" + name + ".jfr\""),
                file));
  }

  /** As in Go, what is no positive number means the default. */
  private static Duration duration(@Nullable String seconds, Duration preset) {
    try {
      double given = seconds == null ? 0 : Double.parseDouble(seconds);
      return given > 0 ? Duration.ofMillis((long) (given * 1_000)) : preset;
    } catch (NumberFormatException e) {
      return preset;
    }
  }

  private static void refuse(Reply reply, int status, String text) {
    byte[] body = (text + "\n").getBytes(StandardCharsets.UTF_8);
    reply.send(status, HttpReplies.TEXT, Map.of("X-Go-Pprof", "1"), body);
  }
}
