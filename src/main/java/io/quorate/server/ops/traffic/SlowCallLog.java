package io.quorate.server.ops.traffic;

import io.quorate.base.Bytes;
import io.quorate.platform.log.FieldLogger;
import io.quorate.proto.own.SlowCall;
import io.quorate.server.rpc.Rpc;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;

/** Logs slow calls with the text and fields of etcd, and keeps the latest ones. Thread-safe. */
final class SlowCallLog {
  static final int CALLS_MAX = 100;

  /** Their purpose is to wait for other clients, so they would displace the calls that matter. */
  private static final Set<String> WAITING = Set.of(Rpc.LOCK.path, Rpc.CAMPAIGN.path);

  private static final Logger LOG = FieldLogger.of(SlowCallLog.class);

  // Guarded by this; newest first.
  private final Deque<SlowCall> latest = new ArrayDeque<>();

  /**
   * @param remote the address and port of the client
   */
  void add(SlowCall call, String remote) {
    LOG.atWarn()
        .addKeyValue("start time", Instant.now().minus(call.getDurationMicros(), ChronoUnit.MICROS))
        .addKeyValue("time spent", millis(call.getDurationMicros()))
        .addKeyValue("remote", remote)
        .addKeyValue("response type", call.getMethod())
        .addKeyValue("request size", call.getRequestBytes())
        .addKeyValue("response size", call.getResponseBytes())
        .addKeyValue("key", Bytes.wrap(call.getKey().toByteArray()).toString())
        .addKeyValue("stage", call.getStage())
        .addKeyValue("time in stage", millis(call.getStageMicros()))
        .addKeyValue("status", call.getStatus())
        .log("request stats");
    if (!WAITING.contains(call.getMethod())) {
      keep(call);
    }
  }

  private static String millis(long micros) {
    return micros / 1_000.0 + "ms";
  }

  private synchronized void keep(SlowCall call) {
    if (latest.size() == CALLS_MAX) {
      latest.removeLast();
    }
    latest.addFirst(call);
  }

  /** The newest {@code limit} calls, newest first. */
  synchronized List<SlowCall> latest(int limit) {
    return latest.stream().limit(limit).toList();
  }
}
