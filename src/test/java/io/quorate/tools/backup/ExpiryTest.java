package io.quorate.tools.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Where the policy of a target comes from, and what happens without one. */
class ExpiryTest {
  private static final Duration DAY = Duration.ofDays(1);
  private static final Retention.Flags ONCE =
      new Retention.Flags(Optional.empty(), Optional.empty());
  private static final Retention.Flags BOTH =
      new Retention.Flags(Optional.of(1), Optional.of(Duration.ZERO));
  private static final String POLICY =
      "quorate retention 1\nkeep 7\nkeep-for PT2160H\ncrc32c 99ddf32f\n";

  private final MemoryTarget target = new MemoryTarget();
  private final OneKeyCluster cluster = new OneKeyCluster();
  private final List<String> notes = new ArrayList<>();

  private static Retention.Flags keep(int chains) {
    return new Retention.Flags(Optional.of(chains), Optional.empty());
  }

  private Backup after(Duration pause) {
    cluster.time = cluster.time.plus(pause);
    cluster.write();
    notes.clear();
    return new Backup(
        new BackupFiles(target, Optional.empty()),
        cluster,
        cluster,
        DAY,
        Clock.fixed(cluster.time, ZoneOffset.UTC),
        notes::add);
  }

  private boolean run(Duration pause, Retention.Flags flags) throws IOException {
    Backup backup = after(pause);
    return backup.expire(flags, backup.backUp(flags));
  }

