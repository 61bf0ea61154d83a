package io.quorate.server.api;

import static io.quorate.server.api.TestMember.NOBODY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.core.mvcc.WriteLimits;
import io.quorate.net.grpc.TestCall;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.DeleteRangeResponse;
import io.quorate.proto.etcd.Event;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.RangeStreamResponse;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A deletion whose previous pairs exceed what a member holds in memory for one revision. */
@Tag("slow")
class LargeRevisionTest {
  private static final int KEYS = 24;
  private static final int VALUE_BYTES = (int) WriteLimits.DEFAULT.eventBytes() / 20;
  private static final ByteString FROM = text("k/");
  private static final ByteString END = text("k0");

  @AutoClose private static TestMember member;
  private List<KeyValue> pairs;

  @BeforeAll
  static void start(@TempDir Path dir) throws IOException {
    member = new TestMember(dir);
  }

  @BeforeEach
  void fill() throws IOException {
    for (int i = 0; i < KEYS; i++) {
      put("k/large" + i, Character.toString('a' + i).repeat(VALUE_BYTES));
    }
    pairs = RangeResponse.parseFrom(member.call(NOBODY, "KV/Range", all())).getKvsList();
  }

  @AfterEach
  void compactionIsNotHeld() throws IOException {
    deleteAll(false);
    await().until(() -> member.node().readAccess().holds().size() == 0);
  }

  private static ByteString text(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static RangeRequest all() {
    return RangeRequest.newBuilder().setKey(FROM).setRangeEnd(END).build();
  }

  private static void put(String key, String value) {
    member.call(
        NOBODY, "KV/Put", PutRequest.newBuilder().setKey(text(key)).setValue(text(value)).build());
  }

  private static DeleteRangeResponse deleteAll(boolean prevKv) throws IOException {
    DeleteRangeRequest request =
        DeleteRangeRequest.newBuilder().setKey(FROM).setRangeEnd(END).setPrevKv(prevKv).build();
    return DeleteRangeResponse.parseFrom(member.call(NOBODY, "KV/DeleteRange", request));
  }

  private static WatchCreateRequest.Builder prefix() {
    return WatchCreateRequest.newBuilder().setKey(FROM).setRangeEnd(END).setPrevKv(true);
  }

  private static TestCall watch(WatchCreateRequest.Builder... watches) {
    TestCall call = member.open(NOBODY, "Watch/Watch").read(Integer.MAX_VALUE);
    for (WatchCreateRequest.Builder watch : watches) {
      call.send(WatchRequest.newBuilder().setCreateRequest(watch).build().toByteArray());
    }
    await().until(() -> call.messages().size() >= watches.length);
    return call;
  }

  /** The responses with events of watch {@code id}, once it has seen the key {@code last}. */
  private static List<WatchResponse> until(TestCall call, long id, String last) {
    return await()
        .until(
            () -> responses(call, id),
            seen ->
                events(seen).stream()
                    .anyMatch(e -> e.getKv().getKey().equals(text(last)) && e.getTypeValue() == 0));
  }

  private static List<WatchResponse> responses(TestCall call, long id)
      throws InvalidProtocolBufferException {
    List<WatchResponse> responses = new ArrayList<>();
    for (byte[] message : call.messages()) {
      WatchResponse response = WatchResponse.parseFrom(message);
      if (response.getWatchId() == id && !response.getCreated()) {
        responses.add(response);
      }
    }
    return responses;
  }

  private static List<Event> events(List<WatchResponse> responses) {
    return responses.stream().flatMap(response -> response.getEventsList().stream()).toList();
  }

  @Test
  void theResponseHasAllPreviousPairs() throws IOException {
    DeleteRangeResponse deleted = deleteAll(true);
    assertThat(deleted.getPrevKvsList()).isEqualTo(pairs);
    assertThat(deleted.getDeleted()).isEqualTo(KEYS);
    assertThat(deleted.getHeader().getRevision()).isEqualTo(member.node().revision());
  }

  @Test
  void eachWatchOfAStreamGetsItsEventsOfTheRevisionInOneResponse() throws IOException {
    TestCall call =
        watch(
            prefix(),
            WatchCreateRequest.newBuilder().setKey(text("k/large3")),
            WatchCreateRequest.newBuilder().setKey(text("other")),
            prefix().addFilters(WatchCreateRequest.FilterType.NODELETE));
    long revision = deleteAll(false).getHeader().getRevision();
    put("other", "v");
    put("k/large3", "v");

    List<WatchResponse> ofPrefix = until(call, 0, "k/large3");
    assertThat(ofPrefix).hasSize(2);
    assertThat(ofPrefix.get(0).getHeader().getRevision()).isEqualTo(revision);
    assertThat(ofPrefix.get(0).getEventsList()).extracting(Event::getPrevKv).isEqualTo(pairs);
    assertThat(events(until(call, 1, "k/large3")))
        .extracting(event -> event.getKv().getModRevision() + " " + event.hasPrevKv())
        .containsExactly(revision + " false", revision + 2 + " false");
    assertThat(until(call, 2, "other")).hasSize(1);
    assertThat(until(call, 3, "k/large3")).hasSize(1);
    call.cancel();
  }

  @Test
  void aWatchFromThePastGetsFragments() throws IOException {
    long revision = deleteAll(false).getHeader().getRevision();
    put("k/after", "v");
    TestCall call = watch(prefix().setStartRevision(revision).setFragment(true));
    List<WatchResponse> fragments = until(call, 0, "k/after").subList(0, KEYS);
    assertThat(events(fragments)).extracting(Event::getPrevKv).isEqualTo(pairs);
    assertThat(fragments.subList(0, KEYS - 1)).allMatch(WatchResponse::getFragment);
    assertThat(fragments.get(KEYS - 1).getFragment()).isFalse();
    assertThat(fragments).allMatch(each -> each.getHeader().getRevision() == revision + 1);
    call.cancel();
  }

  @Test
  void aWatchThatWaitsBehindAnotherGetsItsRevisionDespiteACompaction() throws IOException {
    TestCall call = member.open(NOBODY, "Watch/Watch").read(2);
    for (int i = 0; i < 2; i++) {
      call.send(WatchRequest.newBuilder().setCreateRequest(prefix()).build().toByteArray());
    }
    await().until(() -> call.messages().size() == 2);
    long revision = deleteAll(false).getHeader().getRevision();
    put("k/after", "v");
    member.call(
        NOBODY, "KV/Compact", CompactionRequest.newBuilder().setRevision(revision + 1).build());
    call.read(Integer.MAX_VALUE - 2);

    assertThat(until(call, 0, "k/after").get(0).getEventsList())
        .extracting(Event::getPrevKv)
        .isEqualTo(pairs);
    assertThat(until(call, 1, "k/after").get(0).getEventsList())
        .extracting(Event::getPrevKv)
        .isEqualTo(pairs);
    call.cancel();
  }

  @Test
  void aChunkOfARangeStreamEndsByItsBytes() throws IOException {
    // After these, a chunk would have more pairs than there are large ones.
    for (int i = 0; i < 30; i++) {
      put("k/a" + i, "small");
    }
    TestCall call = member.stream(NOBODY, "KV/RangeStream", all()).end().read(1_000);
    assertThat(call.status().isOk()).isTrue();
    int count = 0;
    for (byte[] chunk : call.messages()) {
      assertThat(chunk.length).isLessThan(KEYS / 2 * VALUE_BYTES);
      count += RangeStreamResponse.parseFrom(chunk).getRangeResponse().getKvsCount();
    }
    assertThat(count).isEqualTo(30 + KEYS);
  }
}
