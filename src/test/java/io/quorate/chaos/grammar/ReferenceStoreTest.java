package io.quorate.chaos.grammar;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReferenceStoreTest {
  @ParameterizedTest
  @CsvSource({"MOD, 1, b", "MOD, 2, bc ac", "MOD, 3, abc", "VERSION, 2, ab", "KEY, 2, ab"})
  void sortsThePairAfterTheLimitIntoTheLastChunkOfAStream(
      RangeRequest.SortTarget target, long limit, String allowedKeys) {
    ReferenceStore store = new ReferenceStore();
    for (String key : List.of("c", "b", "a")) {
      PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
      store.execute(new Call(Call.Method.PUT, put));
    }
    RangeRequest range =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("a"))
            .setRangeEnd(ByteString.copyFromUtf8("z"))
            .setSortTarget(target)
            .setLimit(limit)
            .build();

    assertThat(store.execute(new Call(Call.Method.RANGE_STREAM, range)))
        .map(ReferenceStoreTest::keys)
        .containsExactlyInAnyOrder(allowedKeys.split(" "));
  }

  private static String keys(CallResult answer) {
    RangeResponse response = (RangeResponse) ((CallResult.Response) answer).message();
    return response.getKvsList().stream().map(kv -> kv.getKey().toStringUtf8()).collect(joining());
  }
}
