package io.quorate.tools.backup;

import static java.time.temporal.ChronoUnit.DAYS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.testkit.Scale;
import io.quorate.testkit.Seeds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A year of {@link Backup} in virtual time. After each run, the files must give all states that the
 * manual promises. The seed chooses the {@link Start}. {@code -Dbackup.seeds=11-20} runs other
 * seeds.
 */
@Tag("slow")
class RetentionYearTest {
  private static final Retention.Flags NO_FLAGS =
      new Retention.Flags(Optional.empty(), Optional.empty());
  private static final Duration CLOCK_ERROR = Duration.ofDays(400);
  private static final Duration OUTAGE = Duration.ofDays(9);
  private static final Duration LIFETIME = Duration.ofDays(40);
  private static final int LOG_LINES_MAX = 30;

  @Test
  void keepsWhatTheManualPromises(@TempDir Path temp) {
    for (long seed :
        Seeds.range(System.getProperty("backup.seeds", "1-" + Scale.of(4, 12))).toArray()) {
      Year year = new Year(seed, temp);
      try {
        year.live();
      } catch (AssertionError | IOException | RuntimeException e) {
        List<String> last =
            year.log.subList(Math.max(0, year.log.size() - LOG_LINES_MAX), year.log.size());
        throw new AssertionError(
            "seed %d: %s%nafter%n%s".formatted(seed, e.getMessage(), String.join("\n", last)), e);
      }
    }
  }

  /** The job of the first weeks. Up to 0.4.0, it stores no policy. */
  private enum Start {
    NEW_JOB,
    OLD_JOB_WITH_PERIOD
  }

  /** What a part contains, and the key that opens it. */
  private record Content(BackupKey key, PartHead head, List<MvccKeyValue> states) {}

  private static final class Year {
    private final List<String> log = new ArrayList<>();
    private final MemoryTarget target = new MemoryTarget();
    private final OneKeyCluster cluster = new OneKeyCluster();
    private final List<BackupKey> keys = new ArrayList<>();
    private final Map<BackupPart, Content> contents = new HashMap<>();
    private final IdentityHashMap<byte[], Instant> policyWrites = new IdentityHashMap<>();
    private final Start start;
    private final Random random;
    private final Path temp;
    private Instant now = cluster.time;
    private Duration baseEvery = Duration.ofDays(1);
    private Instant formerKeptUntil = Instant.MAX;
    private boolean isOldJob;
    private boolean isByHand;
    private Retention.Flags job = NO_FLAGS;
    private int keep = 7;
    private Duration keepFor = Duration.ZERO;
    private List<Chain> chains = List.of();

    // What is promised.
    private final Map<MvccKeyValue, Instant> recent = new HashMap<>();
    private final NavigableSet<Instant> days = new TreeSet<>();
    private final Set<MvccKeyValue> lost = new HashSet<>();
    private final Set<MvccKeyValue> ofFormerClusters = new HashSet<>();

    Year(long seed, Path temp) {
      this.random = new Random(seed * 0x9E3779B97F4A7C15L);
      this.temp = temp;
      this.start = Start.values()[(int) (seed % Start.values().length)];
      this.isOldJob = start != Start.NEW_JOB;
    }

    void live() throws IOException {
      Instant begin = now;
      changeKey();
      if (start == Start.OLD_JOB_WITH_PERIOD) {
        keepFor = Duration.ofDays(90);
        job = new Retention.Flags(Optional.empty(), Optional.of(keepFor));
      }
      while (now.isBefore(begin.plus(365, DAYS))) {
        long day = DAYS.between(begin, now);
        if (isOldJob && day >= 20) {
          log.add("the job is upgraded");
          isOldJob = false;
        }
        run(job);
        applyLifecycleRule();
        if (isOldJob) {
          runByHand();
        }
        if (now.isAfter(formerKeptUntil)) {
          deleteFormerClusters();
        }
        if (day > 2) {
          step(random.nextInt(100), day > 60);
        }
        now = now.plus(Duration.ofMinutes(60L + random.nextInt(20 * 60)));
      }
    }

    /** The volume is full to the last byte, and the operator shortens the policy. */
    private void fillTarget() throws IOException {
      log.add("the target is full");
      target.fill();
      changePolicy();
      target.isFull = name -> false;
      // Neither a backup nor the policy fits if nothing has expired.
      run(new Retention.Flags(Optional.of(keep), Optional.of(keepFor)));
    }

    /** A rule of the bucket deletes by age. Only the policy is watched, by its identity. */
    private void applyLifecycleRule() {
      byte[] policy = target.files.get(RetentionFile.NAME);
      if (policy != null
          && policyWrites.computeIfAbsent(policy, first -> now).isBefore(now.minus(LIFETIME))) {
        log.add("a lifecycle rule deletes the policy");
        target.files.remove(RetentionFile.NAME);
      }
    }

