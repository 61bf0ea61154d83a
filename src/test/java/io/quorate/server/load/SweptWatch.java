package io.quorate.server.load;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.quorate.chaos.grammar.Call;
import io.quorate.chaos.grammar.CallResult;
import io.quorate.chaos.grammar.ReferenceStore;
import io.quorate.proto.etcd.Event;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * The watches of one stream. They end at the event of a marker key, and must then have got exactly
 * the events of the model. Like any client, they resume if the member ends their stream for lack of
 * memory. Not thread-safe.
 */
final class SweptWatch implements AutoCloseable {
  private final Sweep.Watch watch;
  private final Member member;
  private final Refusals refusals;
  private final WatchCreateRequest range;
  private final ByteString marker;
  private final List<List<Event>> events = new ArrayList<>();
  private final List<Event> fragments = new ArrayList<>();
  private long fragmentedId;
  private int created;
  private int finished;
  private WireClient client;
  private WireClient.Responses responses;

  /** Returns once all watches of {@code range} are created. */
  SweptWatch(
      Sweep.Watch watch,
      Member member,
      Refusals refusals,
      WatchCreateRequest range,
      ByteString marker)
      throws IOException, InterruptedException {
    this.watch = watch;
    this.member = member;
    this.refusals = refusals;
    this.range = range;
    this.marker = marker;
    IntStream.range(0, watch.count()).forEach(i -> events.add(new ArrayList<>()));
    client = new WireClient(member, watch.reader().wire());
    responses = client.call(Method.named("Watch"), requests(), WatchResponse.getDefaultInstance());
    while (created < watch.count()) {
      receive();
    }
  }

  /** Every third watch differs in its previous pairs, so that not all share their events. */
  private WatchCreateRequest create(int index) {
    return range.toBuilder()
        .setWatchId(index + 1)
        .setPrevKv(watch.reader().prevKv() != (index % 3 == 2))
        .setFragment(watch.fragment())
        .build();
  }

  private List<WatchRequest> requests() {
    List<WatchRequest> requests = new ArrayList<>();
    for (int i = 0; i < watch.count(); i++) {
      WatchCreateRequest.Builder create = create(i).toBuilder();
      List<Event> got = events.get(i);
      if (!got.isEmpty()) {
        create.setStartRevision(got.get(got.size() - 1).getKv().getModRevision() + 1);
      }
      requests.add(WatchRequest.newBuilder().setCreateRequest(create).build());
    }
    return requests;
  }

  /** Reads until each watch has got the marker. */
  void readToEnd() throws IOException, InterruptedException {
    while (finished < watch.count()) {
      receive();
    }
  }

  private void receive() throws IOException, InterruptedException {
    try {
      accept((WatchResponse) Objects.requireNonNull(responses.next(), "the stream has ended"));
    } catch (IOException | StatusRuntimeException broken) {
      refusals.permitRetry(member, broken);
      client.close();
      fragments.clear();
      client = new WireClient(member, watch.reader().wire());
      responses =
          client.call(Method.named("Watch"), requests(), WatchResponse.getDefaultInstance());
    }
  }

  private void accept(WatchResponse response) {
    assertThat(response.getCanceled()).as("cancelled: %s", response.getCancelReason()).isFalse();
    created += response.getCreated() ? 1 : 0;
    assertThat(fragments.isEmpty() || response.getWatchId() == fragmentedId)
        .as("the fragments of a response follow each other")
        .isTrue();
    fragments.addAll(response.getEventsList());
    fragmentedId = response.getWatchId();
    if (response.getFragment()) {
      assertThat(watch.fragment()).as("fragments are permitted").isTrue();
    } else if (!fragments.isEmpty()) {
      List<Event> got = events.get((int) response.getWatchId() - 1);
      if (!got.isEmpty()) {
        assertThat(fragments.get(0).getKv().getModRevision())
            .as("a revision is in one response")
            .isGreaterThan(got.get(got.size() - 1).getKv().getModRevision());
      }
      got.addAll(fragments);
      fragments.clear();
      finished += got.get(got.size() - 1).getKv().getKey().equals(marker) ? 1 : 0;
    }
  }

  void assertEquals(ReferenceStore model) {
    List<List<Event>> expected = new ArrayList<>();
    for (int i = 0; i < watch.count(); i++) {
      if (i < 3) {
        CallResult result = model.execute(new Call(Call.Method.WATCH, create(i))).get(0);
        expected.add(((WatchResponse) ((CallResult.Response) result).message()).getEventsList());
      }
      List<Event> wanted = expected.get(i % 3);
      List<Event> got = events.get(i);
      assertThat(got.size()).as("the events of watch %d", i + 1).isEqualTo(wanted.size());
      assertThat(
              IntStream.range(0, got.size())
                  .filter(e -> !got.get(e).equals(wanted.get(e)))
                  .findFirst())
          .as("the first event of watch %d that differs from the model's", i + 1)
          .isEmpty();
    }
  }

  @Override
  public void close() throws IOException {
    client.close();
  }
}
