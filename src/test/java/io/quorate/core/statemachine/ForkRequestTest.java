package io.quorate.core.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Ancestry;
import io.quorate.base.Ancestry.Cause;
import io.quorate.base.Ancestry.Fork;
import io.quorate.base.Bytes;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class ForkRequestTest {
  private static final Instant TIME = Instant.ofEpochMilli(300);

  private static ForkRequest skippingTo(long revision) {
    return new ForkRequest(7, 9, revision, TIME, Cause.REPAIR, 0);
  }

  @Test
  void startsAboveTheStoreEvenIfTheClockIsBehind() {
    assertThat(skippingTo(12).at(10, Ancestry.NONE).firstRevision()).isEqualTo(12);
    assertThat(skippingTo(11).at(10, Ancestry.NONE).firstRevision()).isEqualTo(1_000_000_010);
    assertThat(skippingTo(1).at(10, Ancestry.NONE).firstRevision()).isEqualTo(1_000_000_010);
    assertThat(skippingTo(ForkRequest.NO_SKIP).at(10, Ancestry.NONE).skips()).isFalse();
  }

  @Test
  void leavesTheLatestTimelineOfItsCluster() {
    Ancestry forced = Ancestry.NONE.with(new Fork(5, 9, 9, 1, 1, TIME, Cause.FORCED_CLUSTER));
    assertThat(skippingTo(12).at(10, Ancestry.NONE).parent()).isEqualTo(9);
    assertThat(skippingTo(12).at(10, forced).parent()).isEqualTo(5);
  }

  @Test
  void entriesWithAndWithoutAForkKeepTheirLayout() {
    MemberChange plain =
        MemberChange.keepOnly(new ClusterMember(1, "", List.of(), List.of(), false));
    String step = "05" + "0000000000000001" + "04" + "00000000";
    String fork = "06" + "0000000000000007" + "0000000000000009" + "0c" + "ac02" + "03" + "00";
    assertLayout(plain, "0000000000000000" + "01" + step);
    assertLayout(plain.with(skippingTo(12)), "0000000000000000" + "02" + fork + step);
  }

  private static void assertLayout(MemberChange change, String hex) {
    assertThat(HexFormat.of().formatHex(change.encode().unsafeArray())).isEqualTo(hex);
    assertThat(MemberChange.decode(Bytes.wrap(HexFormat.of().parseHex(hex)))).isEqualTo(change);
  }
}
