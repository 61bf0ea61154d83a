package io.quorate.tools.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.quorate.client.wire.Endpoint;
import io.quorate.proto.etcd.Member;
import io.quorate.proto.etcd.ResponseHeader;
import io.quorate.proto.etcd.StatusResponse;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

class TimelineTest {
  private static final String PAGE =
      """
      # HELP grpc_server_handled_total Calls.
      grpc_server_handled_total{grpc_code="OK",grpc_method="Put"} %1$s
      grpc_server_handled_total{grpc_code="OK",grpc_method="Txn"} %1$s
      grpc_server_handled_total{grpc_code="OK",grpc_method="Range"} 1e+06
      etcd_server_proposals_committed_total nonsense
      etcd_disk_wal_fsync_duration_seconds_bucket{le="0.001"} 5000
      etcd_disk_wal_fsync_duration_seconds_bucket{le="0.002"} %2$s
      etcd_disk_wal_fsync_duration_seconds_bucket{le="+Inf"} %2$s
      """;

  private final Timeline timeline = new Timeline();

  private void add(double second, long calls, long leader, long term) {
    Metrics metrics = new Metrics(PAGE.formatted(calls, 5000 + calls), (long) (second * 1e9));
    StatusResponse status =
        StatusResponse.newBuilder()
            .setHeader(ResponseHeader.getDefaultInstance())
            .setLeader(leader)
            .setRaftTerm(term)
            .build();
    Sample.Up up =
        new Sample.Up(
            Member.newBuilder().setID(1).build(),
            Endpoint.parse("member.example:1"),
            status,
            new Sample.Read(metrics, 1));
    timeline.add(new Sample((long) (second * 1000), List.of(up), List.of(), Optional.empty()));
  }

  private JsonNode series(long since) throws IOException {
    return new ObjectMapper().readTree(timeline.series(1, since, Long.MAX_VALUE).toString());
  }

  @Test
  void derivesRatesAndLatenciesOfEachIntervalWithGapsForWhatIsUnknown() throws IOException {
    add(2, 100, 1, 1);
    add(4, 200, 1, 1);
    add(6, 200, 1, 1);
    add(8, 3, 1, 1);
    JsonNode series = series(0);
    assertThat(series.get("writes")).hasToString("[null,100.0,0.0,null]");
    assertThat(series.get("reads")).hasToString("[null,0.0,0.0,0.0]");
    assertThat(series.get("proposals")).hasToString("[null,null,null,null]");
    assertThat(series.at("/fsyncMillis/1").asDouble()).isCloseTo(1.99, within(1e-9));
    assertThat(series.at("/fsyncMillis/2").isNull()).isTrue();
    assertThat(series(4000).get("time")).hasToString("[6.0,8.0]");
  }

  @Test
  void derivesNoRateFromAVeryShortInterval() throws IOException {
    add(2, 100, 1, 1);
    add(2.01, 110, 2, 2);
    add(4, 200, 2, 2);
    assertThat(series(0).get("writes")).hasToString("[null,100.0]");
    assertThat(timeline.leaderChanges()).hasSize(1);
  }

  @Test
  void notesChangesOfLeaderButNotEachTermWithoutOne() {
    add(1, 0, 1, 1);
    add(2, 0, 0, 2);
    add(3, 0, 0, 3);
    add(4, 0, -1, 4);
    add(5, 0, -1, 4);
    assertThat(timeline.leaderChanges())
        .map(json -> json.toString().replace("\"", ""))
        .containsExactly("{time:4000,term:4,to:ffffffffffffffff}", "{time:2000,term:2,from:1}");
  }

  @Test
  void keepsABoundedHistory() throws IOException {
    for (int second = 1; second <= Timeline.POINTS_MAX + 10; second++) {
      add(second, 0, 1, second);
    }
    assertThat(series(0).get("time")).hasSize(Timeline.POINTS_MAX);
    assertThat(series(0).at("/time/0").asInt()).isEqualTo(11);
    assertThat(timeline.leaderChanges()).hasSize(Timeline.LEADER_CHANGES_MAX);
  }
}