    private void step(int choice, boolean mayChangePolicy) throws IOException {
      if (choice < 10) {
        runByHand();
      } else if (choice < 14) {
        for (int i = random.nextInt(20); i >= 0; i--) {
          cluster.compact();
          run(job);
        }
      } else if (choice < 16) {
        changeKey();
      } else if (choice < 26) {
        now = now.plus(Duration.ofHours(random.nextInt(20)));
        interruptedRun();
      } else if (!isOldJob) {
        rareStep(random.nextInt(400), mayChangePolicy);
      }
    }

    private void runByHand() throws IOException {
      isByHand = true;
      run(NO_FLAGS);
      isByHand = false;
    }

    private void rareStep(int choice, boolean mayChangePolicy) throws IOException {
      if (choice < 12) {
        loseWrites();
      } else if (choice < 15) {
        log.add("the operator deletes the marks");
        target.files.keySet().removeIf(name -> name.endsWith(".lost"));
        lost.clear();
      } else if (choice < 17) {
        log.add("the cluster is restored with another id");
        own().forEach(chain -> ofFormerClusters.addAll(states(chain)));
        cluster.returnTo(Math.max(1, cluster.revision() - random.nextInt(10)));
        cluster.id++;
        formerKeptUntil = now.plus(14, DAYS);
      } else if (choice < 20) {
        now = now.plus(OUTAGE);
      } else if (choice < 44) {
        runWithWrongClock();
      } else if (choice < 60) {
        overlap();
      } else if (choice < 70 && mayChangePolicy) {
        changePolicy();
      } else if (choice < 80 && mayChangePolicy) {
        fillTarget();
      }
    }

    private void deleteFormerClusters() {
      log.add("the operator deletes the backups of former clusters");
      target.listing().parts().stream()
          .filter(part -> part.cluster() != cluster.id)
          .forEach(part -> target.files.remove(part.name()));
      chains = own();
      recent.keySet().removeAll(ofFormerClusters);
      lost.removeAll(ofFormerClusters);
      ofFormerClusters.clear();
      formerKeptUntil = Instant.MAX;
    }

    private void changeKey() throws IOException {
      log.add("the key changes");
      byte[] secret = new byte[32];
      random.nextBytes(secret);
      keys.add(
          0, BackupKey.read(Files.write(temp.resolve("key"), Base64.getEncoder().encode(secret))));
    }

    /** Gives one flag once. The other setting, and all later runs, rely on the target. */
    private void changePolicy() throws IOException {
      job = NO_FLAGS;
      baseEvery = Duration.ofHours(List.of(6, 24, 24, 168).get(random.nextInt(4)));
      if (random.nextBoolean()) {
        keep = List.of(3, 7, 7, 12).get(random.nextInt(4));
        run(new Retention.Flags(Optional.of(keep), Optional.empty()));
      } else {
        keepFor = Duration.ofDays(List.of(0, 0, 10, 30).get(random.nextInt(4)));
        run(new Retention.Flags(Optional.empty(), Optional.of(keepFor)));
      }
    }

    private void loseWrites() throws IOException {
      // The operator may have released the chains of earlier losses.
      List<Chain> held =
          own().stream().filter(chain -> states(chain).stream().allMatch(cluster::has)).toList();
      cluster.returnTo(Math.max(1, cluster.revision() - 1 - random.nextInt(8)));
      log.add("the cluster returns to revision " + cluster.revision());
      for (int i = random.nextInt(12); i > 0; i--) {
        cluster.write();
      }
      for (Chain chain : held) {
        if (content(chain.last()).key().equals(keys.get(0))
            || chain.revision() > cluster.revision() + 2) {
          states(chain).stream().filter(state -> !cluster.has(state)).forEach(lost::add);
        }
      }
      // The next base may be a scheduled one.
      now = now.plus(Duration.ofHours(random.nextInt(24)));
      interruptedRun();
      run(job);
    }

    private void runWithWrongClock() throws IOException {
      Duration error = random.nextBoolean() ? CLOCK_ERROR : CLOCK_ERROR.negated();
      int wrong = random.nextInt(3);
      if (random.nextBoolean()) {
        cluster.compact();
      }
      if (wrong == 0 && !error.isNegative()) {
        // The wrong date takes the place of a day.
        limitDays(Math.min(keep, 7) - 1);
      }
      run(job, wrong == 1 ? Duration.ZERO : error, wrong == 2 ? Duration.ZERO : error);
      interruptedRun();
      run(job);
    }

