package io.quorate.server.api.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.typesafe.config.ConfigFactory;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.base.WaitLimit;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.TestCall;
import io.quorate.net.grpc.TestServer;
import io.quorate.net.grpc.UnaryReply;
import io.quorate.net.grpc.pekko.TestCalls;
import io.quorate.node.Node;
import io.quorate.node.ReadAccess;
import io.quorate.node.SingleNode;
import io.quorate.node.commands.KvRequests;
import io.quorate.platform.heap.HeapAccount;
import io.quorate.platform.heap.HeapClaim;
import io.quorate.platform.heap.HeapUse;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.KV;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.RangeStreamResponse;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.server.api.TestClients;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ranges of several MiB from a real store, for clients that stall, resume or disconnect. */
@Tag("slow")
class LargeRangeTest {
  private static final int KEYS = 2000;
  private static final int VALUE_BYTES = 4096;
  private static final int PUTS_PER_TXN = 100;
  private static final ByteString KEY = ByteString.copyFromUtf8("k/");
  private static final ByteString END = ByteString.copyFromUtf8("k0");

  @TempDir static Path dir;
  private static Node node;
  private static final long SHARE = 128 << 20;
  private static final HeapAccount ACCOUNT = new HeapAccount(SHARE, 0);
  private static PageCounts pageCounts;
  private static TestServer server;
  private static ManagedChannel channel;

  @BeforeAll
  static void start() throws Exception {
    node = Node.start(SingleNode.settings(dir), ConfigFactory.defaultOverrides());
    KvService.Shared kv = new KvService.Shared(node, TestClients.withoutUsers(), 128, 2 << 20);

    pageCounts = kv.pageCounts();
    MethodTable.Builder table = MethodTable.builder();
    KvService.addTo(table, kv);
    table.unary(KV.name, "OutlivedRange", LargeRangeTest::outlivedRange);
    server = new TestServer(table.build(), ACCOUNT);
    channel = server.channel();
    await().ignoreExceptions().until(() -> put("first").isOk());
    fill();
  }

  @AfterAll
  static void stop() {
    server.close();
    node.stop().toCompletableFuture().join();
  }

  @AfterEach
  void allMemoryIsReleased() {
    await().untilAsserted(() -> assertThat(ACCOUNT.bytes(HeapUse.RESPONSES)).isZero());
    await().untilAsserted(() -> assertThat(node.readAccess().holds().size()).isZero());
    await().untilAsserted(() -> assertThat(server.server().pendingCalls()).isZero());
  }

  private static Status put(String key) {
    PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
    return call("Put", put).status();
  }

  /** A range whose first view outlives its memtables. */
  private static void outlivedRange(
      RequestContext context, byte[] array, int offset, int length, UnaryReply reply)
      throws IOException {
    AtomicInteger views = new AtomicInteger();
    Runnable replaceMemtables =
        () -> {
          for (int left = views.incrementAndGet() == 1 ? 2 : 0; left > 0; left--) {
            assertThat(put("first").isOk()).isTrue();
            node.maintenance().checkpoint().toCompletableFuture().join();
          }
        };
    ReadAccess access = node.readAccess().subjectTo(replaceMemtables);
    RangeRequest request = RangeRequest.parseFrom(ByteBuffer.wrap(array, offset, length));
    KvReply<RangeResponse> response = new KvReply<>(TestCalls.unary(context, reply));
    response.stage().thenAccept(small -> reply.ok(FramedMessage.of(small)));
    new KvReader(access, new PageCounts(), new KvResponses(node))
        .range(KvRequests.range(request), true, response);
  }

  private static void fill() {
    for (int i = 0; i < KEYS; i += PUTS_PER_TXN) {
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      for (int j = i; j < i + PUTS_PER_TXN; j++) {
        txn.addSuccess(
            RequestOp.newBuilder()
                .setRequestPut(
                    PutRequest.newBuilder()
                        .setKey(KEY.concat(ByteString.copyFromUtf8(String.format("%06d", j))))
                        .setValue(ByteString.copyFrom(new byte[VALUE_BYTES]))));
      }
      assertThat(call("Txn", txn.build()).status().isOk()).isTrue();
    }
  }

