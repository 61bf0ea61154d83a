package io.quorate.tools.offline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.base.WaitLimit;
import io.quorate.client.Client;
import io.quorate.client.Maintenance.Alarm;
import io.quorate.core.mvcc.Revision;
import io.quorate.server.TestMember;
import io.quorate.storage.lmdb.Tampering;
import io.quorate.testkit.Stages;
import io.quorate.tools.utl.UtlRun;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A sole member with damage in a value that was overwritten, from the finding to the repair. */
@Tag("slow")
class DamagedDeadRowTest {
  @TempDir Path dir;

  private interface Steps {
    void run(Client client) throws Exception;
  }

  private void withMember(Steps steps) throws Exception {
    try (TestMember member = TestMember.start(dir, "--data-dir=" + dir);
        Client client = member.client().open()) {
      steps.run(client);
      assertThat(Stages.get(client.get("a")).orElseThrow().valueText()).isEqualTo("present");
      assertThat(member.member().failed()).isNotDone();
    }
  }

  private static Alarm awaitAlarm(Client client) {
    return await()
        .atMost(WaitLimit.MAX)
        .until(() -> Stages.get(client.maintenance().alarms()), alarms -> !alarms.isEmpty())
        .getFirst();
  }

  @Test
  void servesReadsUnderTheAlarmUntilTheRepairDropsTheRow() throws Exception {
    withMember(client -> {
      Stages.get(client.put("a", "first"));
      Stages.get(client.put("a", "old"));
      Stages.get(client.put("a", "present"));
      // Makes a checkpoint.
      Stages.get(client.maintenance().defragment());
    });
    Tampering.damageRevision(dir.resolve("member/store"), Revision.firstOf(3));

    withMember(client -> {
      Alarm alarm = awaitAlarm(client);
      assertThat(alarm.type()).isEqualTo(Alarm.Type.CORRUPT);
      // The alarm refuses compactions, and may return once. The one that passes is suspended.
      await()
          .atMost(WaitLimit.MAX)
          .untilAsserted(() -> {
            Stages.get(client.maintenance().disarm(alarm));
            assertThatThrownBy(() -> Stages.get(client.compact(4, true)))
                .hasMessageContaining("has been compacted");
          });
    });
    withMember(client -> {
      awaitAlarm(client);
      assertThatThrownBy(() -> Stages.get(client.maintenance().defragment()))
          .hasMessageContaining("corrupt cluster");
    });

    assertThat(UtlRun.ok("repair", dir.toString())).contains("drop 1 damaged row ");
    UtlRun.ok("verify", dir.toString());
    withMember(client -> {
      Stages.get(client.maintenance().disarm(awaitAlarm(client)));
      Stages.get(client.put("b", "new"));
      Stages.get(client.compact(5, true));
    });
  }
}
