package io.quorate.server.api.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvOp;
import io.quorate.node.Node;
import io.quorate.platform.heap.HeapAccount;
import io.quorate.platform.heap.HeapHolder;
import io.quorate.platform.heap.HeapUse;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.server.api.FakeCall;
import io.quorate.server.api.TestMember;
import io.quorate.testkit.Stages;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RangeChunksTest {
  private static final int VALUE_BYTES = 500_000;

  @AutoClose private static TestMember member;

  @BeforeAll
  static void start(@TempDir Path dir) throws IOException {
    member = new TestMember(dir);
    PutRequest.Builder put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k"));
    member.call(
        TestMember.NOBODY,
        "KV/Put",
        put.setValue(ByteString.copyFrom(new byte[VALUE_BYTES])).build());
  }

  private static void readChunk(FakeCall call) {
    Node node = member.node();
    KvOp.Range all = KvOp.Range.of(KeyRange.prefix(Bytes.utf8("k")));
    Stages.get(
        new RangeChunks(node.readAccess(), new PageCounts(), new KvResponses(node), all, 1 << 20)
            .source(true, call)
            .runWith(Sink.head(), node.threads().system()));
  }

  @Test
  void aChunkAndItsEncodingAreReservedUntilTheTransportHasIt() {
    HeapHolder client = HeapHolder.unlimited();
    FakeCall call = new FakeCall(client);
    readChunk(call);

    assertThat(client.bytes(HeapUse.RESPONSES)).isGreaterThan(2L * VALUE_BYTES);
    call.encoded.run();
    assertThat(client.bytes(HeapUse.RESPONSES)).isZero();
  }

  @Test
  void aChunkWithoutRoomIsRefused() {
    FakeCall call = new FakeCall(new HeapAccount(VALUE_BYTES, 0).newHolder());

    assertThatThrownBy(() -> readChunk(call))
        .hasStackTraceContaining(EtcdError.REQUEST_TOO_MANY_REQUESTS.text());
  }
}