  private static TestCall call(String method, MessageLite request) {
    return TestCall.unary(channel, KV.name + "/" + method, request.toByteArray());
  }

  private static RangeRequest.Builder all() {
    return RangeRequest.newBuilder().setKey(KEY).setRangeEnd(END);
  }

  /** A call that does not read its response; only a flow control window of 1 MiB arrives. */
  private static TestCall stalled(RangeRequest.Builder request) {
    return new TestCall(
            channel, KV.name + "/Range", MethodType.UNARY, CallOptions.DEFAULT, new Metadata())
        .send(request.build().toByteArray())
        .end();
  }

  private static RangeResponse range(RangeRequest.Builder request) throws Exception {
    return RangeResponse.parseFrom(call("Range", request.build()).only());
  }

  @Test
  void aLargeRangeEqualsItsPages() throws Exception {
    node.maintenance().checkpoint().toCompletableFuture().join();
    RangeResponse whole = range(all());
    assertThat(whole.getCount()).isEqualTo(KEYS);
    assertThat(whole.getMore()).isFalse();
    List<Object> pages = new ArrayList<>();
    ByteString from = KEY;
    while (pages.size() < KEYS) {
      RangeResponse page = range(all().setKey(from).setLimit(50));
      pages.addAll(page.getKvsList());
      from = page.getKvs(page.getKvsCount() - 1).getKey().concat(ByteString.copyFrom(new byte[1]));
    }
    assertThat(whole.getKvsList()).isEqualTo(pages);
    RangeResponse most = range(all().setLimit(KEYS - 1));
    assertThat(most.getKvsList()).isEqualTo(pages.subList(0, KEYS - 1));
    assertThat(most.getMore()).isTrue();
    assertThat(most.getCount()).isEqualTo(KEYS);
  }

