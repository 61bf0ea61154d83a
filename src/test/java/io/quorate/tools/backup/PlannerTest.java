package io.quorate.tools.backup;

import static io.quorate.tools.backup.ModelTarget.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.base.Ancestry;
import io.quorate.base.Ancestry.Fork;
import io.quorate.core.auth.AuthState;
import io.quorate.core.mvcc.RevisionTimes.TimeMark;
import io.quorate.testkit.Scale;
import io.quorate.testkit.Seeds;
import io.quorate.tools.backup.plan.Plan;
import io.quorate.tools.backup.plan.Refusal;
import io.quorate.tools.backup.plan.Request;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Plans from catalogs. {@code -Dseeds.seconds=600} runs new seeds of {@link CatalogScenario}. */
class PlannerTest {
  private static final int EVENTS = 80;
  private static final long FAR_FUTURE = 9_000_000_000L;

  private final ModelTarget target = new ModelTarget();

  @Test
  void answersExactlyOrOffersChoicesThatWork() {
    LongStream seeds =
        Seeds.TIMED ? Seeds.fresh(0, 1) : LongStream.rangeClosed(1, Scale.of(300, 3_000));
    seeds.forEach(seed -> {
      CatalogScenario scenario = new CatalogScenario(seed);
      try {
        scenario.run(EVENTS);
      } catch (AssertionError | IOException | RuntimeException e) {
        throw new AssertionError(
            "seed %d: %s%nafter%n%s"
                .formatted(seed, e.getMessage(), String.join("\n", scenario.log())),
            e);
      }
    });
  }

  private static BackupPart base(long cluster, long revision, long second) {
    return BackupPart.base(cluster, revision, Instant.ofEpochSecond(second));
  }

  private static BackupPart next(BackupPart part, long revision, long second) {
    return part.next(revision, Instant.ofEpochSecond(second));
  }

  /**
   * The revision at second {@code wanted}. Revision 2 has the first time, and a part at second 200.
   */
  private long revisionAt(long wanted, long... times) throws IOException {
    BackupPart part = base(1, 1, 0);
    target.with(part);
    for (long time : times) {
      long revision = part.revision() + 1;
      part =
          target.add(
              next(part, revision, 100 * revision),
              -1,
              AuthState.INITIAL,
              List.of(new TimeMark(revision, time)));
    }
    return target
        .planner()
        .plan(request(new Request.Time(Instant.ofEpochSecond(wanted))))
        .point()
        .revision();
  }

  @Test
  void passesATimeInTheFuture() throws IOException {
    assertThat(revisionAt(360, 150, FAR_FUTURE, 350, 450)).isEqualTo(4);
  }

  @Test
  void offersBothRevisionsAroundAnUnknownTime() {
    Refusal refusal =
        catchThrowableOfType(Refusal.class, () -> revisionAt(260, 150, FAR_FUTURE, 350));
    assertThat(refusal.reason()).endsWith("some revisions have no time");
    assertThat(refusal.choices())
        .extracting(plan -> plan.point().revision())
        .containsExactly(2L, 3L);
  }

  @Test
  void refusesWhereTheTimesContradictEachOther() {
    assertThatThrownBy(() -> revisionAt(360, 150, 900, 350)).hasMessageContaining("set back");
  }

  @Test
  void aLostHistoryDoesNotStandInForAMissingPart() {
    BackupPart lost = base(1, 1, 0);
    BackupPart base = base(1, 2, 60);
    target.with(lost, next(lost, 13, 1), base, next(next(base, 3, 61), 4, 62));
    assertThatThrownBy(() -> target.planner().plan(request(new Request.Revision(4))))
        .hasMessageContaining("used twice");
  }

