package io.quorate.chaos.nemesis;

import io.quorate.base.SeededRandom;
import io.quorate.chaos.cluster.BitFlip;
import io.quorate.chaos.cluster.MemberEndpoint;
import io.quorate.chaos.cluster.MemberProcess;
import io.quorate.chaos.nemesis.FaultInjector.ActiveFault;
import io.quorate.chaos.nemesis.FaultInjector.Evidence;
import io.quorate.client.Client;
import io.quorate.client.Maintenance;
import io.quorate.client.Range;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;

/** Faults of disks and of the data on them. */
final class DiskFaults {
  private static final Duration STALL = Duration.ofMillis(150);
  private static final Duration GAP = Duration.ofMillis(150);

  private static final Duration ENDS_WITHIN = Duration.ofSeconds(5);

  /** How long it may take until the status of a replaced member shows its new ID. */
  private static final Duration NEW_ID_WITHIN = Duration.ofSeconds(10);

  /** How often to start a member that exits because of a flipped bit. */
  private static final int STARTS_MAX = 5;

  private DiskFaults() {}

  static ActiveFault slow(FaultContext context, Random random, Duration duration)
      throws IOException {
    MemberProcess member = context.any(random);
    int times = (int) Math.max(1, duration.toMillis() / STALL.plus(GAP).toMillis());
    member.disk().slow(STALL, GAP, times);
    return new ActiveFault(
        List.of(member.name()),
        () -> {
          int stalls = member.disk().thaw();
          return Evidence.of(stalls > 0, stalls + " stalls of " + STALL.toMillis() + " ms");
        });
  }

  static ActiveFault stalled(FaultContext context, Random random, Duration duration)
      throws IOException {
    MemberProcess member = context.leader(random);
    member.disk().freeze(duration.plusSeconds(1));
    return new ActiveFault(
        List.of(member.name()),
        () -> {
          int stalls = member.disk().thaw();
          return Evidence.of(stalls > 0, "frozen for " + duration.toMillis() + " ms");
        });
  }

  static ActiveFault full(FaultContext context, Random random, Duration duration)
      throws IOException {
    MemberProcess member = context.any(random);
    long bytes = member.disk().fill();
    long free = member.disk().freeBytes();
    return new ActiveFault(
        List.of(member.name()),
        () -> {
          member.disk().drain();
          // A member of etcd that cannot write exits, but perhaps a moment later.
          boolean hasEnded = context.await(ENDS_WITHIN, () -> !member.isAlive());
          if (hasEnded) {
            member.start();
          }
          disarmNoSpace(context);
          return Evidence.of(
              free == 0,
              "%d bytes taken, %d left, the member %s"
                  .formatted(bytes, free, hasEnded ? "exited and was restarted" : "kept running"));
        });
  }

  /**
   * The next process reads from the page cache what the disk has refused. The power cut after its
   * start shows whether it has relied on that.
   */
  static ActiveFault failedSync(FaultContext context, Random random, Duration duration)
      throws IOException, InterruptedException {
    MemberProcess member = context.any(random);
    boolean hasEnded;
    member.disk().failWrites();
    try {
      hasEnded = context.await(ENDS_WITHIN, () -> !member.isAlive());
    } finally {
      member.disk().repair();
    }
    context.cluster().start(List.of(member));
    return new ActiveFault(
        List.of(member.name()),
        () -> {
          context.cluster().cutPower(List.of(member));
          context.cluster().start(List.of(member));
          return Evidence.of(
              hasEnded,
              hasEnded
                  ? "exited after a failed sync, and lost power after its restart"
                  : "kept running without its disk");
        });
  }

  /** The member is replaced by a new one, since its data is gone. */
  static ActiveFault wiped(FaultContext context, Random random, Duration duration)
      throws IOException {
    MemberProcess member = context.follower(random);
    Optional<Long> before = context.leaders().id(member.name());
    member.kill();
    member.wipe();
    return new ActiveFault(
        List.of(member.name()),
        () -> {
          context.cluster().start(List.of(member));
          boolean isNew =
              context.await(
                  NEW_ID_WITHIN,
                  () -> {
                    Optional<Long> now = context.leaders().id(member.name());
                    return now.isPresent() && !now.equals(before);
                  });
          String id = before.map(Long::toHexString).orElse("unknown");
          return Evidence.of(isNew, id + (isNew ? " is a new member" : " kept its id"));
        });
  }

  static ActiveFault flipLog(FaultContext context, Random random, Duration duration)
      throws IOException {
    return flip(context, context.follower(random), BitFlip.FileKind.LOG, random);
  }

  static ActiveFault flipStore(FaultContext context, Random random, Duration duration)
      throws IOException {
    return flip(context, context.follower(random), BitFlip.FileKind.STORE, random);
  }

  /** Disarms the NOSPACE alarm, which etcd leaves to operators. */
  private static void disarmNoSpace(FaultContext context) throws IOException {
    Maintenance maintenance = context.client().maintenance();
    for (Maintenance.Alarm alarm : OperatorActions.await(maintenance.alarms())) {
      if (alarm.type() == Maintenance.Alarm.Type.NOSPACE) {
        OperatorActions.await(maintenance.disarm(alarm));
      }
    }
  }

  private static ActiveFault flip(
      FaultContext context, MemberProcess member, BitFlip.FileKind fileKind, Random random)
      throws IOException {
    member.kill();
    BitFlip flip = member.flip(fileKind, new SeededRandom(random.nextLong()));
    return new ActiveFault(
        List.of(member.name()),
        () -> {
          member.start();
          AtomicInteger starts = new AtomicInteger(1);
          boolean isWhole =
              context.await(
                  Nemesis.HEALTHY_WITHIN,
                  () -> {
                    startAgain(member, starts);
                    return hasSameHash(context, member);
                  });
          return Evidence.of(
              flip.before() != flip.after() && isWhole,
              "%s: byte %d was %02x and became %02x, %s after %d starts"
                  .formatted(
                      flip.file().getFileName(),
                      flip.offset(),
                      flip.before(),
                      flip.after(),
                      isWhole ? "recovered" : "not recovered",
                      starts.get()));
        });
  }

  /** Restarts the member if it has exited, as a service manager does. */
  private static void startAgain(MemberProcess member, AtomicInteger starts) {
    if (!member.isAlive() && starts.get() < STARTS_MAX) {
      starts.incrementAndGet();
      try {
        member.start();
      } catch (IOException notYet) {
        // The next poll tries again.
      }
    }
  }

  /**
   * Returns whether the member has the same HashKV as another one. To compute it, the member reads
   * all of its data, so it finds and repairs the damage before the next fault. Two damaged members
   * of three would be more than a cluster tolerates.
   */
  private static boolean hasSameHash(FaultContext context, MemberProcess member) {
    MemberProcess other =
        context.cluster().members().stream()
            .filter(each -> !each.name().equals(member.name()))
            .findFirst()
            .orElse(member);
    try (Client mine = OperatorActions.clientOf(context, MemberEndpoint.of(member));
        Client theirs = OperatorActions.clientOf(context, MemberEndpoint.of(other))) {
      long revision = OperatorActions.await(mine.range(Range.of("nothing"))).revision();
      Maintenance.Hash one = OperatorActions.await(mine.maintenance().hashKv(revision));
      Maintenance.Hash two = OperatorActions.await(theirs.maintenance().hashKv(revision));
      return one.hash() == two.hash() && one.compactRevision() == two.compactRevision();
    } catch (IOException notYet) {
      return false;
    }
  }
}
