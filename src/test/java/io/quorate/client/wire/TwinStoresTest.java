package io.quorate.client.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.EtcdError;
import io.quorate.client.Client;
import io.quorate.client.ClientBuilder;
import io.quorate.client.ClientException;
import io.quorate.client.ConnectionState;
import io.quorate.client.VirtualClock;
import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.fake.FakeStore;
import io.quorate.client.fake.Http2FaultProxy;
import io.quorate.proto.etcd.MemberListRequest;
import io.quorate.testkit.Stages;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two clusters with equal flags: a local one, and a remote one behind forwarded ports. */
class TwinStoresTest {
  private final VirtualClock clock = new VirtualClock();
  private final FakeStore local = new FakeStore();
  private final FakeStore remote = new FakeStore();
  private final List<FakeGrpcMember> locals =
      Stream.generate(() -> new FakeGrpcMember(local)).limit(3).toList();
  @AutoClose private final FakeGrpcMember twin = locals.get(0).twin(remote);
  @AutoClose private final Http2FaultProxy forward = new Http2FaultProxy(twin);

  @BeforeEach
  void advertiseTheSameMembers() {
    local.clock = clock;
    remote.clock = clock;
    remote.members().addAll(local.members().subList(1, 3));
  }

  @AfterEach
  void close() {
    locals.forEach(FakeGrpcMember::close);
  }

  private static void write(Client client) {
    IntStream.range(0, 12).forEach(i -> Stages.get(client.put("k", "v")));
  }

  private int readyLocals() {
    return locals.stream().mapToInt(each -> each.health().listeners()).sum();
  }

  /** Waits until so many local members have been admitted, or checked against the remote one. */
  private void awaitDecisions(int count) {
    await().until(() -> readyLocals() + twin.count(RpcMethods.LEASE_REVOKE) >= count);
  }

  private void assertOnlyRemoteGetsWrites(Client client) {
    write(client);
    assertThat(local.history()).isEmpty();
    assertThat(locals).allMatch(each -> each.count(RpcMethods.LEASE_GRANT) == 0);
  }

  @Test
  void doesNotDialTheUrlOfASoleMember() {
    remote.members().subList(1, 3).clear();
    try (Client client = clock.open(Client.at(forward.endpoint()))) {
      assertOnlyRemoteGetsWrites(client);
      assertThat(locals.get(0).connections()).isZero();
      assertThat(twin.count(RpcMethods.LEASE_GRANT)).isZero();
    }
  }

  @Test
  void neitherBalancesNorFailsOverToTheAdvertisedStore() {
    try (Client client = clock.open(Client.at(forward.endpoint()))) {
      awaitDecisions(3);
      assertOnlyRemoteGetsWrites(client);
      forward.close();
      await().until(() -> client.connectionState().status() != ConnectionState.Status.READY);
      CompletableFuture<?> put = client.put("k", "v").toCompletableFuture();
      CompletableFuture<?> status = client.maintenance().status().toCompletableFuture();
      clock.advanceUntil(() -> put.isDone() && status.isDone());
      assertThat(Stages.failure(put)).isInstanceOf(ClientException.Unavailable.class);
      assertThat(Stages.failure(status)).isInstanceOf(ClientException.Unavailable.class);
    }
  }

  @Test
  void checksLoopbackUrlsWhenTheForwardedPortIsTheAdvertisedOne() {
    remote
        .members()
        .set(
            0,
            remote.members().get(0).toBuilder()
                .setClientURLs(0, "http://" + forward.endpoint())
                .build());
    try (Client client = clock.open(Client.at(forward.endpoint()))) {
      awaitDecisions(2);
      assertOnlyRemoteGetsWrites(client);
    }
  }

  @Test
  void doesNotUseMembersThatItCannotCheck() {
    twin.on(RpcMethods.LEASE_GRANT, call -> call.fail(EtcdError.PERMISSION_DENIED));
    locals.get(2).on(RpcMethods.MEMBER_LIST, call -> call.fail(EtcdError.USER_EMPTY));
    try (Client client = clock.open(Client.at(forward.endpoint()))) {
      await().until(() -> readyLocals() + twin.count(RpcMethods.LEASE_GRANT) >= 2);
      assertOnlyRemoteGetsWrites(client);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void usesOneOfTwoConfiguredStores(boolean syncsMembers) {
    remote.members().subList(1, 3).clear();
    FakeGrpcMember second = locals.get(syncsMembers ? 1 : 0);
    CompletableFuture<Void> mayAnswer = new CompletableFuture<>();
    second.on(RpcMethods.MEMBER_LIST, call -> mayAnswer.thenRun(call::answer));
    ClientBuilder both = Client.at(forward.endpoint(), second.endpoint());
    try (Client client = clock.open(syncsMembers ? both : both.withoutMemberSync())) {
      Stages.get(client.get("k"));
      mayAnswer.complete(null);
      awaitDecisions(1);
      assertOnlyRemoteGetsWrites(client);
    }
  }

  @Test
  void failsOverFromAForwardedPortToMembersOfTheSameStore() {
    forward.redirect(locals.get(0));
    try (Client client = clock.open(Client.at(forward.endpoint()))) {
      await().until(() -> readyLocals() == 4);
      forward.close();
      await().until(() -> !client.connectionState().detail().contains(forward.endpoint()));
      write(client);
      assertThat(locals).allMatch(each -> each.count(RpcMethods.PUT) == 4);
    }
  }

  @Test
  void leavesAConfiguredMemberThatHasNoLeaderForTheCheck() {
    FakeGrpcMember first = locals.get(0);
    first.on(RpcMethods.LEASE_GRANT, call -> call.fail(EtcdError.NO_LEADER));
    first.on(
        RpcMethods.MEMBER_LIST,
        call -> {
          if (((MemberListRequest) call.request).getLinearizable()) {
            call.fail(EtcdError.NO_LEADER);
          } else {
            call.answer();
          }
        });
    try (Client client = clock.open(Client.at(first.endpoint()))) {
      await().until(() -> readyLocals() > 1);
      write(client);
      assertThat(first.count(RpcMethods.PUT)).isZero();
    }
  }

  @Test
  void writesNothingToCheckMembersAtTheirOwnConfiguredUrls() {
    try (Client client =
        clock.open(Client.at(locals.stream().map(FakeGrpcMember::endpoint).toList()))) {
      await().until(() -> readyLocals() == 3);
      write(client);
      assertThat(locals).allMatch(each -> each.count(RpcMethods.LEASE_GRANT) == 0);
    }
  }
}
