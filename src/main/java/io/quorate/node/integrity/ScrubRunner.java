package io.quorate.node.integrity;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.core.mvcc.DiskView;
import io.quorate.node.members.PeerRequest;
import io.quorate.node.threads.MemberThreads;
import io.quorate.platform.heap.CopyBudget;
import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.metrics.MetricsSource;
import io.quorate.platform.metrics.MetricsText;
import io.quorate.platform.threads.LinkageErrors;
import io.quorate.storage.lmdb.LmdbStore;
import io.quorate.storage.lmdb.MetaRows;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;

/**
 * The shell of {@link Scrub}: paces its steps, runs them on the reader pool, and passes questions
 * and answers between members. Any thread.
 */
final class ScrubRunner implements MetricsSource {
  private static final Logger LOG = FieldLogger.of(ScrubRunner.class);

  /** The pause between two steps: a million keys take one or two minutes. */
  private static final Duration STEP_EVERY = Duration.ofMillis(50);

  /**
   * How many times as long as a step the pause after it is at least. A store beyond the page cache
   * would otherwise keep the disk busy all the time.
   */
  private static final int PAUSE_FACTOR = 20;

  /** The most steps skipped after a slow one, which something else may have delayed: 2 s. */
  private static final int SLOW_STEPS_MAX = 40;

  /** The steps skipped after one that other members took part in: 200 ms. */
  private static final int COMPARED_STEPS = 3;

  /** The steps skipped before a step is repeated: one second. */
  private static final int AGAIN_STEPS = 20;

  /** The steps skipped between two passes over the store: ten minutes. */
  private static final int IDLE_STEPS = 12_000;

  private final CorruptionChecker checker;
  private final Scrub scrub;
  private final LmdbStore disk;
  private final MemberThreads threads;
  private final LongAdder steps = new LongAdder();
  private final LongAdder passes = new LongAdder();
  private volatile long revisionReached;
  private volatile long passedSeconds;
  private volatile boolean urgent;

  // Each tick is scheduled when the previous one has ended, so one thread at a time uses these.
  private int idle;
  private boolean reported;

  ScrubRunner(CorruptionChecker checker, Scrub scrub, LmdbStore disk, MemberThreads threads) {
    this.checker = checker;
    this.scrub = scrub;
    this.disk = disk;
    this.threads = threads;
  }

  void start() {
    scheduleTick();
  }

  /** Begins the next pass without the usual pause; false if that was requested already. */
  boolean expedite() {
    boolean before = urgent;
    urgent = true;
    return !before;
  }

  /** Whether the scrub has stopped at a finding. */
  boolean hasFinding() {
    return scrub.finding() != null;
  }

  /** Answers the question of another member; fails if this one cannot tell. */
  CompletionStage<Bytes> answer(Bytes request) {
    Scrub.StepRequest question = Scrub.StepRequest.decode(request);
    return CompletableFuture.supplyAsync(
        () -> {
          DigestReply answer;
          try (CopyBudget.Room room = CopyBudget.OF_PROCESS.open();
              DiskView view = disk.openView()) {
            view.beforeEachValue(room::fit);
            answer = scrub.answer(view, checkpointOf(view), question);
          }
          if (answer == null) {
            throw new EtcdException(EtcdError.Code.FAILED_PRECONDITION, "these rows are unknown");
          }
          if (answer instanceof DigestReply.Damaged) {
            expedite();
          }
          return answer.encode();
        },
        threads.readerPool());
  }

  @Override
  public void writeTo(MetricsText page) {
    page.counter("quorate_scrub_steps_total", "Steps of the scrub.", steps)
        .counter("quorate_scrub_passes_total", "Complete passes of the scrub.", passes)
        .gauge(
            "quorate_scrub_revision", "The revision that this pass has reached.", revisionReached)
        .gauge(
            "quorate_scrub_last_pass_timestamp_seconds",
            "Unix time at which the last pass ended; 0 if none has since startup.",
            passedSeconds)
        .gauge(
            "quorate_scrub_damaged", "Whether the scrub stands at damage.", hasFinding() ? 1 : 0);
  }