  @Test
  void aNamedBackupHasTheSamePlanWhenPartsAreAdded() throws IOException {
    List<BackupPart> parts = new ArrayList<>(List.of(base(1, 10, 0)));
    LongStream.of(10, 20, 20, 20, 30)
        .forEach(to -> parts.add(next(parts.getLast(), to, parts.size())));
    parts.add(base(1, 30, 6));
    ModelTarget whole = new ModelTarget().with(parts.toArray(BackupPart[]::new));
    Request latest = request(new Request.Latest());
    for (BackupPart part : parts) {
      assertThat(whole.planner().plan(latest.at(part)).point())
          .isEqualTo(target.with(part).planner().plan(latest).point());
    }
  }

  @Test
  void aRevertReadsAnotherClusterOnlyIfAForkLeadsThere() throws IOException {
    BackupPart old = base(1, 5, 10);
    target.with(old, next(old, 5, 30), base(2, 100, 50));
    Request revert =
        new Request(
            new Request.Time(Instant.ofEpochSecond(21)),
            Optional.empty(),
            Optional.empty(),
            Optional.of(Request.ANY),
            Optional.of(2L));

    assertThat(catchThrowableOfType(Refusal.class, () -> target.planner().plan(revert)).choices())
        .singleElement()
        .extracting(plan -> plan.request().flags())
        .isEqualTo(
            List.of("--time=1970-01-01T00:00:20Z", "--backup-name=" + next(old, 5, 30).name()));

    target.forks.add(new Fork(2, 2, 1, 3, 100, Instant.ofEpochSecond(40), Ancestry.Cause.RESTORE));
    assertThat(target.planner().plan(revert).timeline()).isEqualTo(1);
  }

  @Test
  void asksWhichClusterIsMeantWhileACopyRunsBesideItsParent() throws IOException {
    BackupPart parent = base(1, 5, 10);
    BackupPart copy = base(2, 100, 50);
    target.with(parent, next(parent, 5, 70), copy, next(copy, 100, 71), base(2, 100, 72));
    target.forks.add(new Fork(2, 2, 1, 5, 100, Instant.ofEpochSecond(40), Ancestry.Cause.RESTORE));

    for (Request.Point point :
        List.of(new Request.Latest(), new Request.Time(Instant.ofEpochSecond(60)))) {
      assertThat(
              catchThrowableOfType(Refusal.class, () -> target.planner().plan(request(point)))
                  .choices())
          .extracting(Plan::timeline)
          .containsExactlyInAnyOrder(1L, 2L);
    }
    assertThat(target.catalog().inherited(2)).allMatch(part -> part.cluster() == 2);

    target.with(base(2, 100, 90_000));
    assertThat(target.planner().plan(request(new Request.Latest())).timeline()).isEqualTo(2);
    assertThat(target.catalog().inherited(2)).contains(parent);
  }

  @Test
  void asksForTheUsersIfALaterChainHasAnotherKey() {
    BackupPart old = base(1, 5, 10);
    BackupPart unreadable = base(1, 9, 20);
    target.with(old, unreadable).damaged.add(unreadable);

    assertThatThrownBy(() -> target.planner().plan(request(new Request.Revision(5))))
        .hasMessageContaining(unreadable.name() + " cannot be read");
  }

  @Test
  void doesNotTakeTheParentForATimelineWhoseOnlyBaseIsMissing() {
    BackupPart parent = base(9, 5, 10);
    target.with(parent).names.add(base(2, 100, 50).historyName(2));

    Refusal refusal =
        catchThrowableOfType(
            Refusal.class, () -> target.planner().plan(request(new Request.Latest())));
    assertThat(refusal.reason()).endsWith("the first backup of a new timeline, is missing");
    assertThat(refusal.choices()).extracting(plan -> plan.point().later()).containsExactly(parent);
  }

  @Test
  void listsAChainUpToItsFirstDamagedFile() throws IOException {
    BackupPart base = base(1, 5, 10);
    BackupPart first = next(base, 6, 11);
    BackupPart second = next(first, 7, 12);
    BackupPart other = base(1, 9, 20);
    target.with(base, first, second, next(second, 8, 13), other);
    target.damaged.addAll(List.of(second, other));

    assertThat(target.planner().restorable()).extracting(Chain::last).containsExactly(first);
  }
}
