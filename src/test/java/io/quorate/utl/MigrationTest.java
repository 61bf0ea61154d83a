package io.quorate.utl;

import static io.quorate.utl.Calls.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.WaitLimit;
import io.quorate.client.Auth;
import io.quorate.client.Client;
import io.quorate.client.Interval;
import io.quorate.client.Put;
import io.quorate.server.TestMember;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Migrates between two new clusters; the copy has the larger minimum TTL. */
class MigrationTest {
  private static final Duration HOUR = Duration.ofHours(1);

  @TempDir Path dir;
  private final List<AutoCloseable> open = new ArrayList<>();
  private final List<String> lines = new ArrayList<>();
  private Client source;
  private Client copy;

  @BeforeEach
  void start() throws Exception {
    source = start("source", "--bcrypt-cost=4");
    copy = start("copy", "--bcrypt-cost=4", "--election-timeout=2000");
  }

  private Client start(String name, String... flags) throws Exception {
    TestMember member = TestMember.start(dir.resolve(name), flags);
    open.add(0, member);
    Client client = Client.at("127.0.0.1:" + member.clients()).callTimeout(WaitLimit.MAX).open();
    open.add(0, client);
    return client;
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : open) {
      each.close();
    }
  }

  private long migrate(Consumer<String> onLine, BooleanSupplier isLast) throws Exception {
    lines.clear();
    Consumer<String> report = lines::add;
    return new Migration(source, copy, Duration.ZERO, report.andThen(onLine))
        .run(isLast)
        .hashRevision();
  }

  private long migrate() throws Exception {
    return migrate(line -> {}, () -> true);
  }

  private void differs(String how) {
    assertThatThrownBy(this::migrate).hasMessageStartingWith("the clusters differ: " + how);
    assertThat(lines).noneMatch(line -> line.startsWith("equal"));
  }

  @Test
  void refusesACopyThatIsWrittenAfterTheLastRevisionAndTheSourceItself() {
    result(source.put("a", "1"));
    assertThatThrownBy(() -> new Migration(source, source, HOUR, lines::add).run(() -> true))
        .hasMessage("--from and --to name the same cluster");
    assertThat(result(source.leases().list())).isEmpty();
    BooleanSupplier enterAfterADeletion = () -> result(copy.delete("a")) != null;
    assertThatThrownBy(() -> migrate(line -> {}, enterAfterADeletion))
        .hasMessageStartingWith("the copy is at revision 3 instead of 2: somebody else writes");
  }

  @Test
  void tellsTheRealLagAndIsNotEqualWhileTheSourceIsAhead() throws Exception {
    result(source.put("a", "1"));
    Consumer<String> writer =
        line -> {
          if (line.startsWith("copying")) {
            result(source.put("b", "1"));
            result(source.put("c", "1"));
          }
        };
    assertThat(migrate(writer, () -> true)).isEqualTo(4);
    assertThat(lines)
        .containsSubsequence(
            "copying from revision 1, 1 behind",
            "copied up to revision 2, 2 behind",
            "copied up to revision 3, 1 behind",
            "copied up to revision 4, 0 behind");

    BooleanSupplier enterBeforeAWrite =
        () -> lines.size() > 1 || result(source.put("d", "1")) != null;
    assertThat(migrate(line -> {}, enterBeforeAWrite)).isEqualTo(5);
    assertThat(lines.get(1)).matches("keys verified up to revision 4, hash \\w+, 1 behind");
  }

  @Test
  void isEqualOnlyWithEqualUsersRolesAndPasswordChanges() throws Exception {
    result(source.auth().addUser("new", "secret"));
    result(copy.auth().addUser("old", "secret"));
    differs("user \"new\" is only in the source, user \"old\" is only in the copy: make the same");
    result(source.auth().addUser("old", "secret"));
    result(copy.auth().addUser("new", "secret"));
    both(auth -> result(auth.addRole("r")));
    result(source.auth().grantRole("new", "r"));
    Auth.Permission read = new Auth.Permission(Auth.Permission.Access.READ, Interval.prefix("a"));
    result(copy.auth().permit("r", read));
    differs("user \"new\" has other roles in the copy, role \"r\" has other permissions");
    result(copy.auth().grantRole("new", "r"));
    result(source.auth().permit("r", read));
    result(source.auth().changePassword("old", "changed"));
    differs("the auth revision is 7 in the source and 6 in the copy, so passwords may differ");
    assertThatThrownBy(() -> migrate(line -> {}, () -> lines.size() > 1));
    assertThat(lines.get(2)).startsWith("Warning: the auth revision is 7");
    result(copy.auth().changePassword("old", "changed"));
    assertThat(migrate(line -> {}, () -> lines.size() > 1)).isEqualTo(1);
    assertThat(lines.get(1)).startsWith("equal at revision 1, hash ");
  }

  private void both(Consumer<Auth> change) {
    change.accept(source.auth());
    change.accept(copy.auth());
  }

  @Test
  void makesLeasesEqualOrSaysWhichDiffers() throws Exception {
    result(source.leases().grant(-5, HOUR));
    result(source.leases().grant(1, HOUR));
    result(copy.leases().grant(1, HOUR.multipliedBy(2)));
    result(copy.leases().grant(2, HOUR));
    result(source.leases().grant(3, Duration.ofSeconds(2)));
    result(source.leases().keep(3));
    migrate();
    assertThat(result(copy.leases().list())).contains(-5L, 1L).doesNotContain(2L);
    assertThat(result(copy.leases().timeToLive(1, false)).granted()).isEqualTo(HOUR);

    result(source.leases().grant(4, HOUR));
    result(copy.leases().grant(4, HOUR.multipliedBy(2)));
    result(source.put(Put.of("k", "v").withLease(4)));
    differs("lease 0000000000000004 has a TTL of 3600 s in the source and has a TTL of 7200 s");
  }
}
