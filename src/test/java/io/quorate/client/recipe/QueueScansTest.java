package io.quorate.client.recipe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.EtcdError;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.VirtualClock;
import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.fake.FakeStore;
import io.quorate.client.wire.RpcMethods;
import io.quorate.testkit.Stages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class QueueScansTest {
  private static final Duration TTL = Duration.ofMinutes(10);

  @AutoClose private final FakeGrpcMember member = new FakeGrpcMember(new FakeStore());
  @AutoClose private final Client client = new VirtualClock().open(Client.at(member.endpoint()));

  @Test
  void aCrowdOfWaitersNeitherFloodsTheMemberNorDelaysAnotherLock() {
    List<FakeGrpcMember.Call<?, ?>> calls = new CopyOnWriteArrayList<>();
    member.on(RpcMethods.TXN, calls::add);
    var crowd =
        IntStream.range(0, 50).mapToObj(i -> Mutex.of(client, "crowd", TTL).acquire()).toList();
    await().until(() -> member.count(RpcMethods.LEASE_GRANT) == crowd.size());
    Mutex.of(client, "other", TTL).acquire();
    await().until(() -> calls.size() > QueueScans.IN_FLIGHT_MAX);
    Stages.get(client.get("round trip"));
    assertThat(calls).hasSize(QueueScans.IN_FLIGHT_MAX + 1);
    member.on(RpcMethods.TXN, call -> call.fail(EtcdError.PERMISSION_DENIED));
    calls.forEach(call -> call.fail(EtcdError.PERMISSION_DENIED));
    assertThat(crowd)
        .extracting(Stages::failure)
        .hasOnlyElementsOfType(ClientException.Refused.class);
  }

  @Test
  void aReadOvertakesAnyNumberOfJoins() {
    QueueScans scans = new QueueScans(client, "lock");
    CompletableFuture<Void> response = new CompletableFuture<>();
    List<Integer> order = new ArrayList<>();
    int read = 50_000;
    IntStream.rangeClosed(0, read)
        .forEach(i ->
            scans.submit(
                i == read,
                () -> {
                  order.add(i);
                  return response;
                }));
    response.complete(null);
    assertThat(order.size()).isEqualTo(read + 1);
    assertThat(order.indexOf(read)).isEqualTo(QueueScans.IN_FLIGHT_MAX);
  }
}
