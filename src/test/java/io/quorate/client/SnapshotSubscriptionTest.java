package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.client.fake.BrokenServer;
import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.fake.FakeMaintenance;
import io.quorate.client.fake.FakeStore;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.SnapshotResponse;
import io.quorate.testkit.SignalRecorder;
import io.quorate.testkit.Stages;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A snapshot is complete and in order, or it fails. */
class SnapshotSubscriptionTest {
  private static final int PART_BYTES = 32 * 1024;

  /** More than two flow control windows. */
  private static final int PARTS = 80;

  private static final Duration CALL = Duration.ofSeconds(1);

  private final byte[] content = new byte[PARTS * PART_BYTES - 7];
  private final FakeGrpcMember member = new FakeGrpcMember(new FakeStore());
  private final FakeMaintenance service = member.maintenance();
  private final List<SnapshotResponse> parts;
  private final VirtualClock clock = new VirtualClock();
  private final Client client = open(member.endpoint());

  SnapshotSubscriptionTest() {
    new Random(1).nextBytes(content);
    parts = FakeMaintenance.parts(content, PART_BYTES);
    service.snapshot(parts, Status.OK);
  }

  @AfterEach
  void close() {
    client.close();
    member.close();
  }

  private Client open(String endpoint) {
    return clock.open(Client.at(endpoint).withoutMemberSync().callTimeout(CALL));
  }

  private SignalRecorder<Bytes> subscribe(long first) {
    return subscribe(client, first);
  }

  private static SignalRecorder<Bytes> subscribe(Client from, long first) {
    SignalRecorder<Bytes> recorder = new SignalRecorder<>(first);
    from.maintenance().snapshot().subscribe(recorder);
    return recorder;
  }

  private SignalRecorder<Bytes> read() {
    SignalRecorder<Bytes> recorder = subscribe(Long.MAX_VALUE);
    clock.advanceUntil(client, recorder::isOver);
    assertThat(recorder.hasViolation()).isFalse();
    return recorder;
  }