  /** The steps to skip after one that has read for the time {@code took}. */
  static int stepsSkippedAfter(Duration took) {
    return (int) Math.min(SLOW_STEPS_MAX, took.toNanos() * PAUSE_FACTOR / STEP_EVERY.toNanos());
  }

  /** Sleeps through the steps to skip, but ticks often enough to notice {@link #expedite}. */
  private void scheduleTick() {
    int skipped = Math.min(idle, AGAIN_STEPS);
    idle -= skipped;
    threads.schedule(
        STEP_EVERY.multipliedBy(skipped + 1L),
        () ->
            tick()
                .whenComplete((done, failure) -> {
                  LinkageErrors.notice(failure);
                  scheduleTick();
                }));
  }

  /** Starts a step on the reader pool, since the shared threads must not wait for the disk. */
  private CompletionStage<?> tick() {
    if (urgent && scrub.isBetweenPasses()) {
      urgent = false;
      idle = 0;
    }
    return idle > 0 || checker.isQuarantined()
        ? CompletableFuture.completedStage(false)
        : CompletableFuture.supplyAsync(this::step, threads.readerPool()).thenCompose(done -> done);
  }

  private CompletionStage<Void> step() {
    long begin = threads.clock().nanoTime();
    Scrub.StepRequest question;
    try (CopyBudget.Room room = CopyBudget.OF_PROCESS.open();
        DiskView view = disk.openView()) {
      view.beforeEachValue(room::fit);
      question = scrub.read(view, checkpointOf(view));
    } catch (RuntimeException e) {
      // The store was closed, or replaced by a snapshot.
      LOG.debug("a step of the scrub failed", e);
      idle = AGAIN_STEPS;
      return CompletableFuture.failedStage(e);
    }
    idle = stepsSkippedAfter(Duration.ofNanos(threads.clock().nanoTime() - begin));
    CompletionStage<Map<Long, DigestReply>> answers =
        question == null
            ? CompletableFuture.completedStage(Map.of())
            : checker.askOthers(PeerRequest.SCRUB, question.encode());
    return answers.thenAccept(this::judge);
  }

  private void judge(Map<Long, DigestReply> answers) {
    Verdict verdict = scrub.judge(answers, checker.voters());
    ScrubStep.Finding finding = scrub.finding();
    if (finding == null) {
      checker.execute(verdict, "the rows of some revisions differ from those of other members");
    } else {
      if (!reported) {
        LOG.atError().addKeyValue("finding", finding.what()).log("the scrub has found damage");
      }
      checker.execute(verdict, finding.what());
      if (verdict == Verdict.ASK_AGAIN) {
        checker.handOver(Verdict.digests(answers).keySet());
      }
    }
    reported = finding != null;
    steps.increment();
    revisionReached = scrub.revisionReached();
    if (scrub.isBetweenPasses()) {
      passedSeconds = TimeUnit.MILLISECONDS.toSeconds(threads.clock().unixMillis());
      passes.increment();
      LOG.debug("read all rows of the store");
      idle = IDLE_STEPS;
    } else if (finding != null || verdict == Verdict.ASK_AGAIN) {
      idle = Math.max(idle, AGAIN_STEPS);
    } else if (!answers.isEmpty()) {
      idle = Math.max(idle, COMPARED_STEPS);
    }
  }

  private static Scrub.Checkpoint checkpointOf(DiskView view) {
    MetaRows.DiskState state = Objects.requireNonNull(MetaRows.stateOf(view), "no checkpoint");
    long compacted = state.meta().compacted();
    return new Scrub.Checkpoint(
        state.meta().revision(), compacted, state.compactionFinished() == compacted);
  }
}
