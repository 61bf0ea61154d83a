package io.quorate.chaos.grammar;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the comparison tolerates hides nothing else. */
class ResultComparisonTest {
  private static final RangeRequest BY_VERSION =
      RangeRequest.newBuilder().setSortTarget(RangeRequest.SortTarget.VERSION).build();

  private static KeyValue pair(String key, long version, long lease) {
    return KeyValue.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setVersion(version)
        .setLease(lease)
        .build();
  }

  private static CallResult range(long count, boolean more, KeyValue... kvs) {
    return new CallResult.Response(
        RangeResponse.newBuilder().setCount(count).setMore(more).addAllKvs(List.of(kvs)).build());
  }

  private static boolean match(
      ResultComparison answers, RangeRequest request, CallResult one, CallResult other) {
    return answers.match(new Call(Call.Method.RANGE, request), List.of(one), other);
  }

  @Test
  void orderOfEqualPairsIsOpenOnlyInLongRanges() {
    KeyValue a = pair("a", 1, 0);
    KeyValue b = pair("b", 1, 0);
    KeyValue c = pair("c", 2, 0);
    ResultComparison exact = ResultComparison.EXACT;
    assertThat(match(exact, BY_VERSION, range(13, false, a, b, c), range(13, false, b, a, c)))
        .isTrue();
    assertThat(match(exact, BY_VERSION, range(12, false, a, b, c), range(12, false, b, a, c)))
        .isFalse();
    assertThat(match(exact, BY_VERSION, range(13, false, a, b, c), range(13, false, a, c, b)))
        .isFalse();
    assertThat(match(exact, BY_VERSION, range(13, true, a), range(13, true, b))).isTrue();
    assertThat(match(exact, BY_VERSION, range(13, true, a), range(13, true, c))).isFalse();
    assertThat(match(exact, BY_VERSION, range(13, true, a, c), range(13, true, b, c))).isFalse();
  }

  @Test
  void onlyEtcdMayLeaveOutTheLeaseAndOnlyWithKeysOnly() {
    RangeRequest keysOnly = RangeRequest.newBuilder().setKeysOnly(true).build();
    CallResult with = range(1, false, pair("a", 1, 7));
    CallResult without = range(1, false, pair("a", 1, 0));
    assertThat(match(ResultComparison.OF_ETCD, keysOnly, with, without)).isTrue();
    assertThat(match(ResultComparison.EXACT, keysOnly, with, without)).isFalse();
    assertThat(match(ResultComparison.OF_ETCD, RangeRequest.getDefaultInstance(), with, without))
        .isFalse();
  }
}