  private static byte[] joined(List<Bytes> all) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (Bytes each : all) {
      out.write(each.toArray());
    }
    return out.toByteArray();
  }

  private byte[] file() throws IOException {
    return joined(List.of(Bytes.copyOf(content), Bytes.wrap(FakeMaintenance.sha256(content))));
  }

  private static void assertUnavailable(SignalRecorder<Bytes> recorder, String text) {
    assertThat(recorder.failure())
        .isExactlyInstanceOf(ClientException.Unavailable.class)
        .hasMessageContaining(text);
    assertThat(recorder.isComplete()).isFalse();
  }

  @Test
  void partsFormTheFileWithItsDigest() throws IOException {
    SignalRecorder<Bytes> recorder = read();
    assertThat(recorder.isComplete()).isTrue();
    assertThat(recorder.items()).hasSize(PARTS + 1);
    assertThat(joined(recorder.items())).isEqualTo(file());
  }

  @Test
  void deliversAllPartsRequestedOneByOne() throws IOException {
    SignalRecorder<Bytes> recorder = new SignalRecorder<>(1);
    recorder.onItem = part -> recorder.request(1);
    client.maintenance().snapshot().subscribe(recorder);
    await().until(recorder::isOver);
    assertThat(recorder.isComplete()).isTrue();
    assertThat(joined(recorder.items())).isEqualTo(file());
  }

  @Test
  void completesWhenMoreIsRequestedThanThereIs() {
    List<SnapshotResponse> few = FakeMaintenance.parts(Arrays.copyOf(content, 2), 1);
    service.snapshot(few, Status.OK);
    SignalRecorder<Bytes> recorder = subscribe(1);
    await().until(() -> service.sent() == few.size());
    // This response follows the end of the snapshot on the same connection.
    Stages.get(client.get("k"));
    recorder.onItem = part -> recorder.request(1);
    recorder.request(1);
    await().until(recorder::isOver);
    assertThat(recorder.failure()).isNull();
    assertThat(recorder.items()).hasSize(few.size());
  }

  @Test
  void opensNoStreamBeforeDemand() {
    SignalRecorder<Bytes> recorder = subscribe(0);
    Stages.get(client.get("k"));
    assertThat(service.snapshots()).isZero();
    recorder.request(1);
    await().until(() -> recorder.items().size() == 1);
    assertThat(service.snapshots()).isEqualTo(1);
  }

  @Test
  void memberSendsAtMostDemandAndOneWindow() {
    SignalRecorder<Bytes> recorder = subscribe(2);
    await().until(() -> recorder.items().size() == 2);
    // The flow control window of a stream holds 32 parts.
    clock.advance(client, CALL);
    assertThat(service.sent()).isLessThan(2 * 32);
    recorder.request(Long.MAX_VALUE);
    await().until(recorder::isComplete);
    assertThat(service.sent()).isEqualTo(PARTS + 1);
  }

  @Test
  void failsWhenStreamEndsTooEarlyWithOk() {
    service.snapshot(parts.subList(0, 5), Status.OK);
    SignalRecorder<Bytes> recorder = read();
    assertThat(recorder.items()).hasSize(5);
    assertUnavailable(recorder, "ended early, after 163840 bytes, with 2457593 left");
    assertThat(service.snapshots()).isEqualTo(1);
  }

  @Test
  void failsWithoutDigest() {
    service.snapshot(parts.subList(0, PARTS), Status.OK);
    assertUnavailable(read(), "with 0 left");
  }

  @Test
  void failsWithOtherDigest() {
    service.snapshot(
        List.of(
            FakeMaintenance.part(content, 0),
            FakeMaintenance.part(FakeMaintenance.sha256(new byte[1]), 0)),
        Status.OK);
    assertUnavailable(read(), "does not match");
    await().until(() -> service.snapshots() == 1);
  }

  @Test
  void cancelsStreamWhenPartIsMissing() {
    service.snapshot(List.of(parts.get(0), parts.get(2)), null);
    SignalRecorder<Bytes> recorder = read();
    assertThat(recorder.items()).hasSize(1);
    assertUnavailable(recorder, "bytes remain after it");
    await().until(() -> service.cancelled() == 1);
  }

  @Test
  void doesNotRestartAfterTheFirstPart() {
    service.snapshot(parts.subList(0, 5), Status.UNAVAILABLE.withDescription("it stops"));
    SignalRecorder<Bytes> recorder = read();
    assertThat(recorder.items()).hasSize(5);
    assertUnavailable(recorder, "it stops");
    assertThat(service.snapshots()).isEqualTo(1);
  }

  @Test
  void failsWhenConnectionIsLost() {
    service.snapshot(parts.subList(0, 5), null);
    SignalRecorder<Bytes> recorder = subscribe(Long.MAX_VALUE);
    await().until(() -> recorder.items().size() == 5);
    member.close();
    await().until(recorder::isOver);
    assertUnavailable(recorder, "ended early");
  }

  @Test
  void retriesBeforeTheFirstPart() throws IOException {
    service.refuse(FakeStore.status(EtcdError.TIMEOUT));
    service.refuse(Status.OK);
    SignalRecorder<Bytes> recorder = read();
    assertThat(recorder.isComplete()).isTrue();
    assertThat(joined(recorder.items())).isEqualTo(file());
    assertThat(service.snapshots()).isEqualTo(3);
  }

  @Test
  void givesUpAfterRepeatedFailures() {
    service.snapshot(List.of(), Status.UNAVAILABLE.withDescription("never"));
    assertUnavailable(read(), "never");
  }

  @Test
  void failsAsRefusedWhenMemberRefuses() {
    service.refuse(FakeStore.status(EtcdError.PERMISSION_DENIED));
    SignalRecorder<Bytes> recorder = read();
    assertThat(recorder.failure())
        .isExactlyInstanceOf(ClientException.Refused.class)
        .hasMessage(EtcdError.PERMISSION_DENIED.text());
  }

  @Test
  void timesOutBeforeTheFirstPart() {
    service.snapshot(List.of(), null);
    assertUnavailable(read(), "in 1000 ms: the member is sending nothing");
    clock.advance(client, CALL);
    assertThat(service.cancelled()).isEqualTo(1);
  }

  @Test
  void timesOutBetweenParts() {
    service.snapshot(parts.subList(0, 5), null);
    SignalRecorder<Bytes> recorder = read();
    assertThat(recorder.items()).hasSize(5);
    assertUnavailable(recorder, "the member is sending nothing");
  }

  @Test
  void slowSubscriberDoesNotTimeOut() {
    service.snapshot(FakeMaintenance.parts(Arrays.copyOf(content, 2), 1), Status.OK);
    SignalRecorder<Bytes> recorder = subscribe(1);
    await().until(() -> recorder.items().size() == 1);
    clock.advance(client, CALL.multipliedBy(3));
    assertThat(recorder.isOver()).isFalse();
    recorder.request(Long.MAX_VALUE);
    await().until(recorder::isComplete);
  }

  @Test
  void failsWithinCallTimeoutWithoutMember() throws IOException {
    try (BrokenServer broken = new BrokenServer(BrokenServer.Behavior.REFUSES);
        Client other = open(broken.endpoint())) {
      SignalRecorder<Bytes> recorder = subscribe(other, 1);
      assertThat(clock.advanceUntil(recorder::isOver)).isEqualTo(CALL);
      assertUnavailable(recorder, broken.endpoint());
    }
  }

  @Test
  void readsFromMemberThatAnswersNothingElse() {
    member.on(RpcMethods.MEMBER_LIST, call -> call.fail(EtcdError.NOT_SUPPORTED_FOR_LEARNER));
    try (Client other = open(member.endpoint())) {
      await().until(subscribe(other, Long.MAX_VALUE)::isComplete);
    }
  }

  @Test
  void cancelEndsTheStream() {
    SignalRecorder<Bytes> recorder = subscribe(1);
    await().until(() -> recorder.items().size() == 1);
    recorder.cancel();
    await().until(() -> service.cancelled() == 1);
    assertThat(recorder.isOver()).isFalse();
  }

  @Test
  void failsWhenClientIsClosed() {
    SignalRecorder<Bytes> recorder = subscribe(1);
    await().until(() -> recorder.items().size() == 1);
    client.close();
    await().until(recorder::isOver);
    assertThat(recorder.failure()).isExactlyInstanceOf(ClientException.Closed.class);
  }

  @Test
  void eachSubscriberReadsItsOwnSnapshot() {
    assertThat(read().isComplete()).isTrue();
    assertThat(read().isComplete()).isTrue();
    assertThat(service.snapshots()).isEqualTo(2);
  }
}
