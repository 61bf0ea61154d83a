package io.quorate.server.admission;

import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.StreamMethod;
import io.quorate.net.grpc.UnaryHandler;
import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.metrics.MetricsSource;
import io.quorate.platform.metrics.MetricsText;
import io.quorate.server.config.AdmissionSettings;
import io.quorate.server.rpc.Rpc;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Admission control for the calls of clients. Each class of calls has a budget of its own, so that
 * none can use up what another one needs. A call without room waits in a {@link FairQueue}; it is
 * refused only if that is too full, or if it has waited for too long.
 *
 * <p>{@link Rpc.Cost} assigns the classes. An exempt call neither waits nor counts. Thread-safe.
 */
public final class AdmissionControl implements MetricsSource {
  /** How often {@link #sweep} is to be called. */
  public static final Duration SWEEP = Duration.ofMillis(500);

  /** How many calls may read one key at a time. */
  private static final int POINTS_MAX = 16_384;

  /** How many short ranges may be read at a time; the threads for reads share them. */
  private static final int SHORT_RANGES_MAX = 64;

  /** How many streams of watches may begin at a time. */
  static final int WATCHES_MAX = 256;

  /** What a write costs besides its bytes. */
  private static final int WRITE_OVERHEAD_BYTES = 256;

  /** How many calls of a class may wait. The heap account bounds their size. */
  private static final int WAITING_MAX = 20_000;

  /** As long as etcd gives a write in the best case. */
  private static final Duration WRITE_WAIT_MAX = Duration.ofSeconds(5);

  /** As long as kube-apiserver gives a request. */
  private static final Duration READ_WAIT_MAX = Duration.ofSeconds(60);

  private static final Logger LOG = FieldLogger.of(AdmissionControl.class);

  /** A class of calls with its gate. */
  private static final class CostClass {
    private final String name;
    private final Gate gate;
    // Of the last sweep.
    private long refused;
    private boolean refuses;

    CostClass(String name, Gate gate) {
      this.name = name;
      this.gate = gate;
    }
  }

  private final Gate points;
  private final Gate shortRanges;
  private final Gate longRanges;
  private final Gate watches;
  private final Gate writes;
  private final List<CostClass> classes;
  private final List<String> exemptKeys;
  private final RangeRequests ranges = new RangeRequests();

  /**
   * @param settings the budgets that an operator can set
   * @param threads run the calls that have waited
   */
  public AdmissionControl(AdmissionSettings settings, Executor threads) {
    FairQueue.Bounds reads = new FairQueue.Bounds(WAITING_MAX, READ_WAIT_MAX.toNanos());
    points = new Gate(POINTS_MAX, reads, threads);
    shortRanges = new Gate(SHORT_RANGES_MAX, reads, threads);
    longRanges = new Gate(settings.longRanges(), reads, threads);
    watches = new Gate(WATCHES_MAX, reads, threads);
    writes =
        new Gate(
            settings.writeBytes(),
            new FairQueue.Bounds(WAITING_MAX, WRITE_WAIT_MAX.toNanos()),
            threads);
    classes =
        List.of(
            new CostClass("point", points),
            new CostClass("short_range", shortRanges),
            new CostClass("long_range", longRanges),
            new CostClass("watch", watches),
            new CostClass("write", writes));
    exemptKeys = settings.exemptKeys();
  }

  /**
   * An interceptor for the methods of a member.
   *
   * @param users the name of the user who has logged in; empty if nobody has
   */
  public MethodTable.Interceptor interceptor(Function<RequestContext, String> users) {
    return new Interceptor(new Flows(users, exemptKeys));
  }

  private final class Interceptor implements MethodTable.Interceptor {
    private final Flows flows;

    Interceptor(Flows flows) {
      this.flows = flows;
    }

    @Override
    public UnaryHandler unary(String path, UnaryHandler next) {
      Rpc rpc = Rpc.of(path);
      return switch (rpc.cost) {
        case EXEMPT -> next;
        case BY_RANGE ->
            new RangeMethod(
                counted(rpc, next, points),
                counted(rpc, next, shortRanges),
                counted(rpc, next, longRanges),
                longRanges,
                ranges,
                flows);
        case SHORT_RANGE -> counted(rpc, next, shortRanges);
        case LONG_RANGE -> counted(rpc, next, longRanges);
        case NEW_WATCH -> counted(rpc, next, watches);
        case WRITE ->
            new GatedMethod(rpc, next, writes, bytes -> bytes + WRITE_OVERHEAD_BYTES, flows);
      };
    }

    private GatedMethod counted(Rpc rpc, UnaryHandler next, Gate gate) {
      return new GatedMethod(rpc, next, gate, bytes -> 1, flows);
    }

    @Override
    public StreamMethod stream(String path, StreamMethod next) {
      return switch (Rpc.of(path).cost) {
        case EXEMPT -> next;
        case LONG_RANGE -> new RangeStreamMethod(next, longRanges, flows);
        case NEW_WATCH -> new WatchMethod(next, watches, flows);
        default -> throw new IllegalStateException(path + " has the cost of a unary method");
      };
    }
  }

  /** Refuses the calls that have waited for too long. Call it every {@link #SWEEP}. */
  public void sweep() {
    long now = System.nanoTime();
    for (CostClass each : classes) {
      each.gate.shed(now);
      log(each);
    }
  }

  /** Logs when a class begins and ceases to refuse calls. */
  private static void log(CostClass each) {
    long refused = each.gate.refused().sum();
    boolean refuses = refused != each.refused;
    if (refuses && !each.refuses) {
      describe(LOG.atWarn(), each, refused).log("rejecting calls because too many are queued");
    } else if (!refuses && each.refuses) {
      describe(LOG.atInfo(), each, refused).log("no longer rejecting calls");
    }
    each.refused = refused;
    each.refuses = refuses;
  }

  private static LoggingEventBuilder describe(
      LoggingEventBuilder line, CostClass of, long refused) {
    return line.addKeyValue("class", of.name)
        .addKeyValue("refused", refused - of.refused)
        .addKeyValue("waiting", of.gate.waiting());
  }

  @Override
  public void writeTo(MetricsText page) {
    gauge(page, "budget", "Budget of each class of calls.", Gate::budget);
    gauge(page, "used", "Budget in use by each class of calls.", Gate::used);
    gauge(page, "waiting", "Calls currently queued.", Gate::waiting);
    counter(page, "queued_total", "Calls that were queued.", Gate::queued);
    counter(page, "refused_total", "Calls rejected because of overload.", Gate::refused);
  }

  private void gauge(MetricsText page, String name, String help, Function<Gate, Number> value) {
    page.family("quorate_admission_" + name, MetricsText.Type.GAUGE, help);
    classes.forEach(each -> page.sample(labels(each), value.apply(each.gate).longValue()));
  }

  private void counter(
      MetricsText page, String name, String help, Function<Gate, LongAdder> value) {
    page.family("quorate_admission_" + name, MetricsText.Type.COUNTER, help);
    classes.forEach(each -> page.sample(labels(each), value.apply(each.gate).sum()));
  }

  private static String labels(CostClass each) {
    return MetricsText.labels("class", each.name);
  }
}
