package io.quorate.node.takeover;

import java.util.List;
import java.util.Map;
import java.util.Optional;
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

  /** The limit for a member with the variables {@code env}; empty if it cannot be seen. */
  public static Optional<StartLimit> find(Map<String, String> env) {
    if (!env.containsKey(PROBES)) {
      return env.containsKey("NOTIFY_SOCKET")
          ? Optional.of(new StartLimit("systemd", NONE, "", 1))
          : Optional.empty();
    }
    try {
      return Optional.of(
          ofProbes(JsonMapper.builderWithJackson2Defaults().build().readTree(env.get(PROBES))));
    } catch (JacksonException unreadable) {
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