    private void overlap() throws IOException {
      log.add("a run by hand overtakes the job");
      cluster.compact();
      cluster.duringSnapshot =
          () -> {
            try {
              cluster.write();
              Backup other = backup(now.minusSeconds(1));
              other.expire(NO_FLAGS, other.backUp(NO_FLAGS));
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          };
      run(job);
    }

    private void interruptedRun() throws IOException {
      AtomicInteger requests = new AtomicInteger(random.nextInt(22));
      target.fault =
          request -> {
            if (requests.decrementAndGet() < 0) {
              throw new CancellationException("killed before " + request);
            }
          };
      run(job);
    }

    private Backup backup(Instant time) {
      return new Backup(
          new BackupFiles(target, Optional.of(keys.get(0))),
          cluster,
          cluster,
          baseEvery,
          Clock.fixed(time, ZoneOffset.UTC),
          log::add);
    }

    private void run(Retention.Flags flags) throws IOException {
      run(flags, Duration.ZERO, Duration.ZERO);
    }

    private void run(Retention.Flags flags, Duration jobError, Duration clusterError)
        throws IOException {
      now = now.plusSeconds(240);
      cluster.time = now.plus(clusterError);
      int firstLine = log.size();
      log.add("%s: %s, clocks %s and %s".formatted(now, flags, jobError, clusterError));
      MvccKeyValue state = cluster.write();
      Backup backup = backup(now.plus(jobError));
      boolean isComplete = false;
      try {
        if (isOldJob && !isByHand) {
          backup.run();
        } else {
          backup.expire(flags, backup.backUp(flags));
        }
        recent.put(state, now);
        isComplete = true;
      } catch (CancellationException | BackupException.NotStored e) {
        log.add(String.valueOf(e.getMessage()));
      }
      target.fault = request -> {};
      Listing listing = target.listing();
      checkDeletions(listing, log.subList(firstLine, log.size()));
      chains = Chain.of(listing.parts());
      if (isComplete) {
        List<Chain> own = own();
        Chain last = own.getLast();
        assertThat(last.gap()).isEmpty();
        assertThat(last.revision()).as("the last backup").isEqualTo(cluster.revision());
        assertThat(states(last)).contains(state);
        if (jobError.isZero() && clusterError.isZero()) {
          days.add(now.truncatedTo(DAYS));
          if (!isOldJob) {
            checkSpace(listing);
          }
        }
      }
      checkPromises();
    }

    private void checkDeletions(Listing after, List<String> printed) {
      Set<BackupPart> left = Set.copyOf(after.parts());
      for (Chain chain : chains) {
        if (!left.contains(chain.base())) {
          String line = "(deleting chain|renaming) " + chain.base().chainName() + ".*";
          assertThat(printed).as("the deletion is printed").anyMatch(one -> one.matches(line));
          assertThat(after.chains(cluster.id))
              .as("the last chains")
              .hasSizeGreaterThanOrEqualTo(Math.min(keep, own().size() - 1));
        }
      }
    }

    private void checkSpace(Listing listing) {
      Instant since = keepFor.isZero() ? now : now.minus(keepFor).minus(OUTAGE).minus(3, DAYS);
      int older = 0;
      for (Chain chain : own()) {
        if (listing.isMarked(chain.base())) {
          assertThat(states(chain)).as("a marked chain").anyMatch(state -> !cluster.has(state));
        } else if (!chain.last().time().isAfter(since)) {
          older++;
        }
      }
      assertThat(older).as("the number of chains").isLessThanOrEqualTo(keep + Math.min(keep, 7));
    }

    private void checkPromises() {
      Set<MvccKeyValue> states = new HashSet<>();
      Set<Instant> dates = new HashSet<>();
      for (Chain chain : chains) {
        states.addAll(states(chain));
        chain.parts().forEach(part -> dates.add(part.time().truncatedTo(DAYS)));
      }
      recent.values().removeIf(time -> time.isBefore(now.minus(keepFor)));
      limitDays(Math.min(keep, 7));
      assertThat(missing(recent.keySet(), states)).as("missing within --keep-for").isEmpty();
      assertThat(missing(days, dates)).as("days without a restore point").isEmpty();
      assertThat(missing(lost, states)).as("missing lost writes").isEmpty();
      assertThat(missing(ofFormerClusters, states)).as("missing of former clusters").isEmpty();
    }

    private void limitDays(int count) {
      days.headSet(now.minus(count, DAYS), true).clear();
    }

    private static <T> List<T> missing(Set<T> promised, Set<T> found) {
      return promised.stream().filter(one -> !found.contains(one)).toList();
    }

    private List<Chain> own() {
      return chains.stream().filter(chain -> chain.base().cluster() == cluster.id).toList();
    }

    /** The states that a restore reaches: with one key, and as long as the fingerprints join. */
    private List<MvccKeyValue> states(Chain chain) {
      List<MvccKeyValue> states = new ArrayList<>();
      Content before = content(chain.base());
      for (BackupPart part : chain.parts()) {
        Content next = content(part);
        if (!next.key().equals(before.key()) || !next.head().start().equals(before.head().end())) {
          throw new AssertionError(part.name() + " does not continue its chain");
        }
        states.addAll(next.states());
        before = next;
      }
      return states;
    }

    private Content content(BackupPart part) {
      return contents.computeIfAbsent(part, this::read);
    }

    /** Each part is read after the run that has written it, and so with the present key. */
    private Content read(BackupPart part) {
      try (PartReader reader = new BackupFiles(target, Optional.of(keys.get(0))).read(part)) {
        List<MvccKeyValue> states = new ArrayList<>();
        for (var next = reader.next(); next.isPresent(); next = reader.next()) {
          states.add(((HistoryRecord.Write) next.get()).pair());
        }
        return new Content(keys.get(0), reader.head().orElseThrow(), states);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
