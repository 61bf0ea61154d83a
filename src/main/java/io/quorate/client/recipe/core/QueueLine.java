package io.quorate.client.recipe.core;

import io.quorate.base.Bytes;
import io.quorate.client.Change;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import io.quorate.client.RangeResult;
import io.quorate.client.driver.Scope;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The line of the consumers of a queue. The n-th place claims the n-th free job, where a delayed
 * job that is due stands as if it had been offered at that time. A claim removes one place and one
 * free job, so it changes no other pair, and all consumers claim in parallel. If programs disagree,
 * the transaction of the claim decides.
 */
final class QueueLine extends LineCore<Take> {
  /** A consumer that comes back within this time needs no new list. */
  private static final Duration LINGER = Duration.ofSeconds(1);

  /** The wall clock may be set, so it is read at least this often while a job is delayed. */
  private static final long SLEEP_MICROS_MAX = TimeUnit.SECONDS.toMicros(10);

  private final JobKeys keys;
  private final QueueSettings.Memory memory;
  private final Interval jobKeys;
  private final Interval delayedKeys;
  private final Interval claimKeys;
  private final Map<Bytes, Take> waiting = new HashMap<>();

  /** The create revision of each claim, by the id of its job. */
  private final HashMap<String, Long> claimed = new HashMap<>();

  private final Set<JobCore> held = new LinkedHashSet<>();
  private @Nullable Scope round;
  private @Nullable JobWindow jobs;
  private @Nullable JobWindow delayed;
  private @Nullable Scope alarm;
  private long alarmMicros;

  private QueueLine(Scope scope, QueueSettings settings) {
    super(scope, settings.keys().all(), settings.keys().takers(), LINGER);
    this.keys = settings.keys();
    this.memory = settings.memory();
    this.jobKeys = keys.jobs();
    this.delayedKeys = keys.delayed();
    this.claimKeys = keys.claims();
  }

  static QueueLine of(Scope user, QueueSettings settings) {
    return user.shared(
        QueueLine.class, settings.keys().name(), scope -> new QueueLine(scope, settings));
  }

  @Override
  List<Range> otherReads() {
    return List.of(Range.of(claimKeys).only(Range.Parts.KEYS));
  }

  @Override
  void onList(Scope round, List<RangeResult> others) {
    this.round = round;
    claimed.clear();
    others.getFirst().kvs().forEach(kv -> claimed.put(idOfClaim(kv.key()), kv.createRevision()));
    jobs = new JobWindow(jobKeys, memory.jobs);
    delayed = new JobWindow(delayedKeys, memory.delayed);
  }

  private String idOfClaim(Bytes claim) {
    String rest = JobKeys.restOf(claimKeys, claim);
    return rest.substring(0, Math.max(0, rest.lastIndexOf('/')));
  }

  @Override
  void onChange(Change change) {
    if (!claimKeys.contains(change.key())) {
      Objects.requireNonNull(jobs).apply(change);
      Objects.requireNonNull(delayed).apply(change);
    } else if (change.isDelete()) {
      claimed.remove(idOfClaim(change.key()));
    } else {
      claimed.put(idOfClaim(change.key()), change.kv().createRevision());
    }
  }

  /** Any change of the jobs may concern any place. */
  @Override
  Optional<Bytes> sentinelOf(Take take) {
    return Optional.empty();
  }

  @Override
  void onSeen(Take take) {
    waiting.put(take.key, take);
  }

  @Override
  void leave(Take take) {
    waiting.remove(take.key, take);
    super.leave(take);
  }

  /** The place has become the claim of {@code job}, which is watched from now on. */
  void hold(Take take, JobCore job) {
    waiting.remove(take.key, take);
    forget(take);
    held.add(job);
    job.scope.onEnd(_ -> held.remove(job));
  }

  @Override
  void serve() {
    for (JobCore job : List.copyOf(held)) {
      long fence = job.claim.fence();
      if (fence <= revision && claimed.getOrDefault(job.id, 0L) != fence && held.remove(job)) {
        job.onClaimGone();
      }
    }
    if (scope.isOpen()) {
      fit(Objects.requireNonNull(jobs));
      fit(Objects.requireNonNull(delayed));
      if (!waiting.isEmpty()) {
        matchAll(jobs, delayed);
      }
    }
  }

  /** Merges the two windows, as far as both are known. */
  private void matchAll(JobWindow offered, JobWindow later) {
    Iterator<KeyValue> places = line.iterator();
    long now = scope.unixMicros();
    Bytes job = offered.after(null);
    Bytes next = later.after(null);
    while (places.hasNext()
        && (job != null || offered.isComplete())
        && (next != null || later.isComplete())) {
      long due = next == null ? Long.MAX_VALUE : JobKeys.numberOf(delayedKeys, next);
      if (next != null && due <= now && (job == null || due < JobKeys.numberOf(jobKeys, job))) {
        String rest = JobKeys.restOf(delayedKeys, next);
        match(places, next, rest.substring(rest.indexOf('/') + 1));
        next = later.after(next);
      } else if (job != null) {
        match(places, job, JobKeys.restOf(jobKeys, job));
        job = offered.after(job);
      } else {
        if (next != null) {
          wakeAt(due, now);
        }
        return;
      }
    }
  }

  private void fit(JobWindow window) {
    Optional<Interval> page = window.fit(claimed.size() + line.size());
    if (page.isPresent()) {
      Range read = Range.of(page.get()).only(Range.Parts.KEYS).limit(JobWindow.PAGE);
      Objects.requireNonNull(round)
          .call(
              client -> client.range(read),
              found -> {
                window.add(found);
                update();
              });
    }
  }

  /** Gives the job to the next place, unless it is claimed. */
  private void match(Iterator<KeyValue> places, Bytes job, String id) {
    if (!claimed.containsKey(id)) {
      Take take = waiting.get(places.next().key());
      if (take != null) {
        take.offer(job, id, revision);
      }
    }
  }

  private void wakeAt(long dueMicros, long nowMicros) {
    if (alarm != null && alarm.isOpen() && alarmMicros == dueMicros) {
      return;
    } else if (alarm != null) {
      alarm.end();
    }
    alarmMicros = dueMicros;
    long micros = Math.min(dueMicros - nowMicros, SLEEP_MICROS_MAX);
    alarm = scope.after(Duration.ofNanos(TimeUnit.MICROSECONDS.toNanos(micros)), this::update);
  }
}
