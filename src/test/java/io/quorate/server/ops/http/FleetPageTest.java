package io.quorate.server.ops.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.fleet.FleetMemberStatus;
import io.quorate.node.fleet.FleetView;
import io.quorate.node.fleet.FleetView.MemberView;
import io.quorate.node.fleet.FleetView.Reach;
import java.util.List;
import org.junit.jupiter.api.Test;

class FleetPageTest {
  @Test
  void rendersAStoppedFleet() {
    assertThat(FleetPage.render(FleetView.none(0xab), 0))
        .isEqualTo(
            "{\"running\":false,\"member_id\":\"ab\",\"raft_term\":0,\"leader\":\"0\","
                + "\"members\":[]}");
  }

  @Test
  void rendersEachMemberWithItsLastStatus() {
    FleetMemberStatus status =
        new FleetMemberStatus(
            "m1",
            "0.1.0",
            new FleetMemberStatus.Raft(3, -1, false, 9),
            new FleetMemberStatus.Store(8, 4096, 100),
            new FleetMemberStatus.Health(true, false, List.of("NOSPACE")),
            new FleetMemberStatus.Load(1000, 60));
    FleetView view =
        new FleetView(
            true,
            -1,
            3,
            -1,
            List.of(
                new MemberView(-1, "m1", "h:1", Reach.REACHABLE, status, 0),
                new MemberView(2, "a\"\n\u009b\\", "", Reach.ABSENT, null, 0)));
    assertThat(FleetPage.render(view, 2_500_000_000L))
        .isEqualTo(
            "{\"running\":true,\"member_id\":\"ffffffffffffffff\",\"raft_term\":3,"
                + "\"leader\":\"ffffffffffffffff\",\"members\":["
                + "{\"id\":\"ffffffffffffffff\",\"name\":\"m1\",\"address\":\"h:1\","
                + "\"reach\":\"reachable\",\"leads\":true,\"age_ms\":2500,\"version\":\"0.1.0\","
                + "\"raft_term\":3,\"leader\":\"ffffffffffffffff\",\"learner\":false,"
                + "\"applied_index\":9,\"revision\":8,\"db_size\":4096,\"db_size_in_use\":100,"
                + "\"serving\":true,\"quarantined\":false,\"alarms\":[\"NOSPACE\"],"
                + "\"heap_bytes\":1000,\"uptime_seconds\":60},"
                + "{\"id\":\"2\",\"name\":\"a\\\"\\n\u009b\\\\\",\"address\":\"\","
                + "\"reach\":\"absent\",\"leads\":false}]}");
    assertThat(view.size()).isEqualTo(1);
    assertThat(view.unreachable()).isZero();
  }
}
