package io.quorate.node.takeover;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * How long a kubelet or systemd lets a member start, as far as a {@link DryRun} can see that.
 *
 * @param what sets the limit
 * @param seconds the limit; {@link #NONE} if it lasts as long as the takeover makes progress
 * @param setting raises the limit
 * @param stepSeconds what each unit of that setting adds
 */
public record StartLimit(String what, long seconds, String setting, long stepSeconds) {
  /** The variable that has the container's {@code startupProbe} and {@code livenessProbe}. */
  static final String PROBES = "QUORATE_PROBES";

  static final long NONE = Long.MAX_VALUE;

  /** The members start at different times, and the estimate may be too low. */
  private static final int MARGIN = 2;

  /** The first release of systemd that knows {@code EXTEND_TIMEOUT_USEC}. */
  private static final int SYSTEMD_THAT_EXTENDS = 236;

  private static final Pattern SPAN = Pattern.compile("(\\d+)(?:\\.\\d+)?(w|d|h|min|s)\\b");
  private static final Map<String, Long> UNIT_SECONDS =
      Map.of("w", 604_800L, "d", 86_400L, "h", 3_600L, "min", 60L, "s", 1L);

  /** Runs a program, and returns its output. */
  public interface Programs {
    String run(List<String> line) throws IOException;
  }

  /** The limit for a member with the variables {@code env}; empty if it cannot be seen. */
  public static Optional<StartLimit> find(Map<String, String> env, Programs programs) {
    try {
      if (env.containsKey(PROBES)) {
        return Optional.of(
            ofProbes(JsonMapper.builderWithJackson2Defaults().build().readTree(env.get(PROBES))));
      }
      return env.containsKey("NOTIFY_SOCKET")
          ? ofUnit(env.getOrDefault("INVOCATION_ID", ""), programs)
          : Optional.empty();
    } catch (IOException | JacksonException | NumberFormatException unreadable) {
      return Optional.empty();
    }
  }

  /** The liveness probe begins once the startup probe has passed. */
  private static StartLimit ofProbes(JsonNode container) {
    for (String name : List.of("startupProbe", "livenessProbe")) {
      JsonNode probe = container.path(name);
      boolean passes =
          probe.has("tcpSocket") || probe.at("/httpGet/path").asString("").startsWith("/livez");
      if (probe.isObject() && !passes) {
        // The defaults are those of Kubernetes.
        long period = Math.max(1, probe.path("periodSeconds").asLong(10));
        return new StartLimit(
            "the " + name,
            probe.path("initialDelaySeconds").asLong(0)
                + period * probe.path("failureThreshold").asLong(3),
            "failureThreshold",
            period);
      }
    }
    return new StartLimit("the pod", NONE, "", 1);
  }

  /** Before release 232, systemd does not tell a process its unit. */
  private static Optional<StartLimit> ofUnit(String invocation, Programs programs)
      throws IOException {
    String version = value(programs.run(List.of("systemctl", "show", "-pVersion")), "Version");
    boolean isExtended =
        Integer.parseInt(version.replaceFirst("\\D*(\\d+).*", "$1")) >= SYSTEMD_THAT_EXTENDS;
    String names = invocation.isEmpty() ? "etcd.service" : "*.service";
    String units =
        programs.run(List.of("systemctl", "show", "-pId,InvocationID,TimeoutStartUSec", names));
    return Arrays.stream(units.split("\n\n"))
        .filter(unit -> value(unit, "InvocationID").equals(invocation))
        .findFirst()
        .map(unit ->
            new StartLimit(
                value(unit, "Id"),
                isExtended ? NONE : secondsOf(value(unit, "TimeoutStartUSec")),
                "TimeoutStartSec",
                1));
  }

  private static String value(String properties, String name) {
    return properties
        .lines()
        .filter(line -> line.startsWith(name + "="))
        .map(line -> line.substring(name.length() + 1))
        .findFirst()
        .orElse("");
  }

  /** Of a span such as {@code 1min 30s}. Both {@code 0} and {@code infinity} mean no limit. */
  private static long secondsOf(String span) {
    return SPAN.matcher(span)
        .results()
        .mapToLong(
            part -> Long.parseLong(part.group(1)) * UNIT_SECONDS.getOrDefault(part.group(2), 1L))
        .reduce(Long::sum)
        .orElse(NONE);
  }

  /** The limit, in one line. */
  String describe() {
    return what
        + (seconds == NONE
            ? " waits while the takeover makes progress"
            : " allows " + seconds + " s");
  }

  /** What to change for a takeover that is expected to take {@code expectedSeconds}. */
  Optional<String> obstacle(long expectedSeconds) {
    long needed = MARGIN * expectedSeconds;
    if (needed <= seconds) {
      return Optional.empty();
    }
    return Optional.of(
        "%s, but the takeover may take %s s, and starts over if it is interrupted"
                .formatted(describe(), needed)
            + ": raise its %s by at least %s"
                .formatted(setting, (needed - seconds - 1) / stepSeconds + 1));
  }
}
