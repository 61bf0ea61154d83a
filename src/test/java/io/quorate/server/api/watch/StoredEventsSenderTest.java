package io.quorate.server.api.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.watch.Delivery;
import io.quorate.core.watch.EventSpan;
import io.quorate.core.watch.WatchRequest;
import io.quorate.node.ReadAccess;
import io.quorate.platform.heap.HeapAccount;
import io.quorate.platform.heap.HeapClaim;
import io.quorate.platform.heap.HeapHolder;
import io.quorate.platform.heap.HeapUse;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.server.api.FakeResponseStream;
import io.quorate.server.api.TestMember;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A sender whose event finds no room in the heap account. */
class StoredEventsSenderTest {
  private static final int HEAP_BYTES = 16 << 20;
  private static final ByteString VALUE = ByteString.copyFrom(new byte[500_000]);

  @AutoClose private static TestMember member;

  private final HeapAccount account = new HeapAccount(HEAP_BYTES, 0);
  private final HeapHolder client = account.newHolder();
  private final HeapClaim others = account.newHolder().claim(HeapUse.RESPONSES);
  private final FakeResponseStream out = new FakeResponseStream();
  private final Queue<Runnable> timers = new ArrayDeque<>();
  private boolean hasEnded;

  @BeforeAll
  static void start(@TempDir Path dir) throws IOException {
    member = new TestMember(dir);
    PutRequest put =
        PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).setValue(VALUE).build();
    member.call(TestMember.NOBODY, "KV/Put", put);
    member.call(TestMember.NOBODY, "KV/Put", put);
  }

  @BeforeEach
  void sendWithoutRoom() {
    others.add(HEAP_BYTES);
    ReadAccess own = member.node().readAccess();
    ReadAccess access =
        new ReadAccess(
            own.requests(),
            own.store(),
            own.holds(),
            Runnable::run,
            Runnable::run,
            own.metrics(),
            () -> {});
    long revision = member.node().revision();
    var options = new WatchRequest.Options(false, false, true, false, false);
    StoredEventsSender.start(
        new StoredEventsSender.Settings(
            access, member.node(), 1 << 20, client, (_, task) -> timers.add(task)),
        new Delivery.Stored(
            1, KeyRange.single(Bytes.utf8("k")), options, new EventSpan(revision, 0, 0), revision),
        out,
        last -> hasEnded = last == null);
  }

  private void assertHoldsNothing() {
    assertThat(timers).isEmpty();
    assertThat(client.bytes(HeapUse.RESPONSES)).isZero();
    assertThat(member.node().readAccess().holds().size()).isZero();
  }

  @Test
  void sendsOnceThereIsRoom() throws IOException {
    timers.remove().run();
    assertThat(out.messages()).isEmpty();
    others.close();
    timers.remove().run();

    WatchResponse response = WatchResponse.parseFrom(out.messages().getFirst());
    assertThat(response.getEvents(0).getKv().getValue()).isEqualTo(VALUE);
    assertThat(response.getEvents(0).getPrevKv().getValue()).isEqualTo(VALUE);
    assertThat(hasEnded).isTrue();
    assertHoldsNothing();
  }

  @Test
  void endsItsStreamAfterAMinute() {
    for (int polls = 0; polls < 3_000; polls++) {
      assertThat(out.isClosed()).isFalse();
      timers.remove().run();
    }

    assertThat(out.status()).endsWith(EtcdError.TIMEOUT.text());
    assertHoldsNothing();
  }

  @Test
  void stopsWaitingWhenItsStreamIsClosed() {
    out.close();
    timers.remove().run();

    assertHoldsNothing();
  }
}