  /** Adds daily chains as 0.4.0 does: with neither a policy nor marks. */
  private void addOldChains(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      after(DAY).run();
    }
    target.files.keySet().removeIf(name -> name.endsWith(".lost"));
  }

  private List<BackupPart> bases() {
    return target.listing().parts().stream().filter(BackupPart::isBase).toList();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 7, 9})
  void dailyBasesTakeNoMoreChainsThanTheNumber(int chains) throws Exception {
    for (int i = 0; i < 25; i++) {
      run(Duration.ofHours(12), keep(chains));
      assertThat(bases()).hasSize(Math.min(chains, i / 2 + 1));
    }
  }

  @Test
  void aTargetWithoutAPolicyLosesNothingUntilOneRunNamesIt() throws Exception {
    addOldChains(9);
    target.files.put("quorate.retention-pending", "quorate pending 1\n".getBytes(UTF_8));
    for (int day = 0; day < 10; day++) {
      assertThat(run(DAY, ONCE)).isFalse();
      assertThat(notes).singleElement().asString().contains("Warning", "no retention policy");
    }
    assertThat(bases()).hasSize(19);
    run(DAY, keep(7));
    assertThat(run(DAY, ONCE)).isTrue();
    assertThat(bases()).hasSize(7);
    assertThat(target.files).doesNotContainKey("quorate.retention-pending");
  }

  @Test
  void aFullTargetFirstLosesWhatHasExpired() throws Exception {
    addOldChains(9);
    target.fill();
    assertThatThrownBy(() -> run(DAY, ONCE)).hasMessageStartingWith("no room for");
    assertThat(notes).anyMatch(note -> note.contains("one backup with --keep"));
    assertThatThrownBy(() -> run(DAY, keep(9))).hasMessageStartingWith("no room for");
    assertThat(bases()).hasSize(9);
    assertThat(run(DAY, keep(7))).isTrue();
    assertThat(bases()).hasSize(7).last().extracting(BackupPart::time).isEqualTo(cluster.time);
  }

  @Test
  void aFullTargetKeepsTheNewestIntactChainUntilANewBaseIsVerified() throws Exception {
    addOldChains(4);
    List<BackupPart> old = bases();
    damage(old.get(3));
    target.isFull = name -> true;
    assertThatThrownBy(() -> run(Duration.ofHours(1), BOTH)).hasMessageStartingWith("no room for");
    assertThat(bases()).containsExactly(old.get(2), old.get(3));
    assertThat(notes).anyMatch(note -> note.startsWith("Warning: cannot verify chain"));
    target.isFull = name -> false;
    run(Duration.ofHours(1), BOTH);
    assertThat(bases()).containsExactly(old.get(2), old.get(3));
    run(DAY, BOTH);
    assertThat(bases()).hasSize(1);
  }

  @Test
  void doesNotContinueAChainThatItHasFoundDamaged() throws Exception {
    addOldChains(4);
    damage(bases().get(3));
    target.fill();
    run(Duration.ofHours(1), BOTH);
    assertThat(bases()).extracting(BackupPart::time).containsExactly(cluster.time);
  }

  @Test
  void aFullTargetWithoutAnIntactChainLosesNothing() throws Exception {
    addOldChains(3);
    bases().forEach(this::damage);
    target.fill();
    assertThatThrownBy(() -> run(DAY, BOTH)).hasMessageStartingWith("no room for");
    assertThat(bases()).hasSize(3);
  }

  /** Leaves the head alone, which is all that an incremental backup reads of a base. */
  private void damage(BackupPart base) {
    byte[] bytes = target.files.get(base.name());
    bytes[bytes.length - 1] ^= 1;
  }

  @Test
  void aFullTargetKeepsLostWrites() throws Exception {
    addOldChains(5);
    List<BackupPart> old = bases();
    cluster.returnTo(2);
    target.fill();
    run(DAY, BOTH);
    assertThat(bases()).containsAll(old.subList(1, 5)).doesNotContain(old.get(0));
  }

  @Test
  void aBucketThatRefusesToReplaceThePolicyStillExpiresChains() throws Exception {
    run(DAY, keep(1));
    target.isFull = RetentionFile.NAME::equals;
    assertThat(run(DAY, ONCE)).isTrue();
    assertThat(bases()).hasSize(1);
  }

  @Test
  void seesThePolicyAndTheMarksThatArriveDuringItsBase() throws Exception {
    addOldChains(3);
    cluster.duringSnapshot = () -> target.files.put(RetentionFile.NAME, POLICY.getBytes(UTF_8));
    run(DAY, keep(1));
    assertThat(bases()).hasSize(4);
    BackupPart marked = bases().get(1);
    cluster.duringSnapshot = () -> target.files.put(marked.markName(), new byte[0]);
    run(DAY, BOTH);
    assertThat(bases()).hasSize(2).startsWith(marked);
  }

  @Test
  void twoRunsDoNotEachDeleteTheChainThatTheOtherKeepsForADay() throws Exception {
    addOldChains(2);
    List<BackupPart> old = bases();
    cluster.compact();
    after(DAY).run();
    cluster.compact();
    cluster.duringSnapshot =
        () -> target.files.keySet().removeIf(name -> name.startsWith(old.get(0).chainName()));
    run(Duration.ofHours(1), keep(2));
    assertThat(bases()).contains(old.get(1));
  }

  @Test
  void eachRunListsTheTargetOnce() throws Exception {
    addOldChains(6);
    run(DAY, keep(7));
    List<String> requests = new ArrayList<>();
    target.fault = requests::add;
    for (int i = 0; i < 10; i++) {
      requests.clear();
      run(Duration.ofHours(12), ONCE);
      assertThat(requests).containsOnlyOnce("list");
    }
    assertThat(bases()).hasSize(7);
    assertThat(requests).filteredOn(request -> request.startsWith("find")).hasSize(2);
    requests.clear();
    run(Duration.ofMinutes(1), ONCE);
    assertThat(requests).noneMatch(request -> request.startsWith("find"));
  }

  @Test
  void aJobWithoutFlagsSparesTheArchiveOfAnother() throws Exception {
    addOldChains(8);
    assertThat(run(DAY, ONCE)).isFalse();
    assertThat(bases()).hasSize(9);
  }

  @Test
  void aFlagChangesOnlyItsSettingOfAPolicyInFormatOne() throws Exception {
    target.files.put("quorate.retention", POLICY.getBytes(UTF_8));
    run(DAY, keep(2));
    assertThat(notes)
        .singleElement()
        .asString()
        .endsWith("now --keep 2 --keep-for 90d; it was --keep 7 --keep-for 90d");
    run(DAY, keep(7));
    assertThat(target.files.get("quorate.retention")).asString(UTF_8).isEqualTo(POLICY);
  }

  @Test
  void aDamagedPolicyStopsOnlyDeletionsUntilBothFlagsReplaceIt() throws Exception {
    addOldChains(9);
    for (String text : List.of("", POLICY.replace("2160", "0160"), POLICY.substring(0, 27))) {
      target.files.put(RetentionFile.NAME, text.getBytes(UTF_8));
      assertThatThrownBy(() -> run(DAY, keep(1)))
          .hasMessageStartingWith("no backup is deleted: quorate.retention is damaged");
    }
    assertThat(bases()).hasSize(12);
    run(DAY, BOTH);
    assertThat(bases()).hasSize(1);
  }

  @Test
  void aLaterOrUnreadablePolicyIsNotReplaced() throws Exception {
    byte[] later = "quorate retention 2\ncrc32c f8512b16\n".getBytes(UTF_8);
    target.files.put(RetentionFile.NAME, later);
    assertThatThrownBy(() -> run(DAY, BOTH)).hasMessageContaining("has format 2");
    deny("read " + RetentionFile.NAME);
    assertThatThrownBy(() -> run(DAY, BOTH)).hasMessage("no backup is deleted: denied");
    assertThat(bases()).hasSize(2);
    assertThat(target.files.get(RetentionFile.NAME)).isEqualTo(later);
  }

  @ParameterizedTest
  @ValueSource(strings = {"delete", "write quorate.retention"})
  void aMissingPermissionFailsAfterTheBackup(String request) throws Exception {
    addOldChains(2);
    deny(request);
    assertThatThrownBy(() -> run(DAY, BOTH)).hasMessageEndingWith("denied");
    assertThat(bases()).hasSize(3);
  }

  private void deny(String denied) {
    target.fault =
        request -> {
          if (request.startsWith(denied)) {
            throw new BackupException("denied");
          }
        };
  }

  @Test
  void keepsALossThatAnEarlierReleaseFoundUntilTheMarkIsDeleted() throws Exception {
    addOldChains(5);
    List<BackupPart> old = bases();
    cluster.returnTo(3);
    addOldChains(3);
    cluster.compact();
    run(DAY, keep(1));
    assertThat(bases()).hasSize(3).startsWith(old.get(3), old.get(4));
    target.delete(old.get(3).markName());
    run(DAY, ONCE);
    assertThat(bases()).hasSize(2).startsWith(old.get(4));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void expiresTheChainsOfAnAncestorExceptForItsLostWrites(long newCluster) throws Exception {
    addOldChains(4);
    List<BackupPart> old = bases();
    cluster.fork(7, newCluster, 3);
    cluster.awaitsMember = true;
    run(DAY, keep(1));
    assertThat(bases()).hasSize(5);

    cluster.awaitsMember = false;
    run(DAY, ONCE);

    assertThat(bases()).hasSize(3).startsWith(old.get(2), old.get(3));
    assertThat(target.listing().marks()).isEmpty();
    assertThat(target.files.keySet()).filteredOn(name -> name.endsWith(".history")).hasSize(1);
  }

  @Test
  void aRunThatMeetsAForkDoesNotContinueTheChainOfTheParent() throws Exception {
    addOldChains(1);
    cluster.afterProof =
        () -> {
          cluster.afterProof = () -> {};
          cluster.fork(7, cluster.id, cluster.revision());
        };
    after(Duration.ofMinutes(1)).run();

    assertThat(target.listing().parts())
        .extracting(target.listing()::timeline)
        .containsExactly(1L, 7L);
  }

  @Test
  void aMarkFollowsAChainWhoseDateIsCorrected() throws Exception {
    addOldChains(1);
    run(Duration.ofDays(100), keep(1));
    cluster.returnTo(1);
    run(Duration.ofSeconds(1), ONCE);
    run(Duration.ofDays(-99), ONCE);
    assertThat(bases()).hasSize(2).allMatch(base -> base.time().isBefore(cluster.time.plus(DAY)));
  }

  @Test
  void deletesNothingWhileTheClockIsBehind() throws Exception {
    addOldChains(5);
    assertThat(run(Duration.ofDays(-100), keep(1))).isFalse();
    assertThat(bases()).hasSize(5);
  }

  @Test
  void keepsItsOwnChainBesideTheUnverifiedBaseOfAnotherJob() throws Exception {
    Backup backup = after(DAY);
    BackupPart own = backup.backUp(BOTH);
    target.files.put(
        BackupPart.base(cluster.id, 2, cluster.time.plusSeconds(1)).name(), new byte[0]);
    backup.expire(BOTH, own);
    assertThat(bases()).contains(own);
  }

  @Test
  void warnsWhenUnscheduledBasesPileUp() throws Exception {
    for (int bases = 1; bases < 20; bases++) {
      cluster.compact();
      run(Duration.ofMinutes(4), ONCE);
      assertThat(notes)
          .filteredOn(note -> note.startsWith("Warning: more than 3 bases"))
          .hasSize(bases > 3 ? 1 : 0);
    }
    assertThat(bases()).hasSize(8).first().extracting(BackupPart::revision).isEqualTo(2L);
  }
}
