package io.quorate.server.ops.http;

import io.quorate.base.EtcdException;
import io.quorate.core.statemachine.Alarm;
import io.quorate.net.grpc.HttpRoutes;
import io.quorate.node.integrity.QuarantinedException;
import io.quorate.platform.files.DiskFullException;
import io.quorate.platform.metrics.MetricsSource;
import io.quorate.platform.metrics.MetricsText;
import io.quorate.platform.threads.Failures;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.io.JsonStringEncoder;

/**
 * The routes {@code /livez}, {@code /readyz} and {@code /health}, with the rules of etcd 3.7.3. A
 * quarantined member, which etcd does not have, is live, since a restart would interrupt its
 * repair. It is neither ready nor healthy. The same holds for a member without disk space.
 * Thread-safe.
 */
final class HealthPaths implements HttpRoutes, MetricsSource {
  private final HealthSource facts;
  private final PendingChecks pending;
  private final HealthChecks livez;
  private final HealthChecks readyz;
  private final LongAdder healthy = new LongAdder();
  private final LongAdder unhealthy = new LongAdder();

  HealthPaths(HealthSource facts, PendingChecks pending) {
    this.pending = pending;
    this.facts = facts;
    this.livez =
        new HealthChecks("livez")
            .with(
                "serializable_read", () -> facts.isQuarantined() ? completed("") : checkRead(true));
    this.readyz =
        new HealthChecks("readyz")
            .with("data_corruption", this::corruption)
            .with("serializable_read", () -> checkRead(true))
            .with("linearizable_read", () -> checkRead(false))
            .with(
                "non_learner",
                () -> completed(facts.isLearner() ? "not supported for learner" : ""));
  }

  private CompletionStage<String> corruption() {
    boolean raised = facts.alarms().stream().anyMatch(a -> a.type() == Alarm.Type.CORRUPT);
    if (raised) {
      return completed("alarm activated: " + Alarm.Type.CORRUPT);
    }
    return completed(facts.isQuarantined() ? QuarantinedException.REFUSAL : "");
  }

  private CompletionStage<String> checkRead(boolean serializable) {
    if (facts.isQuarantined()) {
      return completed(QuarantinedException.REFUSAL);
    }
    if (!serializable && facts.lacksSpace()) {
      return completed(DiskFullException.REASON);
    }
    return read(serializable);
  }

  private CompletionStage<String> read(boolean serializable) {
    return serializable ? outcome(facts.read(true)) : pending.run(() -> outcome(facts.read(false)));
  }

  /** Completes with the reason why {@code read} failed, or with an empty string. */
  private static CompletionStage<String> outcome(CompletionStage<?> read) {
    return read.handle((done, failure) -> failure == null ? "" : textOf(failure));
  }

  private static String textOf(Throwable failure) {
    Throwable said = Failures.unwrap(failure);
    return said instanceof EtcdException known ? known.text() : String.valueOf(said.getMessage());
  }

  private static CompletionStage<String> completed(String why) {
    return CompletableFuture.completedFuture(why);
  }

  @Override
  public @Nullable Handler find(String path) {
    if (path.equals("/health")) {
      return (call, reply) -> HttpReplies.get(call, reply, () -> health(call, reply));
    }
    Handler live = livez.find(path);
    return live != null ? live : readyz.find(path);
  }

  private void health(Request call, Reply reply) {
    boolean serializable = "true".equals(call.query("serializable"));
    List<String> excluded = call.queryAll("exclude");
    for (Alarm alarm : facts.alarms()) {
      if (!excluded.contains(alarm.type().name())) {
        health(reply, "ALARM " + alarm.type());
        return;
      }
    }
    if (facts.isQuarantined()) {
      health(reply, "STORE DAMAGED");
    } else if (!serializable && facts.lacksSpace()) {
      health(reply, "NO SPACE LEFT ON DEVICE");
    } else if (!serializable && !facts.hasLeader()) {
      health(reply, "RAFT NO LEADER");
    } else {
      read(serializable)
          .thenAccept(why -> health(reply, why.isEmpty() ? "" : "RANGE ERROR:" + why));
    }
  }

  private void health(Reply reply, String reason) {
    boolean passes = reason.isEmpty();
    (passes ? healthy : unhealthy).increment();
    String escaped = String.valueOf(JsonStringEncoder.getInstance().quoteAsCharArray(reason));
    String body = "{\"health\":\"" + passes + "\",\"reason\":\"" + escaped + "\"}";
    if (passes) {
      HttpReplies.send(reply, HttpReplies.TEXT, body);
    } else {
      HttpReplies.unavailable(reply, body);
    }
  }

  @Override
  public void writeTo(MetricsText page) {
    page.counter("etcd_server_health_success", "Successful /health checks.", healthy)
        .counter("etcd_server_health_failures", "Failed /health checks.", unhealthy);
    page.family(
        "etcd_server_healthcheck",
        MetricsText.Type.GAUGE,
        "Whether a check passed on its last run.");
    livez.writeGauges(page);
    readyz.writeGauges(page);
    page.family(
        "etcd_server_healthchecks_total", MetricsText.Type.COUNTER, "Checks that ran, by outcome.");
    livez.writeCounters(page);
    readyz.writeCounters(page);
  }
}