  @Test
  void onlyTheFirstPageOfAListCountsItsKeys() throws Exception {
    RangeResponse first = range(all().setLimit(300));
    assertThat(first.getCount()).isEqualTo(KEYS);
    long revision = first.getHeader().getRevision();
    assertThat(put("k/001000-new").isOk()).isTrue();
    ByteString from = first.getKvs(299).getKey().concat(ByteString.copyFrom(new byte[1]));
    RangeRequest.Builder second = all().setKey(from).setRevision(revision).setLimit(300);
    assertThat(range(second).getCount()).isEqualTo(KEYS - 300);
    assertThat(range(all().setKey(from).setLimit(300)).getCount()).isEqualTo(KEYS - 300 + 1);
    // Nothing else could return a wrong number.
    KeyRange rest = new KeyRange(Bytes.wrap(from.toByteArray()), Bytes.utf8("k0"));
    pageCounts.put(rest, revision, 7_000);
    RangeResponse wrong = range(second);
    assertThat(wrong.getCount()).isEqualTo(7_000);
    assertThat(wrong.getMore()).isTrue();
    assertThat(
            call(
                    "DeleteRange",
                    DeleteRangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("k/001000-new"))
                        .build())
                .status()
                .isOk())
        .isTrue();
  }

  /** The last chunk, which has the count. */
  private static RangeResponse streamed(RangeRequest.Builder request) throws Exception {
    TestCall call =
        TestCall.stream(channel, KV.name + "/RangeStream")
            .read(KEYS)
            .send(request.build().toByteArray())
            .end();
    assertThat(call.status().isOk()).isTrue();
    List<byte[]> chunks = call.messages();
    return RangeStreamResponse.parseFrom(chunks.get(chunks.size() - 1)).getRangeResponse();
  }

  @Test
  void onlyTheFirstPageOfAStreamedListCountsItsKeys() throws Exception {
    assertThat(put("first").isOk()).isTrue();
    RangeResponse page = streamed(all().setLimit(300));
    long revision = page.getHeader().getRevision();
    for (int left = KEYS; page.getMore(); left -= 300) {
      assertThat(page.getCount()).isEqualTo(left);
      Bytes last = Bytes.wrap(page.getKvs(page.getKvsCount() - 1).getKey().toByteArray());
      KeyRange rest = new KeyRange(KeyRange.successor(last), Bytes.utf8("k0"));
      assertThat(pageCounts.get(rest, revision)).isEqualTo(left - 300);
      ByteString from = ByteString.copyFrom(rest.from().toArray());
      page = streamed(all().setKey(from).setRevision(revision).setLimit(300));
    }
    assertThat(page.getCount()).isEqualTo(KEYS % 300);
    // Nothing else could return a wrong number.
    pageCounts.put(new KeyRange(Bytes.utf8("k/0"), Bytes.utf8("k0")), revision, 7_000);
    RangeRequest.Builder known = all().setKey(ByteString.copyFromUtf8("k/0")).setLimit(30);
    assertThat(streamed(known.setRevision(revision)).getCount()).isEqualTo(7_000);
    assertThat(streamed(known.setRevision(revision - 1)).getCount()).isEqualTo(KEYS);
  }

  @Test
  void aSortedRangeIsSentIncrementallyToo() throws Exception {
    RangeResponse down =
        range(
            all()
                .setSortOrder(RangeRequest.SortOrder.DESCEND)
                .setSortTarget(RangeRequest.SortTarget.KEY));
    List<Object> up = new ArrayList<>(range(all()).getKvsList());
    Collections.reverse(up);
    assertThat(down.getKvsList()).isEqualTo(up);
  }

  @Test
  void aStalledReaderHoldsLittleMemoryAndResumes() throws Exception {
    RangeResponse whole = range(all());
    TestCall call = stalled(all());
    await().untilAsserted(() -> assertThat(ACCOUNT.bytes(HeapUse.RESPONSES)).isPositive());
    assertThat(ACCOUNT.bytes(HeapUse.RESPONSES)).isEqualTo(3L * IncrementalRangeSender.PART_BYTES);
    assertThat(put("k/000000").isOk()).isTrue();
    RangeResponse read = RangeResponse.parseFrom(call.read(2).only());
    assertThat(read.getKvsList()).isEqualTo(whole.getKvsList());
    assertThat(read.getHeader().getRevision()).isEqualTo(whole.getHeader().getRevision());
  }

  @Test
  void compactionWaitsForRowsThatAreStillToBeSent() throws Exception {
    RangeResponse whole = range(all());
    TestCall call = stalled(all());
    await().untilAsserted(() -> assertThat(node.readAccess().holds().size()).isEqualTo(1));
    for (int round = 0; round < 2; round++) {
      fill();
    }
    CompactionRequest compaction =
        CompactionRequest.newBuilder().setRevision(node.revision()).setPhysical(true).build();
    TestCall compacted = call("Compact", compaction);
    await().until(() -> node.store().compacted() == compaction.getRevision());
    await().during(Duration.ofMillis(300)).until(() -> !compacted.isOver());
    RangeResponse read = RangeResponse.parseFrom(call.read(2).only());
    assertThat(read.getKvsList()).isEqualTo(whole.getKvsList());
    assertThat(compacted.status().isOk()).isTrue();
  }

  @Test
  void aRangeIsCompleteAlthoughKeysAreDeletedCompactedAndCreated() throws Exception {
    RangeResponse whole = range(all());
    TestCall call = stalled(all());
    await().until(() -> node.readAccess().holds().size() == 1);
    String recreated = "k/%06d".formatted(KEYS - 20);
    String added = recreated + "-new";
    for (int round = 0; round < 2; round++) {
      deleteAndCompact(recreated, added);
      assertThat(put(recreated).isOk()).isTrue();
      assertThat(put(added).isOk()).isTrue();
    }
    assertThat(RangeResponse.parseFrom(call.read(2).only()).getKvsList())
        .isEqualTo(whole.getKvsList());
    deleteAndCompact(added);
    fill();
  }

  @Test
  void aRangeFailsIfTheCompactedDeletionsExceedTheirBound() {
    String huge = "h".repeat(1 << 20);
    assertThat(put(huge).isOk()).isTrue();
    TestCall call = stalled(all());
    await().until(() -> node.readAccess().holds().size() == 1);
    deleteAndCompact(huge);
    assertThat(put("k/%06d-new".formatted(KEYS - 20)).isOk()).isTrue();
    assertThat(call.read(2).status().isOk()).isFalse();
    deleteAndCompact("k/%06d-new".formatted(KEYS - 20));
  }

  private void deleteAndCompact(String... keys) {
    for (String key : keys) {
      ByteString name = ByteString.copyFromUtf8(key);
      call("DeleteRange", DeleteRangeRequest.newBuilder().setKey(name).build()).only();
    }
    assertThat(put("other").isOk()).isTrue();
    call("Compact", CompactionRequest.newBuilder().setRevision(node.revision()).build()).only();
  }

  @Test
  void anEntryThatNoLinkCouldCarryIsRefused() {
    // The entry has a single key twice, as the beginning and as the end of its range.
    KvOp deletion = new KvOp.DeleteRange(KeyRange.single(Bytes.wrap(new byte[9 << 20])), false);
    assertThat(node.requests().propose(new StateMachineCommand.Write(deletion)))
        .failsWithin(WaitLimit.MAX)
        .withThrowableThat()
        .withMessageContaining(EtcdError.REQUEST_TOO_LARGE.text());
  }

  @Test
  void theOperationsOfATransactionAreBoundedOverAllItsLevels() {
    assertThat(call("Txn", nested(24, 24, 24)).status().isOk()).isTrue();
    assertThat(call("Txn", nested(40, 40, 40)).status().getDescription())
        .isEqualTo(EtcdError.TOO_MANY_OPS.text());
  }

  private static TxnRequest nested(int... sizes) {
    TxnRequest txn = TxnRequest.getDefaultInstance();
    for (int size : sizes) {
      RequestOp op = RequestOp.newBuilder().setRequestTxn(txn).build();
      txn = TxnRequest.newBuilder().addAllSuccess(Collections.nCopies(size, op)).build();
    }
    return txn;
  }

  @Test
  void cancelledCallsReleaseTheirMemory() {
    List<TestCall> calls = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      calls.add(stalled(all()));
    }
    long each = 3L * IncrementalRangeSender.PART_BYTES;
    await().untilAsserted(() -> assertThat(ACCOUNT.bytes(HeapUse.RESPONSES)).isEqualTo(20 * each));
    calls.forEach(TestCall::cancel);
  }

  @Test
  void aShortAccountRefusesLargeReadsOnly() throws Exception {
    try (HeapClaim others = ACCOUNT.newHolder().claim(HeapUse.RESPONSES)) {
      others.add(SHARE - (10 << 20));
      for (RangeRequest.Builder large :
          List.of(all(), all().setLimit(100), all().setSortOrder(RangeRequest.SortOrder.DESCEND))) {
        Status refused = call("Range", large.build()).status();
        assertThat(refused.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(refused.getDescription()).isEqualTo(EtcdError.REQUEST_TOO_MANY_REQUESTS.text());
      }
      assertThat(range(all().setLimit(5)).getKvsCount()).isEqualTo(5);
      assertThat(range(all().setCountOnly(true)).getCount()).isEqualTo(KEYS);
      assertThat(put("other").isOk()).isTrue();
    }
  }

  @Test
  void aRangeWithALimitHoldsOnlyThePairsOfItsResult() throws Exception {
    try (HeapClaim others = ACCOUNT.newHolder().claim(HeapUse.RESPONSES)) {
      others.add(SHARE - (10 << 20));
      for (RangeRequest.SortTarget target :
          List.of(
              RangeRequest.SortTarget.KEY,
              RangeRequest.SortTarget.CREATE,
              RangeRequest.SortTarget.VALUE)) {
        RangeResponse last =
            range(
                all()
                    .setSortOrder(RangeRequest.SortOrder.DESCEND)
                    .setSortTarget(target)
                    .setLimit(1));
        assertThat(last.getKvsList())
            .singleElement()
            .matches(kv -> kv.getValue().size() == VALUE_BYTES);
        assertThat(last.getCount()).isEqualTo(KEYS);
        assertThat(last.getMore()).isTrue();
      }
    }
  }

  @Test
  void aRangeThatStartsAgainAnswersTheSame() throws Exception {
    long second = range(all()).getKvs(PUTS_PER_TXN).getModRevision();
    for (RangeRequest.Builder request :
        List.of(
            all().setKeysOnly(true).setMinModRevision(second),
            all().setMinModRevision(second),
            all().setCountOnly(true),
            all()
                .setSortTarget(RangeRequest.SortTarget.MOD)
                .setSortOrder(RangeRequest.SortOrder.DESCEND)
                .setLimit(3))) {
      RangeResponse expected = range(request);
      TestCall call = call("OutlivedRange", request.build());
      assertThat(call.status().isOk()).isTrue();
      RangeResponse again = RangeResponse.parseFrom(call.only());
      assertThat(again.getHeader().getRevision()).isEqualTo(expected.getHeader().getRevision() + 2);
      assertThat(again.toBuilder().setHeader(expected.getHeader()).build()).isEqualTo(expected);
    }
  }

  @Test
  void aLargeRangeWithRevisionBoundsIsSentIncrementally() throws Exception {
    List<KeyValue> whole = range(all()).getKvsList();
    long bound = whole.get(KEYS / 2).getCreateRevision();
    List<KeyValue> newer = whole.stream().filter(kv -> kv.getCreateRevision() >= bound).toList();
    try (HeapClaim others = ACCOUNT.newHolder().claim(HeapUse.RESPONSES)) {
      others.add(SHARE - (17 << 20));
      RangeResponse bounded = range(all().setMinCreateRevision(bound).setLimit(newer.size()));
      assertThat(bounded.getKvsList()).isEqualTo(newer);
      assertThat(bounded.getCount()).isEqualTo(KEYS);
      assertThat(bounded.getMore()).isFalse();
    }
  }

  @Test
  void aTransactionIsAppliedEvenIfItsRangesFindNoRoom() throws Exception {
    ByteString key = ByteString.copyFromUtf8("written");
    TxnRequest txn =
        TxnRequest.newBuilder()
            .addSuccess(RequestOp.newBuilder().setRequestRange(all()))
            .addSuccess(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(key)))
            .build();
    try (HeapClaim others = ACCOUNT.newHolder().claim(HeapUse.RESPONSES)) {
      others.add(SHARE - (17 << 20));
      Status status = call("Txn", txn).status();
      long revision = range(RangeRequest.newBuilder().setKey(key)).getKvs(0).getModRevision();
      assertThat(status.getCode()).isEqualTo(Status.Code.UNKNOWN);
      assertThat(status.getDescription())
          .startsWith("etcdserver: the request was applied at revision " + revision + ", but");
    }
  }

  @Test
  void unreadResponsesAreTrackedUntilTheyAreSent() {
    List<TestCall> calls = new ArrayList<>();
    // The client refills the window of the connection itself, so the window of the stream must stop
    // it.
    ManagedChannel own = server.channelOfWindow(64 * 1024);
    for (int i = 0; i < 40; i++) {
      TestCall call =
          new TestCall(
              own, KV.name + "/Range", MethodType.UNARY, CallOptions.DEFAULT, new Metadata());
      calls.add(call.send(all().setLimit(100).build().toByteArray()).end());
    }
    await()
        .untilAsserted(
            () -> assertThat(ACCOUNT.bytes(HeapUse.RESPONSES)).isGreaterThan(40L * 400_000));
    calls.forEach(call -> call.read(2));
    calls.forEach(call -> assertThat(call.status().isOk()).isTrue());
  }
}
