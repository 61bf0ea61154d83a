package io.quorate.server.api.concurrency;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.quorate.net.grpc.TestCall;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.Election;
import io.quorate.proto.etcd.LeaderRequest;
import io.quorate.proto.etcd.LeaderResponse;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.server.api.TestMember;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LeaderObserverTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("election/a");

  private static void put(TestMember member, ByteString key, int valueBytes) {
    PutRequest.Builder put = PutRequest.newBuilder().setKey(key);
    member.call(
        TestMember.NOBODY,
        "KV/Put",
        put.setValue(ByteString.copyFrom(new byte[valueBytes])).build());
  }

  /** The values are several times what the window, the queue and the feed hold. */
  @Test
  void aSlowClientGetsEveryValueOnceAndThenTheNextLeader(@TempDir Path folder) throws Exception {
    try (TestMember member = new TestMember(folder)) {
      List<Integer> sizes = IntStream.range(0, 60).mapToObj(i -> i % 2 * 200_000 + i).toList();
      put(member, KEY, sizes.get(0));
      LeaderRequest request =
          LeaderRequest.newBuilder().setName(ByteString.copyFromUtf8("election")).build();
      TestCall observer =
          TestCall.stream(member.channel(), Election.name + "/Observe").send(request.toByteArray());
      observer.read(1);
      await().until(() -> observer.messages().size() == 1);
      sizes.stream().skip(1).forEach(size -> put(member, KEY, size));
      put(member, ByteString.copyFromUtf8("election/b"), 7);
      member.call(
          TestMember.NOBODY, "KV/DeleteRange", DeleteRangeRequest.newBuilder().setKey(KEY).build());

      observer.read(Integer.MAX_VALUE);
      await().until(() -> observer.messages().size() > sizes.size());
      List<Integer> seen = new ArrayList<>();
      for (byte[] message : observer.messages()) {
        seen.add(LeaderResponse.parseFrom(message).getKv().getValue().size());
      }
      assertThat(seen)
          .hasSize(sizes.size() + 1)
          .startsWith(sizes.toArray(Integer[]::new))
          .endsWith(7);
    }
  }
}
