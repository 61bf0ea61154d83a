package io.quorate.tools.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.proto.own.Load;
import io.quorate.proto.own.LoadTable;
import io.quorate.proto.own.TopResponse;
import io.quorate.tools.inspect.LoadSum.Rate;
import java.util.List;
import org.junit.jupiter.api.Test;

class LoadSumTest {
  private static Load row(String name, long calls, long sent) {
    ByteString bytes = ByteString.copyFromUtf8(name);
    return Load.newBuilder().setName(bytes).setCalls(calls).setResponseBytes(sent).build();
  }

  private static TopResponse member(long seconds, Load... rows) {
    LoadTable.Builder hosts = LoadTable.newBuilder().addAllRows(List.of(rows));
    return TopResponse.newBuilder().setWindowMillis(seconds * 1000).setHosts(hosts).build();
  }

  @Test
  void addsTheRatesOfMembersThatHaveCountedForDifferentTimes() {
    List<TopResponse> members =
        List.of(
            member(50, row("a", 500, 0)), member(2, row("a", 20, 0)), member(0, row("a", 1, 0)));
    assertThat(LoadSum.of(members, TopResponse::getHosts, 1).rows())
        .map(Rate::calls)
        .containsExactly(20.0);
  }

  @Test
  void keepsARowWithFewCallsAndManyBytes() {
    List<TopResponse> members = List.of(member(1, row("busy", 100, 0), row("bulky", 1, 1 << 20)));
    LoadSum sum = LoadSum.of(members, TopResponse::getHosts, 1);
    assertThat(sum.rows()).map(row -> row.name().toStringUtf8()).containsExactly("bulky");
    assertThat(sum.other().calls()).isEqualTo(100);
    assertThat(sum.total().calls()).isEqualTo(101);
  }
}
